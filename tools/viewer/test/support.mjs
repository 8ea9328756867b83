// Shared fixtures: the snowflk binary, a temporary folder and a real browser.
//
// SNOWFLK names the program. Without it or a browser the tests are skipped, visibly.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { browserPath, launch } from '../browser.mjs';

export const program = process.env.SNOWFLK;
export const skip = !program
  ? 'SNOWFLK names no program'
  : !browserPath
    ? 'no chromium is installed'
    : false;

export const folder = mkdtempSync(join(tmpdir(), 'snowflk-page-'));
export const browser = skip ? undefined : await launch();
after(async () => {
  await browser?.close();
  rmSync(folder, { recursive: true });
});

export function snowflk(...args) {
  try {
    return execFileSync(program, args, { cwd: folder, encoding: 'utf8', maxBuffer: 1 << 28 });
  } catch (error) {
    return error.stdout; // A failing run still writes its report.
  }
}
export const scenario = (text) => {
  writeFileSync(join(folder, 'scenario.json'), JSON.stringify(text));
  return 'scenario.json';
};

/** Opens a file, and fails on any error of the page and any request besides the file itself. */
export async function open(file, options = {}) {
  const context = await browser.newContext({ viewport: { width: 1300, height: 850 }, ...options });
  const page = await context.newPage();
  page.on('pageerror', (error) => assert.fail(`the page has an error: ${error.message}`));
  page.on('request', (request) => {
    const url = request.url();
    assert(url.startsWith('file:') || url.startsWith('blob:'), `the page asks for ${url}`);
  });
  await page.goto(`file://${join(folder, file)}`);
  return page;
}
export const ready = (page) => page.waitForFunction(() => window.snowflk !== undefined);
/** Waits for the next frame, in which a key press or click takes effect. */
export const drawn = (page) => page.evaluate(() => new Promise(requestAnimationFrame));

/** Fails if axe finds a problem of accessibility on the page as it is now. */
export async function axe(page) {
  const path = createRequire(import.meta.url).resolve('axe-core/axe.min.js');
  await page.evaluate(readFileSync(path, 'utf8'));
  const found = await page.evaluate(async () => (await window.axe.run()).violations);
  assert.deepEqual(
    found.map(({ id, nodes }) => [id, nodes.map((node) => node.html)]),
    [],
  );
}
