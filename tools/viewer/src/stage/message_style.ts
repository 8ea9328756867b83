// The label and colour of each kind of message.
import { GRANTED, OPAQUE, REFUSED, type Run } from '../model/run.ts';

export interface MessageStyle {
  label: string;
  kind:
    | 'vote'
    | 'entries'
    | 'heartbeat'
    | 'read'
    | 'granted'
    | 'refused'
    | 'request'
    | 'other'
    | 'lost'
    | 'held';
}

const READ_LABELS: Record<string, string> = {
  read_index: 'may I read?',
  read_index_reply: 'read index',
  read_round: 'still leader?',
  read_round_reply: 'my term',
  lease_request: 'lease?',
  lease_grant: '✓ lease',
};

function styleOf(name: string, answer: number, entries: number): MessageStyle {
  const vote = name.startsWith('pre_vote') ? 'pre-vote' : name.includes('vote') ? 'vote' : '';
  const plain = name.replaceAll('_', ' ');
  const appends = name === 'append_entries';
  if (answer === GRANTED) return { label: `✓ ${vote || 'ok'}`, kind: 'granted' };
  if (answer === REFUSED) return { label: `✗ ${vote ? `no ${vote}` : 'refused'}`, kind: 'refused' };
  if (answer === OPAQUE)
    return { label: plain, kind: vote ? 'vote' : appends ? 'entries' : 'other' };
  if (vote) return { label: name.endsWith('reply') ? vote : `${vote}?`, kind: 'vote' };
  if (name in READ_LABELS) return { label: READ_LABELS[name], kind: 'read' };
  if (!appends) return { label: plain, kind: 'other' };
  if (entries === 0) return { label: 'heartbeat', kind: 'heartbeat' };
  const count = entries === 255 ? 'many' : entries;
  return { label: entries === 1 ? '1 entry' : `${count} entries`, kind: 'entries' };
}

/** The message in the row `at` of the columns whose names begin with `table`. */
export function messageIn(run: Run, table: '' | 'lost_' | 'wait_', at: number) {
  const number = (name: string) => run.column(table + name)[at];
  const name = run.head.messages[number('message')] || 'message';
  // An event's text continues with the receiver's reaction, which is stripped here.
  const whole = run.textOfId(number('text'));
  const text = table === '' && !whole.startsWith('prints: ') ? whole.split('; ')[0] : whole;
  let [answer, entries] = [number('answer'), number('entries')];
  if (answer === OPAQUE && run.head.play) {
    // The playground runs examples/my_raft.cpp, whose message format is known.
    answer = text.endsWith('yes') ? GRANTED : text.endsWith('no') ? REFUSED : 0;
    entries = Number(/entries: (\d+)/.exec(text)?.[1] ?? 0);
  }
  return { name, text, ...styleOf(name, answer, entries) };
}
