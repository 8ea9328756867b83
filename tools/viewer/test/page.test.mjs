// Tests the lanes view and the keyboard shortcuts of generated reports in a real browser.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, test } from 'node:test';
import { axe, drawn, folder, open as load, ready, scenario, skip, snowflk } from './support.mjs';

const selected = (page) => page.evaluate(() => window.snowflk.selected);
const open = (file, options) => load(`${file}#view=lanes`, options);
async function state(page) {
  await drawn(page);
  return page.locator('#state').innerText();
}

before(async () => {
  if (skip) return;
  const file = scenario({
    story: 'A cluster with faults.',
    swarm: true,
    generator: 13,
    workload: { operations: 60 },
  });
  snowflk('sim', 'run', file, '--seed', '7', '--page', 'run.html');
});

test('each key does what the help says', { skip }, async () => {
  const page = await open('run.html');
  await ready(page);
  const press = async (key) => {
    await page.keyboard.press(key);
    return selected(page);
  };
  const end = await page.evaluate(() => window.snowflk.run.events);
  assert.equal(await press('Home'), 1);
  assert.equal(await press('ArrowRight'), 2);
  assert.equal(await press('ArrowLeft'), 1);
  assert.equal(await press('j'), 11);
  assert.equal(await press('k'), 1);
  assert.equal(await press('End'), end);
  await press('Home');
  const nodeOf = (event) => page.evaluate((e) => window.snowflk.run.node[e], event);
  assert.equal(await nodeOf(await press('2')), 2);
  assert.equal(await nodeOf(await press('Shift+ArrowRight')), 2);
  assert.equal(await nodeOf(await press('Shift+ArrowLeft')), 2);
  const election = await press('e');
  assert((await state(page)).includes('is elected'));
  assert((await press('e')) > election);
  assert.equal(await press('E'), election);
  const fault = await press('f');
  assert(fault > election);
  assert((await press('f')) > fault);
  assert.equal(await press('F'), fault);
  const cause = await page.evaluate(() => window.snowflk.run.cause[window.snowflk.run.events]);
  await press('End');
  assert.equal(await press('Alt+ArrowLeft'), cause);
  assert.equal(
    await page.evaluate((e) => window.snowflk.run.cause[e], await press('Alt+ArrowRight')),
    cause,
  );
  const width = () =>
    page.evaluate(() => window.snowflk.lanes.window.to - window.snowflk.lanes.window.from);
  const before = await width();
  await press('+');
  assert((await width()) < before);
  await press('-');
  await press('0');
  assert.equal(await width(), await page.evaluate(() => window.snowflk.lanes.axis.end));
  await press('s');
  assert.equal(await page.evaluate(() => window.snowflk.lanes.axis.name), 'time');
  await press('t');
  assert.equal(await page.evaluate(() => document.documentElement.dataset.theme), 'dark');
  await press('?');
  assert(await page.locator('#help').isVisible());
  assert((await page.locator('#help').innerText()).includes('next election'));
  await press('Escape');
  await press('/');
  assert.equal(await page.evaluate(() => document.activeElement.id), 'query');
  await page.context().close();
});

test('a jump to an event shows the same as steps to it, both ways', { skip }, async () => {
  const page = await open('run.html');
  await ready(page);
  const texts = async (events) => {
    const all = new Map();
    for (const event of events) {
      const text = await page.evaluate((e) => {
        window.snowflk.select(e);
        window.snowflk.draw();
        return document.getElementById('state').textContent;
      }, event);
      all.set(event, text);
    }
    return all;
  };
  const end = await page.evaluate(() => window.snowflk.run.events);
  const events = Array.from({ length: 40 }, (_, at) => 1 + ((at * 7919) % end));
  const jumped = await texts(events);
  const forth = await texts([...events].sort((a, b) => a - b));
  const back = await texts([...events].sort((a, b) => b - a));
  assert.deepEqual([...jumped].sort(), [...forth].sort());
  assert.deepEqual([...jumped].sort(), [...back].sort());
  assert(new Set(jumped.values()).size > 30);
  await page.context().close();
});

test('search finds as many events as the command', { skip }, async () => {
  const page = await open('run.html');
  await ready(page);
  for (const words of [
    'append_entries',
    'pre_vote from',
    'finished',
    'is elected',
    'commit index',
    'zebra',
  ]) {
    const output = snowflk('sim', 'replay', 'scenario.json', '--seed', '7', '--find', words);
    const found = Number(/found=(\d+)\n$/.exec(output)[1]);
    await page.fill('#query', words);
    const text = await page.locator('#count').innerText();
    assert.equal(text, found === 1 ? '1 event' : `${found} events`, words);
    assert(found > 0 || words === 'zebra', words);
  }
  await page.context().close();
});

test('a link comes back to the same moment', { skip }, async () => {
  const page = await open('run.html');
  await ready(page);
  await page.keyboard.press('e');
  await page.keyboard.press('+');
  const moment = (of) => of.evaluate(() => [window.snowflk.selected, window.snowflk.link()]);
  const here = await moment(page);
  const again = await page.context().newPage();
  await again.goto(page.url().split('#')[0] + here[1]);
  await ready(again);
  assert.deepEqual(await moment(again), here);
  await page.context().close();
});

test('truncated or invalid files show an error message', { skip }, async () => {
  const whole = readFileSync(join(folder, 'run.html'), 'utf8');
  const begin = whole.indexOf('id="run">') + 9;
  const end = whole.indexOf('</script>', begin);
  const cases = {
    'has no run': whole.slice(0, begin) + whole.slice(end),
    'is cut off or damaged': whole.slice(0, begin + 5000) + whole.slice(end),
    damaged: `${whole.slice(0, begin)}AAAA${whole.slice(begin + 4)}`,
  };
  for (const [sentence, text] of Object.entries(cases)) {
    writeFileSync(join(folder, 'broken.html'), text);
    const page = await open('broken.html');
    const output = await page.locator('[role=alert]').innerText();
    assert(output.includes(sentence), output);
    await page.context().close();
  }
});

test('user text is not interpreted as HTML', { skip }, async () => {
  const odd = '<img src=x onerror=alert(1)><script>alert(2)</script>\u202e\u2066 "&amp;';
  const file = scenario({
    story: odd,
    nodes: 3,
    script: [
      { until: 'leader' },
      {
        note: odd,
        propose: ['SET', '<b onclick=alert(3)>k</b>', odd + 'x'.repeat(1 << 20).slice(0, 900_000)],
      },
      { propose: ['GET', '<b onclick=alert(3)>k</b>'] },
      { until: 'answered' },
    ],
  });
  snowflk('sim', 'run', file, '--page', 'odd.html');
  const page = await open('odd.html');
  await ready(page);
  await page.keyboard.press('Home');
  await page.fill('#query', 'returned');
  await page.keyboard.press('Enter');
  await drawn(page);
  assert((await state(page)).includes('<b onclick'));
  await page.keyboard.press('Escape');
  await page.keyboard.press('S');
  await page.keyboard.press('Home');
  await page.keyboard.press(']');
  assert((await page.locator('#note').innerText()).startsWith('<img src=x'));
  assert.equal(await page.locator('main img, main b[onclick], main script').count(), 0);
  await page.context().close();
});

test('another run is compared, up to the first difference', { skip }, async () => {
  const file = scenario({ story: 'x', swarm: true, workload: { operations: 60 } });
  snowflk('sim', 'run', file, '--seed', '8', '--page', 'other.html');
  const page = await open('run.html');
  await ready(page);
  await page.setInputFiles('#other', join(folder, 'other.html'));
  await page.waitForFunction(() => document.getElementById('said').textContent.includes('differ'));
  assert((await state(page)).includes('In the other run'));
  await page.context().close();
});

test(
  'a shrunk run comes with the original, and says which steps are needed',
  { skip },
  async () => {
    const file = scenario({
      story: 'Disks lie.',
      duration: '2s',
      nodes: 3,
      workload: { clients: 2, operations: 60, think_mean: '5ms' },
      disk: { lying_sync: '100%' },
      faults: { power_cut_every: '500ms' },
    });
    snowflk('sim', 'shrink', file, '--out', 'small.json', '--page', 'small.html');
    const page = await open('small.html');
    await ready(page);
    const runs = () => page.evaluate(() => [window.snowflk.run.events, window.snowflk.run.title]);
    const [small, title] = await runs();
    assert(title.includes('small.json'));
    await page.keyboard.press('[');
    const note = await page.locator('#note').innerText();
    assert.match(note, /^[^{\uFFFC]+\n(This step is|Later steps depend)/);
    await page.getByRole('button', { name: 'The other run' }).click();
    assert((await runs())[1].includes('scenario.json'));
    await page.reload();
    await ready(page);
    assert((await runs())[1].includes('scenario.json'));
    await page.keyboard.press('b');
    assert.deepEqual(await runs(), [small, title]);
    await page.context().close();
  },
);

test('program output is shown at its step, as plain text', { skip }, async () => {
  const node = `echo '{"protocol":1,"messages":["a"]}'; read l; printf '<b>größer\\nzwei' >&2`;
  snowflk('sim', 'run', scenario({ story: 'It ends.' }), '--node', node, '--page', 'node.html');
  const page = await load('node.html');
  await ready(page);
  assert.equal(await page.locator('#printed:visible').innerText(), '<b>größer\nzwei');
  await page.context().close();
});

test('a long traceback shows its end, covers nothing, and closes', { skip }, async () => {
  const node = `echo '{"protocol":1,"messages":["a"]}'; read l; seq 60 >&2; kill -ABRT $$`;
  snowflk('sim', 'run', scenario({ story: 'It ends.' }), '--node', node, '--page', 'node.html');
  const page = await load('node.html', { viewport: { width: 1280, height: 800 } });
  await ready(page);
  await drawn(page);
  const printed = page.locator('#printed');
  assert(await printed.evaluate((it) => it.scrollTop + it.clientHeight + 1 >= it.scrollHeight));
  const stage = await page.locator('#stage').boundingBox();
  assert((await printed.boundingBox()).y >= stage.y + stage.height);
  assert.equal(await page.locator('.node.marked').getAttribute('data-role'), 'down');
  await page.getByText('What the node prints').click();
  assert(!(await printed.isVisible()));
  await page.context().close();
});

test('the diagnosis has what the terminal says about a failure', { skip }, async () => {
  const file = scenario({
    format: 3,
    story: 'Disks lie.',
    script: [
      { until: 'leader' },
      { ignore_syncs: 'all' },
      { propose: ['SET', 'x', '1'] },
      { run: '1s' },
      { power_cut: 'all', unsynced: 'lost' },
    ],
  });
  const terminal = snowflk('sim', 'run', file, '--page', 'lies.html');
  const page = await load('lies.html');
  await ready(page);
  await page.getByRole('button', { name: 'Diagnosis' }).click();
  const shown = await page.locator('#diagnosis').innerText();
  const notes = / does not hold: (.*)\nits trace/s.exec(terminal)[1].split('\n');
  assert(notes.some((line) => line.includes('outside the fault model')));
  for (const line of [...notes, '(input: events => output)']) assert(shown.includes(line), line);
  await axe(page);
  await page.context().close();
});

test('the table of nodes fits a laptop screen', { skip }, async () => {
  const page = await open('run.html', { viewport: { width: 1280, height: 800 } });
  await ready(page);
  await page.keyboard.press('End');
  await drawn(page);
  assert(await page.locator('#state').evaluate((it) => it.scrollWidth <= it.clientWidth));
  await page.context().close();
});

test('axe finds nothing to object to, in both themes', { skip }, async () => {
  for (const colorScheme of ['light', 'dark']) {
    const page = await open('run.html', { colorScheme });
    await ready(page);
    await page.keyboard.press('e');
    await axe(page);
    await page.context().close();
  }
});

test('a failed probe is a marked continuation of the story and the page', { skip }, async () => {
  const file = scenario({
    story: 'Syncs do nothing.',
    duration: '3s',
    workload: { clients: 1, operations: 10 },
    script: [{ until: 'leader' }, { ignore_syncs: 'all' }],
  });
  const story = snowflk('sim', 'run', file, '--seed', '1', '--page', 'probe.html');
  assert.match(story, /continues on a copy.*n2 +down +loses power.*n2 +refusing/s);
  const page = await load('probe.html');
  await ready(page);
  const label = () => drawn(page).then(() => page.locator('#label').textContent());
  assert.match(await label(), /^Violation: .*in a probe on a copy/);
  await page.keyboard.press('ArrowLeft');
  assert.equal(await label(), 'In a probe on a copy of the cluster');
  await page.keyboard.press('Home');
  assert.doesNotMatch(await label(), /probe/);
  await page.context().close();
});
