#!/usr/bin/env bash
# The mutants, from the heads of their files.
cat <<'TEXT'
# Mutants

Each row is a file of `tests/mutants`. [BUGS.md](../change/BUGS.md) explains them.

| mutant | the rule that it breaks | what is lost |
| --- | --- | --- |
TEXT
cd tests/mutants || exit
# shellcheck disable=SC2016  # The dollars are those of awk.
printf '%s\n' *.mutant | sort -V | xargs awk '
  sub(/^rule: /, "") { rule = $0 }
  sub(/^property: /, "") { property = $0 }
  /^find:/ {
    name = FILENAME
    sub(/\.mutant$/, "", name)
    print "| " name " | " rule " | " property " |"
    nextfile
  }'
