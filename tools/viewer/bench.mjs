// Measures load and frame times in Chromium for runs of 10^5 and 10^6 events. The stage view plays
// at 64x speed, and the lanes view is dragged.
//
// usage: SNOWFLK=path/to/snowflk node bench.mjs
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { launch } from './browser.mjs';

const folder = mkdtempSync(join(tmpdir(), 'snowflk-bench-'));
const browser = await launch('--enable-precise-memory-info', '--js-flags=--expose-gc');

async function measure(seconds, operations) {
  const scenario = join(folder, 'scenario.json');
  const file = join(folder, 'run.html');
  const text = {
    story: 'A long run.',
    nodes: 5,
    duration: `${seconds}s`,
    network: { loss: '1/100', duplicate: '1/100' },
    faults: { partition_every: '10s', process_crash_every: '60s' },
    workload: { clients: 10, operations, keys: 20, think_mean: '250ms' },
  };
  writeFileSync(scenario, JSON.stringify(text));
  execFileSync(process.env.SNOWFLK, ['sim', 'run', scenario, '--page', file], { stdio: 'ignore' });

  const page = await browser.newPage({ viewport: { width: 1920, height: 1080 } });
  const begun = Date.now();
  await page.goto(`file://${file}`);
  await page.waitForFunction(() => window.snowflk?.frames.length > 0, null, { polling: 20 });
  const opened = Date.now() - begun;
  for (let at = 0; at < 5; ++at) {
    await page.evaluate(() => window.gc());
    await page.waitForTimeout(200);
  }
  const [events, memory] = await page.evaluate(() => [
    window.snowflk.run.events,
    performance.memory.usedJSHeapSize,
  ]);
  const stage = await framesOf(page, async () => {
    await page.evaluate(() => window.snowflk.select(window.snowflk.run.events >> 1));
    for (const key of ['.', '.', '.', '.', '.', '.', ' ']) await page.keyboard.press(key);
    await page.waitForFunction(() => window.snowflk.frames.length >= 200, null, { polling: 200 });
    await page.keyboard.press(' ');
  });
  const begunLanes = Date.now();
  await page.keyboard.press('L');
  await page.evaluate(() => new Promise((go) => requestAnimationFrame(() => setTimeout(go))));
  const switched = Date.now() - begunLanes;
  const box = await page.locator('#lanes').boundingBox();
  await page.keyboard.press('0');
  await page.keyboard.press('+');
  const lanes = await framesOf(page, async () => {
    await page.mouse.move(box.x + 400, box.y + 100);
    await page.mouse.down();
    for (let at = 0; at < 200; ++at) {
      await page.mouse.move(box.x + 400 + 200 * Math.sin(at / 9), box.y + 100);
    }
    await page.mouse.up();
  });
  await page.close();
  console.log(
    `page events=${events} file_mb=${(statSync(file).size / 1e6).toFixed(1)} open_ms=${opened} ` +
      `stage_frame_ms=${stage.median} stage_slowest_ms=${stage.slowest} to_lanes_ms=${switched} ` +
      `lanes_frame_ms=${lanes.median} lanes_slowest_ms=${lanes.slowest} ` +
      `bytes_an_event=${(memory / events).toFixed(0)}`,
  );
}

/** Median and worst frame time during `act`, including layout. */
async function framesOf(page, act) {
  await page.evaluate(() => window.snowflk.frames.splice(0));
  await act();
  const frames = await page.evaluate(() => window.snowflk.frames.toSorted((a, b) => a - b));
  return { median: frames[frames.length >> 1].toFixed(1), slowest: frames.at(-1).toFixed(1) };
}

await measure(80, 2800);
await measure(650, 23_400);
await browser.close();
rmSync(folder, { recursive: true });
