// Drives the playground with the mouse. Only time is set directly, to keep tests deterministic.
import assert from 'node:assert/strict';

export class PlaygroundDriver {
  constructor(page) {
    this.page = page;
  }

  /** Waits until the simulator has answered, and the page has drawn that. */
  async settle() {
    await this.page.waitForFunction(() => window.snowflk && !window.playground?.waits(), null, {
      timeout: 120_000,
    });
    await this.page.evaluate(() => new Promise(requestAnimationFrame));
  }
  async done() {
    await this.settle();
    assert.deepEqual(await this.page.locator('#notice:visible').allInnerTexts(), []);
  }

  async press(name, role = 'button') {
    await this.page.getByRole(role, { name, exact: true }).click();
    await this.done();
  }
  async select(name, value) {
    await this.page.getByLabel(name, { exact: true }).selectOption(value);
    await this.done();
  }
  async choose(name) {
    await this.page.locator('#menu').getByRole('button', { name, exact: true }).click();
    await this.done();
  }
  async send(command) {
    await this.page.getByLabel('Command', { exact: true }).fill(command);
    await this.press('Send');
  }
  async onNode(node, ...actions) {
    for (const action of actions) {
      await this.page.click(`.node[data-node="${node}"] .body`);
      await this.choose(action);
    }
  }
  async untilMessage(kind) {
    const head = this.page.locator(`#ring g.${kind} .head`);
    while ((await head.count()) === 0) await this.advance(0.02);
    return head.first().boundingBox();
  }
  async onMessage(kind, action) {
    const { x, y, width, height } = await this.untilMessage(kind);
    await this.page.mouse.click(x + width / 2, y + height / 2);
    await this.choose(action);
  }
  /** Draws three quarters of a circle, on the side of the node's links. */
  async drawAround(node, each = () => {}) {
    const { mouse } = this.page;
    const [at, ring] = await Promise.all(
      [`.node[data-node="${node}"]`, '#ring'].map((name) => this.page.locator(name).boundingBox()),
    );
    const [x, y] = [at.x + at.width / 2, at.y + at.height / 2];
    const inward = Math.atan2(ring.y + ring.height / 2 - y, ring.x + ring.width / 2 - x);
    for (let step = -6; step <= 6; ++step) {
      const angle = inward + (step * Math.PI) / 8;
      await mouse.move(
        x + Math.cos(angle) * at.width * 0.57,
        y + Math.sin(angle) * at.width * 0.57,
      );
      if (step === -6) await mouse.down();
      await each();
    }
    await mouse.up();
    await this.done();
  }
  async drop(text) {
    await this.page.evaluate((content) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([content], 'dropped.json'));
      dispatchEvent(new DragEvent('drop', { dataTransfer }));
    }, text);
    await this.settle();
  }

  async advance(seconds) {
    await this.page.evaluate(
      async (span) => {
        const { playground, snowflk: viewer } = window;
        const time = viewer.cursor.time + span;
        await playground.queue;
        while (playground.play.open && playground.play.end < time + 1e6) await playground.extend();
        viewer.go(() => viewer.cursor.toTime(time));
      },
      Math.round(seconds * 1e6),
    );
    await this.settle();
  }

  role(node) {
    return this.page.getAttribute(`.node[data-node="${node}"]`, 'data-role');
  }
  async leader() {
    return Number(await this.page.getAttribute('.node[data-role=leader]', 'data-node'));
  }
  async isSolved() {
    return (await this.page.innerText('#goal')).includes('Solved');
  }
  outcome() {
    return this.page.evaluate(() => window.snowflk.run.head.run);
  }
}
