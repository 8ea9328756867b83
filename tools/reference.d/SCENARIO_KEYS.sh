#!/usr/bin/env bash
# The keys and verbs of scenarios, from the parser's tables.
cat <<'TEXT'
# Keys of a scenario

`snowflk help scenario` prints these tables. [SCENARIOS.md](../test/SCENARIOS.md) shows their use.

TEXT
"$SNOWFLK" help scenario --markdown
