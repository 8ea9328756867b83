// The elements of the page: its head, the buttons, the help, and the places that a viewer fills.
import { button, element } from './dom.ts';
import { KEYS, keyNamed } from './keys.ts';
import type { Run } from './run.ts';

export function frame(run: Run, press: (key: string) => void, second?: Run): HTMLElement[] {
  const { head } = run;
  const { run: outcome } = head;
  const passed = outcome.verdict === 'pass';
  const verdict = passed ? 'Passed' : `Failed: ${outcome.property || outcome.verdict}`;
  const keys = (...names: string[]) =>
    names.map((name) => {
      const key = keyNamed(name);
      return button(key.button ?? key.means, () => press(name), {
        title: `${key.means} (key: ${key.shown ?? name})`,
      });
    });
  const help = element('dialog', { id: 'help', 'aria-label': 'Keys' }, element('h2', {}, 'Keys'));
  const rows = KEYS.filter((key) => key.means !== '').map((key) =>
    element(
      'tr',
      {},
      element('th', { scope: 'row' }, key.shown ?? key.press),
      element('td', {}, key.means),
    ),
  );
  help.append(
    element('table', {}, ...rows),
    button('Close', () => help.close()),
  );
  return [
    element(
      'header',
      {},
      element('h1', {}, head.live ? 'Live cluster' : run.title),
      element(
        'div',
        { class: `verdict ${passed ? 'passed' : 'failed'}` },
        head.live ? '' : verdict,
      ),
      element('div', {}, outcome.sentence),
      element('p', { id: 'story' }, head.story),
      element('div', { id: 'note', role: 'status' }),
      element(
        'div',
        { class: 'row' },
        ...keys('[', ']', 'e', 'f', 'v', 'c', 's', '0', 'x', 'y', 't', '?'),
        ...(second ? keys('b') : []),
        element('span', { id: 'said', role: 'status' }),
      ),
    ),
    element('canvas', {
      id: 'overview',
      role: 'img',
      'aria-label': 'The whole run: leaders, events and faults',
    }),
    element(
      'div',
      { id: 'middle' },
      element(
        'div',
        { id: 'drawing' },
        element('canvas', {
          id: 'lanes',
          role: 'img',
          tabindex: '0',
          'aria-label':
            'Messages between nodes, over time. The list below has the same events as text.',
        }),
      ),
      element('aside', {
        id: 'state',
        tabindex: '0',
        'aria-label': 'The cluster at the selected event',
      }),
    ),
    element(
      'section',
      { id: 'bottom', 'aria-label': 'Events' },
      element(
        'div',
        { class: 'row' },
        element('label', { for: 'query' }, 'Search'),
        element('input', {
          id: 'query',
          type: 'search',
          placeholder: 'n2 request_vote',
          autocomplete: 'off',
        }),
        element('span', { id: 'count', role: 'status' }),
      ),
      element('ul', {
        id: 'list',
        role: 'listbox',
        'aria-label': 'Events around the selected one',
      }),
      element('p', { id: 'live', class: 'hidden', 'aria-live': 'polite' }),
    ),
    element('input', { id: 'other', type: 'file', accept: '.html', hidden: '' }),
    help,
  ];
}
