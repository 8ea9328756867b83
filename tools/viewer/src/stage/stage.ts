// The stage view: an animated diagram of the cluster at the cursor, sized for a projector.
import { byId, element } from '../base/dom.ts';
import type { Cursor } from '../model/cursor.ts';
import { nodesAt, timerAt } from '../model/moment.ts';
import { highlightsOf } from '../model/notes.ts';
import type { Run } from '../model/run.ts';
import { detailsOf, routeLabel, type Subject } from './cards.ts';
import { flightsAt, type Flight } from './flights.ts';
import { Logs } from './logs.ts';
import { Menu, type Card } from './menu.ts';
import { Pointer } from './pointer.ts';
import { Ring } from './ring.ts';
import { fieldRows, historyAt } from './store.ts';

const LEGEND: [sign: string, text: string, meaning: string][] = [
  ['timer', '', 'election timer'],
  ['arrow vote', '', 'asks for a vote'],
  ['arrow entries', '', 'entries'],
  ['arrow read', '', 'confirms a read'],
  ['arrow heartbeat', '', 'other'],
  ['arrow granted', '', 'granted'],
  ['arrow refused', '', 'refused'],
  ['cut', '✕', 'cut or lost'],
  ['entry open', '2', 'entry of term 2'],
  ['entry committed commit', '2', 'committed'],
  ['entry damaged', '', 'damaged'],
  ['entry marked', '', 'in the caption'],
];

/** The elements that a Stage fills. */
export function stageFrame(): HTMLElement {
  const legend = LEGEND.map(([sign, text, meaning]) =>
    element('li', {}, element('span', { class: sign }, text), meaning),
  );
  return element(
    'section',
    { id: 'stage', 'aria-label': 'The cluster' },
    element('div', { id: 'scene' }, element('div', { id: 'ring' }), element('div', { id: 'side' })),
    element('div', { id: 'logs' }),
    element('ul', { id: 'legend', 'aria-label': 'Legend' }, ...legend),
  );
}

/** The highest node that has a state or sends a message. */
function highestNode(run: Run): number {
  if (run.head.play) {
    // Spare nodes show once they are added.
    const sets = ['row_voters', 'row_learners'].map((name) =>
      (run.column(name) as Uint16Array).reduce((all, set) => all | set, 0),
    );
    return Math.max(run.head.play.founders, 32 - Math.clz32(sets[0] | sets[1]));
  }
  let highest = run.nodes;
  const isUnknown = (node: number) =>
    run.rowStart[node] === run.rowStart[node + 1] && !run.peer.includes(node);
  while (highest > 1 && isUnknown(highest)) highest -= 1;
  return highest;
}

export class Stage {
  private readonly container = byId('stage');
  private readonly ring = new Ring(byId('ring'));
  private readonly logs = new Logs(byId('logs'));
  private readonly menu = new Menu();
  readonly pointer = new Pointer(this.ring.network, (subject, at) => this.choose(subject, at));
  /** The demo and the playground add their actions to a menu. */
  actionsOn: (subject: Subject) => Pick<Card, 'menuActions' | 'address'> = () => ({
    menuActions: [],
  });
  onChoose: (subject: Subject) => void = () => {};
  /** The messages drawn in the last frame. */
  flights: Flight[] = [];
  nodes = 0;
  private cursor: Cursor | undefined;
  private shown: { run?: Run; moment?: string } = {};

  constructor() {
    this.container.append(this.menu.container);
  }

  /** Whether the user is selecting something, in which case playback must wait. */
  get isInUse(): boolean {
    return this.menu.isOpen || this.pointer.isDown;
  }

  private choose(subject: Subject, at: DOMRect): void {
    this.onChoose(subject);
    this.menu.open(() => {
      const details = this.cursor && detailsOf(this.cursor, subject);
      return details && { ...details, ...this.actionsOn(subject) };
    }, at);
  }

  listMessages(): void {
    const { cursor } = this;
    if (!cursor || this.container.offsetParent === null) return;
    const { left, top } = this.ring.container.getBoundingClientRect();
    const at = new DOMRect(left, top + 100, 0, 0);
    const menuActions = this.flights.map((flight) => ({
      label: `${routeLabel(cursor.run, flight)}: ${flight.label}`,
      enabled: true,
      act: () => this.choose({ kind: 'message', flight }, at),
    }));
    const title = menuActions.length > 0 ? 'messages' : 'no message is in flight';
    this.menu.open(() => ({ title, fields: [], menuActions }), at);
  }

  /** A persistent element below a node, for a short label. */
  slotOf(node: number): HTMLElement {
    return this.ring.nodeViewOf(node).slot;
  }
  /** Makes the next draw() recompute the layout. */
  resize(): void {
    this.shown = {};
  }

  /**
   * `ahead` is the animation's offset from the cursor, in steps.
   * `flights`, if given, replaces the run's own in-flight messages.
   */
  draw(cursor: Cursor, ahead: number, withRoutine: boolean, flights?: Flight[]): void {
    const { run, steps } = cursor;
    this.showMoment(cursor);
    const position = Math.max(0, cursor.stepIndexOf(cursor.event) + ahead);
    const now = cursor.time;
    const next = run.time[steps[Math.min(steps.length - 1, Math.ceil(position))]];
    const time = ahead > 0 ? now + (next - now) * ahead : now;
    const timers = Array.from({ length: this.nodes }, (_, at) =>
      timerAt(run, at + 1, cursor.event, time),
    );
    this.cursor = cursor;
    const all = flights ?? flightsAt(cursor, position, withRoutine);
    this.flights = all.filter(({ from, to }) => Math.max(from, to) <= this.nodes);
    this.ring.move(run, time, this.flights, timers);
    this.menu.update();
  }

  private showMoment({ run, moment, caption, stop }: Cursor): void {
    const key = `${moment.event} ${moment.notes} ${stop}`;
    if (this.shown.run === run && this.shown.moment === key) return;
    const isNew = this.shown.run !== run;
    if (isNew) {
      this.nodes = highestNode(run);
      this.container.classList.toggle('store', run.head.store === true);
      if (!run.head.store) this.logs.fit(run, this.nodes);
    }
    this.shown = { run, moment: key };
    const states = nodesAt(run, moment).slice(0, this.nodes);
    const highlights = highlightsOf(run, caption);
    this.container.classList.toggle('broken', highlights.broken);
    if (run.head.store) {
      byId('logs').replaceChildren(...fieldRows(run, states, moment.event));
      byId('side').replaceChildren(historyAt(run, moment.event));
    } else {
      this.logs.show(run, moment, states, highlights);
    }
    // The ring takes the space that the logs leave.
    if (isNew)
      this.ring.fit(this.nodes, 'play' in run.head || run.column('call_invoked').some(Boolean));
    this.ring.show(run, moment.event, states, highlights);
  }
}
