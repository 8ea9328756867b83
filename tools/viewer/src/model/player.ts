// Playback: advances the cursor step by step, and pauses at each caption for reading.
import type { Cursor } from './cursor.ts';
import { NOTABLE, type Play } from './run.ts';

// In milliseconds, at normal speed.
const NOTABLE_STEP = 650;
const QUIET_STEP = 110;
const STEP_ANIMATION_MS = 220;
const CAPTION_PAUSE = 1200;
const PAUSE_PER_CHARACTER = 45;

// Playground: minimum on-screen duration of a typical message (ms), and minimum slowdown factor.
const MESSAGE_MS = 500;
const SLOW_MOTION = 10;

const SLOWEST = 1 / 4;
const FASTEST = 4096;

export class Player {
  playing = false;
  speed = 1;
  /**
   * Animation offset from the cursor, in steps: negative after a key press, positive in playback.
   */
  private offset = 0;
  private pauseMs = 0; // milliseconds
  private drawnAt = 0;
  readonly reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');

  get ahead(): number {
    return this.reducedMotion.matches ? 0 : this.offset;
  }
  get moves(): boolean {
    return this.playing || this.offset < 0;
  }

  play(): void {
    this.playing = true;
    this.pauseMs = 0;
    this.drawnAt = performance.now();
  }
  pause(): void {
    this.playing = false;
    this.offset = 0;
  }
  /** Animates the step that the cursor has just taken. */
  animateStep(): void {
    this.offset = -1;
    this.drawnAt = performance.now();
  }
  changeSpeed(by: number): void {
    this.speed = Math.max(SLOWEST, Math.min(FASTEST, this.speed * by));
  }

  /** Advances by the time since the last frame. Returns whether the cursor moved. */
  advance(cursor: Cursor): boolean {
    const { play } = cursor.run.head;
    const now = performance.now();
    const passed = Math.min(100, now - this.drawnAt); // A hidden tab gets no frames.
    this.drawnAt = now;
    if (this.offset < 0) this.offset = Math.min(0, this.offset + passed / STEP_ANIMATION_MS);
    else if (this.playing && play) return this.advanceTime(cursor, play, passed * this.speed);
    else if (this.playing) return this.advanceSteps(cursor, passed * this.speed);
    return false;
  }

  /** Advances virtual time at a steady rate, slowing before each step if the network is fast. */
  private advanceTime(cursor: Cursor, { delay, end, open }: Play, time: number): boolean {
    const { run } = cursor;
    const usual = 1000 / SLOW_MOTION;
    const [broken] = cursor.captions;
    const limit = broken ? run.time[broken.event] : end;
    while (time > 0 && cursor.time < limit) {
      const step = Math.min(limit, cursor.next === undefined ? end : run.time[cursor.next]);
      const isNear = cursor.time >= step - delay;
      const rate = isNear ? Math.min(usual, Math.max(1, delay) / MESSAGE_MS) : usual;
      const goal = isNear ? step : step - delay;
      const needed = (goal - cursor.time) / rate;
      cursor.toTime(needed <= time ? goal : cursor.time + time * rate);
      time -= needed;
    }
    if (cursor.time >= limit && !open) {
      cursor.toVerdict();
      this.pause();
    }
    return true;
  }

  private advanceSteps(cursor: Cursor, time: number): boolean {
    const weights = cursor.run.column('weight');
    let moved = false;
    while (!cursor.atEnd) {
      const waited = Math.min(time, this.pauseMs);
      this.pauseMs -= waited;
      time -= waited;
      if (time === 0) return moved;
      const { next, stop, captions, event } = cursor;
      if (next !== undefined && (stop < 0 || captions[stop + 1]?.event !== event)) {
        const length = weights[next] === NOTABLE ? NOTABLE_STEP : QUIET_STEP;
        this.offset += time / length;
        if (this.offset < 1) return moved;
        time = (this.offset - 1) * length;
      }
      this.offset = 0;
      cursor.step(1);
      moved = true;
      const text = captions[cursor.stop]?.text;
      if (text !== undefined) this.pauseMs = CAPTION_PAUSE + PAUSE_PER_CHARACTER * text.length;
    }
    this.pause();
    return true;
  }
}
