// The table of all nodes' logs, aligned by index, with each node's files.
import { colourOfTerm } from '../base/colours.ts';
import { element, setText } from '../base/dom.ts';
import {
  entriesAt,
  filesAt,
  keysAt,
  lastOpenLog,
  leaderAmong,
  progressAt,
  type Progress,
  type Entry,
  type Moment,
  type NodeState,
} from '../model/moment.ts';
import type { Highlights } from '../model/notes.ts';
import type { Run } from '../model/run.ts';
import { Cells, type Span } from './cells.ts';
import { fileChips } from './files.ts';

/**
 * Whether to highlight an entry. A note that names no node refers to the leader's entry, and a
 * violation to all entries at that index. `differs` is set if the leader has a different entry
 * there.
 */
function isMarked(highlights: Highlights, log: NodeState, index: number, differs = false): boolean {
  const isImplied = (nodes: number[]) => highlights.broken || (nodes.length === 0 && !differs);
  return highlights.entries.some(
    ({ first, last, nodes }) =>
      index >= first &&
      index <= last &&
      (nodes.includes(log.node) || (index <= log.last && isImplied(nodes))),
  );
}

/** What the rows of all nodes share. */
interface Table {
  run: Run;
  moment: Moment;
  span: Span;
  highlights: Highlights;
  /** The leader's entries in `span`. */
  leaderEntries: (Entry | undefined)[];
  progress: Progress;
}

function entriesIn(run: Run, moment: Moment, span: Span, log: NodeState) {
  return entriesAt(run, log.node, moment.event, span.first, Math.min(span.last, log.last));
}

function setClasses(container: HTMLElement, ...names: (string | false)[]): void {
  const all = names.filter(Boolean).join(' ');
  if (container.className !== all) container.className = all;
}

/** One node's row. Elements are reused, because laying out new ones takes longer than a frame. */
class Row {
  private readonly name = element('b');
  /** A placeholder for compacted entries, or for a log that ends before the visible range. */
  private readonly block = element('span');
  private readonly cells: HTMLElement[];
  private readonly progress = element('span', { class: 'progress' });
  private readonly files = element('div', { class: 'files' });
  private readonly entriesShown: string[] = [];
  private filesShown = '';
  readonly container: HTMLElement;

  constructor(node: number, cells: number) {
    this.cells = Array.from({ length: cells }, () =>
      element('span', {}, element('b'), element('small')),
    );
    const log = element('div', { class: 'cells' }, this.block, ...this.cells);
    this.container = element(
      'div',
      { class: 'log-row', 'data-node': `${node}` },
      this.name,
      log,
      this.progress,
      this.files,
    );
  }

  show(table: Table, state: NodeState, log: NodeState): void {
    const { run, moment, span, highlights, leaderEntries } = table;
    const { node, status } = state;
    this.container.toggleAttribute('hidden', run.rowStart[node] === run.rowStart[node + 1]);
    setText(this.name, run.nameOf(node));
    setClasses(this.name, highlights.nodes.has(node) && 'marked', status === 'down' && 'down');
    const files = filesAt(run, node, moment);
    const covered = this.showBlock(table, log);
    const entries = entriesIn(run, moment, span, log);
    this.cells.forEach((cell, at) => {
      const index = span.first + at;
      const { term = 0, command = '' } = (at >= covered && entries[at]) || {};
      const differs = (leaderEntries[at]?.term ?? term) !== term;
      cell.toggleAttribute('hidden', at < covered || index > span.last);
      cell.setAttribute('data-index', `${index}`);
      if (this.entriesShown[at] !== `${term} ${command}`) {
        this.entriesShown[at] = `${term} ${command}`;
        cell.title = command;
        cell.style.setProperty('--term', colourOfTerm(term));
        setText(cell.firstChild as HTMLElement, term === 0 ? '' : `${term}`);
        setText(cell.lastChild as HTMLElement, command);
      }
      setClasses(
        cell,
        'entry',
        term !== 0 && (index <= log.commit ? 'committed' : 'open'),
        term !== 0 && index === log.commit && 'commit',
        files.some((file) => file.entry === index) && 'damaged',
        !cell.hidden && isMarked(highlights, log, index, differs) && 'marked',
      );
    });
    const known = table.progress.get(node);
    setText(this.progress, known ? `${known.next} · ${known.match}` : '');
    const keys = keysAt(run, state, moment.event);
    const shown = JSON.stringify([files, keys, state.keys, state.work, state.snapshot, status]);
    if (shown !== this.filesShown) this.files.replaceChildren(...fileChips(files, state, keys));
    this.filesShown = shown;
  }

  /** Returns how many cells the block covers. */
  private showBlock({ span, highlights }: Table, log: NodeState): number {
    const isBehind = log.last > 0 && log.last < span.first;
    const last = isBehind ? span.last : Math.min(log.first - 1, span.last);
    const cells = Math.max(0, last - span.first + 1);
    const name = cells > 4 ? `snapshot up to ${log.snapshot}` : cells > 1 ? 'snapshot' : 'S';
    const indexes = Array.from({ length: cells }, (_, at) => span.first + at);
    this.block.toggleAttribute('hidden', cells === 0);
    this.block.style.gridColumn = `span ${Math.max(1, cells)}`;
    setText(this.block, isBehind ? `◂ its log ends at ${log.last}` : name);
    setClasses(
      this.block,
      isBehind ? 'behind' : 'compacted',
      log.commit === last && 'commit',
      indexes.some((index) => isMarked(highlights, log, index)) && 'marked',
    );
    return cells;
  }
}

export class Logs {
  private cells!: Cells;
  private indexes: HTMLElement[] = [];
  private rows: Row[] = [];

  constructor(private readonly container: HTMLElement) {}

  fit(run: Run, nodes: number): void {
    const { container } = this;
    this.cells = new Cells(run, nodes, container);
    const { count, hasCommands, isWide, totalWidth } = this.cells;
    container.classList.toggle('roomy', isWide);
    container.classList.toggle('commands', hasCommands);
    container.classList.toggle('without-progress', run.column('progress_event').length === 0);
    container.style.setProperty('--room', `${totalWidth}px`);
    container.style.setProperty('--rows', `${Math.max(4, nodes)}`);
    if (this.rows.length === nodes && this.indexes.length === count) return;
    this.indexes = Array.from({ length: count }, () => element('span'));
    this.rows = Array.from({ length: nodes }, (_, at) => new Row(at + 1, count));
    const head = element(
      'div',
      { class: 'log-row indexes' },
      element('span', {}, 'entry'),
      element('div', { class: 'cells' }, ...this.indexes),
      element(
        'span',
        { class: 'progress', title: 'nextIndex and matchIndex of the newest leader' },
        'next · match',
      ),
      element('span', { class: 'files' }, 'keys and files'),
    );
    container.replaceChildren(head, ...this.rows.map((row) => row.container));
  }

  show(run: Run, moment: Moment, states: NodeState[], highlights: Highlights): void {
    const logs = states.map((state) => lastOpenLog(run, moment, state));
    const span = this.cells.spanOf(logs, highlights);
    this.container.style.setProperty('--cells', this.cells.columnsOf(span));
    const leader = leaderAmong(states);
    const progress = progressAt(run, leader, moment.event);
    const leaderEntries = leader ? entriesIn(run, moment, span, leader) : [];
    // Five-digit indexes need two cells.
    const every = span.last > 9999 ? 2 : 1;
    for (const [at, container] of this.indexes.entries()) {
      container.hidden = span.first + at > span.last;
      setText(
        container,
        !container.hidden && (span.first + at) % every === 0 ? `${span.first + at}` : '',
      );
    }
    for (const [at, row] of this.rows.entries()) {
      row.show({ run, moment, span, highlights, leaderEntries, progress }, states[at], logs[at]);
    }
  }
}
