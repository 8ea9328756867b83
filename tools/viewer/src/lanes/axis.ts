// The horizontal axis: by time, or by event number. Events come in bursts of a few microseconds, so
// spacing them evenly is often easier to read.
import type { Run } from '../model/run.ts';

export interface Axis {
  name: 'time' | 'order';
  /** An event's position on the axis. */
  at(event: number): number;
  /** The first event after this position, or the number of events + 1. */
  after(position: number): number;
  end: number;
  least: number; // the smallest window
  /** The tick label at a position, when ticks are `step` apart. */
  label(position: number, step: number): string;
}

export function byTime(run: Run): Axis {
  return {
    name: 'time',
    at: (event) => run.time[event],
    after: (position) => run.eventAfter(position),
    end: Math.max(run.end, 20),
    least: 20,
    label: (position, step) => `${(position / 1e6).toFixed(step < 1e3 ? 6 : step < 1e6 ? 3 : 0)} s`,
  };
}

export function byOrder(run: Run): Axis {
  const seconds = (event: number) =>
    (run.time[Math.max(1, Math.min(run.events, Math.round(event)))] / 1e6).toFixed(6);
  return {
    name: 'order',
    at: (event) => event,
    after: (position) => Math.max(1, Math.min(run.events, Math.floor(position)) + 1),
    end: run.events + 1,
    least: 10,
    label: (position) => `${seconds(position)} s`,
  };
}
