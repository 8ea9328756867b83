// The linearizability report: one key at a time, with the rows around the selected operation.
import { isDark } from '../base/colours.ts';
import { button, byId, element } from '../base/dom.ts';
import type { Run } from '../model/run.ts';
import { chartHead, chartRows, legend } from './chart.ts';
import { historyOf, type HistoryData, type KeyData, type Row, type Verdict } from './data.ts';
import { optionLabel, detailOf, findingOf, rangeOf, sizeOf, VERDICTS } from './text.ts';

const ROWS_MIN = 6;
const ROWS_PINNED = 3;
const PIXELS_PER_ROW = 40; // mouse wheel distance

type Shortcut = [keys: string[], shown: string, description: string, act: (view: View) => void];
const SHORTCUTS: Shortcut[] = [
  [['ArrowDown', 'ArrowRight'], '↓', 'next operation', (v) => v.select(v.selected + 1)],
  [['ArrowUp', 'ArrowLeft'], '↑', 'previous operation', (v) => v.select(v.selected - 1)],
  [['PageDown', 'j'], 'Page Down', 'later operations', (v) => v.turnPage(1)],
  [['PageUp', 'k'], 'Page Up', 'earlier operations', (v) => v.turnPage(-1)],
  [['Home'], 'Home', 'first operation', (v) => v.select(0)],
  [['End'], 'End', 'last operation', (v) => v.select(Infinity)],
  [['v'], 'v', 'end of the linearization', (v) => v.toLinearizationEnd()],
  [[']'], ']', 'next key', (v) => v.choose(v.keyIndex + 1)],
  [['['], '[', 'previous key', (v) => v.choose(v.keyIndex - 1)],
  [['x'], 'x', 'copy the command that checks the history', (v) => v.copyCommand()],
  [['t'], 't', 'light or dark', () => toggleTheme()],
  [['?'], '?', 'this list', (v) => v.help.showModal()],
];

const clamp = (value: number, min: number, max: number) => Math.max(min, Math.min(value, max));

function toggleTheme(): void {
  document.documentElement.dataset.theme = isDark() ? 'light' : 'dark';
}

function helpDialog(): HTMLDialogElement {
  const rows = SHORTCUTS.map(([, shown, description]) =>
    element('tr', {}, element('th', { scope: 'row' }, shown), element('td', {}, description)),
  );
  const help = element('dialog', { 'aria-label': 'Shortcuts' }, element('h2', {}, 'Shortcuts'));
  help.append(
    element('table', {}, ...rows),
    button('Close', () => help.close()),
  );
  return help;
}

class View {
  keyIndex = 0; // key index
  selected = 0; // row index within that key
  readonly help = helpDialog();
  readonly root = element('div', { id: 'history' });
  private first = 0; // first visible row
  private size = ROWS_MIN;
  private wheelRemainder = 0; // accumulated wheel movement, in fractions of a row
  private readonly keySelect = element('select', { id: 'history-key' });
  private readonly finding = element('div', { class: 'finding', role: 'status' });
  private readonly body = element('tbody');
  private readonly chart = element('div', { class: 'chart' });
  private readonly slider = element('input', { type: 'range', 'aria-label': 'Operation' });
  private readonly range = element('span', { class: 'range' });
  private readonly detail = element('p', { class: 'detail', role: 'status' });

  constructor(
    private readonly run: Run,
    private readonly history: HistoryData,
  ) {
    this.keySelect.append(...history.keys.map((key) => element('option', {}, optionLabel(key))));
    this.chart.append(element('table', { 'aria-label': 'Operations' }, chartHead(), this.body));
    const none = element('p', { class: 'finding' }, 'No operation had an effect or an answer.');
    const parts = history.keys.length > 0 ? [this.finding, this.chart, this.foot()] : [none];
    this.root.append(this.head(), ...parts, this.help);
    this.listen();
  }

  private get key(): KeyData {
    return this.history.keys[this.keyIndex];
  }

  private head(): HTMLElement {
    const verdict = this.run.head.run.verdict as Verdict;
    const choice = [element('label', { for: this.keySelect.id }, 'Key'), this.keySelect];
    return element(
      'div',
      { class: 'top' },
      element('h1', {}, this.run.title),
      element('span', { class: `badge ${verdict}` }, VERDICTS[verdict]),
      element('span', { class: 'size' }, sizeOf(this.history)),
      element(
        'div',
        { class: 'tools' },
        ...(this.history.keys.length > 0 ? choice : []),
        button('Theme', toggleTheme),
        button('Shortcuts', () => this.help.showModal(), { class: 'shortcuts' }),
      ),
    );
  }

  private foot(): HTMLElement {
    const controls = element(
      'div',
      { class: 'controls' },
      button('Earlier', () => this.turnPage(-1)),
      button('Later', () => this.turnPage(1)),
      button('End of linearization', () => this.toLinearizationEnd()),
      this.slider,
      this.range,
    );
    return element('div', { class: 'foot' }, this.detail, controls, legend());
  }

  private listen(): void {
    const isShown = () => this.root.isConnected && this.history.keys.length > 0;
    this.keySelect.addEventListener('change', () => this.choose(this.keySelect.selectedIndex));
    this.slider.addEventListener('input', () => this.select(this.slider.valueAsNumber));
    this.body.addEventListener('click', (event) => {
      const place = (event.target as Element).closest('tr')?.dataset.place;
      // The user is selecting text.
      if (place === undefined || !getSelection()?.isCollapsed) return;
      this.select(this.key.rows.findIndex((row) => row.place === Number(place)));
    });
    this.chart.addEventListener('wheel', (event) => this.onWheel(event), { passive: true });
    addEventListener('resize', () => isShown() && this.draw());
    addEventListener('keydown', (event) => {
      if (!isShown() || this.help.open || event.ctrlKey || event.metaKey || event.altKey) return;
      // Leave navigation keys to a focused dropdown or slider.
      const inControl = event.target === this.keySelect || event.target === this.slider;
      const press = SHORTCUTS.find(([keys]) => keys.includes(event.key));
      if (!press || (inControl && event.key.length > 1)) return;
      event.preventDefault();
      press[3](this);
    });
  }

  choose(key: number): void {
    this.keySelect.selectedIndex = this.keyIndex = clamp(key, 0, this.history.keys.length - 1);
    const [headline, sentence] = findingOf(this.key);
    this.finding.className = `finding ${this.key.verdict}`;
    this.finding.replaceChildren(element('h2', {}, headline), element('p', {}, sentence));
    this.slider.max = String(this.key.rows.length - 1);
    if (['linearizable', 'inconclusive'].includes(this.key.verdict)) this.select(0);
    else this.toLinearizationEnd();
  }

  /** Selects the operation at which the linearization ends, and scrolls it near the bottom. */
  toLinearizationEnd(): void {
    const { rows } = this.key;
    const stuck = rows.findIndex((row) => row.stuck !== undefined);
    this.selected =
      stuck >= 0 ? stuck : Math.max(0, rows.map((row) => !row.step).lastIndexOf(false));
    this.draw((size) => this.selected + 1 + Math.floor(size / 5) - size);
  }

  select(row: number): void {
    this.selected = clamp(row, 0, this.key.rows.length - 1);
    this.draw();
  }

  turnPage(windows: number): void {
    this.shift(windows * this.size);
  }

  private shift(rows: number): void {
    this.first += rows;
    this.select(this.selected + rows);
  }

  private onWheel(event: WheelEvent): void {
    // Let the browser zoom or scroll.
    if (event.ctrlKey || this.root.classList.contains('tall')) return;
    this.wheelRemainder += event.deltaY / PIXELS_PER_ROW;
    const rows = Math.trunc(this.wheelRemainder);
    this.wheelRemainder -= rows;
    if (rows !== 0) this.shift(rows);
  }

  copyCommand(): void {
    const command = this.run.head.run.repro;
    this.detail.textContent = command;
    navigator.clipboard?.writeText(command).then(
      () => this.detail.prepend('Copied: '),
      () => {}, // The user can still copy it from the page.
    );
  }

  /**
   * The visible rows. If they include the violation, earlier operations that it cites are pinned on
   * top.
   */
  private rowsToDraw(): Row[] {
    const rows = this.key.rows.slice(this.first, this.first + this.size);
    if (!rows.some((row) => row.named && row.stuck)) return rows;
    const earlier = this.key.rows.slice(0, this.first).filter((row) => row.named);
    return [...earlier.slice(-ROWS_PINNED), ...rows];
  }

  /** Draws as many rows as fit. `firstOf` picks the first row, given the number of rows. */
  private draw(firstOf?: (size: number) => number): void {
    const { rows } = this.key;
    const wanted = this.first;
    const selected = rows[this.selected];
    this.slider.value = String(this.selected);
    this.detail.textContent = detailOf(this.key, selected);
    this.root.classList.remove('tall');
    const fits = () => this.chart.scrollHeight <= this.chart.clientHeight;
    const rowHeight = 2 * Number.parseFloat(getComputedStyle(this.chart).fontSize); // at least
    this.size = Math.max(ROWS_MIN, Math.floor(this.chart.clientHeight / rowHeight));
    for (; ; --this.size) {
      const near = clamp(
        firstOf?.(this.size) ?? wanted,
        this.selected - this.size + 1,
        this.selected,
      );
      this.first = clamp(near, 0, rows.length - this.size);
      const last = rows[Math.min(rows.length, this.first + this.size) - 1];
      this.range.textContent = rangeOf(this.key, rows[this.first], last);
      this.body.replaceChildren(...chartRows(this.key, this.rowsToDraw(), selected));
      if (fits() || this.size === ROWS_MIN) break;
    }
    this.root.classList.toggle('tall', !fits());
  }
}

/** Shows `run` if it is a history. Returns whether it is one. */
export function showHistory(run: Run): boolean {
  const history = historyOf(run);
  if (!history) return false;
  const view = new View(run, history);
  document.title = run.title;
  byId('page').replaceChildren(view.root);
  if (history.keys.length > 0) view.choose(0);
  return true;
}
