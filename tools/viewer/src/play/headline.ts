// The caption of the playground: the last action, election, fault or answer.
import { sentenceOf } from '../caption.ts';
import type { Cursor } from '../cursor.ts';
import { nodesAt } from '../moment.ts';
import { after, type Run } from '../run.ts';

const LETTERS_MAX = 400;
const INVITATION =
  'Click a node or a message to act on it. Draw across links to cut them. Drag the ' +
  'slider to go back in time.';

/** "SET x 1 → OK" */
export function answerOf(run: Run, event: number): string {
  return run
    .textOf(event)
    .replace(/: ok, (?!.*: ok, )/s, ' → ')
    .replace(/: unknown$/, ': no answer came');
}

/** 0: there is none yet. */
export function lastAnswer({ run, event }: Cursor): number {
  const returned = run.column('call_returned') as Uint32Array;
  return returned.reduce((last, at) => (at <= event ? Math.max(last, at) : last), 0);
}

export function headlineAt(cursor: Cursor): string {
  const { run, event, moment } = cursor;
  const lastOf = (events: Uint32Array) => events[after(events, event) - 1] ?? 0;
  const note = run.head.notes
    .slice(0, moment.notes - 1)
    .filter(({ kind }) => kind !== 'remark')
    .at(-1);
  const [election, fault, answer] = [lastOf(run.elections), lastOf(run.faults), lastAnswer(cursor)];
  const newest = Math.max(election, fault, answer);
  if (note && note.time >= run.time[newest]) return note.text.slice(0, LETTERS_MAX);
  if (newest === 0 || (!note && newest === run.elections[0])) return INVITATION;
  if (newest === answer) return answerOf(run, answer).slice(0, LETTERS_MAX);
  if (newest === fault) return sentenceOf(run, fault);
  const { node, term } = nodesAt(run, election)[run.node[election] - 1];
  return `n${node} has won the election of term ${term}.`;
}
