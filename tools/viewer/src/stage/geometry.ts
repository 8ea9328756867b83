// Geometry for the ring layout and for label placement.
export interface Point {
  x: number;
  y: number;
}
export interface Box extends Point {
  width: number; // centred on the point
  height: number;
}

export interface Layout {
  /** Indexed by node. Index 0 is the clients' position. */
  positions: Point[];
  size: number; // the diameter of a node, with its timer
  client: Box;
}

/** Places the nodes on an ellipse that fills the area, with n1 at the top. */
export function layOut(nodes: number, width: number, height: number): Layout {
  const crowded = Math.min(0.22, 2.4 / nodes);
  const fraction = nodes <= 3 ? 0.4 : nodes <= 5 ? 0.33 : nodes <= 7 ? 0.27 : crowded;
  const size = Math.min(height * fraction, width * fraction * 0.88);
  const margin = size * 0.59;
  const units = Array.from({ length: nodes }, (_, at) => {
    const angle = (2 * Math.PI * at) / nodes - (nodes === 2 ? Math.PI / 2 : 0);
    return nodes === 1 ? { x: 0, y: 0 } : { x: Math.sin(angle), y: -Math.cos(angle) };
  });
  const [top, bottom] = [Math.min, Math.max].map((of) => of(...units.map(({ y }) => y)));
  const tall = (height - 2 * margin) / Math.max(1, bottom - top);
  const widest = Math.max(0.5, ...units.map(({ x }) => x));
  const wide = Math.min((width / 2 - margin) / widest, Math.max(tall * 2.5, height));
  const positions = units.map(({ x, y }) => ({
    x: width / 2 + x * wide,
    y: height / 2 + (y - (top + bottom) / 2) * tall,
  }));
  const client = { width: Math.max(56, size * 0.62), height: Math.max(24, size * 0.24) };
  const x = Math.max(client.width / 2 + 2, width / 2 - wide * widest - size * 0.9);
  const y = client.height / 2 + size * 0.06;
  return { positions: [{ x, y }, ...positions], size, client: { ...client, x, y } };
}

export function overlap(one: Box, other: Box): boolean {
  return (
    Math.abs(one.x - other.x) < (one.width + other.width) / 2 &&
    Math.abs(one.y - other.y) < (one.height + other.height) / 2
  );
}

export function touchesCircle(box: Box, centre: Point, radius: number): boolean {
  const dx = Math.max(0, Math.abs(centre.x - box.x) - box.width / 2);
  const dy = Math.max(0, Math.abs(centre.y - box.y) - box.height / 2);
  return Math.hypot(dx, dy) < radius;
}

export function distanceToLine(at: Point, from: Point, to: Point): number {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const along = ((at.x - from.x) * dx + (at.y - from.y) * dy) / (dx * dx + dy * dy);
  const fraction = Math.max(0, Math.min(1, along));
  return Math.hypot(from.x + fraction * dx - at.x, from.y + fraction * dy - at.y);
}

/** Whether the line from `a` to `b` crosses that from `c` to `d`. */
export function crosses(a: Point, b: Point, c: Point, d: Point): boolean {
  const turnsLeft = (p: Point, q: Point, r: Point) =>
    (q.x - p.x) * (r.y - p.y) > (q.y - p.y) * (r.x - p.x);
  return turnsLeft(a, b, c) !== turnsLeft(a, b, d) && turnsLeft(c, d, a) !== turnsLeft(c, d, b);
}

/** A straight route between two points, offset so that the two directions do not overlap. */
export class Route {
  readonly along: Point; // of length 1
  readonly right: Point;
  private readonly length: number;

  /** `ends` is the gap left at each endpoint. */
  constructor(
    private readonly from: Point,
    to: Point,
    private readonly ends: number,
    private readonly aside: number,
  ) {
    const distance = Math.hypot(to.x - from.x, to.y - from.y) || 1;
    this.along = { x: (to.x - from.x) / distance, y: (to.y - from.y) / distance };
    this.right = { x: -this.along.y, y: this.along.x };
    this.ends = Math.min(ends, distance / 2);
    this.length = distance - 2 * this.ends;
  }

  at(fraction: number): Point {
    const gone = this.ends + fraction * this.length;
    return {
      x: this.from.x + this.along.x * gone + this.right.x * this.aside,
      y: this.from.y + this.along.y * gone + this.right.y * this.aside,
    };
  }
  get degrees(): number {
    return (Math.atan2(this.along.y, this.along.x) * 180) / Math.PI;
  }
}
