// What one does with a run: select an event, move the window, search, play, compare.
import { byOrder, byTime, type Axis } from './axis.ts';
import { isDark, palette, type Palette } from './colours.ts';
import { byId, secondsOf } from './dom.ts';
import { keyOf } from './keys.ts';
import { Lanes, type Range } from './lanes.ts';
import { List } from './list.ts';
import { causesOf, effectsOf } from './moment.ts';
import { Overview } from './overview.ts';
import { Panel } from './panel.ts';
import { after, type Note, type Run } from './run.ts';
import { search } from './search.ts';

/** Shorter runs are shown one event after another at first. */
const READABLE = 20_000;

/** The first event in which two runs differ; 0: none does. */
export function firstDifference(one: Run, other: Run): number {
  const events = Math.min(one.events, other.events);
  for (let event = 1; event <= events; ++event) {
    const equal =
      one.time[event] === other.time[event] &&
      one.node[event] === other.node[event] &&
      one.kind[event] === other.kind[event] &&
      one.textOf(event) === other.textOf(event);
    if (!equal) return event;
  }
  return one.events === other.events ? 0 : events + 1;
}

export class Viewer {
  selected = 1;
  hits: Uint32Array = new Uint32Array();
  readonly notes: Uint32Array; // the last event of what each tells
  private readonly told: Note[];
  window: Range;
  axis: Axis;
  private other: Run | undefined;
  private showsCauses = false;
  dragging = false;
  private speed = 8; // events a second
  private playing = 0;
  private pending = 0;
  private colours: Palette;
  private readonly lanes: Lanes;
  private readonly overview: Overview;
  private readonly panel: Panel;
  private readonly list: List;
  frames: number[] = []; // how long the last ones took, in milliseconds

  private readonly ends = new AbortController(); // of the listeners

  /**
   * `before`: a viewer of the same run when it was shorter, whose place this one takes.
   * `change`: shows the second run of the page.
   */
  constructor(
    readonly run: Run,
    before?: Viewer,
    private readonly change?: () => void,
  ) {
    const { notes } = run.head;
    this.told = notes.some((note) => note.caption) ? notes.filter((note) => note.caption) : notes;
    this.notes = Uint32Array.from(this.told.map((_, at) => this.lastEventOf(at)));
    this.axis = run.events <= READABLE ? byOrder(run) : byTime(run);
    this.window = {
      from: 0,
      to: Math.min(this.axis.end, this.axis.name === 'order' ? 150 : Infinity),
    };
    this.colours = palette();
    const select = (event: number) => this.select(event);
    this.lanes = new Lanes(run, byId('lanes'), this.colours, this.axis);
    this.overview = new Overview(run, byId('overview'), this.axis);
    this.panel = new Panel(run, byId('state'), select);
    this.list = new List(run, byId('list'));
    this.listen();
    if (before) this.takeOver(before);
    else this.readLink();
    this.resize();
  }

  /** Another viewer takes its place. */
  end(): void {
    this.ends.abort();
    clearInterval(this.playing);
  }

  /** Goes on where the other viewer was. If it showed the newest event, this one does too. */
  private takeOver(before: Viewer): void {
    before.end();
    this.other = before.other;
    this.showsCauses = before.showsCauses;
    if (this.axis.name !== before.axis.name) this.setAxis(before.axis.name);
    const { from, to } = before.window;
    const follows = before.selected === before.run.events;
    const by = follows ? this.axis.at(this.run.events) - before.axis.at(before.run.events) : 0;
    this.move(from + by, to + by);
    this.hits = search(this.run, byId<HTMLInputElement>('query').value);
    this.select(follows ? this.run.events : before.selected);
  }

  /** A note tells what follows it, up to the next note or the healing. */
  private lastEventOf(at: number): number {
    const begin = Math.max(1, this.told[at].event);
    const next = this.told[at + 1]?.event ?? this.run.events;
    for (let event = begin + 1; event <= next; ++event) {
      if (this.run.kindOf(event) === 'healed') return event - 1;
    }
    return Math.max(begin, next);
  }

  // ---- Drawing ---------------------------------------------------------------------------------

  private resize(): void {
    this.colours = palette();
    this.lanes.fit(this.colours);
    this.overview.fit(this.colours);
    this.redraw();
  }

  /** Draws once before the next frame, however often it is called. */
  redraw(): void {
    if (this.pending === 0) this.pending = requestAnimationFrame(() => this.draw());
  }

  private draw(): void {
    this.pending = 0;
    const begin = performance.now();
    const causes = this.showsCauses ? causesOf(this.run, this.selected) : [];
    this.lanes.draw({ window: this.window, selected: this.selected, causes });
    this.overview.draw(this.window, this.selected, this.colours);
    this.panel.show(this.selected, this.other);
    this.list.show(this.selected, this.hits);
    this.frames.push(performance.now() - begin);
    if (this.frames.length > 500) this.frames.shift();
  }

  // ---- Selecting -------------------------------------------------------------------------------

  select(event: number): void {
    this.selected = Math.max(1, Math.min(this.run.events, event));
    const place = this.axis.at(this.selected);
    const size = this.window.to - this.window.from;
    const margin = size / 20;
    const seen = place >= this.window.from + margin && place <= this.window.to - margin;
    if (!seen) this.move(place - size / 2, place + size / 2);
    this.tell();
    this.redraw();
  }

  private tell(): void {
    const { run, selected } = this;
    const at = after(this.notes, selected - 1);
    const note = this.told[at];
    byId('note').textContent =
      note && note.event <= selected ? `${at + 1} of ${this.told.length}: ${note.text}` : '';
    byId('live').textContent = `Event ${selected}: ${run.lineOf(selected)}`;
    history.replaceState(null, '', this.link());
  }

  step(by: number): void {
    this.select(this.selected + by);
  }
  stepOnNode(by: number): void {
    this.toNode(this.run.node[this.selected], by);
  }
  toNode(node: number, by = 1): void {
    if (node > this.run.nodes) return;
    for (let event = this.selected + by; event >= 1 && event <= this.run.events; event += by) {
      if (this.run.node[event] !== node) continue;
      this.select(event);
      return;
    }
  }
  toCause(): void {
    if (this.run.cause[this.selected] !== 0) this.select(this.run.cause[this.selected]);
  }
  toEffect(): void {
    const [effect] = effectsOf(this.run, this.selected, 1);
    if (effect !== undefined) this.select(effect);
  }
  toNext(events: Uint32Array, by: 1 | -1): void {
    const at = by === 1 ? after(events, this.selected) : after(events, this.selected - 1) - 1;
    if (at >= 0 && at < events.length) this.select(events[at]);
  }

  // ---- The window ------------------------------------------------------------------------------

  private move(from: number, to: number): void {
    const most = this.axis.end;
    const size = Math.min(Math.max(to - from, this.axis.least), most);
    const begin = Math.max(0, Math.min(from, most - size));
    this.window = { from: begin, to: begin + size };
    this.redraw();
  }
  zoom(factor: number, at = this.axis.at(this.selected)): void {
    const { from, to } = this.window;
    this.move(at - (at - from) * factor, at + (to - at) * factor);
  }
  showAll(): void {
    this.move(0, this.axis.end);
  }
  /** Keeps the same events in view. */
  toggleAxis(): void {
    const first = this.axis.after(this.window.from);
    const last = Math.max(first, this.axis.after(this.window.to) - 1);
    this.setAxis(this.axis.name === 'time' ? 'order' : 'time');
    this.move(this.axis.at(first), this.axis.at(last));
    this.tell();
  }
  private setAxis(name: string): void {
    this.axis = name === 'time' ? byTime(this.run) : byOrder(this.run);
    this.lanes.axis = this.overview.axis = this.axis;
    this.resize();
  }

  // ---- Searching -------------------------------------------------------------------------------

  find(query: string): void {
    this.hits = search(this.run, query);
    const count = this.hits.length;
    byId('count').textContent =
      query.trim() === '' ? '' : count === 1 ? '1 event' : `${count} events`;
    this.redraw();
  }
  focusSearch(): void {
    byId('query').focus();
  }
  askWhere(): void {
    const said = prompt('Which event or time? 4711, 1.2s')?.trim() ?? '';
    if (/^\d+$/.test(said)) this.select(Number(said));
    const time = /^(\d+(?:\.\d+)?) ?s$/.exec(said);
    if (time) this.select(this.run.eventAfter(Number(time[1]) * 1e6) - 1);
  }

  // ---- Playing ---------------------------------------------------------------------------------

  togglePlay(): void {
    clearInterval(this.playing);
    if (this.playing !== 0) {
      this.playing = 0;
      return;
    }
    const step = () => {
      if (this.selected === this.run.events) this.togglePlay();
      else this.step(Math.max(1, Math.round(this.speed / 30)));
    };
    this.playing = setInterval(step, 1000 / Math.min(this.speed, 30));
  }
  changeSpeed(by: number): void {
    this.speed = Math.max(1, Math.min(100_000, this.speed * by));
    if (this.playing === 0) return;
    this.togglePlay();
    this.togglePlay();
  }

  // ---- Comparing -------------------------------------------------------------------------------

  openOther(): void {
    byId('other').click();
  }
  compareWith(other: Run): void {
    this.other = other;
    this.panel.forget();
    this.toDifference();
  }
  toSecond(): void {
    if (this.change) this.change();
    else this.say('This page has one run.');
  }
  toDifference(): void {
    if (!this.other) {
      this.say('No other run is open: press o.');
      return;
    }
    const event = firstDifference(this.run, this.other);
    this.say(event === 0 ? 'Both runs are equal.' : `The runs differ from event ${event} on.`);
    if (event !== 0) this.select(event);
  }

  // ---- The rest --------------------------------------------------------------------------------

  toggleCauses(): void {
    this.showsCauses = !this.showsCauses;
    this.redraw();
  }
  toggleTheme(): void {
    document.documentElement.dataset.theme = isDark() ? 'light' : 'dark';
    this.resize();
  }
  toggleHelp(): void {
    const help = byId<HTMLDialogElement>('help');
    if (help.open) help.close();
    else help.showModal();
  }
  clear(): void {
    byId<HTMLInputElement>('query').value = '';
    byId('query').blur();
    this.showsCauses = false;
    this.find('');
  }
  say(text: string): void {
    byId('said').textContent = text;
  }

  /** The part of the address that leads back to this moment. */
  link(): string {
    const { from, to } = this.window;
    return `#e=${this.selected}&by=${this.axis.name}&from=${Math.round(from)}&to=${Math.round(to)}`;
  }
  readLink(): void {
    const said = new URLSearchParams(location.hash.slice(1));
    const number = (name: string) => Number(said.get(name) ?? NaN);
    const axis = said.get('by') ?? this.axis.name;
    if (axis !== this.axis.name) this.setAxis(axis);
    if (number('to') > number('from')) this.move(number('from'), number('to'));
    const failed = this.run.head.run.verdict !== 'pass';
    const newest = failed || this.run.head.live === true;
    const first = newest ? this.run.events : (this.notes[0] ?? 1);
    this.select(Number.isInteger(number('e')) ? number('e') : first);
  }
  copyLink(): void {
    this.copy(location.href.split('#')[0] + this.link(), 'the link');
  }
  copyCommand(): void {
    this.copy(this.run.head.run.repro, 'the command');
  }
  private copy(text: string, what: string): void {
    navigator.clipboard.writeText(text).then(
      () => this.say(`Copied ${what}.`),
      () => this.say(text), // The browser does not allow it: show it instead.
    );
  }

  /** Listens until another viewer takes over. */
  private on<K extends keyof HTMLElementEventMap>(
    target: HTMLElement | Window,
    type: K,
    act: (event: HTMLElementEventMap[K]) => void,
    passive = true,
  ): void {
    const { signal } = this.ends;
    target.addEventListener(type, act as EventListener, { signal, passive });
  }

  private listen(): void {
    this.on(window, 'resize', () => this.resize());
    this.on(window, 'keydown', (event) => this.onKey(event), false);
    const { signal } = this.ends;
    addEventListener('hashchange', () => this.readLink(), { signal });
    const dark = matchMedia('(prefers-color-scheme: dark)');
    dark.addEventListener('change', () => this.resize(), { signal });
    const query = byId<HTMLInputElement>('query');
    this.on(query, 'input', () => this.find(query.value));
    this.on(byId('list'), 'wheel', (event) => this.step(Math.sign(event.deltaY) * 3));
    this.on(byId('list'), 'click', (event) => {
      const line = (event.target as HTMLElement).closest('li');
      if (line) this.select(Number(line.dataset.event));
    });
    this.on(this.overview.canvas, 'pointerdown', (event) => {
      const at = (event.offsetX / this.overview.canvas.clientWidth) * this.axis.end;
      const half = Math.min(this.window.to - this.window.from, this.axis.end / 10) / 2;
      this.move(at - half, at + half);
    });
    this.listenToLanes(this.lanes.canvas);
  }

  private listenToLanes(canvas: HTMLCanvasElement): void {
    let begin: { x: number; window: Range } | undefined;
    this.on(canvas, 'pointerdown', (event) => {
      begin = { x: event.offsetX, window: this.window };
      this.dragging = true;
      canvas.setPointerCapture(event.pointerId);
    });
    let moved = false;
    this.on(canvas, 'pointermove', (event) => {
      if (!begin) return this.hover(event);
      moved ||= Math.abs(event.offsetX - begin.x) > 3;
      const { from, to } = begin.window;
      const by = ((event.offsetX - begin.x) / this.lanes.share) * (to - from);
      if (moved) this.move(from - by, to - by);
    });
    this.on(canvas, 'pointerup', (event) => {
      const at = this.lanes.eventAt(event.offsetX, event.offsetY, this.window);
      if (begin && !moved) this.select(at);
      begin = undefined;
      this.dragging = moved = false;
    });
    const turn = (event: WheelEvent) => {
      event.preventDefault();
      this.zoom(event.deltaY > 0 ? 1.25 : 0.8, this.lanes.placeAt(event.offsetX, this.window));
    };
    this.on(canvas, 'wheel', turn, false);
  }

  private hover(event: PointerEvent): void {
    const at = this.lanes.eventAt(event.offsetX, event.offsetY, this.window);
    this.lanes.canvas.title = `${secondsOf(this.run.time[at])}  ${this.run.lineOf(at)}`;
  }

  private onKey(event: KeyboardEvent): void {
    if (event.ctrlKey || event.metaKey) return;
    if (byId<HTMLDialogElement>('help').open && event.key !== '?') return;
    const typing = event.target instanceof HTMLInputElement;
    if (typing && event.key === 'Enter') {
      this.toNext(this.hits, 1);
      return;
    }
    if (typing && event.key !== 'Escape') return;
    const onButton = event.target instanceof HTMLButtonElement && event.key === ' ';
    const key = keyOf(event);
    if (!key || onButton) return;
    event.preventDefault();
    key.act(this);
  }
}
