// The logs of all nodes, entry under entry, and the files of each.
import { colourOfTerm } from '../colours.ts';
import { element } from '../dom.ts';
import { entriesAt, filesAt, lastOpenLog, type Moment, type NodeState } from '../moment.ts';
import type { Marks } from '../notes.ts';
import type { Run } from '../run.ts';
import { fileChips } from './files.ts';

/** The indexes that show. */
interface Span {
  first: number;
  last: number;
}

/** The newest entries, unless a caption names an older one. */
function spanOf(logs: NodeState[], marks: Marks, cells: number): Span {
  const newest = Math.max(0, ...logs.map((log) => log.last));
  const named = Math.min(...marks.entries.map((entry) => entry.first));
  const first = Math.max(1, Math.min(newest + 2 - cells, named - (cells >> 2)));
  return { first, last: first + cells - 1 };
}

/**
 * A sentence that names no node means the leader's entry, and a failure all entries at that index.
 * `differs`: the leader has another entry there.
 */
function isMarked(marks: Marks, log: NodeState, index: number, differs = false): boolean {
  const isMeant = (nodes: number[]) => marks.broken || (nodes.length === 0 && !differs);
  return marks.entries.some(
    ({ first, last, nodes }) =>
      index >= first &&
      index <= last &&
      (nodes.includes(log.node) || (index <= log.last && isMeant(nodes))),
  );
}

/** One block for the part of `span` that only the snapshot has. */
function snapshotBlock(log: NodeState, span: Span, marks: Marks): HTMLElement[] {
  const last = Math.min(log.first - 1, span.last);
  const cells = last - span.first + 1;
  if (cells <= 0) return [];
  const text = cells > 4 ? `snapshot up to ${log.snapshot}` : cells > 1 ? 'snapshot' : 'S';
  const block = element('span', { class: 'compacted', style: `grid-column:span ${cells}` }, text);
  for (let index = span.first; index <= last; ++index) {
    if (isMarked(marks, log, index)) block.classList.add('marked');
  }
  block.classList.toggle('commit', log.commit === last);
  return [block];
}

/** What the rows of all nodes share. */
interface Table {
  run: Run;
  event: number;
  span: Span;
  marks: Marks;
  leader: NodeState | undefined;
}

function cellsOf({ run, event, span, marks, leader }: Table, log: NodeState): HTMLElement[] {
  if (log.last > 0 && log.last < span.first) {
    const text = `◂ its log ends at ${log.last}`;
    return [element('span', { class: 'behind' }, text)];
  }
  const first = Math.max(span.first, log.first);
  const entriesOf = ({ node, last }: NodeState) =>
    entriesAt(run, node, event, first, Math.min(span.last, last));
  const [entries, leaders] = [entriesOf(log), leader ? entriesOf(leader) : []];
  const cells = snapshotBlock(log, span, marks);
  for (let index = first; index <= span.last; ++index) {
    const cell = element('span', { class: 'entry', 'data-index': `${index}` });
    const { term, command = '' } = entries[index - first] ?? {};
    if (term) {
      cell.append(element('b', {}, `${term}`), element('small', {}, command));
      cell.title = command;
      cell.style.setProperty('--term', colourOfTerm(term));
      cell.classList.add(index <= log.commit ? 'committed' : 'open');
      cell.classList.toggle('commit', index === log.commit);
    }
    const differs = (leaders[index - first]?.term ?? term) !== term;
    cell.classList.toggle('marked', isMarked(marks, log, index, differs));
    cells.push(cell);
  }
  return cells;
}

export class Logs {
  private cells = 8;

  constructor(private readonly place: HTMLElement) {}

  /** A run with short logs gets fewer cells, and wider ones. */
  fit(run: Run, nodes: number): void {
    const { place } = this;
    const font = Number.parseFloat(getComputedStyle(place).fontSize);
    const narrow = place.clientWidth < font * 45;
    const room = narrow ? place.clientWidth - font * 4 : place.clientWidth * 0.54;
    const longest = (run.column('row_last') as Uint32Array).reduce((a, b) => Math.max(a, b), 0);
    const most = Math.floor(room / (font * (narrow ? 2.3 : 2.9)));
    this.cells = Math.max(6, run.head.live ? most : Math.min(most, longest + 1));
    place.classList.toggle('roomy', room / this.cells > font * 3.6);
    const asked = run.column('call_invoked').some(Boolean);
    place.classList.toggle('commands', asked && nodes <= 5 && room / this.cells > font * 5);
    place.style.setProperty('--cells', `${this.cells}`);
    place.style.setProperty('--rows', `${Math.max(4, nodes)}`);
  }

  show(run: Run, moment: Moment, states: NodeState[], marks: Marks): void {
    const logs = states.map((state) => lastOpenLog(run, moment, state));
    const span = spanOf(logs, marks, this.cells);
    const [leader] = states
      .filter((state) => state.standing === 'leader')
      .sort((a, b) => b.term - a.term);
    // Long numbers need the room of two cells.
    const every = span.last > 9999 ? 2 : 1;
    const indexes = Array.from({ length: this.cells }, (_, at) =>
      element('span', {}, (span.first + at) % every === 0 ? `${span.first + at}` : ''),
    );
    const rows = states.map((state, at) => {
      const { node, standing } = state;
      const cells = cellsOf({ run, event: moment.event, span, marks, leader }, logs[at]);
      const files = filesAt(run, node, moment);
      for (const cell of cells) {
        const isDamaged = files.some((file) => `${file.entry}` === cell.dataset.index);
        cell.classList.toggle('damaged', isDamaged);
      }
      const row = element(
        'div',
        { class: 'log-row', 'data-node': `${node}`, 'data-role': standing },
        element('b', { class: marks.nodes.has(node) ? 'marked' : '' }, `n${node}`),
        element('div', { class: 'cells' }, ...cells),
        element('div', { class: 'files' }, ...fileChips(files, state)),
      );
      row.hidden = run.rowStart[node] === run.rowStart[node + 1];
      return row;
    });
    const head = element(
      'div',
      { class: 'log-row indexes' },
      element('span', {}, 'entry'),
      element('div', { class: 'cells' }, ...indexes),
      element('span', { class: 'files' }, 'files'),
    );
    this.place.replaceChildren(head, ...rows);
  }
}
