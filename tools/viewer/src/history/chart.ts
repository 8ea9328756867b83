// Draws the visible operations as bars, and the linearization as a line through them.
//
// Labels have their own table cells, so they never clip or overlap. The time axis spaces the
// visible events evenly, because only their order matters.
import { element, shape } from '../base/dom.ts';
import type { KeyData, Row } from './data.ts';
import { callOf, gapOf, isCulprit, numberText, valueTextOf } from './text.ts';

/** An operation's linearization point: between two events, and after its predecessors. */
const linearizationPoint = (row: Row, key: KeyData) =>
  (row.after ?? 0) + (row.step ?? 0) / (key.ordered + 1);

/** Maps each instant in `rows` to a percentage of the width; undefined maps to the right edge. */
function axisOf(rows: Row[], key: KeyData): (moment?: number) => number {
  const all = rows.flatMap((row) => [
    row.invoked,
    row.returned,
    row.step && linearizationPoint(row, key),
  ]);
  const moments = [...new Set(all)].filter((each) => each !== undefined).sort((a, b) => a - b);
  return (moment) =>
    moment === undefined ? 100 : (100 * (moments.indexOf(moment) + 1)) / (moments.length + 1);
}

function kindOf(key: KeyData, row: Row): string {
  if (isCulprit(key, row)) return 'culprit';
  return row.step === undefined ? 'outside' : 'ordered';
}

function bar(from: number, to: number, style: string): Element {
  const box = { x: `${from}%`, width: `${to - from}%`, y: '50%', height: 14, rx: 4 };
  return shape('rect', { ...box, class: `bar ${style}` });
}
const point = (at: number) => shape('circle', { cx: `${at}%`, cy: '50%', r: 5, class: 'point' });
const line = (x1: number, y1: number, x2: number, y2: number) =>
  shape('line', { x1: `${x1}%`, y1: `${y1}%`, x2: `${x2}%`, y2: `${y2}%`, class: 'order' });

function drawing(...shapes: Element[]): Element {
  const created = shape('svg', { 'aria-hidden': 'true' });
  created.append(...shapes);
  return created;
}

/** The segment of the linearization line in row `at`. `points` has each row's x position. */
function linearizationSegment(points: (number | undefined)[], at: number): Element[] {
  const known = (some: (number | undefined)[]) => some.filter((each) => each !== undefined);
  const before = known(points.slice(0, at)).at(-1);
  const next = known(points.slice(at + 1)).at(0);
  const own = points[at];
  if (own === undefined) {
    if (before === undefined || next === undefined) return [];
    return [line((before + next) / 2, 0, (before + next) / 2, 100)];
  }
  return [
    ...(before === undefined ? [] : [line((before + own) / 2, 0, own, 50)]),
    ...(next === undefined ? [] : [line(own, 50, (own + next) / 2, 100)]),
    point(own),
  ];
}

const cell = (name: string, ...children: (Node | string)[]) =>
  element('td', { class: name }, ...children);

/** Splits text into spans, so that lines wrap after commas. */
const phrases = (text: string) => text.split(/(?<=, )/).map((each) => element('span', {}, each));

function gapRow(count: number): HTMLElement {
  return element('tr', { class: 'gap' }, element('td', { colspan: '5' }, gapOf(count)));
}

/** The interval of the `selected` operation is shaded in all rows. */
export function chartRows(key: KeyData, rows: Row[], selected: Row): HTMLElement[] {
  const x = axisOf(rows, key);
  const points = rows.map((row) => row.step && x(linearizationPoint(row, key)));
  const [from, to] = [x(selected.invoked), x(selected.returned)];
  const band = { x: `${from}%`, width: `${to - from}%`, height: '100%' };
  return rows.flatMap((row, at) => {
    const kind = kindOf(key, row);
    const end = row.failed ? 'void' : row.returned === undefined ? 'unknown' : '';
    const mark = kind === 'culprit' ? '✕' : row.step === undefined ? '' : numberText(row.step);
    const created = element(
      'tr',
      { class: `${kind}${row.named ? ' named' : ''}`, 'data-place': String(row.place) },
      cell('step', mark),
      cell('process', row.process),
      cell('call', element('span', {}, callOf(row))),
      cell('value', ...phrases(valueTextOf(key, row))),
      cell(
        'time',
        drawing(
          shape('rect', { ...band, class: `band ${kindOf(key, selected)}` }),
          shape('line', { x2: `${x(row.invoked)}%`, y1: '50%', y2: '50%', class: 'guide' }),
          bar(x(row.invoked), x(row.returned), `${kind} ${end}`),
          ...linearizationSegment(points, at),
        ),
      ),
    );
    if (row === selected) created.setAttribute('aria-current', 'true');
    const skipped = at === 0 ? 0 : row.place - rows[at - 1].place - 1;
    return skipped === 0 ? [created] : [gapRow(skipped), created];
  });
}

export function chartHead(): HTMLElement {
  const column = (name: string, ...text: (Node | string)[]) =>
    element('th', { scope: 'col', class: name }, ...text);
  const short = (long: string, brief: string) => [
    element('span', { class: 'long' }, long),
    element('span', { class: 'brief', 'aria-hidden': 'true' }, brief),
  ];
  const columns = [
    column('step', ...short('Order', '#')),
    column('process', ...short('Process', 'P')),
    column('call', 'Operation'),
    column('value', ...short('Value after', 'Value')),
    column('time', 'Time →'),
  ];
  return element('thead', {}, element('tr', {}, ...columns));
}

export function legend(): HTMLElement {
  const item = (text: string, ...shapes: Element[]) => element('li', {}, drawing(...shapes), text);
  return element(
    'ul',
    { class: 'legend', 'aria-label': 'Legend' },
    item('invocation to response', bar(4, 96, 'ordered')),
    item('linearization point', line(20, 0, 80, 100), point(50)),
    item('not linearizable', bar(4, 96, 'culprit')),
    item('not linearized', bar(4, 96, 'outside')),
    item('outcome unknown', bar(4, 96, 'outside unknown')),
    item('failed', bar(4, 96, 'outside void')),
    element('li', { class: 'named' }, element('span', {}, 'part of the violation')),
  );
}
