// Arrowheads and labels for the messages of the space-time diagram.
import type { Point } from '../stage/geometry.ts';

const HEAD_LENGTH = 8; // pixels
const HEAD_ANGLE = 0.4; // radians
const LINE_HEIGHT = 13;

export interface Arrow {
  from: Point;
  to: Point;
  label: string;
  colour: string;
}

export function drawHead(context: CanvasRenderingContext2D, { from, to, colour }: Arrow): void {
  const back = Math.atan2(from.y - to.y, from.x - to.x);
  context.beginPath();
  context.moveTo(to.x, to.y);
  for (const angle of [back - HEAD_ANGLE, back + HEAD_ANGLE])
    context.lineTo(to.x + HEAD_LENGTH * Math.cos(angle), to.y + HEAD_LENGTH * Math.sin(angle));
  context.fillStyle = colour;
  context.fill();
}

/** The middle and the width of a line of text. */
export type TextPlace = Point & { width: number };

/** Labels each arrow at the first place inside `area` that is clear of its lanes and other text. */
export function drawLabels(
  context: CanvasRenderingContext2D,
  arrows: Arrow[],
  area: { left: number; right: number; lanes: number[]; texts: TextPlace[] },
  back: string,
): void {
  const placed = [...area.texts];
  context.save();
  context.textAlign = 'center';
  context.lineJoin = 'round';
  context.lineWidth = 4;
  context.strokeStyle = back;
  for (const { from, to, label, colour } of arrows) {
    const width = context.measureText(label).width + 4;
    const isFree = ({ x, y }: Point) =>
      area.left <= x - width / 2 &&
      x + width / 2 <= area.right &&
      area.lanes.every((lane) => Math.abs(lane - y) >= LINE_HEIGHT) &&
      placed.every(
        (other) =>
          Math.abs(other.y - y) >= LINE_HEIGHT || 2 * Math.abs(other.x - x) >= other.width + width,
      );
    const at = [0.62, 0.8, 0.4, 0.22]
      .map((share) => ({
        x: from.x + (to.x - from.x) * share,
        y: from.y + (to.y - from.y) * share,
      }))
      .find(isFree);
    if (!at) continue;
    placed.push({ ...at, width });
    context.fillStyle = colour;
    context.strokeText(label, at.x, at.y);
    context.fillText(label, at.x, at.y);
  }
  context.restore();
}
