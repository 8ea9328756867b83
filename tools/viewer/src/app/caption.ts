// The one large caption, and the line under it that tells the selected event.
import { byId, setText } from '../base/dom.ts';
import type { Cursor } from '../model/cursor.ts';
import { sentenceOf } from '../model/describe.ts';
import { NOTABLE, type Run } from '../model/run.ts';

/** The newest event up to `event` that tells something. */
function lastNotable(run: Run, event: number): number {
  const weights = run.column('weight');
  for (let at = event; at > Math.max(0, event - 5000); --at) {
    if (weights[at] === NOTABLE) return at;
  }
  return event;
}

/** `banner` takes the place of the caption, unless it is empty. `paused`: of a live page. */
export function showCaption(
  { run, event, caption, stop, time }: Cursor,
  banner: string,
  paused: boolean,
): void {
  const notable = lastNotable(run, event);
  const text = banner || (caption?.text ?? sentenceOf(run, notable));
  // Where a note is true, it has the reader's whole attention.
  const tellsAll = caption ? stop >= 0 && caption.kind !== 'broken' : !banner && notable === event;
  const isPlaying = run.head.play && time > run.time[event];
  const place = byId('caption');
  place.dataset.kind = caption?.kind ?? (paused ? 'paused' : 'event');
  setText(byId('label'), caption?.label ?? (paused ? 'Paused: the cluster has gone on since' : ''));
  const isNew = byId('note').textContent !== text;
  setText(byId('note'), text);
  setText(byId('now'), tellsAll ? '' : sentenceOf(run, isPlaying ? notable : event));
  setText(byId('printed'), run.partsOf(event).printed);
  if (isNew) fitCaption();
}

/** Makes the letters of a long caption smaller until it fits. If it still does not, it scrolls. */
export function fitCaption(): void {
  const place = byId('caption');
  for (const scale of [1, 0.85, 0.72, 0.62, 0.54]) {
    place.style.setProperty('--scale', `${scale}`);
    if (place.scrollHeight <= place.clientHeight) return;
  }
}
