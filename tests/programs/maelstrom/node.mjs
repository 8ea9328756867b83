// Promises and timers in Node.js.
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

const data = new Map();
const send = (src, dest, body) => console.log(JSON.stringify({ src, dest, body }));

function execute({ type, key, value, from, to }) {
  if (type === 'write') data.set(key, value);
  else if (!data.has(key)) return { type: 'error', code: 20 };
  else if (type === 'read') return { type: 'read_ok', value: data.get(key) };
  else if (data.get(key) !== from) return { type: 'error', code: 22 };
  else data.set(key, to);
  return { type: `${type}_ok` };
}

createInterface({ input: process.stdin }).on('line', async (line) => {
  const { src, dest, body } = JSON.parse(line);
  if (body.type === 'gossip') return;
  if (body.type !== 'init') {
    await sleep(2 + Math.random() * 3);
    if (dest === 'n1') send(dest, src, { ...execute(body), in_reply_to: body.msg_id });
    else send(src, 'n1', body);
    return;
  }
  send(dest, src, { type: 'init_ok', in_reply_to: body.msg_id });
  for (;;) {
    await sleep(50 + Math.random() * 50);
    send(dest, 'n1', { type: 'gossip', now: Date.now(), random: Math.random(), id: randomUUID() });
  }
});
