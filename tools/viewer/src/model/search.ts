// Which events have all words of a query in their line: "n2 append_entries from n1: term 3, ...".
// `sim replay FILE --find WORDS` finds the same events.
import type { Run } from './run.ts';

export function wordsOf(query: string): string[] {
  return query.toLowerCase().split(/\s+/).filter(Boolean);
}

/** The events that fit, in order. */
export function search(run: Run, query: string): Uint32Array {
  const words = wordsOf(query);
  if (words.length === 0) return new Uint32Array();
  // Many events share their text and their title, so each of these is looked at once.
  const texts = run.column('text');
  const inText: (number | undefined)[] = [];
  const inTitle = new Map<number, number>();
  const all = 2 ** words.length - 1;
  const found = (line: string) =>
    words.reduce((set, word, at) => (line.includes(word) ? set | (1 << at) : set), 0);
  const hits: number[] = [];
  for (let event = 1; event <= run.events; ++event) {
    const id = texts[event];
    const title =
      ((run.kind[event] * 256 + run.message[event]) * 16 + run.peer[event]) * 16 + run.node[event];
    let ofTitle = inTitle.get(title);
    if (ofTitle === undefined) {
      const node = run.node[event] === 0 ? '' : `${run.nameOf(run.node[event])} `;
      ofTitle = found(`${node}${run.titleOf(event)}`.toLowerCase());
      inTitle.set(title, ofTitle);
    }
    inText[id] ??= found(run.textOfId(id).toLowerCase());
    if ((ofTitle | inText[id]) === all) hits.push(event);
  }
  return Uint32Array.from(hits);
}
