// The messages that are under way at a place of a run, and what the stage calls them.
import type { Cursor } from '../cursor.ts';
import { after, GRANTED, OPAQUE, REFUSED, ROUTINE, type Run } from '../run.ts';

export interface Flight {
  from: number; // a node; 0: a client
  to: number;
  share: number; // of its way, from 0 to 1
  label: string;
  kind:
    | 'vote'
    | 'entries'
    | 'heartbeat'
    | 'granted'
    | 'refused'
    | 'request'
    | 'other'
    | 'lost'
    | 'held';
}

const FLIGHTS_MAX = 48;
const LOOK_AHEAD = 3000; // events. A message that arrives later shows only on its last part.
const LOST_STEPS = 2; // how long a lost message shows
const LOST_AT = 0.4;

function looksOf(name: string, answer: number, entries: number): Pick<Flight, 'label' | 'kind'> {
  const vote = name.startsWith('pre_vote') ? 'pre-vote' : name.includes('vote') ? 'vote' : '';
  if (answer === GRANTED) return { label: `✓ ${vote || 'ok'}`, kind: 'granted' };
  if (answer === REFUSED) return { label: `✗ ${vote ? `no ${vote}` : 'refused'}`, kind: 'refused' };
  if (answer === OPAQUE) return { label: name.replaceAll('_', ' '), kind: vote ? 'vote' : 'other' };
  if (vote) return { label: name.endsWith('reply') ? vote : `${vote}?`, kind: 'vote' };
  if (name !== 'append_entries') return { label: name.replaceAll('_', ' '), kind: 'other' };
  if (entries === 0) return { label: 'heartbeat', kind: 'heartbeat' };
  const count = entries === 255 ? 'many' : entries;
  return { label: entries === 1 ? '1 entry' : `${count} entries`, kind: 'entries' };
}

const short = (text: string) => (text.length > 18 ? `${text.slice(0, 17)}…` : text);

/** The message, request or reply that arrives with `event`, at the beginning of its way. */
export function arrivalAt(run: Run, event: number): Flight | undefined {
  const [node, peer, kind] = [run.node[event], run.peer[event], run.kindOf(event)];
  if (peer !== 0) {
    const name = run.head.messages[run.message[event]] || 'message';
    const looks = looksOf(name, run.column('answer')[event], run.column('entries')[event]);
    return { from: peer, to: node, share: 0, ...looks };
  }
  if (kind === 'request_arrived') {
    return { from: 0, to: node, share: 0, label: short(run.textOf(event)), kind: 'request' };
  }
  const from = run.node[run.cause[event]];
  if (kind !== 'returned' || from === 0) return undefined;
  // Its text is "SET x 1: ok, OK".
  const [, outcome, reply] = /: (ok|failed)(?:, (.*))?$/s.exec(run.textOf(event)) ?? [];
  if (outcome === undefined) return undefined;
  const label = short(reply ?? outcome);
  return { from, to: 0, share: 0, label, kind: outcome === 'ok' ? 'request' : 'refused' };
}

function lostAt(cursor: Cursor, place: number, withRoutine: boolean): Flight[] {
  const { run, steps } = cursor;
  const [events, to, messages] = ['event', 'to', 'message'].map((n) => run.column(`lost_${n}`));
  const flights: Flight[] = [];
  const oldest = steps[Math.max(0, Math.floor(place) - LOST_STEPS)];
  for (let at = after(events, oldest - 1); at < events.length; ++at) {
    const age = place - cursor.placeOf(events[at]);
    if (age < 0 || flights.length === FLIGHTS_MAX) break;
    const name = run.head.messages[messages[at]];
    const { label, kind } = looksOf(name, 0, 0);
    if (age > LOST_STEPS || (kind === 'other' && !withRoutine)) continue;
    const held = run.head.fates[run.column('lost_fate')[at]] === 'held'; // and dropped later
    flights.push({
      from: run.node[events[at]],
      to: to[at],
      share: LOST_AT * Math.min(1, age + 0.25),
      label: `${held ? 'delayed' : 'lost'}: ${kind === 'heartbeat' ? 'append' : label}`,
      kind: held ? 'held' : 'lost',
    });
  }
  return flights;
}

/** `place`: among the steps of the cursor. The flight that arrives next comes first. */
export function flightsAt(cursor: Cursor, place: number, withRoutine: boolean): Flight[] {
  const { run, steps } = cursor;
  const weights = run.column('weight');
  const first = steps[Math.min(steps.length - 1, Math.ceil(place))];
  const flights: Flight[] = [];
  for (let event = first; event <= Math.min(run.events, first + LOOK_AHEAD); ++event) {
    const sent = run.cause[event] || event - 1;
    if (sent > first || (weights[event] === ROUTINE && !withRoutine)) continue;
    const [begin, end] = [cursor.placeOf(sent), cursor.placeOf(event)];
    // A request of a script has no event that sent it, and leaves after the step before it.
    const hasLeft = run.peer[event] === 0 ? begin < place : begin <= place;
    const flight = hasLeft && place <= end && arrivalAt(run, event);
    if (flight) flights.push({ ...flight, share: (place - begin) / Math.max(end - begin, 0.01) });
    if (flights.length === FLIGHTS_MAX) break;
  }
  return [...flights, ...lostAt(cursor, place, withRoutine)];
}

const LIVE_FLIGHT = 700; // milliseconds

/** The messages of a real cluster arrive too quickly to be seen, so they fly in slow motion. */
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

  /** `still`: they stand in the middle of their way. */
  now(still: boolean): Flight[] {
    const now = performance.now();
    this.flights = this.flights.filter(({ begins }) => now < begins + LIVE_FLIGHT);
    return this.flights
      .filter(({ begins }) => begins <= now)
      .map(({ flight, begins }) => ({
        ...flight,
        share: still ? 0.5 : (now - begins) / LIVE_FLIGHT,
      }));
  }
}
