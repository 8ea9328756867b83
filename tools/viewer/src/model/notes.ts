// The captions of a run: the scenario's description, its notes, and any violation.
import { upperBound, type Run } from './run.ts';

export interface Caption {
  kind: 'story' | 'note' | 'broken';
  /** "Note 3 of 9", "Violation: log matching" */
  label: string;
  text: string;
  /**
   * The caption is shown for events in (`from`, `event`], and describes the state after `event`.
   */
  from: number;
  event: number;
  /** How many of the script's changes after `event` are included. See Moment. */
  notes: number;
  /** The time that it describes, if later than `event`. */
  time?: number;
}

/** In the note of a shrunk run's step, stands for the remark that follows it. */
const STEP_LINE = /^\uFFFC/;

/** What a violation means, for the playground's audience. */
const HARM: Record<string, string> = {
  election_safety: 'Two leaders in one term: ',
  leader_completeness: 'A committed write is lost: ',
  state_machine_safety: 'The nodes disagree about a committed write: ',
  acknowledged_entries: 'An acknowledged write is lost: ',
  stable_leader: 'A healthy leader is deposed: ',
};

/** Rewrites "node 3" in a checker's message as "n3", except in quoted user data. */
function withShortNames(sentence: string): string {
  const names = /"(?:[^"\\]|\\.)*"|\b[Nn]odes? (\d+(?:(?:, | and )\d+)*)\b/g;
  return sentence.replace(names, (all, ids?: string) => ids?.replace(/\d+/g, 'n$&') ?? all);
}

/** Also drops the time of the violation. */
export function withoutTime(sentence: string): string {
  return withShortNames(sentence).replace(/^([^"]*?) (?:\(at [\d.]+ s\)|at [\d.]+ s\b)/, '$1');
}

/** The event at which the last non-linearizable operation returned; 0: none. */
function lastViolatingReturn(run: Run): number {
  const named = run.column('call_named');
  return Math.max(0, ...run.column('call_returned').filter((_, call) => named[call]));
}

/**
 * The event to blame for a failure. History checks run at the end, so the offending operation is
 * located by the times in the message.
 */
function violationEvent(run: Run): number {
  const { sentence, property } = run.head.run;
  if (run.head.store)
    return (property === 'linearizability' && lastViolatingReturn(run)) || run.events;
  const ofLog = sentence.split('The log agrees').at(-1) ?? '';
  const returned = /\([\d.]+ s to ([\d.]+) s\)/.exec(ofLog)?.[1];
  if (returned === undefined) return run.events;
  const time = Math.round(Number(returned) * 1e6);
  for (let event = run.eventAfter(time - 1); run.time[event] === time; ++event) {
    if (run.kindOf(event) === 'returned') return event;
  }
  return run.events;
}

/** The notes of the scenario. If it has none, the simulator's remarks take their place. */
function notesOf(run: Run): Caption[] {
  const all = run.head.notes.map((note, at) => ({ ...note, position: at + 1 }));
  const own = all.filter((note) => note.kind !== 'remark');
  const shown = own.length > 0 ? own : all;
  const { healing } = run.head;
  const last = healing.event > 0 ? healing : { event: run.events, notes: Infinity };
  return shown.map((note, at) => {
    const next = shown[at + 1];
    let end = { event: note.event, notes: note.position + (note.kind === 'claim' ? 0 : 1) };
    if (note.kind === 'passage') end = next ? { event: next.event, notes: next.position } : last;
    const time = note.kind === 'passage' ? next?.time : note.time;
    const label = `Note ${at + 1} of ${shown.length}`;
    const event = Math.max(1, note.event, end.event);
    const following = all[note.position];
    const step = following?.kind === 'remark' ? following.text : '';
    return {
      kind: 'note',
      label,
      text: note.text.replace(STEP_LINE, () => step),
      from: note.event,
      event,
      notes: end.notes,
      time,
    };
  });
}

function probeSuffix(run: Run): string {
  if (!run.head.in_trial) return '';
  const isShown = run.head.probe_from !== undefined || run.kindOf(run.events) === 'trial';
  return isShown ? ', in a probe on a copy of the cluster' : ', in a later probe that is not shown';
}

function violationText(run: Run): string {
  const { property, sentence } = run.head.run;
  if (run.head.play) return (HARM[property] ?? '') + withoutTime(sentence);
  // In a script that fires all timers by hand, no time passes.
  return run.end === 0 ? withoutTime(sentence) : withShortNames(sentence);
}

/** All captions, in display order. */
export function captionsOf(run: Run): Caption[] {
  const { story, notes, live, play, run: outcome } = run.head;
  if (live) return [];
  const captions = play ? [] : notesOf(run);
  const first = notes.findIndex((note) => note.kind !== 'remark');
  const event = first < 0 ? 1 : Math.max(1, notes[first].event);
  if (story !== '' && !play) {
    const label = captions.length > 0 ? 'Press Play, or go from note to note' : 'Press Play';
    captions.unshift({ kind: 'story', label, text: story, from: event, event, notes: first + 1 });
  }
  if (run.failed) {
    const rule = (outcome.property || outcome.verdict).replaceAll('_', ' ');
    const culprit = violationEvent(run);
    captions.push({
      kind: 'broken',
      label: `Violation: ${rule}${probeSuffix(run)}`,
      text: violationText(run),
      from: culprit,
      event: culprit,
      notes: Infinity,
    });
  }
  if (run.expectedViolation && !play) {
    const [rule, ...sentence] = run.expectedViolation.split(': ');
    captions.push({
      kind: 'broken',
      label: `The expected violation: ${rule.replaceAll('_', ' ')}`,
      text: withShortNames(sentence.join(': ')),
      from: run.events,
      event: run.events,
      notes: Infinity,
    });
  }
  return captions.sort((one, other) => one.event - other.event);
}

/** The index of the first caption shown at `event`, or -1. */
export function captionAt(captions: Caption[], ends: Uint32Array, event: number): number {
  const at = upperBound(ends, event - 1);
  return at < captions.length && (captions[at].from < event || ends[at] === event) ? at : -1;
}

/** The nodes and entries that a caption mentions, to be highlighted. */
export interface Highlights {
  nodes: Set<number>;
  /** `nodes` are those mentioned in the same sentence as the entries. */
  entries: { first: number; last: number; nodes: number[] }[];
  broken: boolean;
}

const ENTRIES = /\b(?:entry|entries|index|indexes) (\d+)(?: (to|and) (\d+))?\b/gi;

export function highlightsOf(run: Run, caption: Caption | undefined): Highlights {
  const highlights: Highlights = {
    nodes: new Set(),
    entries: [],
    broken: caption?.kind === 'broken',
  };
  if (!caption || caption.kind === 'story') return highlights;
  // A violation applies to all nodes that it mentions; a note is matched sentence by sentence.
  // Quoted values and operation keys are removed first, because they may look like node names.
  const text = caption.text
    .replace(/(?:process|client) \d+: .*? \(/g, '')
    .replace(/"(?:[^"\\]|\\.)*"/g, '');
  for (const sentence of highlights.broken ? [text] : text.split(/[.;] /)) {
    const named = [...sentence.matchAll(/\bn(\d+)\b/g)].map((found) => Number(found[1]));
    const { numbers } = run.head;
    const nodes = numbers ? named.map((number) => numbers.indexOf(number) + 1) : named;
    for (const node of nodes) highlights.nodes.add(node);
    for (const [, one, word, other] of sentence.matchAll(ENTRIES)) {
      highlights.entries.push({ first: +one, last: word === 'to' ? +other : +one, nodes });
      if (word === 'and') highlights.entries.push({ first: +other, last: +other, nodes });
    }
  }
  // The last event of a cluster that makes no progress is an arbitrary one.
  const blamesLastStep = run.failed && run.head.run.verdict !== 'liveness';
  if (highlights.broken && highlights.nodes.size === 0 && blamesLastStep) {
    highlights.nodes.add(run.node[caption.event] || run.node[run.cause[caption.event]]);
  }
  return highlights;
}
