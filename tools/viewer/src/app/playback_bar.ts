// The playback bar: play, step, scrub and speed.
import { byId, element, setText } from '../base/dom.ts';
import type { Cursor } from '../model/cursor.ts';
import type { Player } from '../model/player.ts';

export type LiveState = 'Live' | 'Paused' | 'Ended';

export class PlaybackBar {
  readonly scrub = byId<HTMLInputElement>('scrub');
  private markedSteps: Uint32Array | undefined;

  /** `live` is undefined for a recorded run. */
  show(cursor: Cursor, player: Player, live: LiveState | undefined): void {
    const { run, event, steps } = cursor;
    const time = `${(cursor.time / 1e6).toFixed(3)} s`;
    this.scrub.max = String(steps.length - 1);
    this.scrub.value = String(Math.floor(cursor.stepIndexOf(event)));
    this.scrub.setAttribute('aria-valuetext', `event ${event} of ${run.events}, ${time}`);
    setText(byId('clock'), time);
    setText(byId('play'), live === 'Live' ? 'Freeze' : player.playing ? 'Pause' : 'Play');
    setText(byId('speed'), player.speed < 1 ? `1/${1 / player.speed}×` : `${player.speed}×`);
    if (live !== undefined) {
      setText(byId('following'), live);
      byId('following').dataset.live = String(live === 'Live');
      byId('follow').setAttribute('aria-disabled', String(live !== 'Paused'));
    } else if (!run.head.play) {
      const isLast =
        event > (cursor.captions.at(-1)?.event ?? 0) || cursor.stop + 1 === cursor.captions.length;
      byId('next-note').setAttribute('aria-disabled', String(isLast));
    }
    if (this.markedSteps !== steps) this.tick(cursor);
  }

  /** Marks the captions on the scrub bar. */
  private tick(cursor: Cursor): void {
    const last = Math.max(1, cursor.steps.length - 1);
    const positions = cursor.captions.map(({ event }) => (100 * cursor.stepIndexOf(event)) / last);
    const ticks = [...new Set(positions.map((position) => position.toFixed(1)))];
    byId('ticks').replaceChildren(...ticks.map((at) => element('i', { style: `left:${at}%` })));
    this.markedSteps = cursor.steps;
  }
}
