// Rendering for a user's store: each node's fields, and the client history.
import { element } from '../base/dom.ts';
import { answerOf } from '../model/describe.ts';
import { keysAt, type NodeState } from '../model/moment.ts';
import type { Run } from '../model/run.ts';

const CALLS_SHOWN = 8;

/** See keys_of() in sim/report/page/node_facts.hpp. */
export function storeNodeDisplay(run: Run, state: NodeState, event: number) {
  const keys = keysAt(run, state, event);
  const label =
    state.status === 'up' ? keys.find(({ name }) => name === 'label')?.value : undefined;
  const fields = keys
    .filter(({ name }) => name.startsWith('.'))
    .map(({ name, value }): [string, string] => [name.slice(1), value]);
  return { label: label ?? state.status, fields };
}

export function fieldRows(run: Run, states: NodeState[], event: number): HTMLElement[] {
  if (!run.column('row_keys').some((count) => count > 1)) return [];
  return states.map((state) => {
    const chips = storeNodeDisplay(run, state, event).fields.map(([name, value]) =>
      element('span', { class: 'chip key', title: value }, `${name} = ${value}`),
    );
    const name = element('b', {}, run.nameOf(state.node));
    return element('div', { class: 'fields-row', 'data-node': `${state.node}` }, name, ...chips);
  });
}

/** Draws the latest operations up to `event`, and any non-linearizable ones, as interval bars. */
export function historyAt(run: Run, event: number): HTMLElement {
  const [invoked, returned, client, named] = ['invoked', 'returned', 'client', 'named'].map(
    (name) => run.column(`call_${name}`),
  );
  const calls = [...invoked.keys()]
    .filter((call) => invoked[call] !== 0 && invoked[call] <= event)
    .sort((a, b) => named[a] - named[b])
    .slice(-CALLS_SHOWN)
    .sort((a, b) => invoked[a] - invoked[b]);
  const hasReturned = (call: number) => returned[call] !== 0 && returned[call] <= event;
  const isOpen = (call: number) =>
    !hasReturned(call) || run.head.outcomes[run.column('call_outcome')[call]] === 'unknown';
  const endsOf = (call: number) => [invoked[call], isOpen(call) ? event + 1 : returned[call]];
  const ends = [...new Set(calls.flatMap(endsOf))].sort((a, b) => a - b);
  const rows = calls.map((call) => {
    const [from, to] = endsOf(call).map((end) => (100 * ends.indexOf(end)) / (ends.length - 1));
    const bar = element('div', { class: isOpen(call) ? 'span open' : 'span' });
    bar.style.marginInline = `${from}% ${100 - to}%`;
    const text = hasReturned(call)
      ? answerOf(run, returned[call])
      : `${run.textOf(invoked[call]).split('; ')[0]} …`;
    const line = element(
      'p',
      { title: text },
      `${named[call] ? '✗ ' : ''}client ${client[call]}: ${text}`,
    );
    return element('li', named[call] ? { class: 'named' } : {}, line, bar);
  });
  const isOrderWrong = run.head.run.property === 'linearizability';
  const meaning = isOrderWrong ? 'not linearizable' : 'part of the violation';
  const title = calls.some((call) => named[call]) ? `History (✗: ${meaning})` : 'History';
  return element(
    'section',
    { class: 'calls' },
    element('h2', {}, title),
    element('ol', {}, ...rows),
  );
}
