// Explains what the diagram cannot show: a rule that is already broken, and why nothing happens.
import type { Cursor } from '../model/cursor.ts';
import { mostUpToDate, nodesAt, type NodeState } from '../model/moment.ts';
import { withoutTime } from '../model/notes.ts';
import { REFUSED, type Play } from '../model/run.ts';

/** How long a rejected vote request is explained, in microseconds. */
const REJECTION_SHOWN = 1_000_000;

/** The control settings in effect at the cursor. */
export function markAt({ event, time }: Cursor, { marks }: Play): Play['marks'][0] | undefined {
  return marks.filter((mark) => mark.event <= event && mark.time <= time).at(-1) ?? marks[0];
}

export function brokenRuleAt({ event }: Cursor, { waived }: Play): string {
  if (!waived || event < waived.event) return '';
  const rule = waived.property.replaceAll('_', ' ');
  return `Rule broken (${rule}): ${withoutTime(waived.sentence)}.`;
}

function rejectedPreVote({ run, event, time }: Cursor, states: NodeState[]): string {
  const reply = run.head.messages.indexOf('pre_vote_reply');
  const answers = run.column('answer');
  for (let at = event; at > 0 && run.time[at] > time - REJECTION_SHOWN; --at) {
    if (run.message[at] !== reply || answers[at] !== REFUSED) continue;
    const node = run.node[at];
    const asked = run.cause[run.cause[at]];
    if (nodesAt(run, asked)[node - 1].term !== states[node - 1].term) return '';
    if (['candidate', 'leader'].includes(states[node - 1].status)) return '';
    return (
      `n${run.peer[at]} rejected the pre-vote of n${node}. Nodes do that if they recently heard ` +
      'from a leader, or have a newer log. To skip this check, switch off "Pre-vote" and fire ' +
      'the timer.'
    );
  }
  return '';
}

/** Relays the simulator's remark on a `campaign` step that had no effect. */
function declinedCampaign({ run, moment, time }: Cursor): string {
  const note = run.head.notes[moment.notes - 2];
  if (note?.kind !== 'remark' || note.time < time - REJECTION_SHOWN) return '';
  if (!note.text.endsWith('does not start an election')) return '';
  return `${note.text}. A node waits while it honours a lease, or its disk is full or busy.`;
}

function missingMajority(states: NodeState[]): string {
  const known = mostUpToDate(states).voters;
  const voters = states.filter(({ node }) => known.length === 0 || known.includes(node));
  const running = voters.filter(({ status }) => status !== 'down' && status !== 'paused').length;
  if (2 * running > voters.length) return '';
  return `Elections and commits need a majority. Voters running: ${running} of ${voters.length}.`;
}

/** What keeps the cluster from making progress, one reason per line. */
export function obstaclesAt(cursor: Cursor, play: Play): string {
  if (cursor.caption) return ''; // The run has ended in a violation.
  const states = nodesAt(cursor.run, cursor.moment);
  const { holds = false, by_hand: held = [] } = markAt(cursor, play) ?? {};
  const others = held.filter((kind) => kind !== 'timers' && kind !== 'messages');
  return [
    rejectedPreVote(cursor, states),
    declinedCampaign(cursor),
    missingMajority(states),
    held.includes('timers') &&
      'Timers are held. Click a node to fire its timer, or switch off "Hold timers".',
    holds && 'Messages are held. Click one to deliver it, or switch off "Hold messages".',
    others.length > 0 && `The script holds ${others.join(' and ')} until you flip a Hold switch.`,
  ]
    .filter(Boolean)
    .join('\n');
}
