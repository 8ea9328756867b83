#!/usr/bin/env bash
# Checks that the built HTML viewer matches its sources in tools/viewer, and works in a browser.
#
# usage: page.sh SNOWFLK
#
# Exit: 0 pass, 1 fail, 77 node or a browser is missing.
set -eu
program=$(readlink -f "$1")
cd "$(dirname "$(readlink -f "$0")")/../../tools/viewer"
for needed in node npm chromium; do
  command -v "$needed" >/dev/null 2>&1 ||
    { echo "skipped: $needed is missing (tools/setup integration installs it)"; exit 77; }
done
[ -d node_modules ] || npm ci --no-audit --no-fund --loglevel=error
built=$(mktemp)
trap 'rm -f "$built"' EXIT
node build.mjs "$built"
cmp "$built" page.html || { echo "page.html is not up to date: run npm run build"; exit 1; }
# This build of Chromium has no windows and menus, and needs less than half the processor time.
if [ -z "${CHROMIUM:-}" ] && shell=$(command -v chromium-headless-shell); then
  export CHROMIUM=$shell
fi
SNOWFLK=$program node --test test/*.test.mjs
