// A history as `sim check --page` wrote it (sim/report/page/history/history_page.cpp).
import type { Run } from '../model/run.ts';

/** One operation. Events are numbered in the order of the history. */
export interface Row {
  place: number; // 0-based index among its key's rows
  process: string;
  command: string;
  reply: string; // empty: none was recorded
  invoked: number; // event number
  from: string; // invocation time
  returned?: number; // absent if the outcome is unknown
  to?: string;
  failed?: boolean;
  named?: boolean; // cited in the violation
  step?: number; // 1-based position in the linearization
  after?: number; // if linearized: the event after which it takes effect
  value?: string; // if linearized: the resulting value of its keys
  // Set where the linearization ends: "expected 2, got 1", or '' if this operation could come next.
  stuck?: string;
}

export type Verdict = 'linearizable' | 'not_linearizable' | 'undecided' | 'inconclusive';

/** One key, or several keys linked by multi-key commands. */
export interface KeyData {
  names: string[]; // the first few
  joined: number;
  verdict: Verdict;
  proven: boolean; // no longer linearization exists
  operations: number;
  ordered: number;
  rows: Row[]; // Truncated for long histories. Linearized operations come first, then the rest.
}

export interface HistoryData {
  operations: number;
  partitions: number;
  keys: KeyData[]; // may be truncated; keys without a full linearization come first
}

export function historyOf(run: Run): HistoryData | undefined {
  return (run.head as { history?: HistoryData }).history;
}
