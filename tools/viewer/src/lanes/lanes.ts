// Draws a space-time diagram: one lane for the clients, one per node, and messages between them.
//
// A frame must take a few milliseconds however long the run is, so a crowded window is sampled.
// Faults and elections are sampled separately, and the selected event is always drawn.
import { colourOfTerm, type Palette } from '../base/colours.ts';
import { contextOf } from '../base/dom.ts';
import { upperBound, type Run } from '../model/run.ts';
import { messageIn } from '../stage/message_style.ts';
import { drawHead, drawLabels, type Arrow, type TextPlace } from './arrows.ts';
import type { Axis } from './axis.ts';

export interface Range {
  from: number; // axis positions
  to: number;
}

export interface Scene {
  window: Range;
  selected: number;
  causes: number[]; // the selected event's causal chain; empty if hidden
}

const DRAWN_MAX = 6000; // events, in one frame
const MARKS_MAX = 1500;
const DETAILED_MAX = 300; // events; a fuller window has no arrowheads or message names
const LABEL_WIDTH = 44; // pixels reserved for lane labels

export class Lanes {
  private readonly context: CanvasRenderingContext2D;
  private width = 0;
  private height = 0;
  drawnArrows = 0;

  constructor(
    private readonly run: Run,
    readonly canvas: HTMLCanvasElement,
    private colours: Palette,
    public axis: Axis,
  ) {
    this.context = contextOf(canvas, { alpha: false });
  }

  fit(colours: Palette): void {
    this.colours = colours;
    const ratio = devicePixelRatio;
    this.width = this.canvas.clientWidth;
    this.height = this.canvas.clientHeight;
    this.canvas.width = Math.round(this.width * ratio);
    this.canvas.height = Math.round(this.height * ratio);
    this.context.setTransform(ratio, 0, 0, ratio, 0, 0);
  }

  laneOf(node: number): number {
    const lanes = this.run.nodes + 1;
    return ((node + 0.5) * (this.height - 18)) / lanes;
  }
  xOf(position: number, { from, to }: Range): number {
    return LABEL_WIDTH + ((position - from) / (to - from)) * (this.width - LABEL_WIDTH);
  }
  positionAt(x: number, { from, to }: Range): number {
    return from + ((x - LABEL_WIDTH) / (this.width - LABEL_WIDTH)) * (to - from);
  }
  get plotWidth(): number {
    return this.width - LABEL_WIDTH;
  }

  /** The event that is drawn nearest to this point. */
  eventAt(x: number, y: number, window: Range): number {
    const { run } = this;
    const middle = this.axis.after(this.positionAt(x, window));
    let best = Math.min(middle, run.events);
    let distance = Infinity;
    for (
      let event = Math.max(1, middle - 400);
      event <= Math.min(run.events, middle + 400);
      ++event
    ) {
      const dx = this.xOf(this.axis.at(event), window) - x;
      const dy = this.laneOf(run.node[event]) - y;
      if (dx * dx + dy * dy >= distance) continue;
      distance = dx * dx + dy * dy;
      best = event;
    }
    return best;
  }

  draw(scene: Scene): void {
    const { context, colours, run, width, height } = this;
    const { window } = scene;
    context.fillStyle = colours.back;
    context.fillRect(0, 0, width, height);
    context.font = '12px system-ui, sans-serif';
    context.textBaseline = 'middle';
    context.save();
    context.beginPath();
    context.rect(LABEL_WIDTH, 0, width - LABEL_WIDTH, height);
    context.clip();
    const texts: TextPlace[] = [];
    for (let node = 1; node <= run.nodes; ++node) this.drawRoles(node, window, texts);
    this.drawCuts(window);
    this.drawCalls(window);
    const isDetailed = this.axis.after(window.to) - this.axis.after(window.from) <= DETAILED_MAX;
    const delivered = this.drawMessages(window, isDetailed);
    const lost = this.drawLost(window, isDetailed);
    for (const arrow of delivered) drawHead(context, arrow);
    const lanes = Array.from({ length: run.nodes }, (_, at) => this.laneOf(at + 1));
    const area = { left: LABEL_WIDTH, right: width, lanes, texts };
    drawLabels(context, [...lost, ...delivered], area, colours.back);
    this.drawMarks(run.elections, window, colours.good, 11);
    this.drawMarks(run.faults, window, colours.bad, -11);
    this.drawSelected(scene);
    this.drawTimes(window);
    context.restore();
    context.fillStyle = colours.text;
    context.fillText('clients', 2, this.laneOf(0));
    for (let node = 1; node <= run.nodes; ++node)
      context.fillText(run.nameOf(node), 14, this.laneOf(node));
  }

  /** Draws a band in the term's colour: thick for a leader, thin for others, dashed while down. */
  private drawRoles(node: number, window: Range, texts: TextPlace[]): void {
    const { context, run, colours } = this;
    const transitions = run.transitions[node];
    const events = run.column('row_event');
    const standings = run.column('row_standing');
    const terms = run.column('row_term');
    const y = this.laneOf(node);
    let low = 0;
    let high = transitions.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.axis.at(events[transitions[middle]]) <= window.from) low = middle + 1;
      else high = middle;
    }
    const step = Math.max(1, Math.ceil((transitions.length - low) / DRAWN_MAX));
    for (let at = Math.max(0, low - 1); at < transitions.length; at += step) {
      const row = transitions[at];
      const begin = this.axis.at(events[row]);
      if (begin > window.to) break;
      const next =
        at + step < transitions.length
          ? this.axis.at(events[transitions[at + step]])
          : this.axis.end;
      const x = Math.max(LABEL_WIDTH, this.xOf(begin, window));
      const end = Math.min(this.width, this.xOf(next, window));
      const name = run.head.standings[standings[row]];
      const leads = name === 'leader';
      if (name === 'down') {
        context.strokeStyle = colours.line;
        context.setLineDash([2, 5]);
        this.line(x, y, end, y);
        context.setLineDash([]);
        continue;
      }
      const half = leads ? 10 : name.endsWith('candidate') ? 6 : 3;
      context.fillStyle = colourOfTerm(terms[row], leads ? 0.95 : 0.55);
      context.fillRect(x, y - half, Math.max(1, end - x), half * 2);
      if (end - x < 60) continue;
      context.fillStyle = leads ? '#111' : colours.soft;
      const text = leads ? `leads term ${terms[row]}` : name;
      const { width } = context.measureText(text);
      const place = { x: x + 4 + width / 2, y: leads ? y : y - 11, width };
      texts.push(place);
      context.fillText(text, x + 4, place.y);
    }
  }

  /** Draws a line above each node's lane while it is partitioned from any peer. */
  private drawCuts(window: Range): void {
    const { context, run, colours } = this;
    const [events, from, to] = ['event', 'from', 'to'].map((name) => run.column(`cut_${name}`));
    const since = new Array<number>(run.nodes + 1).fill(-1);
    context.strokeStyle = colours.bad;
    context.lineWidth = 2;
    const last = upperBound(events, this.axis.after(window.to));
    const draw = (node: number, until: number) => {
      if (since[node] < 0 || until < window.from) return;
      const y = this.laneOf(node) - 21;
      this.line(this.xOf(since[node], window), y, this.xOf(until, window), y);
    };
    for (let at = 0; at < last; ++at) {
      const time = this.axis.at(Math.max(1, events[at]));
      const node = from[at];
      if (to[at] === 0) {
        draw(node, time);
        since[node] = -1;
      } else if (since[node] < 0) {
        since[node] = time;
      }
    }
    for (let node = 1; node <= run.nodes; ++node) draw(node, window.to);
    context.lineWidth = 1;
  }

  /** Draws a bar for each client operation. */
  private drawCalls(window: Range): void {
    const { context, run, colours } = this;
    const [invoked, returned, client, outcome] = ['invoked', 'returned', 'client', 'outcome'].map(
      (name) => run.column(`call_${name}`),
    );
    const rows = 5;
    const until = upperBound(invoked, this.axis.after(window.to));
    // An operation invoked before the window may still be pending.
    const from = Math.max(0, upperBound(invoked, this.axis.after(window.from)) - 400);
    const step = Math.max(1, Math.ceil((until - from) / DRAWN_MAX));
    const middle = this.laneOf(0);
    const ok = run.head.outcomes.indexOf('ok');
    for (let at = from; at < until; at += step) {
      if (invoked[at] === 0) continue;
      const end = returned[at] === 0 ? this.axis.end : this.axis.at(returned[at]);
      if (end < window.from) continue;
      const x = this.xOf(this.axis.at(invoked[at]), window);
      const y = middle + ((client[at] % rows) - (rows - 1) / 2) * 6;
      context.fillStyle = outcome[at] === ok ? colours.accent : colours.bad;
      context.fillRect(x, y - 2, Math.max(1.5, this.xOf(end, window) - x), 4);
    }
  }

  /** If `isDetailed`, returns the arrows that it drew. */
  private drawMessages(window: Range, isDetailed: boolean): Arrow[] {
    const { context, run, colours } = this;
    const from = this.axis.after(window.from);
    const until = this.axis.after(window.to);
    const step = Math.max(1, Math.ceil((until - from) / DRAWN_MAX));
    const votes = run.head.messages.map((name) => name.includes('vote'));
    const paths = [new Path2D(), new Path2D()];
    const ticks = new Path2D();
    const arrows: Arrow[] = [];
    this.drawnArrows = 0;
    for (let event = from; event < until; event += step) {
      const x = this.xOf(this.axis.at(event), window);
      const y = this.laneOf(run.node[event]);
      if (run.peer[event] === 0) {
        ticks.rect(x - 0.5, y + 12, 1, 3);
        continue;
      }
      const cause = run.cause[event];
      if (cause === 0) continue;
      const path = paths[votes[run.message[event]] ? 1 : 0];
      const start = { x: this.xOf(this.axis.at(cause), window), y: this.laneOf(run.peer[event]) };
      path.moveTo(start.x, start.y);
      path.lineTo(x, y);
      this.drawnArrows += 1;
      if (!isDetailed) continue;
      const colour = votes[run.message[event]] ? colours.accent : colours.soft;
      arrows.push({ from: start, to: { x, y }, label: messageIn(run, '', event).label, colour });
    }
    context.globalAlpha = step > 1 ? 0.3 : 0.75;
    context.strokeStyle = colours.soft;
    context.stroke(paths[0]);
    context.strokeStyle = colours.accent;
    context.stroke(paths[1]);
    context.fillStyle = colours.soft;
    context.fill(ticks);
    context.globalAlpha = 1;
    return arrows;
  }

  /** Messages that never arrived end in a cross. If `isDetailed`, returns their arrows. */
  private drawLost(window: Range, isDetailed: boolean): Arrow[] {
    const { context, run, colours } = this;
    const events = run.column('lost_event');
    const to = run.column('lost_to');
    const from = upperBound(events, this.axis.after(window.from) - 1);
    const until = upperBound(events, this.axis.after(window.to) - 1);
    const step = Math.max(1, Math.ceil((until - from) / MARKS_MAX));
    const path = new Path2D();
    const arrows: Arrow[] = [];
    for (let at = from; at < until; at += step) {
      const remains = run.column('lost_remains')[at];
      if (remains && run.head.fates[run.column('lost_fate')[at]] !== 'held') continue;
      const event = events[at];
      const x = this.xOf(this.axis.at(event), window);
      const y = this.laneOf(run.node[event]);
      const distance = this.laneOf(to[at]) - y;
      const end = y + (isDetailed ? distance - Math.sign(distance) * 14 : distance * 0.35);
      path.moveTo(x, y);
      path.lineTo(x + 5, end);
      path.moveTo(x + 2, end - 3);
      path.lineTo(x + 8, end + 3);
      path.moveTo(x + 8, end - 3);
      path.lineTo(x + 2, end + 3);
      if (!isDetailed) continue;
      const label = `${remains ? 'held' : 'lost'}: ${messageIn(run, 'lost_', at).label}`;
      arrows.push({ from: { x, y }, to: { x: x + 5, y: end }, label, colour: colours.bad });
    }
    context.strokeStyle = colours.bad;
    context.globalAlpha = isDetailed ? 1 : 0.6;
    context.stroke(path);
    context.globalAlpha = 1;
    return arrows;
  }

  private drawMarks(events: Uint32Array, window: Range, colour: string, offset: number): void {
    const { context, run } = this;
    const from = upperBound(events, this.axis.after(window.from) - 1);
    const until = upperBound(events, this.axis.after(window.to) - 1);
    const step = Math.max(1, Math.ceil((until - from) / MARKS_MAX));
    context.fillStyle = colour;
    for (let at = from; at < until; at += step) {
      const x = this.xOf(this.axis.at(events[at]), window);
      const y = this.laneOf(run.node[events[at]]) + offset;
      context.beginPath();
      context.moveTo(x, y - Math.sign(offset) * 4);
      context.lineTo(x - 4, y + Math.sign(offset) * 4);
      context.lineTo(x + 4, y + Math.sign(offset) * 4);
      context.fill();
    }
  }

  private drawSelected({ window, selected, causes }: Scene): void {
    const { context, run, colours } = this;
    context.strokeStyle = colours.accent;
    context.lineWidth = 3;
    for (let at = 0; at + 1 < causes.length; ++at) {
      const [effect, cause] = [causes[at], causes[at + 1]];
      this.line(
        this.xOf(this.axis.at(cause), window),
        this.laneOf(run.node[cause]),
        this.xOf(this.axis.at(effect), window),
        this.laneOf(run.node[effect]),
      );
    }
    context.lineWidth = 1;
    const x = this.xOf(this.axis.at(selected), window);
    this.line(x, 0, x, this.height - 18);
    context.lineWidth = 2;
    context.beginPath();
    context.arc(x, this.laneOf(run.node[selected]), 6, 0, 7);
    context.stroke();
    context.lineWidth = 1;
  }

  private drawTimes({ from, to }: Range): void {
    const { context, colours, height } = this;
    const rough = (to - from) / 6;
    const ten = 10 ** Math.floor(Math.log10(rough));
    const step = Math.max(
      1,
      [1, 2, 5].map((n) => n * ten).find((size) => size >= rough) ?? 10 * ten,
    );
    context.fillStyle = colours.soft;
    context.strokeStyle = colours.line;
    for (let position = Math.ceil(from / step) * step; position <= to; position += step) {
      const x = this.xOf(position, { from, to });
      this.line(x, height - 18, x, height - 12);
      context.fillText(this.axis.label(position, step), x + 2, height - 7);
    }
  }

  private line(x1: number, y1: number, x2: number, y2: number): void {
    this.context.beginPath();
    this.context.moveTo(x1, y1);
    this.context.lineTo(x2, y2);
    this.context.stroke();
  }
}
