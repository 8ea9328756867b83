// End-to-end tests of `snowflk demo`: real nodes, the terminal, and the live view in a browser.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { request } from 'node:http';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { axe, browser, folder, open, program, ready, skip } from './support.mjs';

const TIMEOUT_MS = 40_000; // milliseconds

/** Polls `poll` until it returns a truthy value. */
async function until(what, poll) {
  for (const end = Date.now() + TIMEOUT_MS; Date.now() < end;) {
    const found = await poll();
    if (found) return found;
    await new Promise((go) => setTimeout(go, 25));
  }
  assert.fail(`timed out waiting for ${typeof what === 'function' ? what() : what}`);
}

/** Starts a demo, which is stopped when test `t` finishes. */
async function demoFor(t, ...options) {
  const stdio = ['pipe', 'pipe', 'inherit'];
  const child = spawn(program, ['demo', '--json', ...options], { cwd: folder, stdio });
  const exit = once(child, 'exit');
  const lines = [];
  createInterface(child.stdout).on('line', (line) => lines.push(JSON.parse(line)));
  const demo = {
    /** Waits for the first output line with this event, and consumes it. */
    async waitForEvent(event) {
      const place = () => lines.findIndex((line) => line.event === event);
      await until(
        () => `${event} in ${JSON.stringify(lines)}`,
        () => place() >= 0,
      );
      return lines.splice(place(), 1)[0];
    },
    type(line, event) {
      child.stdin.write(`${line}\n`);
      return demo.waitForEvent(event);
    },
    async quit() {
      child.kill('SIGINT');
      return (await exit)[0];
    },
    /** A request as the page makes it, unless `query` or `headers` say otherwise. */
    async ask(method, path, query = {}, headers = {}) {
      const { origin, searchParams } = new URL(demo.address);
      const all = new URLSearchParams({ token: searchParams.get('token'), ...query });
      const sent = request(`${origin}${path}?${all}`, { method, headers }).end();
      const [answer] = await once(sent, 'response');
      return { status: answer.statusCode, body: (await answer.toArray()).join('') };
    },
    state: async () => JSON.parse((await demo.ask('GET', '/state')).body),
    leader: () =>
      until('a leader', async () => {
        return (await demo.state()).nodes.find((node) => node.standing === 'leader')?.id;
      }),
    set: (node, key, value) =>
      until(`SET through n${node}`, async () => {
        return (await demo.ask('POST', '/set', { node, key, value })).body.includes('"ok"');
      }),
  };
  t.after(demo.quit);
  demo.nodes = (await demo.waitForEvent('status')).nodes;
  demo.address = (await demo.waitForEvent('page')).address;
  return demo;
}

async function pageOf(t, demo, options = {}) {
  const viewport = { width: 1920, height: 1080 };
  const context = await browser.newContext({ viewport, reducedMotion: 'reduce', ...options });
  t.after(() => context.close());
  const page = await context.newPage();
  page.setDefaultTimeout(TIMEOUT_MS);
  const { origin } = new URL(demo.address);
  page.on('pageerror', (error) => assert.fail(`the page has an error: ${error.message}`));
  page.on('request', (sent) => assert(sent.url().startsWith(`${origin}/`), sent.url()));
  await page.goto(demo.address);
  await ready(page);
  return page;
}

const press = (page, name) => page.getByRole('button', { name, exact: true }).click();
const nodeOn = (page, node) => page.getByRole('button', { name: new RegExp(`^n${node}\\b`) });
const shows = (page, selector, text) => page.locator(selector, { hasText: text }).waitFor();
const slotOf = (page, node) =>
  page.evaluate((id) => window.snowflk.stage.slotOf(id).textContent, node);
const showsValue = (page, node, text) =>
  until(`${text} at n${node}`, async () => (await slotOf(page, node)).includes(text));

test('on the live page: write, kill the leader, read, add a member', { skip }, async (t) => {
  const demo = await demoFor(t);
  const page = await pageOf(t, demo);
  const [key, value] = ['<b id=key>&', '<img id=value src=x onerror=alert(1)>é'];
  await page.getByLabel('Key', { exact: true }).fill(key);
  await page.getByLabel('Value', { exact: true }).fill(value);
  await press(page, 'SET');
  await shows(page, '#box-answer', 'SET through n1: OK');
  for (const node of [1, 2, 3]) await showsValue(page, node, value);

  await page.getByRole('switch', { name: 'Steady load' }).click();
  await until('writes', async () => Number(await page.locator('#rate').innerText()) > 2);
  const first = await demo.leader();
  const other = (first % 3) + 1;
  // Overwrite the load's keys, to check that the banner really counts lost writes.
  for (const key of ['load:1', 'load:2']) await demo.set(other, key, 'another');
  await nodeOn(page, first).click();
  const kill = await page.getByRole('button', { name: 'Kill' }).elementHandle();
  const place = await kill.boundingBox();
  await kill.click();
  assert.match((await demo.waitForEvent('ended')).text, /^node \d was killed;/);
  assert(!(await kill.isVisible()), 'the menu does not hide the election');
  assert(await nodeOn(page, first).evaluate((node) => node === document.activeElement));
  await page.keyboard.press('Enter');
  await shows(page, '#menu button', 'Restart');
  assert.deepEqual(await kill.boundingBox(), place);
  let seen;
  do seen = await demo.waitForEvent('recovered');
  while (seen.node === first);
  assert(seen.silence_ms >= 300 && seen.read_back >= 3, seen.text);
  assert.match(seen.text, /^n\d leads; for .* no write was acknowledged\..* [12] lost\./);
  await shows(page, '#caption', /leads; for .*\n.* [12] lost/);
  assert(await kill.evaluate((button) => button === document.activeElement));
  await axe(page);
  await kill.click();
  await page.getByRole('switch', { name: 'Steady load' }).click();

  await page.getByLabel('Through').selectOption(String(other));
  await press(page, 'GET');
  await shows(page, '#box-answer', `GET through n${other}: "${value}"`);
  await press(page, 'Add a member');
  await demo.waitForEvent('added');
  await showsValue(page, 4, value);
  assert.equal(await page.locator('#key, #value').count(), 0);
  const lines = await page.evaluate(() => {
    const { run } = window.snowflk;
    return Array.from({ length: run.events }, (_, at) => run.lineOf(at + 1)).join('\n');
  });
  for (const real of [/request.vote.reply from n\d/, /append.entries from n\d/, /GETSET load:/]) {
    assert.match(lines, real);
  }
  const fits = () => document.documentElement.scrollHeight <= innerHeight;
  assert(await page.evaluate(fits), 'the page fits a projector');

  await page.evaluate(() => document.activeElement.blur());
  await page.keyboard.press('ArrowLeft');
  await until('a pause', () => page.evaluate(() => !window.snowflk.follows));
  await page.getByText('Paused').first().waitFor();
  await press(page, 'GET');
  await until('the live view', () => page.evaluate(() => window.snowflk.follows));

  const phone = await pageOf(t, demo, {
    viewport: { width: 390, height: 844 },
    colorScheme: 'dark',
  });
  await showsValue(phone, 4, value);
  assert(await phone.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  await axe(phone);
  assert.equal(await demo.quit(), 0);
  await shows(page, '#caption', 'The demo has ended.');
});

test('two demos run at once, and each guards every request', { skip }, async (t) => {
  const demos = await Promise.all([demoFor(t, '--nodes', '1'), demoFor(t, '--nodes', '1')]);
  const [one, two] = demos;
  const ports = demos.flatMap(({ nodes, address }) => {
    return [nodes[0].port, nodes[0].peer_port, Number(new URL(address).port)];
  });
  assert.equal(new Set(ports).size, 6);
  await one.set(1, 'k', 'v');
  const query = { node: 1, key: 'k', value: 'forged', action: 'kill' };
  assert.equal((await two.ask('POST', '/get', query)).body, '{"outcome":"ok","text":null}');

  const token = new URL(two.address).searchParams.get('token');
  for (const route of ['GET /', 'GET /run', 'GET /state', 'POST /do', 'POST /set', 'POST /get']) {
    const [method, path] = route.split(' ');
    const status = async (...more) => (await one.ask(method, path, ...more)).status;
    assert.equal(await status({ ...query, token }), 403, route);
    assert.equal(await status({ ...query, token: '' }), 403, route);
    assert.equal(await status(query, { Origin: new URL(two.address).origin }), 403, route);
    assert.equal(await status(query, { Host: new URL(two.address).host }), 403, route);
    assert.equal((await one.ask(method === 'GET' ? 'POST' : 'GET', path, query)).status, 400);
  }
  for (const [path, wrong] of [
    ['/do', { action: 'quit', node: 1 }],
    ['/do', { action: 'kill', node: 2 }],
    ['/do', { action: 'kill', node: '1\nquit' }],
    ['/set', { node: 1, key: 'k' }],
    ['/set', { node: 1, key: 'k', value: 'v'.repeat(1025) }],
    ['/get', { node: 1 }],
  ]) {
    assert.equal((await one.ask('POST', path, wrong)).status, 400, JSON.stringify(wrong));
  }
  assert.equal((await one.ask('POST', '/get', query)).body, '{"outcome":"ok","text":"v"}');

  // A node that is down keeps its port.
  await one.type('kill 1', 'ended');
  const port = String(one.nodes[0].port);
  const third = spawnSync(program, ['demo', '--port', port], { encoding: 'utf8', input: 'quit\n' });
  assert.deepEqual([third.status, third.stderr], [2, `snowflk: port ${port} is in use\n`]);
  await Promise.all(demos.map((demo) => demo.quit()));
  const wanted = Math.max(one.nodes[0].port, two.nodes[0].port);
  const chosen = await demoFor(t, '--nodes', '1', '--port', String(wanted));
  assert.equal(chosen.nodes[0].port, wanted);
});

test('commands transfer leadership, corrupt a log and change membership', { skip }, async (t) => {
  const options = ['--dir', 'kept', '--keep'];
  const demo = await demoFor(t, ...options);
  const next = ((await demo.leader()) % 3) + 1;
  await demo.type(`transfer ${next}`, 'transferred');
  await until('the transfer', async () => (await demo.leader()) === next);

  const victim = (next % 3) + 1;
  for (const value of ['1', '2', '3']) await demo.set(victim, 'k', value);
  assert.match((await demo.type(`flip ${victim}`, 'refused')).text, /kill it first/);
  await demo.type(`kill ${victim}`, 'ended');
  await demo.type(`flip ${victim}`, 'flipped');
  assert.match((await demo.type(`flip ${victim}`, 'refused')).text, /already corrupt/);
  await demo.type(`restart ${victim}`, 'restarted');
  await until('the repair', async () => (await demo.ask('GET', '/run')).body.includes('repaired'));

  await demo.type('add', 'added');
  await demo.type('remove 1', 'removed');
  assert.match((await demo.type('restart 1', 'refused')).text, /was removed/);
  assert.equal(await demo.quit(), 0);
  const again = await demoFor(t, ...options);
  assert.deepEqual(
    again.nodes.map((node) => node.id),
    [2, 3, 4],
  );
  await again.set(4, 'k', '4');
});

test('the page of --chaos has the calls of its clients', { skip }, async (t) => {
  const ran = spawnSync(program, ['demo', '--chaos', '7', '--for', '1s'], {
    cwd: folder,
    encoding: 'utf8',
  });
  const page = await open('snowflk-chaos-seed7.html');
  t.after(() => page.context().close());
  await ready(page);
  const calls = await page.evaluate(() => window.snowflk.run.column('call_returned').length);
  assert(calls > 0);
  assert.match(ran.stdout, new RegExp(`verdict=pass .* operations=${calls} `));
});
