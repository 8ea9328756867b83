#!/usr/bin/env bash
# Follows docs/try/TUTORIAL.md in a scratch copy of the tree.
#
# usage: tutorial.sh UNBROKEN PLANTED PLANT [PAGE]
#   UNBROKEN   the snowflk command
#   PLANTED    the same with the mutant B27
#   PLANT      snowflk_plant, for tools/mutants
#   PAGE       the page to follow [docs/try/TUTORIAL.md]
#
# Nothing is compiled. The copy's tools/snowflk is a stand-in: it runs PLANTED if core/ equals the
# original with the mutant applied, runs UNBROKEN if core/ equals the original, and fails otherwise.
#
# The page is read from top to bottom:
#   a block `sh`     Each line is run. It must exit with 0, unless the text before the next command
#                    says "exits with N".
#   a block `text`   The last command has printed these lines, in this order. "..." is any text.
#   a block `diff`   The edit is made in the file that its line +++ names.
#   Open `FILE`      The file exists.
# Any other block is an error, so no command goes untested. The copy must end up unchanged.
#
# Exit: 0 pass, 1 fail.
set -eu
usage='usage: tutorial.sh UNBROKEN PLANTED PLANT [PAGE]'
top=$(cd "$(dirname "$(readlink -f "$0")")/../.." && pwd)
UNBROKEN=$(readlink -f "${1:?$usage}")
PLANTED=$(readlink -f "${2:?$usage}")
PLANT=$(readlink -f "${3:?$usage}")
page=$(readlink -f "${4:-$top/docs/try/TUTORIAL.md}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export UNBROKEN PLANTED PLANT

mkdir -p "$work/original/tools"
cd "$top"
cp -r --parents core real sim scenarios tests/mutants tools/{mutants,mutation} "$work/original"
cd "$work"
cat >original/tools/snowflk <<'STAND_IN'
#!/usr/bin/env bash
tree=$(dirname "$0")/..
has_core_of() { diff -r "$tree/../$1/core" "$tree/core" >/dev/null; }
! has_core_of original || exec "$UNBROKEN" "$@"
! has_core_of planted || exec "$PLANTED" "$@"
echo "core/ is neither the original nor the mutant" >&2
exit 99
STAND_IN
chmod +x original/tools/snowflk
cp -r original planted
planted/tools/mutants --apply B27 >/dev/null
cp -r original tree
cd tree

number=0  # current line number in the document
command=  # the last one that ran
code=0    # its exit code
stated=0  # the exit code that the page states
commands=0
quotes=0
: >"$work/out"

fail() {
  echo "$page:$number: $*" >&2
  [ -z "$command" ] || { echo "The last command was: $command"; cat "$work/out"; } >&2
  exit 1
}

check_exit_code() {
  [ "$code" = "$stated" ] || fail "the last command exits with $code, not with $stated"
}

run() {  # run COMMAND
  check_exit_code
  command=$1 code=0 stated=0
  bash -eu -o pipefail -c "$command" </dev/null >"$work/out" 2>&1 || code=$?
  exec 3<"$work/out"
  commands=$((commands + 1))
}

find_quote() {  # find_quote LINE: reads on in the last command's output
  local pattern printed
  pattern=$(printf '%s\n' "$1" | sed 's/[][\\*?(]/\\&/g; s/\.\.\./*/g')
  quotes=$((quotes + 1))
  while IFS= read -r printed <&3; do
    # shellcheck disable=SC2053  # It is a pattern.
    [[ $printed != $pattern ]] || return 0
  done
  fail "this line is not printed, or not in this order: $1"
}

edit() {  # edit DIFF
  local file before after text
  file=$(sed -n 's/^+++ //p' <<<"$1")
  before=$(sed -n '/^--- /d; s/^[ -]//p' <<<"$1")
  after=$(sed -n '/^+++ /d; s/^[ +]//p' <<<"$1")
  [ -f "$file" ] || fail "there is no file '$file' to edit"
  text=$(<"$file")
  [[ $text == *"$before"* ]] || fail "$file does not have the lines that the edit shows"
  printf '%s\n' "${text/"$before"/"$after"}" >"$file"
}

read_prose() {  # read_prose LINE
  local opens="Open \`([^\`]+)\`"
  [[ $1 != '    '* ]] || fail "an indented block is not tested: make it a block 'sh' or 'text'"
  [[ ! $1 =~ exits\ with\ ([0-9]+) ]] || stated=${BASH_REMATCH[1]}
  [[ ! $1 =~ $opens ]] || [ -s "${BASH_REMATCH[1]}" ] || fail "there is no ${BASH_REMATCH[1]}"
}

exec 3<"$work/out"
block=
while IFS= read -r line; do
  number=$((number + 1))
  case $block:$line in
    :'```sh' | :'```text' | :'```diff') block=${line:3} difference= ;;
    :'```'*) fail "a block must be 'sh', 'text' or 'diff'" ;;
    :*) read_prose "$line" ;;
    diff:'```') edit "$difference"; block= ;;
    sh:'```' | text:'```') block= ;;
    sh:*) run "$line" ;;
    text:*) find_quote "$line" ;;
    diff:*) difference+=$line$'\n' ;;
  esac
done <"$page"
check_exit_code
[ "$commands" != 0 ] || fail "the page has no command"
diff -r ../original . >&2 || fail "the page does not leave the tree as it was"
echo "tutorial: commands=$commands quoted_lines=$quotes"
