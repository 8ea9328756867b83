// A recorded run in the columnar format of sim/report/page/report_collector.hpp. Columns are typed
// arrays, which keeps runs of a million events compact. Events are numbered from 1.
import { inflated } from '../base/packing.ts';

export interface Note {
  event: number;
  time: number; // microseconds. A script may have let time pass since the event.
  text: string;
  kind: 'remark' | 'passage' | 'claim';
}

/** What `sim run --json` prints. */
export interface Outcome {
  seed: number;
  verdict: string;
  property: string;
  sentence: string;
  build: string;
  scenario: string;
  repro: string;
  digest: string;
}

/** A page of the gallery. */
export interface Lesson {
  title: string;
  place?: string; // "6 of 11"
  index: string;
  previous?: string; // URL
  next?: { title: string; page: string };
  playground?: string; // URL of the playground, if the gallery has one
  scenario?: string;
}

/** A run of the playground (sim/report/play/playground.cpp). Times are in microseconds. */
export interface Play {
  text: string; // scenario JSON
  open: boolean; // whether the run can be extended
  end: number;
  delay: number; // typical message latency
  whole: boolean; // full nodes, with storage and membership changes
  founders: number;
  /** The control settings in effect before each script step. */
  marks: {
    event: number;
    time: number;
    holds: boolean;
    chaos: boolean;
    by_hand: string[];
    notes: number; // how many precede the step
    operations: number; // likewise, for client operations
  }[];
  /** The first violation that did not end the run. */
  waived?: { event: number; property: string; sentence: string };
}

interface Head {
  format: string;
  events: number;
  nodes: number;
  numbers?: number[]; // node id of each lane, if the ids are not 1, 2, 3 ...
  live?: boolean; // streamed from a running cluster
  begins?: number; // microseconds. A real cluster keeps only its newest events.
  story: string;
  diagnosis?: string; // what the terminal prints about a failure, besides its sentence
  lesson?: Lesson;
  play?: Play;
  acted_at?: number;
  in_trial?: boolean; // The failure occurred in a probe on a copy of the cluster.
  probe_from?: number; // the first event of that probe
  store?: boolean; // The nodes are those of a user's store.
  housekeeping: string[];
  run: Outcome;
  kinds: string[];
  messages: string[];
  standings: string[];
  fates: string[];
  outcomes: string[];
  works: string[];
  timers: number[];
  files: number[];
  progress: number[];
  keys: number[];
  rows: number[];
  logs: number[];
  notes: Note[];
  healing: { event: number; notes: number }; // where faults stop; event 0: they never do
  columns: Record<string, [size: number, count: number]>;
}

export type Numbers = Uint8Array | Uint16Array | Uint32Array | Float64Array;

const FORMAT = 'snowflk.page/1';
export const FAULT = 0x80; // a bit of `kind`
export const [GRANTED, REFUSED, OPAQUE] = [1, 2, 3]; // in the column `answer`
export const [NOTABLE, ROUTINE] = [0, 2]; // in the column `weight`

/** The first index in [`from`, `to`) of `sorted` whose value exceeds `limit`. */
export function upperBound(sorted: Numbers, limit: number, from = 0, to = sorted.length): number {
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (sorted[middle] <= limit) from = middle + 1;
    else to = middle;
  }
  return from;
}

function starts(sizes: number[]): number[] {
  const all = [0];
  for (const size of sizes) all.push(all[all.length - 1] + size);
  return all;
}

/** Rewrites a leading "RAFT.CHANGE add 4 DIRECTORY ADDRESS" as "add n4". */
function withPlainAdminCommand(text: string): string {
  if (!text.startsWith('RAFT.')) return text;
  return text
    .replace(/^RAFT\.TRANSFER (\d)/, 'transfer leadership to n$1')
    .replace(/^RAFT\.CHANGE(?: add \d \S+ n\d:\d+| (?:promote|remove) \d)+/, (change) =>
      [...change.matchAll(/(add|promote|remove) (\d)/g)]
        .map(([, verb, node]) => `${verb} n${node}`)
        .join(', '),
    );
}

export class Run {
  readonly time: Uint32Array | Float64Array; // microseconds since the run began
  readonly cause: Uint32Array; // the causing event, or 0
  readonly node: Uint8Array;
  readonly kind: Uint8Array;
  readonly peer: Uint8Array; // the sender, for message events
  readonly message: Uint8Array;
  readonly rowStart: number[]; // by node
  readonly logStart: number[];
  readonly timerStart: number[];
  readonly fileStart: number[];
  readonly progressStart: number[];
  readonly keyStart: number[];
  /** By node: the rows in which its role or term changes. */
  readonly transitions: Uint32Array[] = [];
  /** Events at which a leader is elected, and fault events. */
  readonly elections: Uint32Array;
  readonly faults: Uint32Array;
  private readonly decoder = new TextDecoder();

  constructor(
    readonly head: Head,
    private readonly columns: Record<string, Numbers>,
  ) {
    const { cause, us } = columns as { cause: Uint32Array; us: Uint32Array };
    const begins = head.begins ?? 0;
    let last = begins;
    for (let event = 1; event <= head.events; ++event) {
      last += us[event];
      if (cause[event] !== 0) cause[event] = event - cause[event];
    }
    // Runs under 71 minutes fit in 32-bit microseconds, so the deltas are summed in place.
    const time = last < 2 ** 32 ? us : new Float64Array(us.length);
    for (let event = 1, at = begins; event <= head.events; ++event) time[event] = at += us[event];
    this.time = time;
    this.cause = cause;
    this.node = columns.node as Uint8Array;
    this.kind = columns.kind as Uint8Array;
    this.peer = columns.peer as Uint8Array;
    this.message = columns.message as Uint8Array;
    this.rowStart = starts(head.rows);
    this.logStart = starts(head.logs);
    this.timerStart = starts(head.timers ?? []);
    this.fileStart = starts(head.files ?? []);
    this.progressStart = starts(head.progress ?? []);
    this.keyStart = starts(head.keys ?? []);
    const elections: number[] = [];
    for (let node = 0; node <= head.nodes; ++node)
      this.transitions.push(this.transitionsOf(node, elections));
    this.elections = Uint32Array.from(elections).sort();
    const faults: number[] = [];
    for (let event = 1; event <= head.events; ++event) {
      if (this.kind[event] & FAULT) faults.push(event);
    }
    this.faults = Uint32Array.from(faults);
  }

  private transitionsOf(node: number, elections: number[]): Uint32Array {
    const { row_standing: status, row_term: term, row_event: event } = this.columns;
    const leads = this.head.standings.indexOf('leader');
    const transitions: number[] = [];
    for (let row = this.rowStart[node]; row < this.rowStart[node + 1]; ++row) {
      const begins = row === this.rowStart[node];
      if (!begins && status[row] === status[row - 1] && term[row] === term[row - 1]) continue;
      transitions.push(row);
      if (status[row] === leads) elections.push(event[row]);
    }
    return Uint32Array.from(transitions);
  }

  /** "swarm, seed 7"; real clusters and histories have no seed. */
  get title(): string {
    if (this.head.play) return 'Raft playground';
    const { scenario, seed } = this.head.run;
    return Number(seed) === 0 ? scenario : `${scenario}, seed ${seed}`;
  }
  get failed(): boolean {
    return this.head.run.verdict !== 'pass' && !this.inconclusive;
  }
  /** The violation that a negative control has found, as it should; otherwise empty. */
  get expectedViolation(): string {
    const prefix = 'found the expected violation of ';
    const note = this.head.notes.at(-1);
    return note?.kind === 'remark' && note.text.startsWith(prefix)
      ? note.text.slice(prefix.length)
      : '';
  }
  get inconclusive(): boolean {
    return this.head.run.verdict === 'inconclusive';
  }
  get events(): number {
    return this.head.events;
  }
  get nodes(): number {
    return this.head.nodes;
  }
  get end(): number {
    return this.time[this.events];
  }
  /** Returns an empty column if the report is from an older release that lacks it. */
  column(name: string): Numbers {
    return this.columns[name] ?? new Uint8Array();
  }

  kindOf(event: number): string {
    return this.head.kinds[this.kind[event] & ~FAULT] ?? '?';
  }
  textOfId(id: number): string {
    const ends = this.columns.text_end;
    const texts = this.columns.texts as Uint8Array;
    return id === 0 ? '' : this.decoder.decode(texts.subarray(ends[id - 1], ends[id]));
  }
  textOf(event: number): string {
    const text = this.textOfId(this.columns.text[event]);
    return this.head.play || this.head.lesson ? withPlainAdminCommand(text) : text;
  }
  /** Splits an event's text into its description and the output of a user's program. */
  partsOf(event: number): { text: string; printed: string } {
    const [text, ...lines] = this.textOf(event).split(/(?:^|; )prints: /);
    return { text, printed: lines.join('\n') };
  }
  /** "n2" */
  nameOf(node: number): string {
    return `n${this.head.numbers?.[node - 1] ?? node}`;
  }
  /** "append_entries from n1", "disk op finished" */
  titleOf(event: number): string {
    if (this.message[event] !== 0 || this.peer[event] !== 0) {
      const name = this.head.messages[this.message[event]] || 'message';
      return `${name} from ${this.nameOf(this.peer[event])}`;
    }
    return this.kindOf(event).replaceAll('_', ' ');
  }
  /** "n2 append_entries from n1: term 3, heartbeat, commit index 0" */
  lineOf(event: number): string {
    const node = this.node[event] === 0 ? '' : `${this.nameOf(this.node[event])} `;
    const text = this.textOf(event);
    return `${node}${this.titleOf(event)}${text ? `: ${text}` : ''}`;
  }
  /** The first event that is later than `time`, or the number of events + 1. */
  eventAfter(time: number): number {
    return upperBound(this.time, time, 1, this.events + 1);
  }
}

export class Unreadable extends Error {}

/** JSON reviver that decodes UTF-8: snowflk writes each byte as one character. */
function fromBytes(_: string, value: unknown): unknown {
  if (typeof value !== 'string' || !/[\x80-\xff]/.test(value)) return value;
  return new TextDecoder().decode(Uint8Array.from(value, (letter) => letter.charCodeAt(0)));
}

/** Parses a serialized run. Throws Unreadable with a message for the user. */
export function readRun(bytes: ArrayBuffer): Run {
  const cut = 'The run in this file is cut off or damaged. Write the page again.';
  if (bytes.byteLength < 8) throw new Unreadable(cut);
  const length = new DataView(bytes).getUint32(0, true);
  let head: Head;
  try {
    head = JSON.parse(new TextDecoder().decode(new Uint8Array(bytes, 4, length)), fromBytes);
  } catch {
    throw new Unreadable(cut);
  }
  if (head.format !== FORMAT) {
    throw new Unreadable(`This page shows ${FORMAT}, and the file has ${String(head.format)}.`);
  }
  const columns: Record<string, Numbers> = {};
  let at = Math.ceil((4 + length) / 8) * 8;
  for (const [name, [size, count]] of Object.entries(head.columns)) {
    if (at + size * count > bytes.byteLength) throw new Unreadable(cut);
    const type = size === 1 ? Uint8Array : size === 2 ? Uint16Array : Uint32Array;
    columns[name] = new type(bytes, at, count);
    at += Math.ceil((size * count) / 8) * 8;
  }
  return new Run(head, columns);
}

/** Unpacks the text of a page's `run` element: base64 of a deflated run. */
export async function unpack(text: string): Promise<Run> {
  const bytes = await inflated(text).catch(() => new ArrayBuffer(0));
  return readRun(bytes);
}
