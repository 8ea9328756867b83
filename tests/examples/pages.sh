#!/usr/bin/env bash
# For the scripts that type what a page of the manual says. They source this file.

# block PAGE LANGUAGE [NUMBER]: the page's first block in this language, or another one.
block() {
  awk -v language="$2" -v number="${3:-1}" '
    $0 == "```" { inside = 0 }
    inside { print }
    $0 == "```" language && ++count == number { inside = 1 }' "$1"
}

# These keep the output of a command in the file `out`.
fail() { cat out >&2; echo "${0##*/}: $1" >&2; exit 1; }
green() { "$@" >out 2>&1 || fail "$* has failed"; }
red() { ! "$@" >out 2>&1 || fail "$* has passed"; }
# Catch2 and the pages break long lines, so spaces do not count.
says() { tr -d ' \n' <out | grep -qF -- "${1// /}" || fail "it does not say: $1"; echo "$1"; }
