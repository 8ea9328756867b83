// A minimap of the run: leaders, event density, faults and the visible range.
import { colourOfTerm, type Palette } from '../base/colours.ts';
import { contextOf } from '../base/dom.ts';
import type { Run } from '../model/run.ts';
import type { Axis } from './axis.ts';
import type { Range } from './lanes.ts';

export class Overview {
  private readonly context: CanvasRenderingContext2D;
  private picture: HTMLCanvasElement | undefined;

  constructor(
    private readonly run: Run,
    readonly canvas: HTMLCanvasElement,
    public axis: Axis,
  ) {
    this.context = contextOf(canvas, { alpha: false });
  }

  fit(colours: Palette): void {
    const { canvas, run } = this;
    const width = canvas.clientWidth;
    canvas.width = width;
    const height = canvas.clientHeight;
    canvas.height = height;
    const picture = document.createElement('canvas');
    this.picture = picture;
    picture.width = width;
    picture.height = height;
    const context = contextOf(picture);
    context.fillStyle = colours.back;
    context.fillRect(0, 0, width, height);
    const xOf = (position: number) => (position / this.axis.end) * width;

    const counts = new Uint32Array(width + 1);
    for (let event = 1; event <= run.events; ++event) counts[xOf(this.axis.at(event)) | 0] += 1;
    const max = counts.reduce((a, b) => Math.max(a, b), 1);
    context.fillStyle = colours.line;
    for (let x = 0; x < width; ++x) {
      const size = (counts[x] / max) * 26;
      context.fillRect(x, 46 - size, 1, size);
    }
    this.drawLeaders(context, xOf);
    context.fillStyle = colours.bad;
    for (const event of run.faults) context.fillRect(xOf(this.axis.at(event)), 14, 1, 5);
  }

  private drawLeaders(context: CanvasRenderingContext2D, xOf: (position: number) => number): void {
    const { run } = this;
    const [events, standings, terms] = ['event', 'standing', 'term'].map((name) =>
      run.column(`row_${name}`),
    );
    const leads = run.head.standings.indexOf('leader');
    for (const transitions of run.transitions) {
      for (let at = 0; at < transitions.length; ++at) {
        if (standings[transitions[at]] !== leads) continue;
        const x = xOf(this.axis.at(events[transitions[at]]));
        const end =
          at + 1 < transitions.length ? this.axis.at(events[transitions[at + 1]]) : this.axis.end;
        context.fillStyle = colourOfTerm(terms[transitions[at]]);
        context.fillRect(x, 2, Math.max(1, xOf(end) - x), 10);
      }
    }
  }

  draw(window: Range, selected: number, colours: Palette): void {
    const { context, canvas } = this;
    if (this.picture) context.drawImage(this.picture, 0, 0);
    const xOf = (position: number) => (position / this.axis.end) * canvas.width;
    context.strokeStyle = colours.accent;
    context.lineWidth = 2;
    const x = xOf(window.from);
    context.strokeRect(x, 1, Math.max(3, xOf(window.to) - x), canvas.height - 2);
    context.fillStyle = colours.accent;
    context.fillRect(xOf(this.axis.at(selected)) - 0.5, 0, 1, canvas.height);
  }
}
