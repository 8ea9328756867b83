// Records the README's animations: a partition in the playground, in light and in dark.
//
// usage: SNOWFLK=path/to/snowflk node animation.mjs
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import gifenc from 'gifenc';
import { PNG } from 'pngjs';
import { launch } from './browser.mjs';
import { Hand } from './test/play/hand.mjs';

const IMAGES = new URL('../../docs/images/', import.meta.url);
const SIZE = { width: 1060, height: 640 };
const [FRAME, READING] = [90, 2200]; // milliseconds
const BYTES_MAX = 500_000; // Both together stay under 1 MB.
const CLEAR = 255; // the transparent palette index, for unchanged pixels

async function perform(page) {
  const hand = new Hand(page);
  const frames = [];
  const shoot = async (delay = FRAME) =>
    frames.push({ pixels: PNG.sync.read(await page.screenshot()).data, delay });
  const playUntil = async (selector) => {
    while ((await page.locator(selector).count()) === 0) {
      await hand.pass(0.025);
      await shoot();
    }
  };
  await hand.rest();
  await shoot(READING);
  const leader = await hand.leader();
  await hand.send('SET x 1');
  await playUntil('#answer:has-text("OK")');
  await hand.drawAround(leader, shoot);
  await hand.send('SET x 2');
  await playUntil('#note:has-text("has won")');
  await shoot(READING);
  await hand.press('Heal all links');
  await playUntil('#answer:has-text("failed")');
  await shoot(READING);
  await page.click(`.node[data-node="${leader}"] .body`);
  await shoot(READING);
  return frames;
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
execFileSync(process.env.SNOWFLK, ['sim', 'play'], { cwd: folder });
const browser = await launch('--disable-lcd-text');
for (const colorScheme of ['light', 'dark']) {
  const page = await browser.newPage({ viewport: SIZE, colorScheme, reducedMotion: 'reduce' });
  await page.goto(`file://${join(folder, 'playground.html')}`);
  await page.addStyleTag({ content: '#said, #now, #legend { display: none !important }' });
  const frames = await perform(page);
  const bytes = encode(frames);
  if (bytes.length > BYTES_MAX) throw new Error(`the animation has ${bytes.length} bytes`);
  writeFileSync(new URL(`stage-${colorScheme}.gif`, IMAGES), bytes);
  console.log(`stage-${colorScheme}.gif frames=${frames.length} bytes=${bytes.length}`);
}
await browser.close();
rmSync(folder, { recursive: true });
