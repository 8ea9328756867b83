// Where events lie from left to right: by time, or one after another. Little happens for most of a
// run's time, and much in a few microseconds; one after another, all of it can be read.
import type { Run } from '../model/run.ts';

export interface Axis {
  name: 'time' | 'order';
  /** The place of an event. */
  at(event: number): number;
  /** The first event behind this place, or the number of events + 1. */
  after(place: number): number;
  end: number;
  least: number; // the smallest window
  /** What stands at a place, when marks are `step` apart. */
  label(place: number, step: number): string;
}

export function byTime(run: Run): Axis {
  return {
    name: 'time',
    at: (event) => run.time[event],
    after: (place) => run.eventAfter(place),
    end: Math.max(run.end, 20),
    least: 20,
    label: (place, step) => `${(place / 1e6).toFixed(step < 1e3 ? 6 : step < 1e6 ? 3 : 0)} s`,
  };
}

export function byOrder(run: Run): Axis {
  const seconds = (event: number) =>
    (run.time[Math.max(1, Math.min(run.events, Math.round(event)))] / 1e6).toFixed(6);
  return {
    name: 'order',
    at: (event) => event,
    after: (place) => Math.max(1, Math.min(run.events, Math.floor(place)) + 1),
    end: run.events + 1,
    least: 10,
    label: (place) => `${seconds(place)} s`,
  };
}
