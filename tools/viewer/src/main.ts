// Reads the run that is in this file, and shows it. Without one, a file can be opened.
import { byId, element } from './dom.ts';
import { frame } from './frame.ts';
import { historyOf } from './history/data.ts';
import { showHistory } from './history/view.ts';
import { keyNamed } from './keys.ts';
import { startLive } from './live/live.ts';
import { Unreadable, unpack, type Run } from './run.ts';
import { Viewer } from './viewer.ts';

/** The run in another page of this kind. */
async function readPage(file: File): Promise<Run> {
  const text = await file.text();
  const packed = /<script type="text\/plain" id="run">([^<]*)<\/script>/.exec(text)?.[1];
  if (!packed?.trim()) {
    throw new Unreadable(
      `${file.name} is no page of a run. Write one with: snowflk sim run FILE --page run.html`,
    );
  }
  return unpack(packed);
}

function complain(error: unknown): void {
  const text =
    error instanceof Unreadable ? error.message : `This page cannot show the run: ${String(error)}`;
  byId('page').replaceChildren(element('p', { class: 'message', role: 'alert' }, text));
}

let viewer: Viewer | undefined;

/** Compares the run in `file` with the one that is shown; shows it, if there is none. */
async function take(file: File | undefined): Promise<void> {
  if (!file) return;
  try {
    const run = await readPage(file);
    if (viewer && historyOf(run)) viewer.say(`${file.name} shows a history, not a run.`);
    else if (viewer) viewer.compareWith(run);
    else if (!showHistory(run)) show(run);
  } catch (error) {
    if (viewer) viewer.say(error instanceof Error ? error.message : String(error));
    else complain(error);
  }
}

/** `second`: another run in this page, to which the reader can change, and back. */
function show(run: Run, second?: Run): Viewer {
  const press = (name: string) => viewer && keyNamed(name).act(viewer);
  byId('page').replaceChildren(...frame(run, press, second));
  document.title = run.head.live ? 'snowflk demo' : (run.head.lesson?.title ?? run.title);
  const other = byId<HTMLInputElement>('other');
  other.addEventListener('change', () => take(other.files?.[0]));
  const changeTo = (next: Run) => {
    viewer?.end();
    history.replaceState(null, '', '#'); // It leads to an event of the other run.
    show(next, run);
  };
  viewer = new Viewer(run, second && (() => changeTo(second)));
  Object.assign(window, { snowflk: viewer }); // for tests
  return viewer;
}

/** What the program has put into this element; empty: nothing. */
function takeText(id: string): string {
  const place = byId(id);
  const text = (place.textContent ?? '').trim();
  place.remove(); // Its text would stay in memory.
  return text.startsWith('<!--') ? '' : text;
}

async function begin(): Promise<void> {
  const packed = takeText('run');
  const second = takeText('second');
  if (packed === '' && location.protocol === 'http:') return startLive(show);
  if (packed === '') {
    const how = 'snowflk sim run FILE --page run.html';
    throw new Unreadable(`This page has no run. Write one with: ${how}`);
  }
  const run = await unpack(packed);
  if (!showHistory(run)) show(run, second === '' ? undefined : await unpack(second));
}

addEventListener('dragover', (event) => event.preventDefault());
addEventListener('drop', (event) => {
  event.preventDefault();
  void take(event.dataTransfer?.files[0]);
});
begin().catch(complain);
