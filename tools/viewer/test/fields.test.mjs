// Tests the stage's badges, keys and detail popovers.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { axe, folder, open, ready, scenario, skip, snowflk } from './support.mjs';

async function pageOf(t, ...run) {
  snowflk('sim', 'run', ...run, '--page', 'run.html');
  const page = await open('run.html', { reducedMotion: 'reduce' });
  t.after(() => page.context().close());
  await ready(page);
  return page;
}

/** For each step, returns its event and the texts matching `selector`, prefixed by their node. */
const textsOf = (page, selector) =>
  page.evaluate((wanted) => {
    const viewer = window.snowflk;
    return [...viewer.cursor.steps].map((event) => {
      viewer.cursor.toEvent(event);
      viewer.stage.draw(viewer.cursor, 0, false);
      const found = [...document.querySelectorAll(`[data-node] ${wanted}:not(:empty)`)];
      return [
        event,
        found
          .map((each) => `n${each.closest('[data-node]').dataset.node} ${each.textContent}`)
          .join('; '),
      ];
    });
  }, selector);
const changes = (steps) => steps.filter(([, text], at) => text !== (steps[at - 1]?.[1] ?? ''));
const storyOf = async (page, selector) =>
  changes(await textsOf(page, selector)).map(([, text]) => text);

const scripted = (more, ...script) =>
  scenario({
    format: 3,
    story: 'A story.',
    heal: false,
    ...more,
    script: [{ run: '200ms' }, { campaign: 1 }, { until: 'leader' }, ...script],
  });

test('vote tallies and progress match the simulator state', { skip }, async (t) => {
  const file = scenario({
    story: 'Faults.',
    nodes: 5,
    duration: '3s',
    network: { loss: '10%' },
    faults: { partition_every: '500ms' },
    workload: { operations: 20 },
  });
  let compared = 0;
  for (const seed of ['1', '2']) {
    const page = await pageOf(t, file, '--seed', seed);
    const steps = changes(await textsOf(page, ':is(.badge, .progress)'));
    for (const [event, text] of steps.filter((_, at) => at % Math.ceil(steps.length / 20) === 0)) {
      const replay = (form) =>
        snowflk('sim', 'replay', file, '--seed', seed, '--at', `${event}`, form);
      const state = replay('--state');
      const field = (node, name) =>
        Number.parseInt(state.split(`n${node}.node.raft.${name} = `)[1], 10);
      const { nodes } = JSON.parse(replay('--json'));
      const leader = nodes
        .filter(({ standing }) => standing === 'leader')
        .sort((a, b) => b.term - a.term)[0]?.node;
      for (const [, node, votes, next, match] of text.matchAll(
        /n(\d) (?:(\d) of 5|(\d+) · (\d+))/g,
      )) {
        const index = (name) => field(leader, `progress[${node - 1}].${name}_index`);
        if (votes)
          assert.equal(+votes, field(node, 'votes.granted').toString(2).replaceAll('0', '').length);
        else assert.deepEqual([+next, +match], [index('next'), index('match')]);
        compared += 1;
      }
    }
  }
  assert(compared > 80, `only ${compared} were compared`);
});

test('a key, its expiry, a lease and a transfer show while they last', { skip }, async (t) => {
  const page = await pageOf(
    t,
    scripted(
      { node: { leases: true, bootstraps: false } },
      { propose: ['SET', 'x', 'a', 'PX', 300] },
      { run: '500ms' },
      { pause: 2 },
      { transfer: 2 },
      { run: '50ms' },
    ),
  );
  const keys = await storyOf(page, '.chip.key');
  assert.match(keys[0], /^n1 x = a, until 0\.5\d* s$/);
  assert.deepEqual(
    keys.map((text) => text.split('x = a').length - 1),
    [1, 2, 3, 2, 1, 0],
  );
  assert.match(
    (await storyOf(page, '.badge')).join('|'),
    /1 of 3 pre-votes.*1 of 3 votes.*n1 lease until 0\.\d{3} s.*n1 transfer to n2$/,
  );

  await page.click('.log-row[data-node="1"] [data-index="2"]');
  assert.match(
    await page.innerText('#menu'),
    /command\s+SET x a PX 300.*in the logs of\s+n1 n2 n3/s,
  );
  await page.keyboard.press('Escape');
  await page.click('.node[data-node="1"] .body');
  assert.match(await page.innerText('#menu'), /voters\s+n1 n2 n3.*transfer to\s+n2/s);
  await axe(page);
});

test('the old and the new voters are named', { skip }, async (t) => {
  const page = await pageOf(
    t,
    scripted(
      { nodes: 4, node: { initial_members: 3 } },
      { run: '200ms' },
      { change: 'add 4' },
      { run: '2s' },
      { change: 'promote 4 remove 2' },
      { run: '1s' },
    ),
  );
  assert.deepEqual(await storyOf(page, '.side'), [
    'n1 old + new voter; n2 old voter; n3 old + new voter; n4 new voter',
    '',
  ]);
  assert.doesNotMatch(await page.innerText('#ring'), /no vote/);
});

test(
  'at a failure, messages are still in flight, and notes keep non-ASCII text',
  { skip },
  async (t) => {
    const page = await pageOf(t, scripted({}, { note: 'Anführer (§5.2)', expect: { leader: 2 } }));
    await page.locator('#ring g.entries').first().waitFor();
    assert.equal(await page.locator('#ring .lost').count(), 0);
    for (const key of ['m', 'Tab', 'Enter']) await page.keyboard.press(key);
    assert.match(await page.innerText('#menu'), /content\s+.*term 1.*in flight/s);
    // The second key comes before the next frame, while the closed menu still has the focus.
    await Promise.all(['Escape', '['].map((key) => page.keyboard.press(key)));
    assert.equal(await page.innerText('#note'), 'Anführer (§5.2)');
  },
);

test(
  "a store's page shows labels, fields, and the non-linearizable operations",
  { skip },
  async (t) => {
    snowflk('sim', 'new', '--kind', 'store', '--solved', 'python', 'stores');
    const lesson = JSON.parse(
      readFileSync(join(folder, 'stores/primary_backup.json'), 'utf8').replaceAll(
        '"new"',
        '"<b>new"',
      ),
    );
    lesson.script.pop();
    const page = await pageOf(
      t,
      scenario(lesson),
      '--node',
      'MISTAKE=read_after_pause python3 stores/primary_backup.py',
    );
    await page.locator('#side .named').first().waitFor();
    assert.deepEqual(await page.locator('#side .calls li').allTextContents(), [
      '✗ client 1: SET x old → OK',
      'client 2: GET x → "old"',
      '✗ client 3: SET x <b>new → OK',
      '✗ client 4: GET x → "old"',
    ]);
    assert.deepEqual(await page.locator('.node .role').allTextContents(), [
      'primary',
      'primary',
      'backup',
    ]);
    assert.deepEqual(await page.locator('#logs [data-node="2"] .chip').allTextContents(), [
      'data = {"x":"<b>new"}',
      'view = 22',
    ]);
  },
);

test("a store's lanes have arrowheads, message names and lost messages", { skip }, async (t) => {
  snowflk('sim', 'new', '--kind', 'store', '--solved', 'python', 'lanes');
  const script = [{ cut: '1<->3' }, { propose: ['SET', 'x', 1], to: 1 }, { run: '20ms' }];
  const file = scenario({ format: 3, story: 'A write.', heal: false, script });
  const page = await pageOf(t, file, '--node', 'python3 lanes/paxos.py');
  await page.keyboard.press('L');
  const { texts, heads, arrows } = await page.evaluate(() => {
    const { lanes } = window.snowflk;
    const context = document.getElementById('lanes').getContext('2d');
    const seen = { texts: [], heads: 0 };
    context.fillText = (text) => seen.texts.push(text);
    context.fill = (path) => {
      if (!path) seen.heads += 1;
    };
    lanes.draw(1, new Uint32Array());
    return { ...seen, arrows: lanes.lanes.drawnArrows };
  });
  for (const label of ['prepare', 'accept', 'lost: prepare']) assert(texts.includes(label), label);
  assert(arrows > 0);
  assert.equal(heads, arrows);
});
