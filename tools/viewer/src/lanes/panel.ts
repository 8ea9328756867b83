// The cluster at the selected event, and the event itself, as text.
import { colourOfTerm } from '../base/colours.ts';
import { button, element, secondsOf } from '../base/dom.ts';
import { causesOf, effectsOf, nodesAt, entriesAt, type NodeState } from '../model/moment.ts';
import type { Run } from '../model/run.ts';
import { fieldRows, historyAt } from '../stage/store.ts';

const CELLS = 16; // entries shown per log

export class Panel {
  private shown = 0;

  constructor(
    private readonly run: Run,
    private readonly container: HTMLElement,
    private readonly select: (event: number) => void,
  ) {}

  show(event: number, other: Run | undefined): void {
    if (event === this.shown) return;
    this.shown = event;
    const states = nodesAt(this.run, event).filter(({ status }) => status !== 'absent');
    this.container.replaceChildren(
      element('h2', {}, `Event ${event}, ${secondsOf(this.run.time[event])}`),
      this.describe(event),
      ...(other ? [this.compared(event, other)] : []),
      ...(this.run.head.store
        ? [...fieldRows(this.run, states, event), historyAt(this.run, event)]
        : [
            element('h2', {}, 'Logs after this event'),
            ...this.logs(states, event),
            element('h2', {}, 'The nodes'),
            this.table(states),
          ]),
      this.chain(event),
    );
  }
  forget(): void {
    this.shown = 0;
  }

  private link(event: number): HTMLElement {
    const { run } = this;
    const title = `${event}  ${run.lineOf(event)}`;
    return button(title.slice(0, 160), () => this.select(event), { class: 'link' });
  }

  private describe(event: number): HTMLElement {
    const { run } = this;
    const node = run.node[event] === 0 ? '' : `${this.run.nameOf(run.node[event])}: `;
    const container = element('div', { id: 'event' });
    container.append(element('p', {}, element('b', {}, node + run.titleOf(event))));
    const { text, printed } = run.partsOf(event);
    if (text) container.append(element('p', {}, text));
    if (printed) container.append(element('pre', { class: 'printed' }, printed));
    return container;
  }

  private chain(event: number): HTMLElement {
    const { run } = this;
    const container = element('div', {});
    const causes = causesOf(run, event).slice(1);
    if (causes.length > 0) {
      const shown = causes.length > 7 ? [...causes.slice(0, 5), causes[causes.length - 1]] : causes;
      const list = element('ol', { class: 'causes' });
      for (const cause of shown) list.append(element('li', {}, this.link(cause)));
      const more = causes.length - shown.length;
      container.append(
        element('h2', {}, `Caused by${more > 0 ? ` (${more} more are left out)` : ''}`),
        list,
      );
    }
    const effects = effectsOf(run, event, 5);
    if (effects.length > 0) {
      const list = element('ol', { class: 'causes' });
      for (const effect of effects) list.append(element('li', {}, this.link(effect)));
      container.append(element('h2', {}, 'Led to'), list);
    }
    return container;
  }

  private compared(event: number, other: Run): HTMLElement {
    if (event > other.events) return element('p', {}, 'The other run ended before this event.');
    const at = secondsOf(other.time[event]);
    return element('p', {}, `In the other run, at ${at}: ${other.lineOf(event)}`);
  }

  private table(states: NodeState[]): HTMLElement {
    const heads = ['node', 'role', 'term', 'vote', 'log', 'commit', 'applied', 'durable', 'keys'];
    const table = element('table', { id: 'nodes' });
    table.append(element('tr', {}, ...heads.map((head) => element('th', { scope: 'col' }, head))));
    for (const state of states) {
      const runs = state.term > 0 || state.last > 0;
      const vote = state.vote === 0 ? '-' : this.run.nameOf(state.vote);
      const cells = runs
        ? [state.term, vote, state.last, state.commit, state.applied, state.durable, state.keys]
        : ['', '', '', '', '', '', ''];
      const row = element('tr', state.changed ? { class: 'changed' } : {});
      row.append(element('td', {}, this.run.nameOf(state.node)), element('td', {}, state.status));
      for (const cell of cells) row.append(element('td', { class: 'number' }, String(cell)));
      table.append(row);
    }
    const cuts = states.filter((state) => state.unreachable.length > 0);
    const lines = cuts.map((state) =>
      element(
        'p',
        {},
        `${this.run.nameOf(state.node)} cannot reach ` +
          `${state.unreachable.map((n) => this.run.nameOf(n)).join(', ')}.`,
      ),
    );
    return element('div', {}, table, ...lines);
  }

  /** The tail of each log, aligned by index. Uncommitted entries are dashed. */
  private logs(states: NodeState[], event: number): HTMLElement[] {
    const end = Math.max(CELLS, ...states.map((state) => state.last));
    const first = end - CELLS + 1;
    const title = element(
      'p',
      {},
      `Entries ${first} to ${end}, with their terms. Dashed: not committed. Grey: in the snapshot.`,
    );
    const rows = states.map((state) => {
      const row = element(
        'div',
        { class: 'log' },
        element('span', { class: 'name' }, this.run.nameOf(state.node)),
      );
      const entries = entriesAt(this.run, state.node, event, first, Math.min(end, state.last));
      for (let index = first; index <= end; ++index) {
        const term = index < state.first ? 0 : (entries[index - first]?.term ?? 0);
        const cell = element('span', { class: 'cell' }, term === 0 ? '' : String(term));
        if (term !== 0) cell.style.background = colourOfTerm(term);
        if (term !== 0 && index > state.commit) cell.classList.add('open');
        cell.title = term === 0 ? '' : `entry ${index} of term ${term}`;
        if (index < state.first) cell.classList.add('compacted');
        row.append(cell);
      }
      return row;
    });
    return [title, ...rows];
  }
}
