// The playground in a browser, from disk. `.ci/run playground` builds it, and runs this.
import assert from 'node:assert/strict';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { deflateSync } from 'node:zlib';
import { axe, folder, snowflk } from '../support.mjs';
import { play, runSaved, save } from './fixtures.mjs';

const linkOf = (text) => `#run=${encodeURIComponent(deflateSync(text).toString('base64'))}`;

test('many kinds of actions and a rewind repeat natively, and by a link', async (t) => {
  const driver = await play(t);
  const { page } = driver;
  const leader = await driver.leader();
  const [a, b, c] = [1, 2, 3, 4, 5].filter((node) => node !== leader);
  await driver.send('SET "größe x" <b>');
  await driver.advance(0.6);
  assert.match(await page.innerText('#answer'), /<b> → OK/);
  for (const action of ['Drop', 'Delay', 'Duplicate']) {
    await driver.onMessage('heartbeat', action);
    await driver.advance(0.1);
  }
  assert.equal(await page.locator('#ring g.held').count(), 2);
  await driver.onMessage('held', 'Deliver now');
  assert.equal(await page.locator('#ring g.held').count(), 1);
  await page.click(`.log-row[data-node="${a}"] [data-index="3"]`); // the SET
  await driver.choose('Corrupt a byte');
  assert.equal(await page.locator('#logs .entry.damaged').count(), 1);
  await driver.onNode(a, 'Power off', 'Restart');
  await driver.onNode(b, 'Pause', 'Resume', 'Fill its disk', 'Free its disk', 'Fire its timer');
  await driver.drawAround(c);
  assert.equal(await page.locator('#ring .link.cut').count(), 4);
  await driver.press('Heal all links');
  await driver.advance(3);

  // The rewind drops the snapshot.
  const place = await page.inputValue('#scrub');
  await driver.advance(0.5);
  await driver.onNode(c, 'Take a snapshot');
  await driver.advance(0.5);
  await page.fill('#scrub', place);
  await driver.press('Add a member');
  await driver.advance(3);
  assert.equal(await driver.role(6), 'learner');
  await driver.onNode(6, 'Make it a voter');
  await driver.advance(2);
  await driver.onNode(6, 'Make it leader');
  await driver.advance(1);
  assert.equal(await driver.leader(), 6);
  await driver.onNode(c, 'Remove it');
  await driver.advance(1);
  await driver.onNode(b, 'Crash');
  await driver.press('Random faults', 'switch');
  await driver.advance(5);

  const keys = (await save(driver)).script.flatMap(Object.keys);
  const verbs =
    'propose intercept drop duplicate deliver flip_bit power_cut restart pause resume fill ' +
    'free campaign cut heal change transfer crash chaos';
  for (const verb of verbs.split(' ')) assert(keys.includes(verb), verb);
  assert(!keys.includes('compact'));
  const { digest } = await driver.outcome();
  const native = JSON.parse(snowflk('sim', 'run', 'saved.json', '--json'));
  assert.deepEqual([native.verdict, native.digest], ['pass', digest]);
  const other = await play(t, `playground.html${new URL(page.url()).hash}`);
  assert.equal((await other.outcome()).digest, digest);
  assert.equal(await other.page.innerText('#logs'), await page.innerText('#logs'));
});

test('a manual Figure 8 ends in a violation, also natively', async (t) => {
  const driver = await play(t);
  await driver.select('Challenge', '5');
  const first = await driver.leader();
  const [second, third] = [1, 2, 3].filter((node) => node !== first);
  const elect = async (node) => {
    do {
      await driver.onNode(node, 'Fire its timer');
      await driver.advance(0.6);
    } while ((await driver.role(node)) !== 'leader');
  };
  const keepEntry = async (node) => {
    await driver.onNode(node, 'Cut it off');
    await driver.send(`SET x ${node}`);
    await driver.advance(0.4);
  };
  await keepEntry(first);
  await elect(second);
  await keepEntry(second);
  await driver.onNode(first, `Heal link to n${third}`);
  await elect(first);
  assert.equal(await driver.page.locator('#logs .entry.committed').count(), 1);
  assert(!(await driver.isSolved()));
  await driver.onNode(first, 'Crash');
  await driver.press('Heal all links');
  await elect(second);
  assert.equal(await driver.page.textContent('#label'), 'Violation: leader completeness');
  assert(await driver.isSolved());
  await save(driver);
  assert.match(await driver.page.innerText('#notice'), /MISTAKE=commit snowflk .* --example-raft/);
  assert.equal(runSaved('commit').digest, (await driver.outcome()).digest);
});

test('the other challenges are solved as their hints say, and not by waiting', async (t) => {
  const driver = await play(t);
  const solutions = [
    ['Crash', 3, 'SET x 1', 1],
    ['Cut it off', 3],
    ['Cut it off', 'SET x 1', 3],
    ['Let its disk lie', 'SET x 1', 1, 'Power off', 'Restart', 1],
  ];
  for (const [at, solution] of solutions.entries()) {
    await driver.select('Challenge', `${at + 1}`);
    const leader = await driver.leader();
    await driver.send('SET y 1');
    await driver.advance(3);
    assert(!(await driver.isSolved()));
    for (const step of solution) {
      if (typeof step === 'number') await driver.advance(step);
      else
        await (step.startsWith('SET')
          ? driver.send(step)
          : driver.onNode(at === 3 ? (leader % 3) + 1 : leader, step));
    }
    assert(await driver.isSolved(), `challenge ${at + 1}`);
  }
});

test('"find it for me" shows the harm of each mistake, and can be stopped', async (t) => {
  const driver = await play(t);
  const { page } = driver;
  const lost = /^A committed write is lost/;
  for (const [code, harm, rule] of [
    ['lies', /^An acknowledged write is lost/],
    ['timer', /^A healthy leader is deposed/],
    ['vote', /^Two leaders/, 'vote once'],
    ['old_vote', /^Two leaders/, 'elected by majority'],
    ['length', lost, 'election restriction'],
    ['truncate', lost, 'only conflicts removed'],
    ['commit', lost, 'commit restriction'],
    ['old_reply', lost, 'committed is stored'],
    ['match', lost, 'committed is stored'],
  ]) {
    await driver.select('What the nodes run', code);
    await driver.press('Find it for me');
    await page.evaluate(() => window.snowflk.changeSpeed(64));
    await page.locator('#label', { hasText: 'Violation' }).waitFor();
    assert.match(await page.innerText('#note'), harm);
    assert.equal(/\((.*?)\)/.exec(await page.innerText('#rule'))?.[1], rule);
    assert((await page.evaluate(() => window.snowflk.cursor.steps.length)) <= 100, code);
    await save(driver);
    assert.equal(
      runSaved(code === 'lies' ? undefined : code).digest,
      (await driver.outcome()).digest,
    );
    if (code !== 'lies') assert.equal(runSaved('').verdict, 'pass');
  }
  await driver.select('What the nodes run', 'core');
  await page.click('text=Find it for me');
  await page.click('#notice >> text=Stop');
  await driver.settle();
  await driver.onNode(1, 'Crash');
  assert.equal(await driver.role(1), 'down');
});

test('each lesson on Raft can be taken over, with the picture that it shows', async (t) => {
  snowflk('sim', 'gallery', 'site');
  const driver = await play(t, 'site/playground.html');
  const { page } = driver;
  await page.goto(`file://${join(folder, 'site/index.html')}`);
  const picture = () =>
    page.$$eval('.node:not([hidden], [data-role=waiting]) .body, .link.cut, .chip.key', (all) =>
      all.map((each) => each.textContent),
    );
  const lessons = await page.$$eval('.course h3 a', (all) => all.map((a) => a.href));
  for (const [at, lesson] of lessons.entries()) {
    await page.goto(lesson);
    await driver.settle();
    if (lesson.includes('/stores-')) {
      // Its nodes are a program in Python, which the playground cannot run.
      assert.equal(await page.getByRole('button', { name: 'Take over from here' }).count(), 0);
      continue;
    }
    for (let note = 0; note < 1 + (at % 5); ++note) await driver.press('Note ›');
    const before = await picture();
    await page.click('text=Take over from here');
    await page.locator('#note', { hasText: 'You take over' }).waitFor();
    await driver.settle();
    assert.deepEqual(await picture(), before, lesson);
    await driver.advance(3);
    assert.equal((await driver.outcome()).verdict, 'pass', lesson);
  }
});

test('`sim play` and a dropped file open the run that `sim run` has', async (t) => {
  const digestOf = (...args) => JSON.parse(snowflk('sim', 'run', '--json', ...args)).digest;
  snowflk('sim', 'play', 'figure8', '--seed', '9', '--page', 'mine.html');
  const driver = await play(t, 'mine.html');
  assert.equal((await driver.outcome()).digest, digestOf('figure8', '--seed', '9'));
  const text = readFileSync(
    new URL('../../../../scenarios/keys/lock.json', import.meta.url),
    'utf8',
  );
  await driver.drop(`\ufeff${text.replaceAll('\n', '\r\n')}`);
  assert.equal((await driver.outcome()).digest, digestOf('lock'));
});

test('links and files of release 0.4 open, and are saved in the current format', async (t) => {
  const old = JSON.stringify({
    form: 2,
    story: 'A run of the playground.',
    release: 'current',
    nodes: 5,
    node: { founders: 3 },
    heal: false,
    script: [{ until: 'leader' }, { lie: 'all' }, { by_hand: ['timers'] }, { run: '400ms' }],
  });
  const byLink = await play(t, `playground.html${linkOf(old)}`);
  const byFile = await play(t);
  await byFile.drop(old);
  await byFile.settle();
  for (const driver of [byLink, byFile]) {
    const code = driver.page.getByLabel('What the nodes run', { exact: true });
    assert.equal(await code.inputValue(), 'lies');
    await driver.advance(3);
    await driver.onNode(1, 'Make its disk honest');
    const { format, node, script } = await save(driver);
    assert.deepEqual([format, node.initial_members], [3, 3]);
    const keys = script.flatMap(Object.keys);
    for (const verb of ['ignore_syncs', 'manual', 'resume_syncs'])
      assert(keys.includes(verb), verb);
    assert.equal(runSaved().digest, (await driver.outcome()).digest);
  }
});

test('a link or a file is escaped, is bounded, and cannot hang the page', async (t) => {
  const driver = await play(t, `playground.html${linkOf(' '.repeat(50e6))}`);
  const { page } = driver;
  const says = (text) => page.locator('#notice', { hasText: text }).waitFor();
  await says('more than 4 MiB');
  assert(await driver.leader());
  const scenario = (more) => JSON.stringify({ story: 'A story.', ...more });
  for (const [text, error] of [
    ['{"<img src=x>": 1}', '<img src=x>'],
    ['', 'scenario'],
    [scenario({ program: 'python3 mine.py' }), 'a program that the playground does not have'],
    [scenario({ script: [{ run: '10h' }] }), 'at most 250000 events'],
  ]) {
    await driver.drop(text);
    await says(error);
  }
  const slow = scenario({ script: [{ crash: 'all' }, ...Array(5000).fill({ run: '24h' })] });
  await page.evaluate((hash) => location.assign(hash), linkOf(slow));
  await page.click('#notice >> text=Stop');
  await says('you have stopped');
  await driver.drop(scenario({ script: [{ note: '<img src=x> Anführer', run: '100ms' }] }));
  await driver.advance(0.01);
  assert.equal(await page.innerText('#note'), '<img src=x> Anführer');
});

test('it works by keyboard and by touch, and fits a phone', async (t) => {
  const driver = await play(t, 'playground.html', {
    viewport: { width: 390, height: 844 },
    hasTouch: true,
    colorScheme: 'dark',
  });
  const { page } = driver;
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
  await driver.untilMessage('heartbeat');
  for (const key of ['m', 'Enter', 'Tab', 'Enter']) await page.keyboard.press(key);
  await page.locator('#note', { hasText: 'You drop' }).waitFor();
  await page.tap('.node[data-node="1"] .body');
  await axe(page);
  await page.tap('#menu >> text=Crash');
  await driver.settle();
  assert.equal(await driver.role(1), 'down');
  await page.focus('.node[data-node="1"] .body');
  for (const key of ['Enter', 'Enter']) await page.keyboard.press(key);
  await page.locator('#note', { hasText: 'You restart n1' }).waitFor();
});

test('after five minutes an action still shows; the times are printed', async (t) => {
  const driver = await play(t);
  const { page } = driver;
  const { size } = statSync(join(folder, 'playground.html'));
  const drawnBy = await page.evaluate(() => Math.round(performance.now()));
  t.diagnostic(`${size} bytes, first frame by ${drawnBy} ms`);
  await driver.press('Random faults', 'switch');
  for (let count = 0; count < 30; ++count) {
    await driver.send(`SET k${count % 4} ${count}`);
    await driver.advance(10);
  }
  for (const time of [300, 299, 298, 250, 170, 90, 10]) {
    const { shown, ...figures } = await page.evaluate(async (seconds) => {
      const { playground, snowflk: viewer } = window;
      viewer.go(() => viewer.cursor.toTime(seconds * 1e6));
      const begun = performance.now();
      playground.act([{ power_cut: 'all' }]);
      await playground.queue;
      await new Promise(requestAnimationFrame);
      return {
        ms: Math.round(performance.now() - begun),
        events: viewer.run.events,
        simulatorMiB: playground.backend.memory >> 20,
        pageMiB: performance.memory.usedJSHeapSize >> 20,
        shown: document.querySelectorAll('.node[data-role=down]').length,
      };
    }, time);
    assert.equal(shown, 5);
    t.diagnostic(`at ${time} s: ${JSON.stringify(figures)}`);
  }
});
