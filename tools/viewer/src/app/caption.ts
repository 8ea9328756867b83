// The main caption, and the line below it that describes the selected event.
import { byId, setText } from '../base/dom.ts';
import type { Cursor } from '../model/cursor.ts';
import { describeEvent } from '../model/describe.ts';
import { NOTABLE, type Run } from '../model/run.ts';

/** The latest notable event at or before `event`. */
function lastNotable(run: Run, event: number): number {
  const weights = run.column('weight');
  for (let at = event; at > Math.max(0, event - 5000); --at) {
    if (weights[at] === NOTABLE) return at;
  }
  return event;
}

/** A non-empty `banner` replaces the caption. `paused` is set if a live view is paused. */
export function showCaption(
  { run, event, caption, stop, time }: Cursor,
  banner: string,
  paused: boolean,
): void {
  const notable = lastNotable(run, event);
  const text = banner || (caption?.text ?? describeEvent(run, notable));
  // Hide the event line at a note's own event, or if it would repeat the caption.
  const hidesEventLine = caption
    ? stop >= 0 && caption.kind !== 'broken'
    : !banner && notable === event;
  const isPlaying = run.head.play && time > run.time[event];
  const container = byId('caption');
  container.dataset.kind = caption?.kind ?? (paused ? 'paused' : 'event');
  const label = caption?.label ?? (paused ? 'Paused: the cluster is still running' : '');
  const isInProbe = event >= (run.head.probe_from ?? Infinity) && caption?.kind !== 'broken';
  setText(byId('label'), isInProbe ? 'In a probe on a copy of the cluster' : label);
  const isNew = byId('note').textContent !== text;
  setText(byId('note'), text);
  setText(byId('now'), hidesEventLine ? '' : describeEvent(run, isPlaying ? notable : event));
  showOutput(run.partsOf(event).printed);
  if (isNew) fitCaption();
}

/** The panel stays once shown, so the diagram does not jump. A traceback ends in its cause. */
function showOutput(text: string): void {
  const printed = byId('printed');
  if (text !== '') byId('output').hidden = false;
  if (printed.textContent === text) return;
  printed.textContent = text;
  printed.scrollTop = printed.scrollHeight;
}

/** Shrinks a long caption's font until it fits. If it still does not fit, it scrolls. */
export function fitCaption(): void {
  const container = byId('caption');
  for (const scale of [1, 0.85, 0.72, 0.62, 0.54]) {
    container.style.setProperty('--scale', `${scale}`);
    if (container.scrollHeight <= container.clientHeight) return;
  }
}
