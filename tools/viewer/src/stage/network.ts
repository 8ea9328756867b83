// Draws what lies between the nodes: links, cuts, and messages with their labels.
import { contextOf, shape } from '../base/dom.ts';
import type { NodeState } from '../model/moment.ts';
import type { Subject } from './cards.ts';
import type { Flight } from './flights.ts';
import {
  crosses,
  distanceToLine,
  overlap,
  touchesCircle,
  Route,
  type Box,
  type Layout,
  type Point,
} from './geometry.ts';

const ARROW = 'M0.75 0 L-0.6 0.62 L-0.28 0 L-0.6 -0.62 Z';
const CROSS = 'M-0.5 -0.5 L0.5 0.5 M0.5 -0.5 L-0.5 0.5';

function line(from: Point, to: Point, kind: string): SVGElement {
  return shape('line', { class: kind, x1: from.x, y1: from.y, x2: to.x, y2: to.y });
}
function sign(path: string, at: Point, degrees: number, size: number, kind: string): SVGElement {
  const transform = `translate(${at.x} ${at.y}) rotate(${degrees}) scale(${size})`;
  return shape('path', { class: kind, d: path, transform });
}

export class NetworkLayer {
  readonly container = shape('svg', { 'aria-hidden': 'true' });
  private readonly links = shape('g', {});
  private readonly messages = shape('g', {});
  private readonly measureContext = contextOf(document.createElement('canvas'));
  private linksShown = '';
  private crosses: Box[] = [];
  private readonly stroke = shape('g', {});
  /** Where the links and the messages are now. */
  private lines: { node: number; other: number; from: Point; to: Point }[] = [];
  private hitBoxes: { flight: Flight; box: Box }[] = [];

  constructor() {
    this.container.append(this.links, this.messages, this.stroke);
  }

  /** The nearest message within `reach`, or else the nearest link. */
  subjectAt(at: Point, reach: number): Subject | undefined {
    const far = ({ x, y }: Point) => Math.hypot(x - at.x, y - at.y);
    const [hit] = this.hitBoxes
      .filter(({ box }) => touchesCircle(box, at, reach))
      .sort((a, b) => far(a.box) - far(b.box));
    if (hit) return { kind: 'message', flight: hit.flight };
    const [link] = this.lines
      .map((each) => ({ ...each, distance: distanceToLine(at, each.from, each.to) }))
      .sort((a, b) => a.distance - b.distance);
    return link?.distance <= reach
      ? { kind: 'link', node: link.node, other: link.other }
      : undefined;
  }

  /** Draws the user's stroke. Returns the links that it crosses an odd number of times. */
  drawStroke(points: Point[]): [number, number][] {
    const path = points.map(({ x, y }) => `${x},${y}`).join(' ');
    this.stroke.replaceChildren(shape('polyline', { class: 'stroke', points: path }));
    const crossings = (from: Point, to: Point) =>
      points.slice(1).filter((end, at) => crosses(points[at], end, from, to)).length;
    return this.lines
      .filter(({ from, to }) => crossings(from, to) % 2 === 1)
      .map(({ node, other }) => [node, other]);
  }

  /** A cut in one direction has an arrow that ends at the cross. */
  drawLinks({ positions, size }: Layout, states: NodeState[]): void {
    const cutsNow = states.map(({ status, unreachable }) => status !== 'absent' && unreachable);
    const shown = JSON.stringify([positions, cutsNow]);
    if (shown === this.linksShown) return;
    this.linksShown = shown;
    const shapes: SVGElement[] = [];
    const cuts: SVGElement[] = [];
    this.crosses = [];
    this.lines = [];
    const cross = Math.max(11, size * 0.14);
    for (const one of states) {
      for (const other of states.slice(one.node)) {
        const forth = one.unreachable.includes(other.node);
        const back = other.unreachable.includes(one.node);
        const [from, to] = back && !forth ? [other, one] : [one, other];
        const route = new Route(positions[from.node], positions[to.node], size / 2, 0);
        const absent = [one, other].some(({ status }) => status === 'absent');
        if (absent) continue;
        this.lines.push({
          node: one.node,
          other: other.node,
          from: positions[one.node],
          to: positions[other.node],
        });
        shapes.push(line(route.at(0), route.at(1), forth || back ? 'link cut' : 'link'));
        if (!forth && !back) continue;
        const at = route.at(0.5);
        cuts.push(sign(CROSS, at, 0, cross, 'cross'));
        this.crosses.push({ ...at, width: cross * 1.3, height: cross * 1.3 });
        if (forth && back) continue;
        const before = {
          x: at.x - route.along.x * cross * 1.5,
          y: at.y - route.along.y * cross * 1.5,
        };
        cuts.push(sign(ARROW, before, route.degrees, cross * 0.8, 'one-way'));
      }
    }
    this.links.replaceChildren(...shapes, ...cuts);
  }

  /** Draws messages, with labels where they fit. `occupied` lists the areas to avoid. */
  drawFlights(layout: Layout, flights: Flight[], bounds: Box, occupied: Box[]): void {
    const { positions, size } = layout;
    const arrow = Math.max(10, size * 0.115);
    const font = Math.max(11, size * 0.115);
    const placed = flights.flatMap((flight) => {
      if (!positions[flight.from] || !positions[flight.to]) return [];
      const route = new Route(
        positions[flight.from],
        positions[flight.to],
        size / 2 + arrow,
        arrow * 0.6,
      );
      return [{ flight, route, at: route.at(flight.fraction) }];
    });
    this.hitBoxes = placed.map(({ flight, at }) => ({
      flight,
      box: { ...at, width: arrow * 1.3, height: arrow * 1.3 },
    }));
    const boxes = [...occupied, ...this.crosses, ...this.hitBoxes.map(({ box }) => box)];
    const isFree = (box: Box) =>
      Math.abs(box.x - bounds.x) < (bounds.width - box.width) / 2 &&
      Math.abs(box.y - bounds.y) < (bounds.height - box.height) / 2 &&
      !boxes.some((other) => overlap(box, other)) &&
      !positions.slice(1).some((position) => touchesCircle(box, position, size / 2));
    this.measureContext.font = `600 ${font}px system-ui, sans-serif`;
    const trails: SVGElement[] = [];
    const heads = placed.map(({ flight, route, at }) => {
      const kind = `flight ${flight.kind}`;
      // A request may pass other nodes, so its trail reaches back to the clients.
      const tail = flight.from === 0 ? positions[0] : route.at(Math.max(0, flight.fraction - 0.3));
      trails.push(line(tail, at, `${kind} trail`));
      const group = shape('g', { class: kind });
      const lost = flight.kind === 'lost';
      group.append(sign(lost ? CROSS : ARROW, at, lost ? 0 : route.degrees, arrow, 'head'));
      const width = this.measureContext.measureText(flight.label).width + font;
      const box = labelCandidates(at, route, { width, height: font * 1.5 }, arrow).find(isFree);
      if (box) {
        boxes.push(box);
        this.hitBoxes.push({ flight, box });
        group.append(...label(box, flight.label, font));
      }
      return group;
    });
    this.messages.replaceChildren(...trails, ...heads.reverse());
  }
}

/** Candidate positions for a message's label, best first. */
function labelCandidates(
  at: Point,
  route: Route,
  size: Omit<Box, keyof Point>,
  gap: number,
): Box[] {
  const { right, along } = route;
  const sides = [
    [1, 0],
    [1, -1],
    [1, 1],
    [0, -1],
    [-1, -1],
    [-1, 0],
    [-1, 1],
    [0, 1],
  ];
  return sides.map(([aside, ahead]) => {
    const x = right.x * aside + along.x * ahead;
    const y = right.y * aside + along.y * ahead;
    const far = Math.min(
      (size.width / 2 + gap * 0.75) / Math.abs(x),
      (size.height / 2 + gap * 0.75) / Math.abs(y),
    );
    return { ...size, x: at.x + x * far, y: at.y + y * far };
  });
}

function label({ x, y, width, height }: Box, text: string, font: number): SVGElement[] {
  const words = shape('text', { x, y, 'font-size': font });
  words.textContent = text;
  const corner = { x: x - width / 2, y: y - height / 2 };
  return [shape('rect', { ...corner, width, height, rx: height / 2 }), words];
}
