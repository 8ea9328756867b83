// Short labels for a node's keys, files and background tasks.
import { element } from '../base/dom.ts';
import type { FileState, KeyState, NodeState } from '../model/moment.ts';

/** Maps a file name prefix to its display name. */
const KINDS: Record<string, string> = { merged: 'merged', seg: 'segment', hint: 'hint' };
const NAMED_MAX = 2; // files of one kind; more are only counted

const WORK: Record<string, string> = {
  snapshot: 'takes a snapshot',
  merge: 'merges',
  install: 'installs a snapshot',
  repair: 'repairs',
  full: 'disk full',
  filled: 'disk full',
  lies: 'disk lies',
};
const KEY_LETTERS_MAX = 40; // Beyond this length, only the number of keys is shown.

/** "lock = a, until 3.2 s" */
export function keyText({ name, value, deadline }: KeyState): string {
  return `${name} = ${value}${deadline === 0 ? '' : `, until ${deadline / 1000} s`}`;
}

function chip(text: string, kind: string, files: FileState[] = []): HTMLElement {
  const title = files.slice(0, 20).map((file) => file.name);
  return element('span', { class: `chip ${kind}`, title: title.join('\n') }, text);
}

/** "seg-000000000000001a.log" is "segment 26". */
function shortName({ name }: FileState): string {
  const [, kind, number] = /^(\w+)-([0-9a-f]+)\./.exec(name) ?? [];
  return KINDS[kind] ? `${KINDS[kind]} ${Number.parseInt(number, 16)}` : name;
}

export function fileChips(files: FileState[], state: NodeState, keys: KeyState[]): HTMLElement[] {
  const names: typeof WORK =
    state.status === 'leader' ? { ...WORK, install: 'sends its snapshot' } : WORK;
  const works = [...new Set(state.work.map((work) => names[work]))];
  const chips = works.map((work) => chip(work, work.startsWith('disk') ? 'damaged' : 'work'));
  const damaged = files.filter((file) => file.damaged);
  if (damaged.length > 0) {
    const name = damaged.length === 1 ? shortName(damaged[0]) : `${damaged.length} files`;
    chips.push(chip(`${name} damaged`, 'damaged', damaged));
  }
  if (state.snapshot > 0) chips.push(chip(`snapshot up to ${state.snapshot}`, 'snapshot'));
  const texts = keys.map(keyText);
  if (texts.length === 1 || (texts.length > 1 && texts.join('   ').length <= KEY_LETTERS_MAX)) {
    chips.push(...texts.map((text) => chip(text, 'key')));
  } else if (state.keys > 1 && state.status !== 'down') {
    chips.push(chip(`${state.keys} keys`, 'key'));
  }
  for (const [begin, kind] of Object.entries(KINDS)) {
    const some = files.filter(({ name, damaged }) => !damaged && name.startsWith(`${begin}-`));
    if (some.length > NAMED_MAX)
      chips.push(
        chip(`${some.length} ${kind === 'merged' ? 'merged files' : `${kind}s`}`, kind, some),
      );
    else chips.push(...some.map((file) => chip(shortName(file), kind, [file])));
  }
  return chips;
}
