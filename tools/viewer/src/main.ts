// Entry point of the HTML report. Shows the embedded run or history, or a live cluster when served
// by `snowflk demo`. The report is one self-contained file, so it works offline.
import { showError, onFile, showRun, takeEmbeddedText } from './app/start.ts';
import { SECOND_RUN, showsSecondRun, type Viewer } from './app/viewer.ts';
import { historyOf } from './history/data.ts';
import { showHistory } from './history/view.ts';
import { startLive } from './live/live.ts';
import { Unreadable, unpack, type Run } from './model/run.ts';

/** Extracts the run from another HTML report. */
async function readPage(file: File): Promise<Run> {
  const text = await file.text();
  const packed = /<script type="text\/plain" id="run">([^<]*)<\/script>/.exec(text)?.[1];
  if (!packed?.trim()) {
    throw new Unreadable(
      `${file.name} is not a run report. Write one with: snowflk sim run FILE --page run.html`,
    );
  }
  return unpack(packed);
}

let viewer: Viewer | undefined;

/** Compares the run in `file` with the one that is shown; shows it, if there is none. */
async function take(file: File): Promise<void> {
  try {
    const run = await readPage(file);
    if (viewer && historyOf(run)) viewer.showStatus(`${file.name} shows a history, not a run.`);
    else if (viewer) viewer.compareWith(run);
    else if (!showHistory(run)) show(run);
  } catch (error) {
    if (viewer) viewer.showStatus(error instanceof Error ? error.message : String(error));
    else showError(error);
  }
}

/** `second` is another embedded run that the user can switch to. */
function show(run: Run, second?: Run): Viewer {
  const changeTo = (next: Run) => {
    // The rest of the fragment refers to the previous run.
    history.replaceState(null, '', showsSecondRun() ? '#' : `#${SECOND_RUN}`);
    show(next, run);
  };
  viewer = showRun(run, viewer, second && (() => changeTo(second)));
  return viewer;
}

async function begin(): Promise<void> {
  const packed = takeEmbeddedText('run');
  const second = takeEmbeddedText('second');
  if (packed === '' && location.protocol === 'http:') return startLive(show);
  if (packed === '') {
    const how = 'snowflk sim run FILE --page run.html';
    throw new Unreadable(`This page has no run. Write one with: ${how}`);
  }
  const run = await unpack(packed);
  if (showHistory(run)) return;
  const other = second === '' ? undefined : await unpack(second);
  if (other && showsSecondRun()) show(other, run);
  else show(run, other);
}

onFile(take);
begin().catch(showError);
