// Builds the page skeleton: header, caption, both views, playback bar and help dialog.
import { button, element } from '../base/dom.ts';
import { lanesFrame } from '../lanes/lanes_view.ts';
import type { Run } from '../model/run.ts';
import { stageFrame } from '../stage/stage.ts';
import { KEYS, keyNamed } from './keys.ts';

/** Creates the button for a keyboard shortcut, with extra `attributes`. */
type Buttons = (key: string, attributes?: Record<string, string>) => HTMLElement;

function dialog(id: string, title: string, content: HTMLElement): HTMLElement {
  const created = element('dialog', { id, 'aria-label': title });
  created.append(
    element('h2', {}, title),
    button('Close', () => created.close()),
    content,
  );
  return created;
}

function help(run: Run): HTMLElement {
  const keys = KEYS.filter((key) => key.description && (run.head.play || !key.playgroundOnly));
  const rows = keys.map((key) =>
    element(
      'tr',
      {},
      element('th', { scope: 'row' }, key.shown ?? key.press),
      element('td', {}, key.description),
    ),
  );
  return dialog('help', 'Keys', element('table', {}, ...rows));
}

function diagnosis({ head }: Run): HTMLElement {
  const text = `${head.run.sentence}\n\n${head.diagnosis ?? ''}`;
  return dialog('diagnosis', 'Diagnosis', element('pre', { class: 'printed' }, text));
}

function header(run: Run, key: Buttons, hasSecond: boolean): HTMLElement {
  const { lesson, live, play } = run.head;
  const title = element('div', { class: 'row' });
  if (lesson) title.append(element('a', { href: lesson.index }, '‹ All lessons'));
  title.append(element('h1', {}, live ? 'Live cluster' : (lesson?.title ?? run.title)));
  if (lesson?.place) title.append(element('span', { class: 'soft' }, `Lesson ${lesson.place}`));
  if (run.failed && !play) title.append(element('span', { class: 'verdict failed' }, 'Failed'));
  else if (run.inconclusive)
    title.append(element('span', { class: 'verdict failed' }, 'Inconclusive'));
  else if (run.expectedViolation && !play)
    title.append(element('span', { class: 'verdict passed' }, 'Fails as expected'));
  else if (!lesson && !live && !play)
    title.append(element('span', { class: 'verdict passed' }, 'Passed'));
  if (run.head.diagnosis) title.append(key('i'));
  const tools = element(
    'div',
    { class: 'row' },
    element('span', { id: 'said', role: 'status' }),
    ...(hasSecond ? [key('b')] : []),
    element(
      'span',
      { class: 'joined' },
      key('S', { id: 'to-stage' }),
      key('L', { id: 'to-lanes' }),
    ),
    ...(lesson && !run.head.store ? [key('a')] : []),
    ...(live || play ? [] : [key('x', { class: 'wide-only' })]),
    key('t'),
    key('?', { class: 'wide-only' }),
  );
  const { next } = lesson ?? {};
  if (next) tools.append(element('a', { id: 'next', href: next.page }, `Next: ${next.title} ›`));
  return element('header', {}, title, tools);
}

function playbackBar(run: Run, key: Buttons): HTMLElement {
  const scrub = element('input', { id: 'scrub', type: 'range', min: '0', 'aria-label': 'Time' });
  const named = (press: string) => key(press, { 'aria-label': keyNamed(press).description });
  const steps = [named('ArrowLeft'), key(' ', { id: 'play' }), named('ArrowRight')];
  const speed = [named(','), element('span', { id: 'speed' }), named('.')];
  const following = element('span', { id: 'following', role: 'status' });
  return element(
    'footer',
    { id: 'transport' },
    element(
      'span',
      { class: 'row' },
      ...(run.head.live
        ? [following, key('l', { id: 'follow' }), ...steps]
        : run.head.play
          ? steps
          : [key('['), ...steps, key(']', { id: 'next-note' })]),
    ),
    element('span', { id: 'track' }, scrub, element('span', { id: 'ticks' })),
    element('span', { id: 'clock' }),
    element('span', { class: 'row' }, ...speed),
    key('r', { id: 'routine', 'aria-pressed': 'false' }),
  );
}

export function frame(run: Run, press: (key: string) => void, hasSecond: boolean): HTMLElement[] {
  const key: Buttons = (name, attributes) => {
    const { button: text, description, shown } = keyNamed(name);
    const title = `${description} (key: ${shown ?? name})`;
    return button(text ?? description, () => press(name), { title, ...attributes });
  };
  return [
    header(run, key, hasSecond),
    element(
      'section',
      { id: 'caption', 'aria-label': 'Caption', tabindex: '0' },
      element('p', { id: 'label' }),
      element('p', { id: 'note', role: 'status' }),
      element('p', { id: 'now' }),
    ),
    stageFrame(),
    element(
      'details',
      { id: 'output', open: '', hidden: '' },
      element('summary', {}, 'What the node prints in this step'),
      element('pre', { id: 'printed', class: 'printed', tabindex: '0' }),
    ),
    lanesFrame(['e', 'f', 'v', 'c', 's', '0', 'y'].map((name) => key(name))),
    playbackBar(run, key),
    element('input', {
      id: 'other',
      type: 'file',
      accept: run.head.play ? '.json' : '.html',
      hidden: '',
    }),
    help(run),
    diagnosis(run),
  ];
}
