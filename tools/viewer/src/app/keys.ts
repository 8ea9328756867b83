// The table of keyboard shortcuts and their help texts.
import { byId } from '../base/dom.ts';
import { asLink } from '../base/packing.ts';
import type { Viewer } from './viewer.ts';

export interface Key {
  press: string; // KeyboardEvent.key, optionally prefixed with "Shift+" or "Alt+"
  shown?: string;
  button?: string; // button label
  description: string;
  playgroundOnly?: boolean;
  act: (viewer: Viewer) => void;
}

function whyNoPlayground({ run }: Viewer): string {
  if (run.head.play) return 'This is the playground: click a node to act.';
  if (run.head.store) return 'The playground runs only Raft, and these nodes are another system.';
  return 'This page was written without the playground. See: snowflk sim play';
}

async function openInPlayground(viewer: Viewer): Promise<void> {
  const { playground, scenario } = viewer.run.head.lesson ?? {};
  if (!playground || !scenario) {
    viewer.showStatus(whyNoPlayground(viewer));
    return;
  }
  const { moment, time } = viewer.cursor;
  location.assign(
    `${playground}#${await asLink(scenario)}&take=${moment.event},${moment.notes},${time}`,
  );
}

const PLAYGROUND_KEYS: Key[] = [
  { press: 'w', description: 'send a write', act: (v) => v.hooks?.shortcut('write') },
  { press: 'K', description: 'crash the leader', act: (v) => v.hooks?.shortcut('crashLeader') },
  { press: 'V', description: 'cause a split vote', act: (v) => v.hooks?.shortcut('splitVote') },
  { press: 'u', description: 'undo the last action or reset', act: (v) => v.hooks?.undo() },
];

export const KEYS: Key[] = [
  ...PLAYGROUND_KEYS.map((key) => ({ ...key, playgroundOnly: true })),
  {
    press: ' ',
    shown: 'Space',
    button: 'Play',
    description: 'play, or pause',
    act: (v) => v.togglePlay(),
  },
  { press: '.', button: '+', description: 'play faster', act: (v) => v.changeSpeed(2) },
  { press: ',', button: '−', description: 'play slower', act: (v) => v.changeSpeed(0.5) },
  { press: ']', button: 'Note ›', description: 'next note', act: (v) => v.stepCaption(1) },
  { press: '[', button: '‹ Note', description: 'previous note', act: (v) => v.stepCaption(-1) },
  {
    press: 'PageDown',
    description: 'next note, and then the next lesson',
    act: (v) => v.stepSlide(1),
  },
  {
    press: 'PageUp',
    description: 'previous note, and then the previous lesson',
    act: (v) => v.stepSlide(-1),
  },
  {
    press: 'm',
    button: 'Messages',
    description: 'list the messages in flight',
    act: (v) => v.stage.listMessages(),
  },
  {
    press: 'a',
    button: 'Take over from here',
    description: 'open this moment of a lesson in the playground',
    act: (v) => void openInPlayground(v),
  },
  {
    press: 'S',
    button: 'Stage',
    description: 'show the cluster diagram',
    act: (v) => v.setView('stage'),
  },
  {
    press: 'L',
    button: 'Lanes',
    description: 'show the timeline, with one lane per node',
    act: (v) => v.setView('lanes'),
  },
  {
    press: 'r',
    button: 'Routine events',
    description: 'stop at routine disk and timer events too',
    act: (v) => v.toggleRoutine(),
  },
  {
    press: 'l',
    button: 'Go live',
    description: 'follow a real cluster again',
    act: (v) => v.follow(),
  },
  {
    press: 'ArrowRight',
    shown: '→',
    button: '→',
    description: 'next event',
    act: (v) => v.step(1),
  },
  {
    press: 'ArrowLeft',
    shown: '←',
    button: '←',
    description: 'previous event',
    act: (v) => v.step(-1),
  },
  {
    press: 'Shift+ArrowRight',
    shown: 'Shift →',
    description: 'next event of this node',
    act: (v) => v.stepOnNode(1),
  },
  {
    press: 'Shift+ArrowLeft',
    shown: 'Shift ←',
    description: 'previous event of this node',
    act: (v) => v.stepOnNode(-1),
  },
  {
    press: 'Alt+ArrowRight',
    shown: 'Alt →',
    description: 'first event caused by this one',
    act: (v) => v.toEffect(),
  },
  {
    press: 'Alt+ArrowLeft',
    shown: 'Alt ←',
    description: 'cause of this event',
    act: (v) => v.toCause(),
  },
  { press: 'j', description: 'ten events forward', act: (v) => v.step(10) },
  { press: 'k', description: 'ten events back', act: (v) => v.step(-10) },
  { press: 'Home', description: 'first event', act: (v) => v.select(1) },
  { press: 'End', description: 'last event', act: (v) => v.follow() },
  {
    press: 'v',
    button: 'verdict',
    description: 'go to the violation',
    act: (v) => v.go(() => v.cursor.toVerdict()),
  },
  {
    press: 'i',
    button: 'Diagnosis',
    description: 'explain the failure',
    act: (v) => v.toggleDialog('diagnosis'),
  },
  {
    press: 'e',
    button: 'election ›',
    description: 'next election',
    act: (v) => v.toNext(v.run.elections, 1),
  },
  { press: 'E', description: 'previous election', act: (v) => v.toNext(v.run.elections, -1) },
  {
    press: 'f',
    button: 'fault ›',
    description: 'next fault',
    act: (v) => v.toNext(v.run.faults, 1),
  },
  { press: 'F', description: 'previous fault', act: (v) => v.toNext(v.run.faults, -1) },
  { press: 'n', description: 'next search result', act: (v) => v.toNext(v.hits, 1) },
  { press: 'p', description: 'previous search result', act: (v) => v.toNext(v.hits, -1) },
  { press: 'd', description: 'first difference from the other run', act: (v) => v.toDifference() },
  { press: 'o', description: 'open another run, to compare', act: () => byId('other').click() },
  {
    press: 'b',
    button: 'The other run',
    description: 'switch between the shrunk and the original run',
    act: (v) => v.toSecond(),
  },
  {
    press: 'c',
    button: 'causes',
    description: 'show the causal chain of the event',
    act: (v) =>
      v.onLanes((lanes) => {
        lanes.showsCauses = !lanes.showsCauses;
      }),
  },
  { press: '+', description: 'zoom in', act: (v) => v.zoom(0.5) },
  { press: '-', description: 'zoom out', act: (v) => v.zoom(2) },
  {
    press: '0',
    button: 'whole run',
    description: 'the whole run',
    act: (v) => v.onLanes((lanes) => lanes.move(0, lanes.axis.end)),
  },
  {
    press: 's',
    button: 'time scale',
    description: 'space events by time, or evenly',
    act: (v) => v.onLanes((lanes) => lanes.toggleAxis()),
  },
  { press: '/', description: 'search', act: (v) => v.onLanes(() => byId('query').focus()) },
  { press: 'g', description: 'go to an event or a time: 4711, 1.2s', act: (v) => v.promptGoTo() },
  {
    press: 'y',
    button: 'copy link',
    description: 'copy a link to this moment',
    act: (v) => v.copyLink(),
  },
  {
    press: 'x',
    button: 'Copy command',
    description: 'copy the command that reproduces the run',
    act: (v) => v.copyCommand(),
  },
  { press: 't', button: 'Theme', description: 'light or dark', act: (v) => v.toggleTheme() },
  { press: '?', button: 'Keys', description: 'this list', act: (v) => v.toggleDialog('help') },
  { press: 'Escape', shown: 'Esc', description: 'clear search and causes', act: (v) => v.clear() },
  ...[1, 2, 3, 4, 5, 6, 7, 8, 9].map((node) => ({
    press: String(node),
    shown: node === 1 ? '1 to 9' : '',
    description: node === 1 ? 'next event of that node' : '',
    act: (v: Viewer) => v.toNode(node),
  })),
];

function keyOf(event: KeyboardEvent): Key | undefined {
  const arrow = event.key.startsWith('Arrow');
  const shift = arrow && event.shiftKey ? 'Shift+' : '';
  const press = `${shift}${event.altKey ? 'Alt+' : ''}${event.key}`;
  return KEYS.find((key) => key.press === press);
}

// A control keeps the focus after a click, but only one that was reached by keyboard should take
// Space and letters. :focus-visible cannot tell, because any key press makes it match.
let isFocusFromPointer = false;
for (const type of ['pointerdown', 'keydown']) {
  const track = (event: Event) => {
    if (!(event instanceof KeyboardEvent)) isFocusFromPointer = true;
    else if (event.key === 'Tab') isFocusFromPointer = false;
  };
  addEventListener(type, track, { capture: true });
}

function isForControl(target: HTMLElement, key: string): boolean {
  if (target.matches('select')) return !isFocusFromPointer || key.length > 1;
  if (target.matches('button, summary, [role=button]')) return !isFocusFromPointer && key === ' ';
  return target.matches('input:not(#scrub), textarea');
}

export function handleKey(viewer: Viewer, event: KeyboardEvent): void {
  const target = event.target instanceof HTMLElement ? event.target : document.body;
  if (event.ctrlKey || event.metaKey) return;
  const dialog = document.querySelector('dialog[open]');
  if (dialog && event.key !== (dialog.id === 'help' ? '?' : 'i')) return;
  const searching = target.id === 'query';
  if (searching && event.key === 'Enter') viewer.toNext(viewer.hits, 1);
  const isForTarget = isForControl(target, event.key);
  if (target.matches('[role=button]') && (isForTarget || event.key === 'Enter')) {
    event.preventDefault();
    target.click();
    return;
  }
  if (isForTarget && !(searching && event.key === 'Escape')) return;
  const key = keyOf(event);
  if (!key) return;
  if (event.key !== 'Escape') event.preventDefault(); // Escape must still close popovers.
  key.act(viewer);
}

export function keyNamed(press: string): Key {
  const key = KEYS.find((each) => each.press === press);
  if (key === undefined) throw new Error(`no key ${press}`);
  return key;
}
