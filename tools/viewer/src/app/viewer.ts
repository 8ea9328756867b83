// The viewer's controller: navigation, playback, switching views, search and comparison.
//
// A run is immutable, and both views render it at one shared cursor. Input handlers only update
// state and request a frame, so jumping to an event shows the same as stepping to it.
import { isDark } from '../base/colours.ts';
import { byId } from '../base/dom.ts';
import { LanesView } from '../lanes/lanes_view.ts';
import { Cursor } from '../model/cursor.ts';
import { effectsOf } from '../model/moment.ts';
import { Player } from '../model/player.ts';
import { upperBound, type Run } from '../model/run.ts';
import { search } from '../model/search.ts';
import { LiveFlights } from '../stage/flights.ts';
import { Stage } from '../stage/stage.ts';
import { fitCaption, showCaption } from './caption.ts';
import { PlaybackBar, type LiveState } from './playback_bar.ts';

export type View = 'stage' | 'lanes';
export type Shortcut = 'write' | 'crashLeader' | 'splitVote';

/** In the URL fragment, selects the report's second run. */
export const SECOND_RUN = 'run=2';
export const showsSecondRun = (): boolean => location.hash.split(/[#&]/).includes(SECOND_RUN);

/** The first event at which two runs differ, or 0 if they are identical. */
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

/** Hooks through which the playground extends the viewer. */
export interface ViewerHooks {
  /** Called before each frame. Returns the caption to show when there is no violation. */
  frame(cursor: Cursor): string;
  /** The URL fragment that encodes the run. */
  address(): string;
  /** Whether playback must wait for the simulator. */
  waits(): boolean;
  shortcut(name: Shortcut): void;
  undo(): void;
}

export class Viewer {
  hooks: ViewerHooks | undefined;
  cursor: Cursor;
  view: View = 'stage';
  /** The cursor stays at the newest event of a real cluster. */
  follows = false;
  /** The live cluster has shut down. */
  hasEnded = false;
  hits: Uint32Array = new Uint32Array();
  frames: number[] = []; // recent frame times, in milliseconds
  readonly stage = new Stage();
  readonly lanes: LanesView;
  readonly player = new Player();
  private readonly playbackBar = new PlaybackBar();
  private readonly liveFlights = new LiveFlights();
  private readonly listeners = new AbortController(); // removes the event listeners
  private other: Run | undefined;
  private showsRoutine = false;
  private banner = '';
  private frameRequest = 0;

  /** `switchRun` switches to the report's second run. */
  constructor(
    run: Run,
    private readonly onKey: (viewer: Viewer, event: KeyboardEvent) => void,
    private readonly switchRun?: () => void,
  ) {
    this.cursor = new Cursor(run, false);
    this.lanes = new LanesView(run, this, this.listeners.signal);
    this.listen();
    this.readLink();
  }

  /** Releases listeners and the pending frame before another viewer replaces this one. */
  end(): void {
    this.listeners.abort();
    cancelAnimationFrame(this.frameRequest);
  }

  get run(): Run {
    return this.cursor.run;
  }
  get selected(): number {
    return this.cursor.event;
  }
  private get liveState(): LiveState | undefined {
    if (!this.run.head.live) return undefined;
    return this.hasEnded ? 'Ended' : this.follows ? 'Live' : 'Paused';
  }
  private get withRoutine(): boolean {
    return this.showsRoutine || this.view === 'lanes';
  }

  /** Switches to a playground run that shares this run's prefix, and seeks to `time`. */
  continueWith(run: Run, time?: number): void {
    const before = this.cursor;
    this.takeRun(run);
    this.cursor.toTime(time ?? before.time);
    if (time === undefined && this.selected !== before.event) this.cursor.toEvent(before.event);
    history.replaceState(null, '', this.link());
    this.redraw();
  }
  private takeRun(run: Run): void {
    this.cursor = new Cursor(run, this.withRoutine);
    this.lanes.setRun(run);
    this.hits = search(run, byId<HTMLInputElement>('query').value);
  }

  // ---- A real cluster --------------------------------------------------------------------------

  /** Switches to a newer copy of the live run, which may have dropped its oldest events. */
  replaceRun(run: Run): void {
    const before = this.run;
    const time = before.time[this.selected];
    const { from, to } = this.lanes.window;
    const end = this.lanes.axis.end;
    const kept = run.time[this.selected] === time;
    const event = kept ? this.selected : run.eventAfter(time) - 1;
    this.takeRun(run);
    this.cursor.toEvent(this.follows ? run.events : event);
    if (this.follows) {
      const by = this.lanes.axis.end - end;
      this.lanes.move(to - from < 150 ? 0 : from + by, to + by);
      this.liveFlights.add(run, before.end);
    }
    this.redraw();
  }
  /** Sets the text that replaces the caption while following a live cluster. */
  setBanner(text: string): void {
    this.banner = text;
    this.redraw();
  }
  /** Seeks to the end, and keeps following new events if the cluster is live. */
  follow(): void {
    this.go(() => this.cursor.toEnd());
    this.follows = this.run.head.live === true;
  }

  // ---- Drawing ---------------------------------------------------------------------------------

  private resize(): void {
    fitCaption();
    this.stage.resize();
    this.lanes.resize();
    this.redraw();
  }

  /** Draws once before the next frame, however often it is called. */
  redraw(): void {
    if (this.frameRequest === 0) this.frameRequest = requestAnimationFrame(() => this.draw());
  }

  private draw(): void {
    this.frameRequest = 0;
    const begin = performance.now();
    const { cursor, player, follows } = this;
    const waits = this.stage.isInUse || this.hooks?.waits();
    if (!waits && player.advance(cursor)) this.onCursorMoved();
    if (this.hooks) this.banner = this.hooks.frame(cursor);
    this.playbackBar.show(cursor, player, this.liveState);
    this.showCaption();
    const live = follows ? this.liveFlights.now(player.reducedMotion.matches) : undefined;
    if (this.view === 'stage') this.stage.draw(cursor, player.ahead, this.showsRoutine, live);
    else this.lanes.draw(this.selected, this.hits, this.other);
    if (player.moves || (live && this.liveFlights.any && this.view === 'stage')) this.redraw();
    void document.body.offsetHeight; // The time of a frame includes its layout.
    this.frames.push(performance.now() - begin);
    if (this.frames.length > 500) this.frames.shift();
  }

  private showCaption(): void {
    const { cursor, follows } = this;
    const hasBanner = follows || (this.hooks && !cursor.caption);
    showCaption(cursor, hasBanner ? this.banner : '', this.liveState === 'Paused');
  }

  setView(view: View): void {
    this.view = byId('page').dataset.view = view;
    for (const name of ['stage', 'lanes']) {
      byId(`to-${name}`).setAttribute('aria-pressed', String(name === view));
    }
    this.cursor.showRoutine(this.withRoutine);
    this.resize();
    this.onCursorMoved();
  }
  toggleRoutine(): void {
    this.showsRoutine = !this.showsRoutine;
    byId('routine').setAttribute('aria-pressed', String(this.showsRoutine));
    this.setView(this.view);
  }

  // ---- Moving the cursor -----------------------------------------------------------------------

  /** Applies a user's cursor move, which stops playback and live following. */
  go(move: () => void): void {
    this.follows = false;
    this.player.pause();
    move();
    this.onCursorMoved();
  }
  private onCursorMoved(): void {
    this.lanes.reveal(this.selected);
    this.showCaption();
    // Browsers rate-limit URL updates.
    if (!this.player.playing) history.replaceState(null, '', this.link());
    this.redraw();
  }

  select(event: number): void {
    this.go(() => this.cursor.toEvent(event));
  }
  step(by: number): void {
    const before = this.selected;
    this.go(() => {
      for (let step = 0; step < Math.abs(by); ++step) this.cursor.step(by < 0 ? -1 : 1);
    });
    if (by === 1 && this.selected !== before) this.player.animateStep();
  }
  stepCaption(by: 1 | -1): void {
    this.go(() => this.cursor.stepCaption(by));
  }
  /** Goes to the adjacent note, or else to the adjacent lesson. Meant for a presentation remote. */
  stepSlide(by: 1 | -1): void {
    const { event, stop } = this.cursor;
    this.stepCaption(by);
    const { next, previous } = this.run.head.lesson ?? {};
    const page = by === 1 ? next?.page : previous;
    if (page && this.selected === event && this.cursor.stop === stop) location.assign(page);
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
    const at =
      by === 1 ? upperBound(events, this.selected) : upperBound(events, this.selected - 1) - 1;
    if (at >= 0 && at < events.length) this.select(events[at]);
  }
  promptGoTo(): void {
    const params = prompt('Which event or time? 4711, 1.2s')?.trim() ?? '';
    if (/^\d+$/.test(params)) this.select(Number(params));
    const time = /^(\d+(?:\.\d+)?) ?s$/.exec(params);
    if (time) this.select(this.run.eventAfter(Number(time[1]) * 1e6) - 1);
  }

  /** At the end of a recorded run, playback restarts. At the end of a live run, it follows. */
  togglePlay(): void {
    const { cursor, player } = this;
    if (player.playing || this.follows) {
      this.go(() => {});
    } else if (cursor.atEnd && this.run.head.live) {
      this.follow();
    } else {
      if (cursor.atEnd && !this.run.head.play?.open) this.toBeginning();
      player.play();
      this.showStatus('');
      this.redraw();
    }
  }
  changeSpeed(by: number): void {
    this.player.changeSpeed(by);
    this.redraw();
  }
  private toBeginning(): void {
    this.select(1);
    if (this.cursor.captions[0]?.kind === 'story') this.go(() => this.cursor.toCaption(0));
  }

  // ---- The lanes -------------------------------------------------------------------------------

  /** Switches to the lanes view and applies `act` to it. */
  onLanes(act: (lanes: LanesView) => void): void {
    if (this.view !== 'lanes') this.setView('lanes');
    act(this.lanes);
    history.replaceState(null, '', this.link());
    this.redraw();
  }
  zoom(factor: number): void {
    this.onLanes((lanes) => lanes.zoom(factor, lanes.axis.at(this.selected)));
  }
  find(query: string): void {
    this.hits = search(this.run, query);
    const count = this.hits.length;
    byId('count').textContent =
      query.trim() === '' ? '' : count === 1 ? '1 event' : `${count} events`;
    this.redraw();
  }
  clear(): void {
    byId<HTMLInputElement>('query').value = '';
    byId('query').blur();
    this.lanes.showsCauses = false;
    this.find('');
  }

  // ---- Comparing -------------------------------------------------------------------------------

  compareWith(other: Run): void {
    this.other = other;
    this.setView('lanes');
    this.toDifference();
  }
  toSecond(): void {
    if (this.switchRun) this.switchRun();
    else this.showStatus('This page has one run.');
  }
  toDifference(): void {
    if (!this.other) {
      this.showStatus('No other run is open: press o.');
      return;
    }
    const event = firstDifference(this.run, this.other);
    this.showStatus(
      event === 0 ? 'Both runs are equal.' : `The runs differ from event ${event} on.`,
    );
    if (event !== 0) this.select(event);
  }

  // ---- The rest --------------------------------------------------------------------------------

  toggleTheme(): void {
    document.documentElement.dataset.theme = isDark() ? 'light' : 'dark';
    this.resize();
  }
  toggleDialog(id: 'help' | 'diagnosis'): void {
    const dialog = byId<HTMLDialogElement>(id);
    if (dialog.open) dialog.close();
    else if (id === 'help' || this.run.head.diagnosis) dialog.showModal();
    else this.showStatus('This run has no diagnosis.');
  }
  showStatus(text: string): void {
    byId('said').textContent = text;
  }

  /** The URL fragment that restores the current view and position. */
  link(): string {
    if (this.hooks) return `#${this.hooks.address()}&t=${Math.floor(this.cursor.time)}`;
    const { axis, window } = this.lanes;
    const stop = this.cursor.stop < 0 ? '' : `&caption=${this.cursor.stop}`;
    const moment = this.follows ? '' : `&e=${this.selected}${stop}`;
    const lanes = `&by=${axis.name}&from=${Math.round(window.from)}&to=${Math.round(window.to)}`;
    const second = showsSecondRun() ? `&${SECOND_RUN}` : '';
    return `#view=${this.view}${moment}${this.view === 'lanes' ? lanes : ''}${second}`;
  }
  private readLink(): void {
    const params = new URLSearchParams(location.hash.slice(1));
    const number = (name: string) => Number(params.get(name) ?? NaN);
    this.lanes.setAxis(params.get('by') ?? this.lanes.axis.name);
    if (number('to') > number('from')) this.lanes.move(number('from'), number('to'));
    if (Number.isInteger(number('e'))) this.select(number('e'));
    else if (this.run.head.live) this.follow();
    else if (this.run.failed) this.cursor.toVerdict();
    else this.toBeginning();
    const caption = this.cursor.captions[number('caption')];
    if (caption?.event === this.selected) this.cursor.toCaption(number('caption'));
    this.setView(params.get('view') === 'lanes' ? 'lanes' : 'stage');
  }
  copyLink(): void {
    this.copy(location.href.split('#')[0] + this.link(), 'the link');
  }
  copyCommand(): void {
    if (!this.hooks) this.copy(this.run.head.run.repro, 'the command');
  }
  private copy(text: string, what: string): void {
    // The clipboard API is unavailable over plain HTTP.
    (navigator.clipboard?.writeText(text) ?? Promise.reject()).then(
      () => this.showStatus(`Copied ${what}.`),
      () => prompt(`Copy ${what}:`, text),
    );
  }

  private listen(): void {
    const { signal } = this.listeners;
    const sizes = new ResizeObserver(() => this.resize());
    for (const id of ['ring', 'drawing']) sizes.observe(byId(id));
    signal.addEventListener('abort', () => sizes.disconnect());
    addEventListener('keydown', (event) => this.onKey(this, event), { signal });
    addEventListener('hashchange', () => this.hooks ?? this.readLink(), { signal });
    const dark = matchMedia('(prefers-color-scheme: dark)');
    dark.addEventListener('change', () => this.resize(), { signal });
    const query = byId<HTMLInputElement>('query');
    query.addEventListener('input', () => this.find(query.value), { signal });
    const { scrub } = this.playbackBar;
    const scrubbed = () => this.select(this.cursor.steps[scrub.valueAsNumber]);
    scrub.addEventListener('input', scrubbed, { signal });
  }
}
