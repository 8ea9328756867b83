// Records the README's animations: the stage plays a lesson of the gallery, in light and in dark.
//
// usage: SNOWFLK=path/to/snowflk node animation.mjs
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import gifenc from 'gifenc';
import { PNG } from 'pngjs';
import { launch } from './browser.mjs';

const LESSON = 'election-partition.html';
const IMAGES = new URL('../../docs/images/', import.meta.url);
const SIZE = { width: 900, height: 620 };
const FRAMES_A_CAPTION = 12;
const [FRAME, READING] = [90, 2200]; // milliseconds
const BYTES_MAX = 500_000; // Both together stay under 1 MB.
const CLEAR = 255; // the colour of a pixel that stays as it was

/** In the page: the places among the steps to show, each with its caption if it rests there. */
function storyboard(frames) {
  const { cursor } = window.snowflk;
  const shots = [];
  cursor.captions.forEach(({ from, event, kind }, caption) => {
    if (kind !== 'note') return;
    const [begin, end] = [cursor.placeOf(from), cursor.placeOf(event)];
    const count = Math.min(frames, Math.floor(end - begin) * 3);
    for (let at = 1; at < count; ++at) shots.push({ place: begin + ((end - begin) * at) / count });
    shots.push({ caption });
  });
  return shots;
}

/** In the page. */
function show({ place, caption }) {
  const viewer = window.snowflk;
  const { cursor } = viewer;
  if (place === undefined) cursor.toCaption(caption);
  else cursor.toEvent(cursor.steps[Math.floor(place)]);
  viewer.draw();
  viewer.stage.draw(cursor, (place ?? 0) % 1, false);
}

/** Each frame holds only the pixels that differ from the frame before. */
function encode(frames) {
  const rests = frames.filter(({ delay }) => delay === READING).map(({ pixels }) => pixels);
  const palette = gifenc.quantize(new Uint8Array(Buffer.concat(rests)), 96);
  const table = Array.from({ length: 256 }, (_, at) => palette[at] ?? [0, 0, 0]);
  const gif = gifenc.GIFEncoder();
  let before;
  for (const { pixels, delay } of frames) {
    const now = gifenc.applyPalette(new Uint8Array(pixels), palette);
    const changed = now.map((colour, at) => (before?.[at] === colour ? CLEAR : colour));
    const keeps = { transparent: true, transparentIndex: CLEAR, dispose: 1 };
    gif.writeFrame(changed, SIZE.width, SIZE.height, {
      palette: before ? null : table,
      delay,
      ...keeps,
    });
    before = now;
  }
  gif.finish();
  return gif.bytes();
}

const folder = mkdtempSync(join(tmpdir(), 'snowflk-animation-'));
execFileSync(process.env.SNOWFLK, ['sim', 'gallery', folder]);
const browser = await launch('--disable-lcd-text');
for (const colorScheme of ['light', 'dark']) {
  const page = await browser.newPage({ viewport: SIZE, colorScheme });
  await page.goto(`file://${join(folder, LESSON)}`);
  await page.waitForFunction(() => window.snowflk?.frames.length > 0);
  await page.addStyleTag({ content: 'header > *, #legend { display: none !important }' });
  await page.evaluate(() => new Promise(requestAnimationFrame));
  const frames = [];
  for (const shot of await page.evaluate(storyboard, FRAMES_A_CAPTION)) {
    await page.evaluate(show, shot);
    const pixels = PNG.sync.read(await page.screenshot()).data;
    frames.push({ pixels, delay: shot.place === undefined ? READING : FRAME });
  }
  const bytes = encode(frames);
  if (bytes.length > BYTES_MAX) throw new Error(`the animation has ${bytes.length} bytes`);
  writeFileSync(new URL(`stage-${colorScheme}.gif`, IMAGES), bytes);
  console.log(`stage-${colorScheme}.gif frames=${frames.length} bytes=${bytes.length}`);
}
await browser.close();
rmSync(folder, { recursive: true });
