#!/usr/bin/env bash
# The keys and verbs of scenarios, from the parser's tables.
cat <<'TEXT'
# Keys of a scenario

`snowflk help scenario` prints these tables. [SCENARIOS.md](../test/SCENARIOS.md) shows their use.
`snowflk help scenario KEY` prints one row or table. A fault whose `_every` is 0s never comes.
The events are those of the [node](../../core/node/api/events.hpp), of
[Raft](../../core/raft/events.hpp) and of the [store](../../core/bitcask/io/events.hpp).

TEXT
"$SNOWFLK" help scenario --markdown
