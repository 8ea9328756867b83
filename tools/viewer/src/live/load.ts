// The switch for the steady load, and the graph of the writes that were acknowledged.
import { button, element, setText, shape } from '../base/dom.ts';
import type { State } from './demo.ts';

const RATE_MAX = 125; // top of the graph in writes/s; the load peaks at 100

export class LoadPanel {
  private on = false;
  private readonly toggle = button(
    'Steady load',
    () => this.sendAction(this.on ? 'load off' : 'load on'),
    {
      role: 'switch',
      'aria-checked': 'false',
    },
  );
  private readonly rate = element('b', { id: 'rate' }, '0');
  private readonly area = shape('path', { class: 'area' });
  private readonly graph = shape('svg', {
    role: 'img',
    'aria-label': 'Acknowledged writes a second, over the last 30 seconds',
    preserveAspectRatio: 'none',
  });
  private readonly recovered = element('p', { id: 'recovered' });
  readonly container = element(
    'div',
    { id: 'load' },
    element('div', { class: 'head' }, this.toggle, element('span', {}, this.rate, ' writes/s')),
    this.graph,
    element('div', { class: 'axis' }, element('span', {}, '30 s ago'), element('span', {}, 'now')),
    this.recovered,
  );

  constructor(private readonly sendAction: (action: string) => void) {
    this.graph.append(this.area);
  }

  update(state: State): void {
    this.on = state.load;
    this.toggle.setAttribute('aria-checked', String(state.load));
    const perSecond = 1000 / state.bucket_ms;
    const lastSecond = state.writes.slice(-perSecond).reduce((sum, count) => sum + count, 0);
    setText(this.rate, String(lastSecond));
    setText(this.recovered, state.recovered && `Last time: ${state.recovered}`);
    const steps = state.writes.map(
      (count) => `V${RATE_MAX - Math.min(RATE_MAX, count * perSecond)}h1`,
    );
    this.graph.setAttribute('viewBox', `0 0 ${steps.length} ${RATE_MAX}`);
    this.area.setAttribute('d', `M0 ${RATE_MAX}${steps.join('')}V${RATE_MAX}z`);
  }
}
