// Tests the index that `sim gallery` writes, and navigation between lessons.
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { inflateSync } from 'node:zlib';
import { axe, folder, open, ready, skip, snowflk } from './support.mjs';

const course = [
  'An election',
  'A write',
  'A split vote',
  'A partition',
  'Figure 7',
  'Figure 8',
  'Pre-vote',
  'A read',
  'Exactly once',
  'A transaction',
  'A lock that expires',
  'Snapshots',
  'A membership change',
  'A torn write',
  'A repair',
  'A quorum register',
  'Paxos',
  'A primary with a lease',
];
if (!skip) snowflk('sim', 'gallery', 'gallery');

// The gallery includes the playground only if it was built.
const playground = !skip && snowflk('sim', 'play') ? ['playground.html'] : [];

/** The JSON header of the run embedded in a report. */
function headOf(file) {
  const html = readFileSync(join(folder, 'gallery', file), 'utf8');
  const run = inflateSync(Buffer.from(/>\s*(eJ[\w+/=]{200,})\s*</.exec(html)[1], 'base64'));
  return JSON.parse(run.subarray(4, 4 + run.readUInt32LE(0)));
}
const linksOf = (page) =>
  page.$$eval('h3 a', (all) => all.map((a) => ({ title: a.text, page: a.getAttribute('href') })));

test('the index has the course in its order, each lesson with a picture', { skip }, async () => {
  const page = await open('gallery/index.html');
  assert.deepEqual(await page.locator('.course h3 a').allInnerTexts(), course);
  assert.equal(await page.locator('.course li:has(a) svg:has(circle, rect)').count(), 18);

  // The picture of Figure 8 has the logs of its part (c), in which only entry 1 is committed.
  const figure8 = page.locator('.course li').nth(5);
  assert.equal((await figure8.locator('.term').allTextContents()).join(''), '12412412113');
  assert.equal(await figure8.locator('rect.entry').count(), 5);
  assert.equal(await figure8.locator('.crown').count(), 1);
  assert.equal(await page.locator('.course li').nth(3).locator('.cut').count(), 6);

  await figure8.click();
  await ready(page);
  assert.match(page.url(), /\/gallery\/replication-figure8\.html(#|$)/);
});

test('the index links every page, and each page leads to the next', { skip }, async () => {
  const links = await linksOf(await open('gallery/index.html'));
  assert.deepEqual(
    ['index.html', ...playground, ...links.map((link) => link.page)].sort(),
    readdirSync(join(folder, 'gallery')).sort(),
  );
  assert(links.some((link) => link.page === 'snapshot-follower_far_behind.html'));
  links.forEach((link, at) => {
    const { lesson, run, story, notes } = headOf(link.page);
    assert.equal(run.verdict, 'pass', link.page);
    assert.equal(lesson.title, link.title);
    assert.equal(lesson.place, at < course.length ? `${at + 1} of 18` : undefined);
    assert.equal(lesson.index, 'index.html');
    assert.deepEqual(lesson.next, links[at + 1]);
    // Drawings call the nodes n1 to n5, and the paper calls them S1 to S5.
    assert.doesNotMatch(story + JSON.stringify(notes), /\bS[1-5]\b/, link.page);
  });
});

test(
  'Page Down goes through all notes of a lesson, and then to the next one',
  { skip },
  async () => {
    const page = await open('gallery/election-election.html');
    await ready(page);
    const captions = await page.evaluate(() => window.snowflk.cursor.captions.length);
    for (let at = 1; at < captions; ++at) await page.keyboard.press('PageDown');
    assert.match(await page.textContent('#label'), /^Note (\d+) of \1$/);
    await page.keyboard.press('PageDown');
    await page.locator('h1', { hasText: 'A write' }).waitFor();
    await ready(page);
    await page.keyboard.press('PageUp');
    await page.waitForURL(/election-election/);
  },
);

test('a negative control shows the violation that it expects', { skip }, async () => {
  const [control] = readdirSync(join(folder, 'gallery')).filter((name) => /^controls-/.test(name));
  const page = await open(`gallery/${control}`);
  await ready(page);
  assert.equal(await page.textContent('.verdict'), 'Fails as expected');
  await page.keyboard.press('v');
  assert.match(await page.textContent('#label'), /^The expected violation: /);
});

test('the command of a page repeats its run in a folder without scenarios', { skip }, () => {
  const { run } = headOf('replication-figure8.html');
  assert.equal(run.repro, 'snowflk sim run figure8 --seed 1');
  assert(snowflk(...run.repro.split(' ').slice(1)).includes(`digest=${run.digest}`));
});

test('the index is accessible and fits a phone, in light and dark', { skip }, async () => {
  for (const colorScheme of ['light', 'dark']) {
    const viewport = { width: 390, height: 844 };
    const page = await open('gallery/index.html', { colorScheme, viewport });
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
    await axe(page);
  }
});

test('stories and file names are escaped, and no page replaces another', { skip }, async () => {
  const story = '<img src="x.png"> & </p><script>alert(1)</script>';
  const files = ['index.json', 'javascript:<b>#%20?.json', 'a/x/same.json', 'b/x/same.json'];
  for (const path of ['a/x', 'b/x']) mkdirSync(join(folder, path), { recursive: true });
  for (const file of files) {
    writeFileSync(join(folder, file), JSON.stringify({ story, script: [{ until: 'leader' }] }));
  }
  snowflk('sim', 'gallery', 'own', ...files);
  assert.equal(readdirSync(join(folder, 'own')).length, 5 + playground.length);
  const page = await open('own/index.html');
  assert.deepEqual(await page.locator('li p').allInnerTexts(), Array(4).fill(story));
  assert.equal(await page.locator('img, script, b').count(), 0);
  await page.getByRole('link', { name: 'Index' }).click();
  await page.locator('#next').click();
  await page.locator('h1', { hasText: 'Javascript:<b>#%20?' }).waitFor();
});
