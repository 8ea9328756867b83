#!/usr/bin/env bash
# Runs a campaign with GNU parallel, on this machine or on those of a list.
#
#   tools/campaign/parallel.sh 8                     8 shards, one by one, of seeds 1..1000000
#   HOSTS=FILE tools/campaign/parallel.sh 100 ARGS   on each machine of the file, through ssh
#
# ARGS are a scenario and options, as `snowflk sim campaign run` takes them. Variables:
#   SNOWFLK   the command to run, with the same path on all machines [snowflk]
#   OUT       a directory that all machines share [campaigns]
#   JOBS      how many shards a machine runs at once [1, because a shard uses every core]
#
# The same command resumes a campaign that was stopped. Exit: that of `campaign merge`; but if some
# shards could not be run and no failure was found, 1 for wrong usage, else 2.
set -u
stop() { echo "parallel.sh: $2" >&2; exit "$1"; }
[[ ${1:-} =~ ^[1-9][0-9]{0,4}$ ]] || stop 1 "usage: parallel.sh SHARDS [ARGS...], of 1 to 99999"
shards=$1; shift
snowflk=${SNOWFLK:-snowflk} out=${OUT:-campaigns}
for each in parallel "$snowflk"; do
  command -v "$each" >/dev/null || stop 2 "there is no command $each"
done
mkdir -p "$out" || exit 2
run=("$snowflk" sim campaign run --out "$out" "$@")
campaign=$("${run[@]}" --shard "0/$shards" --print-directory) || exit # the command has printed why
jobs=$(mktemp) && trap 'rm -f "$jobs"' EXIT || exit 2
hosts=(--sshlogin :)
[ -z "${HOSTS:-}" ] || hosts=(--sshloginfile "$HOSTS" --workdir "$PWD")
# A shard that is stopped has a minute to save its progress. The exit code comes from merge below.
seq 0 $((shards - 1)) |
  parallel --quote "${hosts[@]}" --jobs "${JOBS:-1}" --line-buffer --termseq TERM,60000,KILL \
    --joblog "$jobs" "${run[@]}" --shard "{}/$shards" >&2
# Column 2 is the machine, 7 the exit code: 255 if ssh failed, 127 if the command is missing.
lost=$(awk -F '\t' 'NR > 1 && $7 !~ /^(0|8|42)$/ {print $2 ": " $7}' "$jobs" | sort -u | paste -sd,)
why=2; [[ ! $lost =~ ': 1'(,|$) ]] || why=1
[ -d "$campaign" ] || stop $why "nothing is in $campaign; exit codes by host: ${lost:-nothing}"
parts=("$campaign"/shard-*-of-"$(printf %05d "$shards")")
"$snowflk" sim campaign merge "${parts[@]}" --into "$out/merged.ndjson"; code=$?
"$snowflk" sim campaign report "${parts[@]}" --into "$out/report.html" >&2
[ -z "$lost" ] || [ $code = 42 ] || stop $why "some shards could not be run: $lost"
exit $code
