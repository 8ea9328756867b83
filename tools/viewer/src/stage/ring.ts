// The nodes in a ring: each with its role, term, vote and election timer.
import { colourOfTerm } from '../base/colours.ts';
import { element, setText } from '../base/dom.ts';
import { mostUpToDate, hasJustJoined, type NodeState } from '../model/moment.ts';
import type { Highlights } from '../model/notes.ts';
import type { Run } from '../model/run.ts';
import { leaseOf } from './cards.ts';
import type { Flight } from './flights.ts';
import { layOut, type Box, type Layout } from './geometry.ts';
import { storeNodeDisplay } from './store.ts';
import { NetworkLayer } from './network.ts';

/** A node's badge: its vote tally, leadership transfer or lease. */
function badgeOf(run: Run, state: NodeState, time: number): string {
  const { status, votes, voters, outgoing, transferee } = state;
  if (status.endsWith('candidate') && voters.length > 0) {
    const tally = (of: number[]) =>
      `${of.filter((node) => votes.includes(node)).length} of ${of.length}`;
    if (outgoing.length > 0) return `${tally(outgoing)} old, ${tally(voters)} new`;
    return `${tally(voters)} ${status === 'candidate' ? 'votes' : 'pre-votes'}`;
  }
  if (status === 'leader' && transferee !== 0) return `transfer to ${run.nameOf(transferee)}`;
  return leaseOf(state, time).replace(/^./, 'lease $&');
}

/** Empty unless the configuration is joint. */
function jointConfigLabel(node: number, { voters, outgoing }: NodeState): string {
  if (outgoing.length === 0) return '';
  const sides = [outgoing.includes(node) && 'old', voters.includes(node) && 'new'].filter(Boolean);
  return sides.length === 0 ? '' : `${sides.join(' + ')} voter`;
}

class NodeView {
  readonly badge = element('span', { class: 'badge' });
  readonly side = element('span', { class: 'side' });
  private readonly name = element('b');
  private readonly role = element('span', { class: 'role' });
  private readonly term = element('span', { class: 'term' });
  private readonly vote = element('span', { class: 'vote' });
  readonly slot = element('span', { class: 'slot' });
  readonly timer = element('div', { class: 'timer' });
  readonly body: HTMLElement;
  readonly container: HTMLElement;

  constructor(readonly node: number) {
    this.body = element(
      'div',
      { class: 'body', role: 'button', tabindex: '0' },
      this.name,
      this.role,
      this.term,
      this.vote,
    );
    this.container = element(
      'div',
      { class: 'node', 'data-node': `${node}` },
      this.timer,
      this.body,
    );
    this.container.append(this.slot, this.side, this.badge);
  }

  show(run: Run, event: number, state: NodeState, highlights: Highlights): void {
    const { term, vote, work } = state;
    const hasCrashed =
      highlights.broken && run.head.run.verdict === 'assertion' && run.node[event] === this.node;
    const status = hasCrashed ? 'down' : state.status;
    const absence = run.rowStart[this.node] === run.rowStart[this.node + 1] ? 'no record' : '';
    const repairs = status === 'refusing' && work.includes('repair');
    setText(this.name, run.nameOf(this.node));
    const label = status === 'up' ? storeNodeDisplay(run, state, event).label : '';
    setText(this.role, label || (repairs ? 'repairing' : status === 'absent' ? absence : status));
    setText(this.term, state.first > 0 || term > 0 ? `term ${term}` : '');
    setText(
      this.vote,
      vote === 0 ? '' : hasJustJoined(run, state) ? 'has joined' : `voted ${run.nameOf(vote)}`,
    );
    this.container.dataset.role = status;
    const hue = [...label].reduce((sum, letter) => sum + letter.charCodeAt(0), term);
    this.container.style.setProperty('--term', colourOfTerm(hue));
    this.container.classList.toggle('marked', highlights.nodes.has(state.node));
  }
}

export class Ring {
  private readonly nodeViews: NodeView[] = []; // by node - 1
  readonly network = new NetworkLayer();
  private readonly client = element('div', { class: 'client' }, 'clients');
  private layout: Layout = layOut(1, 1, 1);
  private bounds: Box = { x: 0, y: 0, width: 0, height: 0 };
  private nodes = 0;
  private states: NodeState[] = [];

  constructor(readonly container: HTMLElement) {
    container.replaceChildren(this.network.container, this.client);
  }

  nodeViewOf(node: number): NodeView {
    while (this.nodeViews.length < node) {
      const nodeView = new NodeView(this.nodeViews.length + 1);
      nodeView.container.hidden = true;
      this.nodeViews.push(nodeView);
      this.container.append(nodeView.container);
    }
    return this.nodeViews[node - 1];
  }

  fit(nodes: number, withClients: boolean): void {
    const { clientWidth: width, clientHeight: height } = this.container;
    this.nodes = nodes;
    this.bounds = { x: width / 2, y: height / 2, width, height };
    this.layout = layOut(nodes, width, height);
    const { positions, size, client } = this.layout;
    this.container.style.setProperty('--size', `${size}px`);
    const put = (container: HTMLElement, node: number) =>
      Object.assign(container.style, {
        left: `${positions[node].x}px`,
        top: `${positions[node].y}px`,
      });
    for (let node = 1; node <= nodes; ++node) put(this.nodeViewOf(node).container, node);
    for (const nodeView of this.nodeViews) nodeView.container.hidden = nodeView.node > nodes;
    put(this.client, 0);
    Object.assign(this.client.style, { width: `${client.width}px`, height: `${client.height}px` });
    this.client.hidden = !withClients;
  }

  show(run: Run, event: number, states: NodeState[], highlights: Highlights): void {
    this.states = states;
    const members = mostUpToDate(states);
    for (const state of states) {
      const nodeView = this.nodeViewOf(state.node);
      nodeView.show(run, event, state, highlights);
      setText(nodeView.side, jointConfigLabel(state.node, members));
    }
    this.network.drawLinks(this.layout, states);
  }

  /** `timers[node - 1]` is the remaining fraction of that node's election timeout. */
  move(run: Run, time: number, flights: Flight[], timers: number[]): void {
    const { positions, size, client } = this.layout;
    const occupied = this.client.hidden ? [] : [client];
    for (const { node, timer, slot, side, badge } of this.nodeViews.slice(0, this.nodes)) {
      timer.style.setProperty('--left', timers[node - 1].toFixed(3));
      setText(badge, badgeOf(run, this.states[node - 1], time));
      const { x, y } = positions[node];
      const take = (below: number) =>
        occupied.push({ x, y: y + size * below, width: size * 1.4, height: size * 0.22 });
      if (slot.hasChildNodes() || side.hasChildNodes()) take(0.46);
      if (badge.hasChildNodes()) take(-0.5);
    }
    this.network.drawFlights(this.layout, flights, this.bounds, occupied);
  }
}
