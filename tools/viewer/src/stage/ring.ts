// The nodes in a ring: each with its role, term, vote and election timer.
import { colourOfTerm } from '../base/colours.ts';
import { element, setText } from '../base/dom.ts';
import { bestInformed, hasJustJoined, type NodeState } from '../model/moment.ts';
import type { Marks } from '../model/notes.ts';
import type { Run } from '../model/run.ts';
import { leaseOf } from './cards.ts';
import type { Flight } from './flights.ts';
import { layOut, type Box, type Layout } from './geometry.ts';
import { shownBy } from './store.ts';
import { Wires } from './wires.ts';

/** A node's badge: its vote tally, leadership transfer or lease. */
function badgeOf(run: Run, state: NodeState, time: number): string {
  const { standing, votes, voters, outgoing, transferee } = state;
  if (standing.endsWith('candidate') && voters.length > 0) {
    const tally = (of: number[]) =>
      `${of.filter((node) => votes.includes(node)).length} of ${of.length}`;
    if (outgoing.length > 0) return `${tally(outgoing)} old, ${tally(voters)} new`;
    return `${tally(voters)} ${standing === 'candidate' ? 'votes' : 'pre-votes'}`;
  }
  if (standing === 'leader' && transferee !== 0) return `transfer to ${run.nameOf(transferee)}`;
  return leaseOf(state, time).replace(/^./, 'lease $&');
}

/** Empty unless the configuration is joint. */
function sideOf(node: number, { voters, outgoing }: NodeState): string {
  if (outgoing.length === 0) return '';
  const sides = [outgoing.includes(node) && 'old', voters.includes(node) && 'new'].filter(Boolean);
  return sides.length === 0 ? '' : `${sides.join(' + ')} voter`;
}

class Figure {
  readonly badge = element('span', { class: 'badge' });
  readonly side = element('span', { class: 'side' });
  private readonly name = element('b');
  private readonly role = element('span', { class: 'role' });
  private readonly term = element('span', { class: 'term' });
  private readonly vote = element('span', { class: 'vote' });
  readonly slot = element('span', { class: 'slot' });
  readonly timer = element('div', { class: 'timer' });
  readonly body: HTMLElement;
  readonly place: HTMLElement;

  constructor(readonly node: number) {
    this.body = element(
      'div',
      { class: 'body', role: 'button', tabindex: '0' },
      this.name,
      this.role,
      this.term,
      this.vote,
    );
    this.place = element('div', { class: 'node', 'data-node': `${node}` }, this.timer, this.body);
    this.place.append(this.slot, this.side, this.badge);
    this.body.onkeydown = (event) => {
      if (event.key !== 'Enter' && event.key !== ' ') return;
      event.preventDefault();
      event.stopPropagation();
      this.body.click();
    };
  }

  show(run: Run, event: number, state: NodeState, marks: Marks): void {
    const { standing, term, vote, work } = state;
    const absence = run.rowStart[this.node] === run.rowStart[this.node + 1] ? 'no record' : '';
    const repairs = standing === 'refusing' && work.includes('repair');
    setText(this.name, run.nameOf(this.node));
    const label = standing === 'up' ? shownBy(run, state, event).label : '';
    setText(
      this.role,
      label || (repairs ? 'repairing' : standing === 'absent' ? absence : standing),
    );
    setText(this.term, state.first > 0 || term > 0 ? `term ${term}` : '');
    setText(
      this.vote,
      vote === 0 ? '' : hasJustJoined(run, state) ? 'has joined' : `voted ${run.nameOf(vote)}`,
    );
    this.place.dataset.role = standing;
    const hue = [...label].reduce((sum, letter) => sum + letter.charCodeAt(0), term);
    this.place.style.setProperty('--term', colourOfTerm(hue));
    this.place.classList.toggle('marked', marks.nodes.has(state.node));
  }
}

export class Ring {
  private readonly figures: Figure[] = []; // by node - 1
  readonly wires = new Wires();
  private readonly client = element('div', { class: 'client' }, 'clients');
  private layout: Layout = layOut(1, 1, 1);
  private room: Box = { x: 0, y: 0, width: 0, height: 0 };
  private nodes = 0;
  private states: NodeState[] = [];

  constructor(readonly place: HTMLElement) {
    place.replaceChildren(this.wires.place, this.client);
  }

  figureOf(node: number): Figure {
    while (this.figures.length < node) {
      const figure = new Figure(this.figures.length + 1);
      figure.place.hidden = true;
      this.figures.push(figure);
      this.place.append(figure.place);
    }
    return this.figures[node - 1];
  }

  fit(nodes: number, withClients: boolean): void {
    const { clientWidth: width, clientHeight: height } = this.place;
    this.nodes = nodes;
    this.room = { x: width / 2, y: height / 2, width, height };
    this.layout = layOut(nodes, width, height);
    const { places, size, client } = this.layout;
    this.place.style.setProperty('--size', `${size}px`);
    const put = (place: HTMLElement, node: number) =>
      Object.assign(place.style, { left: `${places[node].x}px`, top: `${places[node].y}px` });
    for (let node = 1; node <= nodes; ++node) put(this.figureOf(node).place, node);
    for (const figure of this.figures) figure.place.hidden = figure.node > nodes;
    put(this.client, 0);
    Object.assign(this.client.style, { width: `${client.width}px`, height: `${client.height}px` });
    this.client.hidden = !withClients;
  }

  show(run: Run, event: number, states: NodeState[], marks: Marks): void {
    this.states = states;
    const members = bestInformed(states);
    for (const state of states) {
      const figure = this.figureOf(state.node);
      figure.show(run, event, state, marks);
      setText(figure.side, sideOf(state.node, members));
    }
    this.wires.drawLinks(this.layout, states);
  }

  /** `timers[node - 1]` is the remaining fraction of that node's election timeout. */
  move(run: Run, time: number, flights: Flight[], timers: number[]): void {
    const { places, size, client } = this.layout;
    const taken = this.client.hidden ? [] : [client];
    for (const { node, timer, slot, side, badge } of this.figures.slice(0, this.nodes)) {
      timer.style.setProperty('--left', timers[node - 1].toFixed(3));
      setText(badge, badgeOf(run, this.states[node - 1], time));
      const { x, y } = places[node];
      const take = (below: number) =>
        taken.push({ x, y: y + size * below, width: size * 1.4, height: size * 0.22 });
      if (slot.hasChildNodes() || side.hasChildNodes()) take(0.46);
      if (badge.hasChildNodes()) take(-0.5);
    }
    this.wires.drawFlights(this.layout, flights, this.room, taken);
  }
}
