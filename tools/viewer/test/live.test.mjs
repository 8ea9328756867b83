// The page of `snowflk demo`, over a real cluster.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { test } from 'node:test';
import { browser, program, skip } from './support.mjs';

test('the live page kills a leader and shows the election', { skip }, async () => {
  const demo = spawn(program, ['demo', '--json'], { stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = [];
  const said = (event) => lines.find((line) => line.event === event);
  let rest = '';
  demo.stdout.on('data', (data) => {
    const parts = (rest + data).split('\n');
    rest = parts.pop();
    lines.push(...parts.map((line) => JSON.parse(line)));
  });
  try {
    for (let at = 0; at < 300 && !said('help'); ++at)
      await new Promise((go) => setTimeout(go, 100));
    const { address } = said('page');
    const status = async (url, options) => (await fetch(url, options)).status;
    assert.equal(await status(address), 200);
    assert.equal(await status(address.split('?')[0]), 403);
    assert.equal(await status(address, { headers: { Origin: 'http://example.com' } }), 403);
    const act = `${address.replace('/?', '/do?')}&action=kill&node=1`;
    assert.equal(await status(act), 400, 'a command needs POST');
    assert.equal(await status(act.replace('node=1', 'node=4'), { method: 'POST' }), 400);

    const page = await browser.newPage();
    await page.goto(address);
    const leader = () =>
      page.evaluate(() => {
        const run = window.snowflk?.run;
        return run ? run.node[run.elections.at(-1)] : undefined;
      });
    await page.waitForFunction(() => window.snowflk?.run.elections.length > 0);
    const first = await leader();
    await page.locator(`[aria-label="node ${first}"] button`, { hasText: 'kill' }).click();
    await page.waitForFunction((old) => {
      const { run } = window.snowflk;
      return run.node[run.elections.at(-1)] !== old;
    }, first);
    assert(said('ended').text.includes(`node ${first} has ended`));
    await page.locator(`[aria-label="node ${first}"] button`, { hasText: 'restart' }).click();
    await page.locator(`[aria-label="node ${first}"] button`, { hasText: 'cut off' }).click();
    await page.locator(`[aria-label="node ${first}"] button`, { hasText: 'join again' }).waitFor();
    await page.close();
  } finally {
    demo.stdin.end('quit\n');
    await new Promise((go) => demo.once('exit', go));
  }
});
