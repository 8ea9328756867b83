// The captions of a run: its story, its notes, and the rule that it broke.
import { after, type Run } from './run.ts';

export interface Caption {
  kind: 'story' | 'note' | 'broken';
  /** "3 of 9", "Broken rule: log matching" */
  label: string;
  text: string;
  /** It narrates the events after `from`, and is true after `event`. */
  from: number;
  event: number;
  /** Which changes of the script after `event` it includes. See Moment. */
  notes: number;
}

/** Checks say "node 3" where the page says n3. Text in quotes belongs to users, and stays. */
function withShortNames(sentence: string): string {
  const names = /"(?:[^"\\]|\\.)*"|\b[Nn]odes? (\d+(?:(?:, | and )\d+)*)\b/g;
  return sentence.replace(names, (all, ids?: string) => ids?.replace(/\d+/g, 'n$&') ?? all);
}

/** A passage ends before the next note, or before the healing. */
function endOf(run: Run, from: number, next: number): number {
  const healed = run.head.kinds.indexOf('healed');
  for (let event = from + 1; event <= next; ++event) {
    if (run.kind[event] === healed) return event - 1;
  }
  return next;
}

/** The notes of the scenario. If it has none, the simulator's remarks take their place. */
function notesOf(run: Run): Caption[] {
  const all = run.head.notes.map((note, at) => ({ ...note, place: at + 1 }));
  const own = all.filter((note) => note.kind !== 'remark');
  const told = own.length > 0 ? own : all;
  return told.map((note, at) => {
    const next = told[at + 1];
    const end = note.kind === 'passage' && endOf(run, note.event, next?.event ?? run.events);
    return {
      kind: 'note',
      label: `${at + 1} of ${told.length}`,
      text: note.text,
      from: note.event,
      event: Math.max(1, end || note.event),
      notes: note.kind === 'claim' ? note.place : (next?.place ?? Infinity),
    };
  });
}

/** In the order in which they show. */
export function captionsOf(run: Run): Caption[] {
  const { story, notes, live, run: outcome } = run.head;
  if (live) return [];
  const captions = notesOf(run);
  const first = notes.findIndex((note) => note.kind !== 'remark');
  const event = first < 0 ? 1 : Math.max(1, notes[first].event);
  if (story !== '') {
    const label = 'What this run shows';
    captions.unshift({ kind: 'story', label, text: story, from: event, event, notes: first + 1 });
  }
  if (run.failed) {
    captions.push({
      kind: 'broken',
      label: `Broken rule: ${(outcome.property || outcome.verdict).replaceAll('_', ' ')}`,
      text: withShortNames(outcome.sentence),
      from: run.events,
      event: run.events,
      notes: Infinity,
    });
  }
  return captions;
}

/** The place of the first caption that shows at `event`; -1: none does. */
export function captionAt(captions: Caption[], ends: Uint32Array, event: number): number {
  const at = after(ends, event - 1);
  return at < captions.length && (captions[at].from < event || ends[at] === event) ? at : -1;
}

/** The nodes and entries that a caption names. */
export interface Marks {
  nodes: Set<number>;
  /** Each is marked in the logs of `nodes`, or in all logs if it has none. */
  entries: { first: number; last: number; nodes: number[] }[];
  broken: boolean;
}

const ENTRIES = /\b(?:entry|entries|index|indexes) (\d+)(?: (to|and) (\d+))?\b/gi;

export function marksOf(run: Run, caption: Caption | undefined): Marks {
  const marks: Marks = { nodes: new Set(), entries: [], broken: caption?.kind === 'broken' };
  if (!caption || caption.kind === 'story') return marks;
  // A check compares the logs of all nodes that it names. A note may speak of each in turn.
  const text = caption.text.replace(/"(?:[^"\\]|\\.)*"/g, '');
  for (const sentence of marks.broken ? [text] : text.split(/[.;] /)) {
    const nodes = [...sentence.matchAll(/\bn(\d+)\b/g)].map((found) => Number(found[1]));
    for (const node of nodes) marks.nodes.add(node);
    for (const [, one, word, other] of sentence.matchAll(ENTRIES)) {
      marks.entries.push({ first: +one, last: word === 'to' ? +other : +one, nodes });
      if (word === 'and') marks.entries.push({ first: +other, last: +other, nodes });
    }
  }
  if (!marks.broken) return marks;
  // Whoever else has the entry is a witness of the violation.
  for (const entry of marks.entries) entry.nodes = [];
  if (marks.nodes.size === 0) marks.nodes.add(run.node[caption.event]);
  return marks;
}
