// Tests the stage view's accuracy, legibility and controls.
import assert from 'node:assert/strict';
import { copyFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { before, test } from 'node:test';
import { axe, drawn, folder, open, ready, scenario, skip, snowflk } from './support.mjs';

const PROJECTOR = { width: 1920, height: 1080 };
const PHONE = { width: 390, height: 844 };
const FIGURE_8 = 'gallery/replication-figure8.html';

const selected = (page) => page.evaluate(() => window.snowflk.selected);
const note = (page) => page.locator('#note').innerText();

async function stage(file, options) {
  const page = await open(file, { viewport: PROJECTOR, reducedMotion: 'reduce', ...options });
  await ready(page);
  await drawn(page);
  return page;
}

before(() => {
  if (!skip) snowflk('sim', 'gallery', 'gallery');
});

/** In the page: presses "next note" to the end, and returns each caption with what it marks. */
function readCaptions() {
  const viewer = window.snowflk;
  const all = [];
  const nodesOf = (selector) =>
    [...document.querySelectorAll(selector)].map(
      (each) => each.closest('[data-node]').dataset.node,
    );
  for (let stop = -1; viewer.cursor.stop !== stop;) {
    stop = viewer.cursor.stop;
    viewer.draw();
    const caption = document.getElementById('caption');
    all.push({
      text: document.getElementById('note').textContent,
      fits: caption.scrollHeight <= caption.clientHeight,
      cut: [...document.querySelectorAll('.entry small')]
        .filter((each) => each.scrollWidth > each.clientWidth)
        .map((each) => each.textContent),
      nodes: nodesOf('.node.marked'),
      entries: nodesOf('#logs .cells .marked').length,
    });
    dispatchEvent(new KeyboardEvent('keydown', { key: ']' }));
  }
  return all;
}

test('every note of every page of the gallery shows, and marks its nodes', { skip }, async () => {
  const files = readdirSync(join(folder, 'gallery')).filter((name) => name.includes('-'));
  const page = await stage(FIGURE_8, { viewport: { width: 1366, height: 768 } });
  let count = 0;
  for (const file of files) {
    await page.goto(`file://${join(folder, 'gallery', file)}`);
    await ready(page);
    const { story, notes } = await page.evaluate(() => window.snowflk.run.head);
    const own = notes.filter(({ kind }) => kind !== 'remark');
    const expected = [story, ...(own.length > 0 ? own : notes).map(({ text }) => text)];
    const shown = await page.evaluate(readCaptions);
    if (notes.at(-1)?.text.startsWith('found the expected violation')) {
      assert(shown.pop().fits, `${file}: its violation is too long for the caption`);
    }
    assert.deepEqual(
      shown.map(({ text }) => text),
      expected,
      file,
    );
    for (const { text, fits } of shown) assert(fits, `${file}: too long for the caption: ${text}`);
    for (const { cut } of shown) assert.deepEqual(cut, [], `${file}: a command is cut off`);
    for (const { text, nodes, entries } of own.length > 0 ? shown.slice(1) : []) {
      const named = new Set([...text.matchAll(/\bn(\d)\b/g)].map((found) => found[1]));
      assert.deepEqual(nodes, [...named].sort(), `${file}: ${text}`);
      assert.equal(entries > 0, /\b(entry|entries|index) \d/i.test(text), `${file}: ${text}`);
      assert.doesNotMatch(text, /\bS\d\b/, file);
    }
    count += expected.length;
  }
  assert(count > 200, `only ${count} notes`);
  await page.context().close();
});

/** In the page: what the stage shows of each node after each of `events`. */
function readStage(events) {
  return events.map((event) => {
    window.snowflk.select(event);
    window.snowflk.draw();
    const cuts = document.querySelectorAll('#ring .link.cut').length;
    const nodes = [...document.querySelectorAll('.node:not([hidden])')].map((node) => {
      const row = document.querySelector(`.log-row[data-node="${node.dataset.node}"]`);
      const entries = [...row.querySelectorAll('.entry')].filter((each) => each.textContent);
      return {
        role: node.dataset.role,
        term: node.querySelector('.term').textContent,
        vote: node.querySelector('.vote').textContent,
        snapshot: row.querySelector('.chip.snapshot')?.textContent,
        entries: entries.map((entry) => ({
          index: Number(entry.dataset.index),
          term: Number(entry.firstChild.textContent),
          committed: entry.classList.contains('committed'),
        })),
        columns: [...document.querySelectorAll('.indexes .cells span')].map((i) => +i.textContent),
      };
    });
    return { nodes, cuts, flights: window.snowflk.stage.flights };
  });
}

/** `real`: a node as `sim replay --at --json` prints it. Returns how many entries were compared. */
function compare(shown, real, where) {
  if (real.starts === 0) {
    assert.equal(shown?.role ?? 'absent', 'absent', where);
    return 0;
  }
  assert.equal(shown.role, real.standing, where);
  if (real.log_first === 0) return 0; // Its log is not open.
  assert.equal(shown.term, `term ${real.term}`, where);
  const vote = shown.vote === 'has joined' ? `voted n${real.node}` : shown.vote;
  assert.equal(vote, real.vote === 0 ? '' : `voted n${real.vote}`, where);
  const snapshot = real.snapshot === 0 ? undefined : `snapshot up to ${real.snapshot}`;
  assert.equal(shown.snapshot, snapshot, where);
  const indexes = shown.columns.filter((at) => at >= real.log_first && at <= real.log_last);
  assert.deepEqual(
    shown.entries.map(({ index, committed }) => [index, committed]),
    indexes.map((index) => [index, index <= real.commit]),
    where,
  );
  const terms = shown.entries.map(({ term }) => term);
  assert.deepEqual(
    terms,
    [...terms].sort((a, b) => a - b),
    where,
  );
  if (indexes.at(-1) === real.log_last) assert.equal(terms.at(-1), real.last_term, where);
  return indexes.length;
}

/** Checks that no in-flight message is drawn as lost. Returns how many are drawn. */
function compareFlights(shown, real, where) {
  const keyOf = ({ name, from, to, sent }) => `${name} n${from} -> n${to} ${sent}`;
  const inFlight = new Set(real.map(({ what, cause }) => `${what} ${cause}`));
  const flying = shown.filter(({ kind }) => kind !== 'lost').map(keyOf);
  const lost = shown.filter(({ kind }) => kind === 'lost').map(keyOf);
  assert.deepEqual(
    lost.filter((key) => inFlight.has(key) && !flying.includes(key)),
    [],
    where,
  );
  return flying.filter((key) => inFlight.has(key)).length;
}

/** In the page: `count` events spread over the run, and those right after starts and installs. */
function eventsToCompare(count) {
  const { run } = window.snowflk;
  const events = Array.from({ length: count }, (_, at) => 1 + ((at * 7919) % run.events));
  const rare = [];
  for (let event = 1; event <= run.events; ++event) {
    if (/is up:|snapshot|truncates its/.test(run.textOf(event))) rare.push(event);
  }
  events.push(...rare.filter((_, at) => at % Math.ceil(rare.length / count) === 0));
  // Skip the event at which faults stop: its caption already shows the links as healed.
  return events.map((event) => (event === run.head.healing.event ? event + 1 : event));
}

test('the stage shows the state that `sim replay --at` prints', { skip }, async () => {
  const [first, last] = (process.env.STAGE_SEEDS ?? '25..32').split('..').map(Number);
  const page = await stage(FIGURE_8);
  copyFileSync(
    new URL('../../../scenarios/swarm/everything.json', import.meta.url),
    join(folder, 'swarm.json'),
  );
  let entries = 0;
  let flights = 0;
  for (let seed = first; seed <= last; ++seed) {
    const run = ['swarm.json', '--seed', `${seed}`];
    snowflk('sim', 'run', ...run, '--page', `${seed}.html`);
    await page.goto(`file://${join(folder, `${seed}.html`)}`);
    await ready(page);
    const events = await page.evaluate(eventsToCompare, 25);
    if (seed === 30) events.push(3141); // A log right after an install.
    const shown = await page.evaluate(readStage, events);
    const asked = events.flatMap((event) => ['--at', `${event}`]);
    const lines = snowflk('sim', 'replay', ...run, '--json', ...asked)
      .trim()
      .split('\n');
    assert.equal(lines.length, events.length);
    lines.forEach((line, at) => {
      const { nodes, links, under_way: inFlight } = JSON.parse(line);
      flights += compareFlights(shown[at].flights, inFlight, `seed ${seed}, event ${events[at]}`);
      const started = links.filter(({ from, to }) => nodes[from - 1].starts * nodes[to - 1].starts);
      const cuts = new Set(started.map(({ from, to }) => [from, to].sort().join()));
      assert.equal(shown[at].cuts, cuts.size, `seed ${seed}, event ${events[at]}`);
      for (const real of nodes) {
        const where = `seed ${seed}, event ${events[at]}, n${real.node}`;
        entries += compare(shown[at].nodes[real.node - 1], real, where);
      }
    });
  }
  assert(flights > 100, `only ${flights} messages were compared`);
  assert(entries > 1000, `only ${entries} entries were compared`);
  await page.context().close();
});

test(
  'a failure opens on the violation, with its nodes and its entry marked',
  { skip },
  async () => {
    const file = scenario({
      story: 'Disks lie, and all machines lose power.',
      nodes: 3,
      script: [
        { until: 'leader' },
        { run: '100ms' },
        { ignore_syncs: 'all' },
        { propose: ['SET', 'x', '1'], as: 'w' },
        { until: { reply: { w: 'OK' } } },
        { power_cut: 'all', unsynced: 'lost' },
        { restart: 'all' },
        { run: '2s' },
      ],
    });
    const result = JSON.parse(snowflk('sim', 'run', file, '--json', '--page', 'failed.html'));
    const page = await stage('failed.html');
    const rule = await page.locator('#label').textContent();
    assert.equal(rule, `Violation: ${result.property.replaceAll('_', ' ')}`);
    assert.equal(await note(page), result.sentence.replace(/\bnode (\d)/g, 'n$1'));
    const [, node] = /node (\d)/.exec(result.sentence);
    const [, index] = /entry (\d+)/.exec(result.sentence);
    assert(await page.locator(`.node.marked[data-node="${node}"]`).isVisible());
    const entry = page.locator(`.log-row[data-node="${node}"] .marked[data-index="${index}"]`);
    assert(await entry.isVisible());
    await axe(page);
    await page.context().close();
  },
);

test('buttons play, pause, step and scrub, and both views share the cursor', { skip }, async () => {
  const page = await stage(FIGURE_8, { reducedMotion: 'no-preference' });
  const click = (name) => page.getByRole('button', { name, exact: true }).click();
  const begin = await selected(page);
  await click('Play');
  await page.waitForFunction((event) => window.snowflk.selected > event + 5, begin);
  const arrow = () => page.locator('#ring .head').first().getAttribute('transform');
  const seen = new Set();
  while (seen.size < 4) seen.add(await arrow());
  await click('Pause');
  const paused = await selected(page);
  await page.waitForTimeout(300);
  assert.equal(await selected(page), paused);
  await click('Lanes');
  await drawn(page);
  assert((await page.locator('#state').innerText()).startsWith(`Event ${paused},`));
  await click('Stage');
  await drawn(page);

  await page.locator('#scrub').fill('0');
  assert.equal(await selected(page), 1);
  const steps = async () => Number(await page.locator('#scrub').getAttribute('max')) + 1;
  const events = await page.evaluate(() => window.snowflk.run.events);
  assert((await steps()) < events / 2, 'routine events are hidden');
  await click('Routine events');
  await drawn(page);
  assert.equal(await steps(), events);
  await click('next event');
  assert.equal(await selected(page), 2);

  for (let times = 0; times < 12; ++times) await page.keyboard.press('.');
  await click('Play');
  await page.waitForFunction(() => !window.snowflk.player.playing);
  assert.equal(await selected(page), events);
  await page.context().close();
});

test('stepping passes every caption, both ways, and a link leads to each', { skip }, async () => {
  const page = await stage(FIGURE_8);
  const walk = (by) =>
    page.evaluate((way) => {
      const { cursor } = window.snowflk;
      const stops = [];
      for (let step = 0; step < 1000; ++step, cursor.step(way)) {
        if (cursor.stop >= 0 && cursor.stop !== stops.at(-1)) stops.push(cursor.stop);
      }
      return stops;
    }, by);
  const all = await page.evaluate(() => [...window.snowflk.cursor.captions.keys()]);
  assert.deepEqual(await walk(1), all);
  assert.deepEqual(await walk(-1), [...all].reverse());
  for (const _ of all) {
    await page.keyboard.press(']');
    const [text, link] = [await note(page), new URL(page.url()).hash];
    await page.keyboard.press('Home');
    await page.evaluate((hash) => location.assign(hash), link);
    await page.waitForFunction(
      (said) => document.getElementById('note').textContent === said,
      text,
    );
  }
  await page.context().close();
});

/** In the page: goes through `most` steps, and returns the first two labels that overlap. */
function findOverlap(most) {
  const viewer = window.snowflk;
  const labels =
    '#ring :is(.node .body > *, .client, rect), #logs :is(.log-row > b, .chip, .entry)';
  const every = Math.ceil(viewer.cursor.steps.length / most);
  for (let at = 0; at < viewer.cursor.steps.length; at += every) {
    viewer.select(viewer.cursor.steps[at]);
    viewer.draw();
    const boxes = [...document.querySelectorAll(labels)].map((e) => [e, e.getBoundingClientRect()]);
    for (const [place, [one, a]] of boxes.entries()) {
      for (const [other, b] of boxes.slice(0, place)) {
        const wide = Math.min(a.right, b.right) - Math.max(a.left, b.left);
        const high = Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top);
        if (wide > 1 && high > 1) return [viewer.selected, one.outerHTML, other.outerHTML];
      }
    }
  }
  return [];
}

test('it fits a projector and a phone, and no labels overlap', { skip }, async () => {
  const busy = { story: 'Nine.', nodes: 9, duration: '1s', workload: { operations: 40 } };
  snowflk('sim', 'run', scenario(busy), '--page', 'nine.html');
  for (const viewport of [PROJECTOR, PHONE]) {
    for (const file of [FIGURE_8, 'nine.html']) {
      const page = await stage(file, { viewport });
      assert.deepEqual(await page.evaluate(findOverlap, 60), []);
      const { scrollWidth, scrollHeight } = await page.evaluate(() => {
        const { scrollWidth, scrollHeight } = document.documentElement;
        return { scrollWidth, scrollHeight };
      });
      assert.equal(scrollWidth, viewport.width);
      if (viewport === PROJECTOR) assert.equal(scrollHeight, viewport.height);
      assert(await page.locator('#logs .entry.committed').first().isVisible());
      await page.context().close();
    }
  }
});

test('axe finds nothing on the stage', { skip }, async () => {
  for (const [colorScheme, viewport] of [
    ['light', PROJECTOR],
    ['dark', PHONE],
  ]) {
    const page = await stage(FIGURE_8, { colorScheme, viewport });
    for (let times = 0; times < 5; ++times) await page.keyboard.press(']');
    await drawn(page);
    await axe(page);
    await page.context().close();
  }
});

test('a partition shows among 25 nodes', { skip }, async () => {
  const node = `read l; echo '{"dest":"c0","body":{"type":"init_ok"}}'; exec sleep 1d`;
  const file = scenario({
    format: 3,
    story: 'A cut.',
    nodes: 25,
    script: [{ cut: '20<->21' }, { run: '1s' }],
    heal: false,
  });
  const options = ['--maelstrom', node, '-w', 'echo', '--node-count', '25'];
  snowflk('sim', 'run', file, ...options, '--page', 'many.html');
  const page = await stage('many.html');
  await page.keyboard.press('End');
  await drawn(page);
  assert.equal(await page.locator('#ring .link.cut').count(), 1);
});
