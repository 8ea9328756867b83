// Appended to the code in docs/CLIENTS.md. Increments a counter in a session and prints errors.
import assert from "node:assert";

const first = await lock(`${process.argv[2]}:lock`, "one", 50);
assert((await lock(`${process.argv[2]}:lock`, "other", 50)) > first);
assert.equal(await retry("DELIFEQ", `${process.argv[2]}:lock`, "one"), 0);
// As after a lost reply, the lock is already ours. Waiting for it would outlast the test.
await retry("SET", `${process.argv[2]}:own`, "one", "EX", 3600);
assert((await lock(`${process.argv[2]}:own`, "one", 50)) > first);

// After the first update, the watched key always changes, so no other may commit. Most failovers
// come before a transaction is sent.
(async () => {
  const key = `${process.argv[2]}:watched`;
  const own = await retry("SNOWFLK.SESSION", "OPEN");
  const interfere = async () => {
    await retry("INCR", key);
    await new Promise((wake) => setTimeout(wake, 400));
    return 0;
  };
  assert(await update(key, () => 0, own, 1));
  for (let sequence = 2; ; sequence++) {
    assert(!(await update(key, interfere, own, sequence)), "a transaction has lost its WATCH");
    console.log("aborted");
  }
})();

for (let count = 1; ; count++) {
  const begun = Date.now();
  const words = ["SNOWFLK.CALL", session, count + 1, "INCR", process.argv[2]];
  const reply = await send(...words).catch((error) => {
    console.log("error", error.message);
    return retry(...words);
  });
  assert.equal(reply, count);
  console.log("took", Date.now() - begun);
  await new Promise((wake) => setTimeout(wake, 10));
}
