// The events around the selected one, a line each.
import { element } from '../base/dom.ts';
import { upperBound, FAULT, type Run } from '../model/run.ts';

const LINES = 10;

export class List {
  constructor(
    private readonly run: Run,
    private readonly container: HTMLElement,
  ) {}

  show(selected: number, hits: Uint32Array): void {
    const { run } = this;
    const first = Math.max(1, Math.min(selected - 4, run.events - LINES + 1));
    const lines = [];
    for (let event = first; event < first + LINES && event <= run.events; ++event) {
      const line = element('li', { role: 'option', 'data-event': String(event) });
      line.setAttribute('aria-selected', String(event === selected));
      const hit = hits[upperBound(hits, event) - 1] === event;
      if (hit) line.classList.add('hit');
      if (run.kind[event] & FAULT) line.classList.add('fault');
      const node = run.node[event] === 0 ? '  ' : run.nameOf(run.node[event]);
      const text = run.textOf(event);
      line.append(
        element('span', {}, String(event).padStart(8)),
        element('span', {}, (run.time[event] / 1e6).toFixed(6).padStart(11)),
        element('span', {}, node),
        element('span', {}, run.titleOf(event) + (text ? `: ${text}` : '')),
      );
      lines.push(line);
    }
    this.container.replaceChildren(...lines);
  }
}
