// The nodes in a ring: each with its role, term, vote and election timer.
import { colourOfTerm } from '../colours.ts';
import { element, setText } from '../dom.ts';
import { hasNoVote, type NodeState } from '../moment.ts';
import type { Marks } from '../notes.ts';
import type { Run } from '../run.ts';
import type { Flight } from './flights.ts';
import { layOut, type Box, type Layout } from './geometry.ts';
import { Wires } from './wires.ts';

class Figure {
  private readonly name = element('b');
  private readonly role = element('span', { class: 'role' });
  private readonly term = element('span', { class: 'term' });
  private readonly vote = element('span', { class: 'vote' });
  readonly slot = element('span', { class: 'slot' });
  readonly timer = element('div', { class: 'timer' });
  readonly body: HTMLElement;
  readonly place: HTMLElement;

  constructor(readonly node: number) {
    this.body = element('div', { class: 'body' }, this.name, this.role, this.term, this.vote);
    this.place = element('div', { class: 'node', 'data-node': `${node}` }, this.timer, this.body);
    this.place.append(this.slot);
  }

  show(run: Run, state: NodeState, marks: Marks): void {
    const { standing, term, vote, work } = state;
    const absence = run.rowStart[this.node] === run.rowStart[this.node + 1] ? 'no record' : '';
    const repairs = standing === 'refusing' && work.includes('repair');
    setText(this.name, run.nameOf(this.node));
    setText(this.role, repairs ? 'repairing' : standing === 'absent' ? absence : standing);
    setText(this.term, state.first > 0 || term > 0 ? `term ${term}` : '');
    setText(
      this.vote,
      vote === 0 ? '' : hasNoVote(run, state) ? 'no vote' : `voted ${run.nameOf(vote)}`,
    );
    this.place.dataset.role = standing;
    this.place.style.setProperty('--term', colourOfTerm(term));
    this.place.classList.toggle('marked', marks.nodes.has(state.node));
  }
}

export class Ring {
  private readonly figures: Figure[] = []; // by node - 1
  private readonly wires = new Wires();
  private readonly client = element('div', { class: 'client' }, 'clients');
  private layout: Layout = layOut(1, 1, 1);
  private room: Box = { x: 0, y: 0, width: 0, height: 0 };
  private nodes = 0;
  private choose: ((node: number, place: HTMLElement) => void) | undefined;

  constructor(readonly place: HTMLElement) {
    place.replaceChildren(this.wires.place, this.client);
  }

  figureOf(node: number): Figure {
    while (this.figures.length < node) {
      const figure = new Figure(this.figures.length + 1);
      figure.place.hidden = true;
      this.figures.push(figure);
      this.place.append(figure.place);
      this.makeButton(figure);
    }
    return this.figures[node - 1];
  }

  /** Makes each node a button. */
  set onChoose(choose: (node: number, place: HTMLElement) => void) {
    this.choose = choose;
    for (const figure of this.figures) this.makeButton(figure);
  }

  private makeButton({ body, node, place }: Figure): void {
    if (!this.choose) return;
    body.role = 'button';
    body.tabIndex = 0;
    body.onclick = () => this.choose?.(node, place);
    body.onkeydown = (event) => {
      if (event.key !== 'Enter' && event.key !== ' ') return;
      event.preventDefault();
      event.stopPropagation();
      body.click();
    };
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

  show(run: Run, states: NodeState[], marks: Marks): void {
    for (const state of states) this.figureOf(state.node).show(run, state, marks);
    this.wires.drawLinks(this.layout, states);
  }

  /** `timers`: by node - 1, the share of its election timeout that is left. */
  move(flights: Flight[], timers: number[]): void {
    const { places, size, client } = this.layout;
    const taken = this.client.hidden ? [] : [client];
    for (const { node, timer, slot } of this.figures.slice(0, this.nodes)) {
      timer.style.setProperty('--left', timers[node - 1].toFixed(3));
      if (!slot.hasChildNodes()) continue;
      const { x, y } = places[node];
      taken.push({ x, y: y + size * 0.46, width: size, height: size * 0.22 });
    }
    this.wires.drawFlights(this.layout, flights, this.room, taken);
  }
}
