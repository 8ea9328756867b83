// connect-redis and keyv write at one node, and read at the others.
//
// usage: node stores.mjs HOST:PORT HOST:PORT HOST:PORT
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

import { createKeyv } from "@keyv/redis";
import { RedisStore } from "connect-redis";
import { createClient } from "redis";

const urls = process.argv.slice(2).map((address) => `redis://${address}`);
async function expires(read) {
  for (let tries = 0; await read(); ++tries) {
    assert(tries < 100, "it has not expired");
    await sleep(100);
  }
}

const clients = await Promise.all(urls.map((url) => createClient({ url }).connect()));
const sessions = clients.map((client) => new RedisStore({ client }));
for (let id = 0; id < 300; ++id) await sessions[0].set(`id${id}`, { cookie: {}, user: id });
assert.equal((await sessions[1].get("id7")).user, 7);
await sessions[1].touch("id7", { cookie: { expires: new Date(Date.now() + 900) } });
await expires(() => sessions[2].get("id7"));
assert.equal(await sessions[0].length(), 299);

const caches = urls.map((url) => createKeyv(url, { namespace: "cache", throwOnErrors: true }));
assert(await caches[0].set("brief", 1, 200));
await caches[1].setMany([{ key: "a", value: 1, ttl: 600000 }, { key: "b", value: 2 }]);
assert.deepEqual(await caches[2].getMany(["a", "b"]), [1, 2]);
await expires(async () => (await clients[2].keys("*brief")).length);
await caches[0].clear();
assert.equal(await caches[1].has("a"), false);

assert.equal((await sessions[2].all()).length, 299);
await sessions[2].clear();
assert.equal(await sessions[1].length(), 0);
console.log("connect-redis and keyv work");
process.exit(0);
