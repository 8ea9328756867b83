// Appended to the code in docs/CLIENTS.md. Increments a counter in a session and prints errors.
import assert from "node:assert";

const first = await lock(`${process.argv[2]}:lock`, "one", 50);
assert((await lock(`${process.argv[2]}:lock`, "other", 50)) > first);
assert.equal(await retry("DELIFEQ", `${process.argv[2]}:lock`, "one"), 0);

// The watched key always changes, so no EXEC may commit. Most failovers come before an EXEC.
async function transact(key) {
  const own = await forWatch();
  try {
    await own.watch(key);
    await retry("INCR", key);
    await new Promise((wake) => setTimeout(wake, 400));
    return await own.multi().set(key, 0).exec();
  } finally {
    await own.disconnect();
  }
}
(async () => {
  for (;;) {
    const reply = await transact(`${process.argv[2]}:watched`).catch((error) =>
      /watched keys/.test(error.message) ? null : new Promise((wake) => setTimeout(wake, 100)),
    );
    assert(!reply, "a transaction has lost its WATCH");
    if (reply === null) console.log("aborted");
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
