// A history as `sim check --page` wrote it (sim/page/history/history_page.cpp).
import type { Run } from '../model/run.ts';

/** One operation. Events are numbered in the order of the history. */
export interface Row {
  place: number; // among all rows of its key, from 0
  process: string;
  command: string;
  reply: string; // empty: none was recorded
  invoked: number; // an event
  from: string; // its time
  returned?: number; // none: the outcome is unknown
  to?: string;
  failed?: boolean;
  named?: boolean; // by the verdict
  step?: number; // its place in the order, from 1
  after?: number; // with a step: the event after which it takes effect
  value?: string; // with a step: what its keys hold then
  stuck?: string; // the order ends before it: "expected 2, got 1", or empty if it could come next
}

export type Verdict = 'linearizable' | 'not_linearizable' | 'undecided';

/** A key, or several that commands join. */
export interface KeyData {
  names: string[]; // the first few
  joined: number;
  verdict: Verdict;
  proven: boolean; // no order gets further
  operations: number;
  ordered: number;
  rows: Row[]; // of a long key only some: the order, where it ends, and then the others
}

export interface HistoryData {
  operations: number;
  partitions: number;
  keys: KeyData[]; // of many only some; those without a whole order come first
}

export function historyOf(run: Run): HistoryData | undefined {
  return (run.head as { history?: HistoryData }).history;
}
