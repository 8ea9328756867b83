#!/usr/bin/env bash
# The properties that the simulator checks, from sim/check/property_table.cpp.
cat <<'TEXT'
# Properties

`snowflk help checks` prints these tables. [CHECKS.md](../test/CHECKS.md) says how a run is judged.

TEXT
"$SNOWFLK" help checks --markdown
