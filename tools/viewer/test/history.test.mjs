// The page of `sim check --page`, in a real browser.
import assert from 'node:assert/strict';
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { axe, folder, open, skip, snowflk } from './support.mjs';

const OK = { status: 'OK' };
const invoke = (process, f, ...args) => ({ process, type: 'invoke', f, args });
const end = (process, f, reply, type = 'ok') => ({ process, type, f, reply });
const done = (process, reply, f, ...args) => [invoke(process, f, ...args), end(process, f, reply)];

/** Checks a history, given as events or as the text of a file, and opens its page. */
async function check(events, ...flags) {
  const lines = () => events.flat(2).map((event) => JSON.stringify(event));
  writeFileSync(join(folder, 'history'), Array.isArray(events) ? lines().join('\n') : events);
  snowflk('sim', 'check', 'history', '--page', 'history.html', ...flags);
  const page = await open('history.html');
  await page.waitForSelector('#history');
  return page;
}
const texts = (page, selector) => page.locator(`#history ${selector}`).allTextContents();
const text = async (page, selector) => (await texts(page, selector)).join('|');

const STALE = [
  done(0, OK, 'SET', 'a', '9'),
  done(0, OK, 'SET', 'x', '1'),
  [invoke(1, 'SET', 'x', '2'), done(0, '1', 'GET', 'x'), end(1, 'SET', OK)],
  [invoke(3, 'SET', 'x', '7'), end(3, 'SET', undefined, 'fail')],
  [invoke(3, 'SET', 'x', '8'), end(3, 'SET', undefined, 'info')],
  done(0, '2', 'GET', 'x'),
  done(2, '1', 'GET', 'x'),
  done(0, '2', 'GET', 'x'),
];

test('the page opens on the non-linearizable operation', { skip }, async () => {
  const page = await check(STALE);
  assert.equal(await text(page, '.badge'), 'Not linearizable');
  assert.equal(await text(page, '.finding h2'), 'GET x: expected 2, got 1');
  assert.match(
    await text(page, '.finding p'),
    /process 2 is the first that fits no linearization\./,
  );
  assert.equal(await text(page, 'td.step'), '1|2|3|||4|✕|');
  assert.equal(await text(page, 'td.value'), '1|1|2|failed|unknown|2|expected 2, got 1|');
  assert.equal(await text(page, 'tr.culprit[aria-current] .call'), 'GET x → 1');
  const points = await page.locator('tr.ordered').evaluateAll((rows) =>
    rows.map((row) => {
      const [bar, point] = ['.bar', '.point'].map((each) => row.querySelector(each).getBBox());
      const at = point.x + point.width / 2;
      return bar.x < at && at < bar.x + bar.width ? at : 'outside its bar';
    }),
  );
  assert(
    points.length === 4 && points.every((at, step) => at > (points[step - 1] ?? 0)),
    String(points),
  );
});

test('keys and the chooser lead to other operations and keys', { skip }, async () => {
  const page = await check(STALE);
  const press = async (key) => {
    await page.keyboard.press(key);
    return text(page, '[aria-current] .call');
  };
  assert.equal(await press('ArrowUp'), 'GET x → 2');
  assert.match(
    await text(page, '.detail'),
    /^Process 0: GET x → 2, from .* number 4 in the linearization/,
  );
  assert.equal(await press('Home'), 'SET x 1 → OK');
  assert.equal(await press('v'), 'GET x → 1');
  assert.equal(await press(']'), 'SET a 9 → OK');
  assert.equal(await text(page, '.finding h2'), 'A linearization exists');
  await page.selectOption('select', { label: 'x: not linearizable' });
  await page.getByText('SET x 7').click();
  assert.match(await text(page, '.detail'), /It failed, so it had no effect/);
  await press('x');
  assert.match(await text(page, '.detail'), /snowflk sim check history$/);
  await press('?');
  assert(await page.locator('dialog').isVisible());
});

test('passing and undecided histories, and those of Jepsen, have a page', { skip }, async () => {
  const counts = [1, 2, 3, 4].map((count) => done(0, count, 'INCR', 'n'));
  let page = await check(counts);
  assert.equal(await text(page, '.badge'), 'Linearizable');
  assert.equal(await text(page, 'td.value'), '1|2|3|4');
  page = await check(counts, '--steps', '2');
  assert.equal(await text(page, '.badge'), 'Undecided');
  assert.equal(await text(page, '.finding h2'), 'The search ran out of steps');
  assert.deepEqual(await texts(page, 'tr.culprit'), []);
  page = await check([[invoke(0, 'SET', 'x', '1'), end(0, 'SET', undefined, 'fail')]]);
  assert.equal(await text(page, '.badge'), 'Inconclusive');
  assert.equal(await text(page, '.finding'), 'No operation had an effect or an answer.');
  const txn = (process, asked, told) =>
    `${process} :invoke :txn ${asked}\n${process} :ok :txn ${told}\n`;
  page = await check(
    txn(0, '[[:r x nil] [:w y 2]]', '[[:r x 0] [:w y 2]]') +
      txn(1, '[[:r x nil] [:r y nil]]', '[[:r x 0] [:r y 0]]'),
    '--initial',
    '0',
  );
  assert.equal(await text(page, 'option'), 'x, y: not linearizable');
  assert.equal(await text(page, 'td.value'), 'x=0|y=0|x=0, y=2|expected y=2, got y=0');
});

test(
  'HTML is escaped, no label is cut off or covered, and axe finds nothing',
  { skip },
  async () => {
    const [key, value] = ['</script><b>k</b>', '<img/src/onerror=alert(1)>'];
    const page = await check([
      done(0, OK, 'SET', key, 'w'.repeat(500)),
      done(123456789, OK, 'MSET', key, value, 'other', 'v'.repeat(32)),
      done(1, '<i>', 'GET', key),
      [invoke(3, 'DEL', key), end(3, 'DEL', undefined, 'info')],
    ]);
    assert.equal(await text(page, '.finding h2'), `GET ${key}: expected "${value}", got <i>`);
    assert.deepEqual(await texts(page, ':is(b, i, img)'), []);
    for (const [width, height, colorScheme] of [
      [1920, 1080, 'light'],
      [390, 844, 'dark'],
    ]) {
      await page.setViewportSize({ width, height });
      await page.emulateMedia({ colorScheme });
      await page.keyboard.press('v');
      const faults = await page.evaluate(() => {
        const box = (selector) => document.querySelector(selector).getBoundingClientRect();
        const cells = [...document.querySelectorAll('td, h1, h2, p, html')];
        return {
          cut: cells
            .filter((each) => each.scrollWidth > each.clientWidth)
            .map((e) => e.textContent),
          covered: box('.chart table').bottom > box('.foot').top,
        };
      });
      assert.deepEqual(faults, { cut: [], covered: false });
      await axe(page);
    }
  },
);

test('a long history is truncated, but keeps the old write that it cites', { skip }, async () => {
  const writes = Array.from({ length: 30_000 }, (_, at) => done(at % 5, OK, 'SET', 'x', at));
  const others = Array.from({ length: 1200 }, (_, at) => done(0, OK, 'SET', `k${at}`, 1));
  const page = await check([others, writes, done(9, '3', 'GET', 'x')]);
  assert(statSync(join(folder, 'history.html')).size < 1e6);
  assert.equal(await text(page, '.finding h2'), 'GET x: expected 29999, got 3');
  assert.match(await text(page, '.size'), /this page has 1,000 of 1,201 keys/);
  assert.match(await text(page, '.range'), /to 30,001 of 30,001; this page has 10,002/);
  assert.equal(await text(page, 'tr.named .call'), 'SET x 3 → OK|SET x 4 → OK|GET x → 3');
  assert.match(await text(page, '.gap'), /^29,9\d\d operations in between$/);
  assert((await texts(page, '.chart tr')).length < 40);
  await page.keyboard.press('PageUp');
  assert.deepEqual(await texts(page, 'tr.culprit'), []);
});
