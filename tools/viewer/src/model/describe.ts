// Describes an event in one line of text.
import type { Run } from './run.ts';

/** "SET x 1 → OK" */
export function answerOf(run: Run, event: number): string {
  return run
    .textOf(event)
    .replace(/: ok, (?!.*: ok, )/s, ' → ')
    .replace(/: unknown$/, ': no response')
    .replace(/: failed$/, ': refused, or its node was down');
}

/** "n2 gets request vote from n1: term 3; votes for n1 in term 3" */
export function describeEvent(run: Run, event: number): string {
  const node = run.node[event] === 0 ? '' : run.nameOf(run.node[event]);
  const [title, text] = [run.titleOf(event).replaceAll('_', ' '), run.partsOf(event).text];
  if (run.peer[event] !== 0) return `${node} gets ${title}${text && `: ${text}`}`;
  if (title === 'invoked') return `A client sends ${text}`;
  if (title === 'returned') return `A client's request ends: ${answerOf(run, event)}`;
  if (title === 'request arrived') return `From a client, ${node} gets ${text}`;
  // Event text either starts with a verb ("n1 votes") or needs a colon ("n1: its disk").
  const verb = text !== '' && !/^(its|a|the|all|no|reads of) /.test(text);
  return `${node && (verb ? `${node} ` : `${node}: `)}${text || title}`;
}
