// Reconstructs the cluster at one event: each node's state, log and connectivity.
import { upperBound, type Run } from './run.ts';

/** A point in a run: after `event`, and after the script's changes up to note number `notes`. */
export interface Moment {
  event: number;
  notes: number;
}

export interface NodeState {
  node: number;
  /** A role, or a status such as "down". "absent" means that the node has not appeared yet. */
  status: string;
  term: number;
  vote: number;
  leader: number;
  commit: number;
  applied: number;
  durable: number;
  first: number; // 0: its log is not open
  last: number;
  snapshot: number;
  keys: number;
  voters: number[]; // empty: not known
  outgoing: number[]; // the old voters of a joint configuration
  learners: number[];
  votes: number[]; // votes received as a candidate
  transferee: number;
  lease: number; // expiry time, in milliseconds
  work: string[];
  /** Whether this event changed the node's state. */
  changed: boolean;
  unreachable: number[];
}

export interface FileState {
  name: string;
  damaged: boolean;
  entry: number; // the index of a damaged entry in it; 0: none is known
}

/** The end of the rows in [`from`, `to`) of `table` that have taken effect by `moment`. */
function rowsUntil(run: Run, table: string, moment: Moment, from = 0, to?: number): number {
  const [events, notes] = [run.column(`${table}_event`), run.column(`${table}_note`)];
  let end = upperBound(events, moment.event, from, to);
  while (end > from && events[end - 1] === moment.event && notes[end - 1] > moment.notes) end -= 1;
  return end;
}

/** The latest state row of `node` at `moment`, or -1 if there is none. */
function rowAt(run: Run, node: number, moment: Moment): number {
  const from = run.rowStart[node];
  const row = rowsUntil(run, 'row', moment, from, run.rowStart[node + 1]) - 1;
  return row < from ? -1 : row;
}

function cutsAt(run: Run, moment: Moment): number[] {
  const cuts = new Array<number>(run.nodes + 1).fill(0);
  const from = run.column('cut_from');
  const to = run.column('cut_to');
  const until = rowsUntil(run, 'cut', moment);
  for (let at = 0; at < until; ++at) cuts[from[at]] = to[at];
  return cuts;
}

function membersOf(set: number): number[] {
  const members = [];
  for (let node = 1; set >> (node - 1) !== 0; ++node) {
    if ((set >> (node - 1)) & 1) members.push(node);
  }
  return members;
}

/** Each node's state at a moment, or right after the given event number. */
export function nodesAt(run: Run, at: Moment | number): NodeState[] {
  const moment = typeof at === 'number' ? { event: at, notes: 0 } : at;
  const cuts = cutsAt(run, moment);
  const states: NodeState[] = [];
  for (let node = 1; node <= run.nodes; ++node) {
    const row = rowAt(run, node, moment);
    const number = (name: string) => (row < 0 ? 0 : run.column(`row_${name}`)[row]);
    states.push({
      node,
      status: row < 0 ? 'absent' : run.head.standings[number('standing')],
      term: number('term'),
      vote: number('vote'),
      leader: number('leader'),
      commit: number('commit'),
      applied: number('applied'),
      durable: number('durable'),
      first: number('first'),
      last: number('last'),
      snapshot: number('snapshot'),
      keys: number('keys'),
      voters: membersOf(number('voters')),
      outgoing: membersOf(number('outgoing')),
      learners: membersOf(number('learners')),
      votes: membersOf(number('votes')),
      transferee: number('transferee'),
      lease: number('lease'),
      work: run.head.works.filter((_, bit) => (number('work') >> bit) & 1),
      changed: row >= 0 && number('event') === moment.event,
      unreachable: membersOf(cuts[node]),
    });
  }
  return states;
}

/** Fills in the last known log of a node whose log is closed for boot or repair. */
export function lastOpenLog(run: Run, moment: Moment, state: NodeState): NodeState {
  const waiting = run.head.standings.indexOf('waiting'); // The node has a new, empty directory.
  for (let row = rowAt(run, state.node, moment); row >= run.rowStart[state.node]; --row) {
    const number = (name: string) => run.column(`row_${name}`)[row];
    if (number('standing') === waiting) break;
    if (number('first') === 0) continue;
    const [first, last, commit, snapshot] = ['first', 'last', 'commit', 'snapshot'].map(number);
    return { ...state, first, last, commit, snapshot };
  }
  return state;
}

/** The remaining fraction of the node's election timeout, or 0 if no timer is running. */
export function timerAt(run: Run, node: number, event: number, time: number): number {
  const [events, from] = [run.column('timer_event'), run.timerStart[node]];
  const row = upperBound(events, event, from, run.timerStart[node + 1]) - 1;
  let length = row < from ? 0 : run.column('timer_us')[row];
  if (length === 0) return 0;
  const begun = run.time[events[row]];
  if (run.head.play) return Math.max(0, 1 - (time - begun) / length);
  // A script may fire a timer early, or hold it beyond its time.
  const ends = row + 1 < run.timerStart[node + 1] ? events[row + 1] : run.events;
  const lasts = run.time[ends] - begun;
  if (run.kindOf(ends) === 'input_given') length = Math.max(1, lasts);
  else if (run.kindOf(ends) !== 'deadline_reached') length = Math.max(length, lasts * 1.2);
  return Math.max(0, 1 - (time - begun) / length);
}

/** Detects the self-vote that a joining node stores so as not to vote in its first term. */
export function hasJustJoined(run: Run, { node, vote, term }: NodeState): boolean {
  if (vote !== node) return false;
  const [standings, terms] = [run.column('row_standing'), run.column('row_term')];
  const names = (rows: number[]) => rows.map((row) => run.head.standings[standings[row]]);
  const transitions = [...run.transitions[node]];
  const inTerm = names(transitions.filter((row) => terms[row] === term));
  if (inTerm.includes('candidate') || inTerm.includes('leader')) return false;
  return names(transitions).some((name) => name === 'learner' || name === 'waiting');
}

/** The leader of the latest term. */
export function leaderAmong(states: NodeState[]): NodeState | undefined {
  return states.filter(({ status }) => status === 'leader').sort((a, b) => b.term - a.term)[0];
}

/** The node whose configuration is displayed: the leader, or else the one with the longest log. */
export function mostUpToDate(states: NodeState[]): NodeState {
  return leaderAmong(states) ?? states.reduce((a, b) => (b.last > a.last ? b : a));
}

export type Progress = Map<number, { next: number; match: number }>;

/** A leader's nextIndex and matchIndex for each peer. Empty for other nodes. */
export function progressAt(run: Run, state: NodeState | undefined, event: number): Progress {
  const found: Progress = new Map();
  if (state?.status !== 'leader') return found;
  const missing = new Set([...state.voters, ...state.outgoing, ...state.learners]);
  missing.delete(state.node);
  const [events, peers, next, match] = ['event', 'peer', 'next', 'match'].map((name) =>
    run.column(`progress_${name}`),
  );
  const [from, to] = run.progressStart.slice(state.node);
  for (let row = upperBound(events, event, from, to) - 1; row >= from && missing.size > 0; --row) {
    if (missing.delete(peers[row])) found.set(peers[row], { next: next[row], match: match[row] });
  }
  return found;
}

export interface KeyState {
  name: string;
  value: string;
  deadline: number; // expiry time in milliseconds, or 0 for none
}

/** The node's keys, sorted by name. Empty if there were too many to record. */
export function keysAt(run: Run, { node, keys }: NodeState, event: number): KeyState[] {
  const [events, names, values, deadlines] = ['event', 'name', 'value', 'deadline'].map((name) =>
    run.column(`key_${name}`),
  );
  const seen = new Set<number>();
  const found: KeyState[] = [];
  const [from, to] = run.keyStart.slice(node);
  for (
    let row = upperBound(events, event, from, to) - 1;
    row >= from && found.length < keys;
    --row
  ) {
    if (!seen.has(names[row]) && values[row] !== 0) {
      found.push({
        name: run.textOfId(names[row]),
        value: run.textOfId(values[row]),
        deadline: deadlines[row],
      });
    }
    seen.add(names[row]);
  }
  return found.sort((one, other) => (one.name < other.name ? -1 : 1));
}

/** The node's files, sorted by name. */
export function filesAt(run: Run, node: number, moment: Moment): FileState[] {
  const [GONE, DAMAGED] = [0, 2];
  const [names, states] = [run.column('file_name'), run.column('file_state')];
  const files = new Map<number, number>();
  const until = rowsUntil(run, 'file', moment, run.fileStart[node], run.fileStart[node + 1]);
  for (let row = run.fileStart[node]; row < until; ++row) {
    if (states[row] === GONE) files.delete(names[row]);
    else files.set(names[row], row);
  }
  return [...files]
    .map(([name, row]) => ({
      name: run.textOfId(name),
      damaged: states[row] === DAMAGED,
      entry: run.column('file_entry')[row],
    }))
    .sort((one, other) => (one.name < other.name ? -1 : 1));
}

export interface Entry {
  term: number;
  command: string; // empty: not known
}

/** The entries from `first` to `last` in the log of `node`, as it is at `event`. */
export function entriesAt(
  run: Run,
  node: number,
  event: number,
  first: number,
  last: number,
): (Entry | undefined)[] {
  const entries = new Array<Entry | undefined>(Math.max(0, last - first + 1));
  const begins = run.column('log_first');
  const counts = run.column('log_count');
  const of = run.column('log_term');
  let missing = entries.length;
  let at =
    upperBound(run.column('log_event'), event, run.logStart[node], run.logStart[node + 1]) - 1;
  // Scan backwards, because later appends overwrite earlier entries.
  for (; at >= run.logStart[node] && missing > 0; --at) {
    const from = Math.max(first, begins[at]);
    const to = Math.min(last, begins[at] + counts[at] - 1);
    for (let index = from; index <= to; ++index) {
      if (entries[index - first]) continue;
      entries[index - first] = {
        term: of[at],
        command: run.textOfId(run.column('log_command')[at]),
      };
      missing -= 1;
    }
  }
  return entries;
}

/** The causal chain from `event` back to its root. */
export function causesOf(run: Run, event: number): number[] {
  const chain = [];
  for (let at = event; at !== 0; at = run.cause[at]) chain.push(at);
  return chain;
}

/** Up to `max` events directly caused by `event`. */
export function effectsOf(run: Run, event: number, max: number): number[] {
  const effects: number[] = [];
  for (let at = event + 1; at <= run.events && effects.length < max; ++at) {
    if (run.cause[at] === event) effects.push(at);
  }
  return effects;
}
