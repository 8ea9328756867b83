#!/usr/bin/env bash
# `tools/setup integration` installs each program that a test starts, unless every Debian has it. A
# developer's machine has more programs, so no other test would notice that one is missing.
#
# It scans the commands in test scripts, and the strings that other tests execute. The `readme` step
# of .ci/run also catches indirect dependencies.
#
# usage: programs.sh
#
# Exit: 0 pass, 1 fail, 77 this machine has no dpkg.
set -eu
export LC_ALL=C PATH=$PATH:/usr/sbin
hash dpkg-query || exit 77
cd "$(dirname "$(readlink -f "$0")")/../.."

name='(/usr/bin/)?\K[a-z][\w+.-]*'
started_by_script() {  # started_by_script FILE
  local before='^|[|;&({!]|\b(if|then|do|else|until|while|exec|xargs|soon|red|green|hash)\s'
  local functions
  functions=$(grep -ohP '^\w+(?=\(\))' "$1" tests/examples/pages.sh)
  sed -E 's/(^| )# .*//' "$1" | grep -oP "($before)\s*(\w+=\S* +)*$name(?= [^=]|$)" |
    grep -vxF "$functions" || true
}
started_by_code() {
  local call='(system|popen|need|run_program|Process::start|spawn\w*|execFile\w*)\('
  grep -rhzoP --include='*.[ch]pp' --include='*.mjs' --exclude-dir=node_modules \
    "\b$call(scratch_?,)?[\s({]*[\"']$name" tests tools/viewer/test | tr '\0' '\n'
}

# Prints the programs of standard input that this machine has, but GROUP would not install.
not_installed_by() {  # not_installed_by GROUP
  local listed known program
  listed=$(tools/setup --list "$1")
  # shellcheck disable=SC2016  # These are fields of dpkg-query.
  known=$({ dpkg-query -Wf '${Package} ${Priority}\n' | grep ' required$'; echo "$listed"; } |
    cut -d ' ' -f 1 | xargs dpkg-query -L 2>/dev/null | sed -n 's|.*/s\?bin/||p')
  known+=$'\n'$(awk '{ sub(".*/", "", $2); print $2 }' <<<"$listed")
  known+=$'\nawk\nnpx'  # These are links to mawk and into npm.
  sort -u | grep -vxF "$known" | while read -r program; do
    [ "$(type -t "$program")" != file ] || echo "tools/setup $1 does not install $program"
  done
}

# The scripts of the suite. TLC needs files that no package has, and Slurm is for the long suite.
findings=$({
  started_by_code
  grep -oP '\w+\.sh\b' tests/CMakeLists.txt | grep -vxE 'tlc.sh|slurm_campaign.sh' | sort -u |
    while read -r script; do started_by_script "$(echo tests/*/"$script")"; done
} | not_installed_by integration
started_by_script tests/tools/campaign/slurm_campaign.sh | not_installed_by long)
[ -z "$findings" ] || { echo "$findings"; exit 1; }

# Negative control: the smaller `build` package group must be reported as insufficient.
started_by_script tests/clients/everyday.sh | not_installed_by build | grep -q 'redis-server$'
