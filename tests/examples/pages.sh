#!/usr/bin/env bash
# Helpers sourced by the scripts that run the commands in the manual.

# block PAGE LANGUAGE [NUMBER]: prints the document's NUMBERth code block in LANGUAGE (default 1).
block() {
  awk -v language="$2" -v number="${3:-1}" '
    $0 == "```" { inside = 0 }
    inside { print }
    $0 == "```" language && ++count == number { inside = 1 }' "$1"
}

# section PAGE HEADING: prints the text from this second-level heading to the next.
section() { awk -v heading="## $2" '/^## / { inside = $0 == heading } inside' "$1" | grep ''; }

# These keep the output of a command in the file `out`.
fail() { cat out >&2; echo "${0##*/}: $1" >&2; exit 1; }
green() { "$@" >out 2>&1 || fail "$* has failed"; }
red() { ! "$@" >out 2>&1 || fail "$* has passed"; }
# Ignores whitespace, because Catch2 and the manual wrap long lines.
says() { tr -d ' \n' <out | grep -qF -- "${1// /}" || fail "it does not say: $1"; echo "$1"; }
