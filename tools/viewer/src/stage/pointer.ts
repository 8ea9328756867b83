// Mouse and touch input: click to select, or drag across links to cut them.
import { byId } from '../base/dom.ts';
import type { Subject } from './cards.ts';
import type { Point } from './geometry.ts';
import type { NetworkLayer } from './network.ts';

const STROKE_MIN = 20; // pixels; a shorter move is a click

export class Pointer {
  /** Called with the links that a stroke crossed. Drawing is disabled if unset. */
  onStroke: ((links: [number, number][]) => void) | undefined;
  private points: Point[] = [];
  /** Captured at pointerdown, because a message may move before the click event. */
  private pressed: Subject | undefined;
  private readonly ring = byId('ring');

  constructor(
    private readonly network: NetworkLayer,
    private readonly choose: (subject: Subject, at: DOMRect) => void,
  ) {
    const { ring } = this;
    ring.addEventListener('pointerdown', (event) => this.press(event));
    ring.addEventListener('pointermove', (event) => this.move(event));
    ring.addEventListener('pointerup', () => this.release());
    ring.addEventListener('pointercancel', () => this.clear());
    byId('stage').addEventListener('click', (event) => this.click(event));
  }

  get isDown(): boolean {
    return this.points.length > 0;
  }
  private get hasDrawn(): boolean {
    const [first] = this.points;
    return (
      this.onStroke !== undefined &&
      this.points.some(({ x, y }) => Math.hypot(x - first.x, y - first.y) > STROKE_MIN)
    );
  }

  private pointOf({ clientX, clientY }: MouseEvent): Point {
    const { left, top } = this.ring.getBoundingClientRect();
    return { x: clientX - left, y: clientY - top };
  }
  private subjectOf(event: PointerEvent): Subject | undefined {
    return this.network.subjectAt(this.pointOf(event), event.pointerType === 'touch' ? 16 : 9);
  }

  private press(event: PointerEvent): void {
    if (event.target !== this.ring || event.button !== 0) return;
    this.points = [this.pointOf(event)];
    this.pressed = this.subjectOf(event);
    this.ring.setPointerCapture(event.pointerId);
  }
  private move(event: PointerEvent): void {
    this.ring.style.cursor = this.subjectOf(event) ? 'pointer' : this.onStroke ? 'crosshair' : '';
    if (this.isDown) this.points.push(this.pointOf(event));
    if (this.hasDrawn) this.network.drawStroke(this.points);
  }
  private release(): void {
    if (this.hasDrawn) {
      this.pressed = undefined;
      this.onStroke?.(this.network.drawStroke(this.points));
    }
    this.clear();
  }
  private clear(): void {
    this.points = [];
    this.network.drawStroke([]);
  }

  private click({ target, clientX, clientY }: MouseEvent): void {
    const container = (target as Element).closest<HTMLElement>('.node, .log-row .entry');
    if (container) {
      const node = Number(container.closest<HTMLElement>('[data-node]')?.dataset.node);
      const { index } = container.dataset;
      this.choose(
        index ? { kind: 'entry', node, index: +index } : { kind: 'node', node },
        container.getBoundingClientRect(),
      );
    } else if (target === this.ring && this.pressed) {
      this.choose(this.pressed, new DOMRect(clientX - 10, clientY - 10, 20, 20));
    }
  }
}
