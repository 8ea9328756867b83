// UI text for the linearizability report.
import type { HistoryData, KeyData, Row, Verdict } from './data.ts';

export const VERDICTS: Record<Verdict, string> = {
  linearizable: 'Linearizable',
  not_linearizable: 'Not linearizable',
  undecided: 'Undecided',
  inconclusive: 'Inconclusive',
};

export const numberText = (count: number) => count.toLocaleString('en');
const pluralize = (count: number, what: string) =>
  `${numberText(count)} ${what}${count === 1 ? '' : 's'}`;

export function sizeOf(history: HistoryData): string {
  const size = pluralize(history.operations, 'operation');
  if (history.keys.length === history.partitions) return size;
  const all = pluralize(history.partitions, 'key');
  return `${size}; this page has ${numberText(history.keys.length)} of ${all}`;
}

function nameOf(key: KeyData): string {
  const more = key.joined - key.names.length;
  if (key.joined === 0) return 'no key';
  return key.names.join(', ') + (more > 0 ? ` and ${numberText(more)} more` : '');
}

export function optionLabel(key: KeyData): string {
  return `${nameOf(key)}: ${VERDICTS[key.verdict].toLowerCase()}`;
}

export const callOf = (row: Row) => (row.reply ? `${row.command} → ${row.reply}` : row.command);

/** Whether `row` is the first operation that cannot be linearized. */
export const isCulprit = (key: KeyData, row: Row) =>
  key.verdict === 'not_linearizable' && Boolean(row.stuck);

/** The result for one key: a headline and an explanation. */
export function findingOf(key: KeyData): [headline: string, sentence: string] {
  const ordered = pluralize(key.ordered, 'operation');
  if (key.verdict === 'linearizable') {
    return ['A linearization exists', `The linearization has ${ordered} and respects real time.`];
  }
  if (key.verdict === 'inconclusive') {
    return [
      'Part of the history went unchecked',
      `The order shown has ${ordered}. The warnings of sim check say what it leaves open.`,
    ];
  }
  const stuck = key.rows.find((row) => row.stuck !== undefined);
  if (stuck && isCulprit(key, stuck)) {
    const which = key.proven ? 'no linearization' : 'no linearization that the search found';
    return [
      `${stuck.command}: ${stuck.stuck}`,
      `This operation of process ${stuck.process} is the first that fits ${which}. ` +
        `The longest linearizable prefix ends after ${ordered}.`,
    ];
  }
  return [
    key.verdict === 'undecided' ? 'The search ran out of steps' : 'No linearization exists',
    `The longest linearizable prefix found has ${ordered}. Raise --steps to search longer.`,
  ];
}

/** The text for an operation's value column. */
export function valueTextOf(key: KeyData, row: Row): string {
  if (row.value !== undefined) return row.value;
  if (isCulprit(key, row)) return row.stuck ?? '';
  if (row.stuck !== undefined) return 'the search ends here';
  if (row.failed) return 'failed';
  return row.returned === undefined ? 'unknown' : '';
}

function linearizationText(key: KeyData, row: Row): string {
  if (row.step !== undefined) return `It is number ${numberText(row.step)} in the linearization.`;
  if (isCulprit(key, row)) return `It cannot come next: ${row.stuck}.`;
  if (row.failed) return 'It failed, so it had no effect.';
  if (row.returned === undefined) return 'The linearization omits it.';
  return 'The linearization ends before it.';
}

export function detailOf(key: KeyData, row: Row): string {
  const time =
    row.to === undefined
      ? `from ${row.from} on, with unknown outcome`
      : `from ${row.from} to ${row.to}`;
  return `Process ${row.process}: ${callOf(row)}, ${time}. ${linearizationText(key, row)}`;
}

export function rangeOf(key: KeyData, first: Row, last: Row): string {
  const range = `${numberText(first.place + 1)} to ${numberText(last.place + 1)}`;
  const held =
    key.rows.length < key.operations ? `; this page has ${numberText(key.rows.length)}` : '';
  return `Rows ${range} of ${numberText(key.operations)}${held}`;
}

export const gapOf = (count: number) => `${pluralize(count, 'operation')} in between`;
