// The details shown when the user clicks a node, message, entry or link.
import { secondsOf } from '../base/dom.ts';
import type { Cursor } from '../model/cursor.ts';
import {
  entriesAt,
  filesAt,
  hasJustJoined,
  keysAt,
  lastOpenLog,
  nodesAt,
  progressAt,
  type NodeState,
} from '../model/moment.ts';
import type { Run } from '../model/run.ts';
import { keyText } from './files.ts';
import type { Flight } from './flights.ts';
import type { Card } from './menu.ts';
import { storeNodeDisplay } from './store.ts';

export type Subject =
  | { kind: 'node'; node: number }
  | { kind: 'entry'; node: number; index: number }
  | { kind: 'link'; node: number; other: number }
  | { kind: 'message'; flight: Flight };

type Details = Omit<Card, 'menuActions'>;

const FILES_MAX = 6;

/** "until 1.250 s"; empty: the node has no lease at `time`. */
export function leaseOf({ lease, status }: NodeState, time: number): string {
  if (lease * 1000 <= time || status === 'down') return '';
  return lease === 2 ** 32 - 1 ? 'without expiry' : `until ${(lease / 1000).toFixed(3)} s`;
}

/** "n1 → n2" */
export function routeLabel(run: Run, { from, to }: Flight): string {
  return [from, to].map((node) => (node === 0 ? 'client' : run.nameOf(node))).join(' → ');
}

function nodeDetails({ run, moment, time }: Cursor, state: NodeState): Details {
  const { node, status, first, last } = state;
  const names = (nodes: number[]) =>
    nodes
      .filter(Boolean)
      .map((each) => run.nameOf(each))
      .join(' ');
  if (run.head.store) {
    const { label, fields } = storeNodeDisplay(run, state, moment.event);
    return {
      title: run.nameOf(node),
      fields: [['state', label], ...fields, ['cannot reach', names(state.unreachable)]],
    };
  }
  const isRunning = first > 0 && status !== 'down';
  const progress = [...progressAt(run, state, moment.event)]
    .sort(([a], [b]) => a - b)
    .map(([peer, { next, match }]) => `${run.nameOf(peer)}: next ${next}, match ${match}`);
  const files = filesAt(run, node, moment).map(({ name }) => name);
  const keys = keysAt(run, state, moment.event).map(keyText).join('\n');
  return {
    title: run.nameOf(node),
    fields: [
      ['state', first > 0 ? `${status}, term ${state.term}` : status],
      [
        'voted for',
        hasJustJoined(run, state) ? 'nobody: it has joined in this term' : names([state.vote]),
      ],
      ['follows', isRunning && state.leader !== node && names([state.leader])],
      ['votes from', isRunning && names(state.votes)],
      [state.outgoing.length > 0 ? 'new voters' : 'voters', names(state.voters)],
      ['old voters', names(state.outgoing)],
      ['learners', names(state.learners)],
      ['log', first > 0 && (last < first ? 'empty' : `entries ${first} to ${last}`)],
      [
        'indexes',
        isRunning &&
          `durable ${state.durable}, committed ${state.commit}, applied ${state.applied}`,
      ],
      ['snapshot', state.snapshot > 0 && `up to entry ${state.snapshot}`],
      ['members', progress.join('\n')],
      ['transfer to', isRunning && names([state.transferee])],
      ['lease', leaseOf(state, time)],
      ['keys', isRunning && (keys || state.keys)],
      ['cannot reach', names(state.unreachable)],
      ['files', files.length > FILES_MAX ? files.length : files.join(', ')],
    ],
  };
}

function entryDetails({ run, moment }: Cursor, states: NodeState[], node: number, index: number) {
  const logs = states.map((state) => lastOpenLog(run, moment, state));
  const entryOf = (log: NodeState) =>
    index < log.first || index > log.last
      ? undefined
      : entriesAt(run, log.node, moment.event, index, index)[0];
  const log = logs[node - 1];
  const entry = entryOf(log);
  if (!entry) return undefined;
  const holders = logs.filter((each) => entryOf(each)?.term === entry.term);
  const reached = (last: number, no: string) => (index <= last ? 'yes' : no);
  const fields: Details['fields'] = [
    ['term', entry.term],
    ['command', entry.command],
    ['durable here', states[node - 1].first > 0 && reached(log.durable, 'no')],
    ['committed', reached(log.commit, `${run.nameOf(node)} does not know`)],
    ['applied here', log.status !== 'down' && reached(log.applied, 'no')],
    ['in the logs of', holders.map((each) => run.nameOf(each.node)).join(' ')],
  ];
  return { title: `entry ${index} of ${run.nameOf(node)}`, fields };
}

function messageDetails(run: Run, flight: Flight): Details {
  const { name, text, sent, kind } = flight;
  return {
    title: name.replaceAll('_', ' '),
    fields: [
      ['route', routeLabel(run, flight)],
      ['content', text],
      ['sent at', sent > 0 && !run.head.live && secondsOf(run.time[sent])],
      ['state', kind === 'lost' ? 'lost' : kind === 'held' ? 'delayed' : 'in flight'],
    ],
  };
}

/** Returns undefined if the subject does not exist at the cursor. */
export function detailsOf(cursor: Cursor, subject: Subject): Details | undefined {
  const { run } = cursor;
  if (subject.kind === 'message') return messageDetails(run, subject.flight);
  const states = nodesAt(run, cursor.moment);
  const { node } = subject;
  if (node > states.length) return undefined;
  if (subject.kind === 'node') return nodeDetails(cursor, states[node - 1]);
  if (subject.kind === 'entry') return entryDetails(cursor, states, node, subject.index);
  const { other } = subject;
  const field = (from: number, to: number): [string, string] => [
    `${run.nameOf(from)} → ${run.nameOf(to)}`,
    states[from - 1]?.unreachable.includes(to) ? 'cut' : 'open',
  ];
  return {
    title: `link between ${run.nameOf(node)} and ${run.nameOf(other)}`,
    fields: [field(node, other), field(other, node)],
  };
}
