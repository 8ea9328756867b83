// Computes the messages in flight at a point in a run.
import type { Cursor } from '../model/cursor.ts';
import { nodesAt } from '../model/moment.ts';
import { upperBound, ROUTINE, type Play, type Run } from '../model/run.ts';
import { messageIn, type MessageStyle } from './message_style.ts';

export interface Flight extends MessageStyle {
  from: number; // a node; 0: a client
  to: number;
  fraction: number; // progress along its route, from 0 to 1
  name: string;
  text: string;
  sent: number; // the sending event, or 0 if a script sent it
}

const FLIGHTS_MAX = 48;
const LOOK_AHEAD = 3000; // events; a message that arrives later is not drawn yet
const LOST_STEPS = 2; // how long a lost message stays visible
const LOST_AT = 0.42;

/** The scale on which message progress is measured: steps, or time in the playground. */
interface Scale {
  now: number;
  /** The earliest arrival event to draw. */
  first: number;
  ofEvent(event: number): number;
  ofTime(time: number): number;
  /** The departure point of a scripted request that arrives at this event. */
  ofRequest(event: number): number;
  /** The maximum travel time drawn. A slower message waits at its destination. */
  longest: number;
  lostFor: number;
}

function stepScale(cursor: Cursor, position: number): Scale {
  const { run, steps } = cursor;
  return {
    now: position,
    first: steps[Math.min(steps.length - 1, Math.ceil(position))],
    ofEvent: (event) => cursor.stepIndexOf(event),
    ofTime: (time) =>
      time > run.end ? steps.length : cursor.stepIndexOf(run.eventAfter(time) - 1) + 0.5,
    ofRequest: (event) => cursor.stepIndexOf(event - 1),
    longest: Infinity,
    lostFor: LOST_STEPS,
  };
}

function timeScale({ run, event, time }: Cursor, { delay, marks }: Play): Scale {
  const longest = 2 * delay;
  const stepBefore = (at: number) => marks.filter((mark) => mark.event < at).at(-1)?.time ?? 0;
  return {
    now: time,
    first: event + 1,
    ofEvent: (at) => run.time[at],
    ofTime: (at) => at,
    ofRequest: (at) => Math.max(run.time[at] - longest, stepBefore(at) - 1),
    longest,
    lostFor: delay,
  };
}

function fractionOf({ now, longest }: Scale, begin: number, end: number): number {
  return Math.min(1, (now - begin) / Math.max(Math.min(end - begin, longest), 0.01));
}

const short = (text: string) => (text.length > 28 ? `${text.slice(0, 27)}…` : text);

/** The message, request or reply that arrives at `event`, positioned at its sender. */
export function arrivalAt(run: Run, event: number): Flight | undefined {
  const [to, peer, kind, sent] = [
    run.node[event],
    run.peer[event],
    run.kindOf(event),
    run.cause[event],
  ];
  if (peer !== 0) return { from: peer, to, fraction: 0, sent, ...messageIn(run, '', event) };
  if (kind === 'request_arrived') {
    // Strip the node's reaction, which follows in lower case.
    const [text] = run.textOf(event).split(/; (?=[a-z])/);
    return {
      from: 0,
      to,
      fraction: 0,
      sent,
      name: 'request',
      text,
      label: short(text),
      kind: 'request',
    };
  }
  const from = run.node[sent];
  if (kind !== 'returned' || from === 0) return undefined;
  const text = run.textOf(event); // "SET x 1: ok, OK"
  const [, outcome, reply] = /: (ok|failed)(?:, (.*))?$/s.exec(text) ?? [];
  if (outcome === undefined) return undefined;
  const label = short(reply ?? outcome);
  return {
    from,
    to: 0,
    fraction: 0,
    sent,
    name: 'answer',
    text,
    label,
    kind: outcome === 'ok' ? 'request' : 'refused',
  };
}

function arriving({ run, event: now }: Cursor, scale: Scale, withRoutine: boolean): Flight[] {
  const weights = run.column('weight');
  const newest = run.head.play ? now : scale.first;
  const flights: Flight[] = [];
  for (let event = scale.first; event <= Math.min(run.events, scale.first + LOOK_AHEAD); ++event) {
    const sent = run.cause[event];
    if (sent > newest || (weights[event] === ROUTINE && !withRoutine)) continue;
    const [begin, end] = [
      sent ? scale.ofEvent(sent) : scale.ofRequest(event),
      scale.ofEvent(event),
    ];
    const hasLeft = run.peer[event] === 0 ? begin < scale.now : begin <= scale.now;
    const flight = hasLeft && scale.now <= end && arrivalAt(run, event);
    if (flight) flights.push({ ...flight, fraction: fractionOf(scale, begin, end) });
    if (flights.length === FLIGHTS_MAX) break;
  }
  return flights;
}

function inRow(run: Run, table: 'lost_' | 'wait_', at: number): Flight {
  const [sent, to] = [run.column(`${table}event`)[at], run.column(`${table}to`)[at]];
  return { from: run.node[sent], to, fraction: 0, sent, ...messageIn(run, table, at) };
}

const marked = (flight: Flight, kind: 'lost' | 'held', fraction: number): Flight => ({
  ...flight,
  kind,
  fraction,
  label: `${kind === 'held' ? 'delayed' : 'lost'}: ${flight.label}`,
});

/** Messages that never arrive. They are drawn normally until the point where they are lost. */
function notArriving(cursor: Cursor, scale: Scale): Flight[] {
  const { run } = cursor;
  const [events, lasts, fates, remains] = ['event', 'us', 'fate', 'remains'].map((name) =>
    run.column(`lost_${name}`),
  );
  const states = nodesAt(run, cursor.moment);
  const flights: Flight[] = [];
  const until = upperBound(events, cursor.event);
  for (let at = upperBound(events, cursor.event - LOOK_AHEAD); at < until; ++at) {
    const begin = scale.ofEvent(events[at]);
    if (begin > scale.now) break;
    const end = lasts[at] === 0 ? begin : scale.ofTime(run.time[events[at]] + lasts[at]);
    // A recorded schedule delays hundreds of messages, so show each only briefly.
    if (run.head.fates[fates[at]] === 'held' && !run.head.play) {
      const age = scale.now - begin;
      if (age <= LOST_STEPS)
        flights.push(marked(inRow(run, 'lost_', at), 'held', LOST_AT * Math.min(1, age + 0.25)));
    } else if (remains[at] || scale.now <= end + scale.lostFor) {
      const flight = inRow(run, 'lost_', at);
      const isCut = states[flight.from - 1]?.unreachable.includes(flight.to);
      const finalFraction =
        !isCut && (remains[at] || states[flight.to - 1]?.status === 'down') ? 1 : LOST_AT;
      if (remains[at] || scale.now < end)
        flights.push({ ...flight, fraction: finalFraction * fractionOf(scale, begin, end) });
      else flights.push(marked(flight, 'lost', finalFraction));
    }
  }
  return flights;
}

/** Messages held by the script, queued on their link with the oldest in front. */
function waiting({ run, moment }: Cursor, shows: (flight: Flight) => boolean): Flight[] {
  const hasOccurred = (end: string, at: number) => {
    const event = run.column(`wait_${end}`)[at];
    return event === moment.event
      ? run.column(`wait_${end}_note`)[at] <= moment.notes
      : event < moment.event;
  };
  const flights: Flight[] = [];
  const rows = upperBound(run.column('wait_from'), moment.event);
  for (let at = rows - 1; at >= 0 && flights.length < 4 * FLIGHTS_MAX; --at) {
    const flight = hasOccurred('from', at) && !hasOccurred('until', at) && inRow(run, 'wait_', at);
    if (flight && shows(flight)) flights.unshift(flight);
  }
  return flights.map((flight) => {
    const row = flights.filter(({ from, to }) => from === flight.from && to === flight.to);
    return marked(flight, 'held', 0.65 - row.indexOf(flight) * Math.min(0.15, 0.6 / row.length));
  });
}

/** Whether both messages have the same sending event, type and destination. */
export function isSameSend(one: Flight, other: Flight): boolean {
  return one.sent === other.sent && one.to === other.to && one.name === other.name;
}

/**
 * `position` is a fractional index into the cursor's steps. The next message to arrive comes first.
 */
export function flightsAt(cursor: Cursor, position: number, withRoutine: boolean): Flight[] {
  const { play, housekeeping } = cursor.run.head;
  const scale = play ? timeScale(cursor, play) : stepScale(cursor, position);
  const shows = ({ name }: Flight) => withRoutine || !housekeeping.includes(name);
  const flights = [
    ...arriving(cursor, scale, withRoutine),
    ...notArriving(cursor, scale).filter(shows).slice(-FLIGHTS_MAX),
  ];
  const held = play ? waiting(cursor, shows) : [];
  const isHeld = (flight: Flight) =>
    held.some((each) => isSameSend(each, flight) && flight.text.startsWith(each.text));
  return [...flights.filter((flight) => !isHeld(flight)), ...held];
}

const LIVE_FLIGHT = 700; // milliseconds

/** Animates a live cluster's messages in slow motion, since they are too fast to see. */
export class LiveFlights {
  private flights: { flight: Flight; begins: number }[] = [];

  /** Adds the messages of `run` that are later than `time`. */
  add(run: Run, time: number): void {
    const first = run.eventAfter(time);
    const found: typeof this.flights = [];
    for (let event = first; event <= run.events; ++event) {
      const flight = run.column('weight')[event] !== ROUTINE && arrivalAt(run, event);
      const delay = Math.min(LIVE_FLIGHT, (run.time[event] - run.time[first]) / 1000);
      if (flight) found.push({ flight, begins: performance.now() + delay });
    }
    const every = Math.ceil(found.length / (FLIGHTS_MAX / 4));
    this.flights = [...this.flights, ...found.filter((_, at) => at % every === 0)];
    this.flights = this.flights.slice(-FLIGHTS_MAX);
  }

  get any(): boolean {
    return this.flights.length > 0;
  }

  /** With `reducedMotion` (reduced motion), messages are drawn at the midpoint of their route. */
  now(reducedMotion: boolean): Flight[] {
    const now = performance.now();
    this.flights = this.flights.filter(({ begins }) => now < begins + LIVE_FLIGHT);
    return this.flights
      .filter(({ begins }) => begins <= now)
      .map(({ flight, begins }) => ({
        ...flight,
        fraction: reducedMotion ? 0.5 : (now - begins) / LIVE_FLIGHT,
      }));
  }
}
