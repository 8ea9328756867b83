// The lanes view: an overview strip, the space-time diagram, a state panel and an event list.
import { palette, type Palette } from '../base/colours.ts';
import { byId, element, secondsOf } from '../base/dom.ts';
import { causesOf } from '../model/moment.ts';
import type { Run } from '../model/run.ts';
import { byOrder, byTime, type Axis } from './axis.ts';
import { Lanes, type Range } from './lanes.ts';
import { List } from './list.ts';
import { Overview } from './overview.ts';
import { Panel } from './panel.ts';

/** Runs with up to this many events default to the evenly spaced axis. */
const EVEN_AXIS_EVENTS_MAX = 20_000;

/** The elements that a LanesView fills. */
export function lanesFrame(buttons: HTMLElement[]): HTMLElement {
  const picture = (id: string, label: string) =>
    element('canvas', { id, role: 'img', 'aria-label': label });
  const lanes = picture('lanes', 'Messages between nodes. The list below has them as text.');
  lanes.tabIndex = 0;
  const query = element('input', { id: 'query', type: 'search', autocomplete: 'off' });
  query.placeholder = 'n2 request_vote';
  return element(
    'section',
    { id: 'debugger', 'aria-label': 'Events' },
    picture('overview', 'The whole run: leaders, events and faults'),
    element(
      'div',
      { id: 'middle' },
      element('div', { id: 'drawing' }, lanes),
      element('div', { id: 'state', role: 'region', tabindex: '0', 'aria-label': 'The state' }),
    ),
    element(
      'div',
      { id: 'bottom' },
      element(
        'div',
        { class: 'row' },
        element('label', { for: 'query' }, 'Search'),
        query,
        element('span', { id: 'count', role: 'status' }),
        ...buttons,
      ),
      element('ul', { id: 'list', role: 'listbox', 'aria-label': 'Events around this one' }),
    ),
  );
}

export interface ViewerControls {
  select(event: number): void;
  step(events: number): void;
  redraw(): void;
}

export class LanesView {
  window: Range;
  axis: Axis;
  showsCauses = false;
  private colours: Palette | undefined; // undefined when the canvases must be remeasured
  private lanes!: Lanes;
  private overview!: Overview;
  private panel!: Panel;
  private list!: List;

  /** Event listeners are removed when `signal` is aborted. */
  constructor(
    private run: Run,
    private readonly viewer: ViewerControls,
    signal: AbortSignal,
  ) {
    this.axis = run.events <= EVEN_AXIS_EVENTS_MAX ? byOrder(run) : byTime(run);
    const to = this.axis.name === 'order' ? 150 : Infinity;
    this.window = { from: 0, to: Math.min(this.axis.end, to) };
    this.setRun(run);
    this.listen(signal);
  }

  setRun(run: Run): void {
    this.run = run;
    this.lanes = new Lanes(run, byId('lanes'), palette(), this.axis);
    this.overview = new Overview(run, byId('overview'), this.axis);
    this.panel = new Panel(run, byId('state'), (event) => this.viewer.select(event));
    this.list = new List(run, byId('list'));
    this.setAxis(this.axis.name);
  }
  /** The next draw() measures the canvases, reads the colours, and fills the panel again. */
  resize(): void {
    this.colours = undefined;
    this.panel.forget();
  }

  draw(selected: number, hits: Uint32Array, other: Run | undefined): void {
    if (!this.colours) {
      this.colours = palette();
      this.lanes.fit(this.colours);
      this.overview.fit(this.colours);
    }
    const causes = this.showsCauses ? causesOf(this.run, selected) : [];
    this.lanes.draw({ window: this.window, selected, causes });
    this.overview.draw(this.window, selected, this.colours);
    this.panel.show(selected, other);
    this.list.show(selected, hits);
  }

  move(from: number, to: number): void {
    const max = this.axis.end;
    const size = Math.min(Math.max(to - from, this.axis.least), max);
    const begin = Math.max(0, Math.min(from, max - size));
    this.window = { from: begin, to: begin + size };
    this.viewer.redraw();
  }
  /** Moves the window if `event` is not well inside it. */
  reveal(event: number): void {
    const position = this.axis.at(event);
    const size = this.window.to - this.window.from;
    const margin = size / 20;
    const seen = position >= this.window.from + margin && position <= this.window.to - margin;
    if (!seen) this.move(position - size / 2, position + size / 2);
  }
  zoom(factor: number, at: number): void {
    const { from, to } = this.window;
    this.move(at - (at - from) * factor, at + (to - at) * factor);
  }
  /** Keeps the same events in view. */
  toggleAxis(): void {
    const first = this.axis.after(this.window.from);
    const last = Math.max(first, this.axis.after(this.window.to) - 1);
    this.setAxis(this.axis.name === 'time' ? 'order' : 'time');
    this.move(this.axis.at(first), this.axis.at(last));
  }
  setAxis(name: string): void {
    this.axis = name === 'time' ? byTime(this.run) : byOrder(this.run);
    this.lanes.axis = this.overview.axis = this.axis;
    this.resize();
  }

  private listen(signal: AbortSignal): void {
    const passive = { signal, passive: true };
    const [list, overview] = [byId('list'), byId('overview')];
    list.addEventListener('wheel', (turn) => this.viewer.step(Math.sign(turn.deltaY) * 3), passive);
    const choose = (click: MouseEvent) => {
      const line = (click.target as HTMLElement).closest('li');
      if (line) this.viewer.select(Number(line.dataset.event));
    };
    list.addEventListener('click', choose, passive);
    const jump = (press: PointerEvent) => {
      const at = (press.offsetX / overview.clientWidth) * this.axis.end;
      const half = Math.min(this.window.to - this.window.from, this.axis.end / 10) / 2;
      this.move(at - half, at + half);
    };
    overview.addEventListener('pointerdown', jump, passive);
    this.listenToLanes(this.lanes.canvas, signal);
  }

  private listenToLanes(canvas: HTMLCanvasElement, signal: AbortSignal): void {
    let begin: { x: number; window: Range } | undefined;
    let moved = false;
    const eventAt = (at: PointerEvent) => this.lanes.eventAt(at.offsetX, at.offsetY, this.window);
    const press = (pointer: PointerEvent) => {
      begin = { x: pointer.offsetX, window: this.window };
      canvas.setPointerCapture(pointer.pointerId);
    };
    const drag = (pointer: PointerEvent) => {
      if (!begin) {
        const at = eventAt(pointer);
        canvas.title = `${secondsOf(this.run.time[at])}  ${this.run.lineOf(at)}`;
        return;
      }
      moved ||= Math.abs(pointer.offsetX - begin.x) > 3;
      const { from, to } = begin.window;
      const by = ((pointer.offsetX - begin.x) / this.lanes.plotWidth) * (to - from);
      if (moved) this.move(from - by, to - by);
    };
    const release = (pointer: PointerEvent) => {
      if (begin && !moved) this.viewer.select(eventAt(pointer));
      begin = undefined;
      moved = false;
    };
    const turn = (wheel: WheelEvent) => {
      wheel.preventDefault();
      this.zoom(wheel.deltaY > 0 ? 1.25 : 0.8, this.lanes.positionAt(wheel.offsetX, this.window));
    };
    canvas.addEventListener('pointerdown', press, { signal });
    canvas.addEventListener('pointermove', drag, { signal });
    canvas.addEventListener('pointerup', release, { signal });
    canvas.addEventListener('wheel', turn, { signal, passive: false });
  }
}
