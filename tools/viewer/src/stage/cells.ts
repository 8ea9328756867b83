// Chooses the visible range of log entries and the widths of their cells.
import { contextOf } from '../base/dom.ts';
import type { NodeState } from '../model/moment.ts';
import type { Highlights } from '../model/notes.ts';
import type { Run } from '../model/run.ts';

export interface Span {
  first: number;
  last: number;
}

/** Logs longer than this omit command text, to fit more entries. */
const SHORT_LOG = 14;

export class Cells {
  /** The maximum number of visible cells. */
  readonly count: number;
  /** The total width of the visible cells, in pixels. */
  readonly totalWidth: number;
  readonly hasCommands: boolean;
  readonly isWide: boolean;
  private readonly minWidth: number;
  /** For each log index, the width of its longest command plus padding. */
  private readonly widths: number[] = [];

  constructor(run: Run, nodes: number, container: HTMLElement) {
    const font = Number.parseFloat(getComputedStyle(container).fontSize);
    const narrow = matchMedia('(max-width: 800px)').matches;
    const totalWidth = Math.max(
      1,
      narrow ? container.clientWidth - font * 7 : container.clientWidth * 0.74 - font * 10,
    );
    const { live, play } = run.head;
    const longest = (run.column('row_last') as Uint32Array).reduce((a, b) => Math.max(a, b), 0);
    const asked =
      run.column('call_invoked').some(Boolean) && run.column('log_command').some(Boolean);
    this.hasCommands = !narrow && nodes <= 7 && (play ? true : asked && longest <= SHORT_LOG);
    const max = Math.floor(totalWidth / (font * (this.hasCommands ? 4.2 : narrow ? 2.3 : 2.9)));
    this.count = Math.max(6, live || play ? max : Math.min(max, longest + 1));
    this.minWidth = Math.min(totalWidth / this.count, font * 4.6);
    this.isWide = this.minWidth > font * 3.6;
    if (this.hasCommands) this.measure(run, font, totalWidth / 2);
    this.totalWidth = play
      ? totalWidth
      : Math.min(totalWidth, this.widthOf({ first: 1, last: this.count }));
  }

  private measure(run: Run, font: number, max: number): void {
    const measureContext = contextOf(document.createElement('canvas'));
    measureContext.font = `600 ${font * 0.85}px system-ui, sans-serif`;
    const known: number[] = [];
    run.column('log_command').forEach((text, row) => {
      const index = run.column('log_first')[row];
      known[text] ??= Math.min(
        max,
        measureContext.measureText(run.textOfId(text)).width + font * 1.2,
      );
      this.widths[index] = Math.max(this.widths[index] ?? this.minWidth, known[text]);
    });
  }

  private widthsOf({ first, last }: Span): number[] {
    return Array.from(
      { length: last - first + 1 },
      (_, at) => this.widths[first + at] ?? this.minWidth,
    );
  }
  private widthOf(span: Span): number {
    return this.widthsOf(span).reduce((a, b) => a + b);
  }

  /** The newest entries, unless a caption names an older one. */
  spanOf(logs: NodeState[], highlights: Highlights): Span {
    const fits = (first: number, last: number) =>
      first >= 1 &&
      last - first < this.count &&
      this.widthOf({ first, last }) <= this.totalWidth + 1;
    const end = 1 + Math.max(0, ...logs.map((log) => log.last));
    let first = end;
    while (fits(first - 1, end)) first -= 1;
    // Drop the trailing empty cell if that lets another command fit.
    if (this.hasCommands && fits(first - 1, end - 1)) first -= 1;
    const named = Math.min(...highlights.entries.map((entry) => entry.first));
    first = Math.max(1, Math.min(first, named - ((end - first + 1) >> 2)));
    let last = first;
    while (fits(first, last + 1)) last += 1;
    return { first, last };
  }

  /** As grid-template-columns. */
  columnsOf(span: Span): string {
    return this.widthsOf(span)
      .map((width) => `calc(${width}px - 0.3rem)`)
      .join(' ');
  }
}
