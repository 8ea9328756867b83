// The current position in a run: an event and one of its captions. Both views share it.
import type { Moment } from './moment.ts';
import { captionAt, captionsOf, type Caption } from './notes.ts';
import { upperBound, ROUTINE, type Note, type Run } from './run.ts';

export class Cursor {
  event = 1;
  /** Index into `captions`, or -1 if none is shown. */
  private captionIndex = -1;
  /** The exact time, when the playground's cursor is between two events. */
  private exactTime: number | undefined;
  readonly captions: Caption[];
  private readonly ends: Uint32Array; // the event of each caption
  /** The events that stepping and playing stop at. */
  steps: Uint32Array = new Uint32Array();

  constructor(
    readonly run: Run,
    withRoutine: boolean,
  ) {
    this.captions = captionsOf(run);
    this.ends = Uint32Array.from(this.captions, (caption) => caption.event);
    this.showRoutine(withRoutine);
  }

  showRoutine(shows: boolean): void {
    const { run } = this;
    const weights = run.column('weight');
    const needed = new Set([1, run.events, ...this.ends]);
    const steps = new Uint32Array(run.events);
    let count = 0;
    for (let event = 1; event <= run.events; ++event) {
      if (shows || weights[event] !== ROUTINE || needed.has(event)) steps[count++] = event;
    }
    this.steps = steps.slice(0, count);
  }

  get caption(): Caption | undefined {
    return this.captions[this.captionIndex];
  }
  /** The caption's index if the cursor is at that caption's final event, else -1. */
  get stop(): number {
    return this.caption?.event === this.event ? this.captionIndex : -1;
  }
  /** In microseconds since the run began. */
  get time(): number {
    return this.exactTime ?? this.captions[this.stop]?.time ?? this.run.time[this.event];
  }
  get moment(): Moment {
    if (this.run.head.play) {
      const { event, time } = this;
      const isPast = (note: Note) => note.event <= event && note.time <= time;
      return { event, notes: this.run.head.notes.filter(isPast).length + 1 };
    }
    return { event: this.event, notes: this.captions[this.stop]?.notes ?? 0 };
  }
  /** The index of `event` in `steps`. A hidden event maps to just after the preceding step. */
  stepIndexOf(event: number): number {
    const at = upperBound(this.steps, event) - 1;
    return this.steps[at] === event ? at : at + 0.01;
  }
  /** The event of the next step, or undefined at the end. */
  get next(): number | undefined {
    return this.steps[upperBound(this.steps, this.event)];
  }
  get atEnd(): boolean {
    return this.next === undefined && (this.stop < 0 || this.stop + 1 === this.ends.length);
  }

  toTime(time: number): void {
    this.toEvent(this.run.eventAfter(time) - 1);
    this.exactTime = Math.max(0, Math.min(time, this.run.head.play?.end ?? this.run.end));
  }
  toEvent(event: number): void {
    this.exactTime = undefined;
    this.event = Math.max(1, Math.min(this.run.events, event));
    this.captionIndex = captionAt(this.captions, this.ends, this.event);
  }
  toCaption(position: number): void {
    if (this.captions[position] === undefined) return;
    this.exactTime = undefined;
    this.event = this.ends[position];
    this.captionIndex = position;
  }
  /** The last event, with the last caption that shows there. */
  toEnd(): void {
    this.toEvent(this.run.events);
    if (this.stop >= 0) this.toCaption(this.captions.length - 1);
  }
  /** Seeks to the violation, or to the end if the run passed. */
  toVerdict(): void {
    this.toEnd();
    this.toCaption(this.captions.findIndex((caption) => caption.kind === 'broken'));
  }
  stepCaption(by: 1 | -1): void {
    if (this.stop >= 0) this.toCaption(this.stop + by);
    else this.toCaption(upperBound(this.ends, this.event) - (by === 1 ? 0 : 1));
  }
  /** Steps forward or back. Multiple captions at one event count as separate steps. */
  step(by: 1 | -1): void {
    if (this.stop >= 0 && this.ends[this.stop + by] === this.event) {
      this.captionIndex += by;
    } else if (by === 1) {
      if (this.next !== undefined) this.toEvent(this.next);
    } else if (this.event > 1) {
      this.toEvent(this.steps[upperBound(this.steps, this.event - 1) - 1]);
      if (this.stop >= 0) this.captionIndex = upperBound(this.ends, this.event) - 1;
    }
  }
}
