// Startup code shared by the run report and the playground.
import { byId, element } from '../base/dom.ts';
import { Unreadable, type Run } from '../model/run.ts';
import { frame } from './frame.ts';
import { handleKey, keyNamed } from './keys.ts';
import { Viewer } from './viewer.ts';

export function showError(error: unknown): void {
  const text =
    error instanceof Unreadable ? error.message : `This page cannot show the run: ${String(error)}`;
  byId('page').replaceChildren(element('p', { class: 'message', role: 'alert' }, text));
}

/** Removes a data element and returns the text that snowflk embedded in it, or '' if none. */
export function takeEmbeddedText(id: string): string {
  const container = byId(id);
  const text = (container.textContent ?? '').trim();
  container.remove(); // Free the text's memory.
  return text.startsWith('<!--') ? '' : text;
}

/** Rebuilds the page for `run`. `switchRun` switches to the report's second run. */
export function showRun(run: Run, before: Viewer | undefined, switchRun?: () => void): Viewer {
  before?.end();
  byId('page').replaceChildren(
    ...frame(run, (name) => keyNamed(name).act(viewer), switchRun !== undefined),
  );
  document.title = run.head.live ? 'snowflk demo' : (run.head.lesson?.title ?? run.title);
  const viewer: Viewer = new Viewer(run, handleKey, switchRun);
  Object.assign(window, { snowflk: viewer }); // for tests
  return viewer;
}

/** Registers a handler for files that the user drops on the page or picks. */
export function onFile(take: (file: File) => void): void {
  addEventListener('dragover', (event) => event.preventDefault());
  addEventListener('drop', (event) => {
    event.preventDefault();
    if (event.dataTransfer?.files[0]) take(event.dataTransfer.files[0]);
  });
  addEventListener('change', ({ target }) => {
    if (!(target instanceof HTMLInputElement) || !target.files?.[0]) return;
    take(target.files[0]);
    target.value = ''; // The same file can be chosen again.
  });
}
