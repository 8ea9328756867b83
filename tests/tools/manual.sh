#!/usr/bin/env bash
# Checks that the manual's tables match the code exactly, and that its links resolve. The tables of
# scenario commands are generated from the parser, so they need no check here.
#
# usage: manual.sh SNOWFLK
#
# Exit: 0 pass, 1 fail.
# shellcheck disable=SC2016  # The backticks in patterns are those of Markdown.
set -u
export LC_ALL=C
snowflk=$(readlink -f "${1:?usage: manual.sh SNOWFLK}")
cd "$(dirname "$(readlink -f "$0")")/../.." || exit 1

compare() {  # compare PAGE WHAT DOCUMENTED REAL: the last two have a name on each line
  [ -n "$4" ] || echo "$1: this test finds no $2 in the code"
  comm -13 <(sort -u <<<"$3") <(sort -u <<<"$4") | sed "s|^|$1 lacks the $2 |"
  comm -23 <(sort -u <<<"$3") <(sort -u <<<"$4") | sed "s|^|$1: the code has no $2 |"
}

column() {  # column PAGE HEAD N: column N of each table whose first line begins with HEAD
  awk -F '|' -v head="$2" -v n="$3" '
    !/^\|/ { inside = 0 }
    inside { print $(n + 1) }
    index($0, head) == 1 { inside = 1 }' "$1"
}

quoted() { grep -oP '`[^`]+`' | tr -d '`'; }

# Patterns for the ways in which checkers name a property. A new way needs a pattern here, and a new
# property needs a row in sim/base/properties.hpp.
reported_properties() {
  local before='(property|MismatchProperty) =|ViolationKind::\w+,'
  before+='|(efficiency_violation|make_step_violation|snapshot_rule_violation)\(\s*view,'
  before+='|wrong_at\(now\(\),|\b(finding|wrong|lease_violation|violation_of)\('
  {
    grep -rhzoP "($before)\s*\K\"\w+\"|\"\w+\"(?=,\s*ViolationKind::)" sim tools/cli
    grep -rhzoP '(?s)\n\S+ property_of\([^;{]*\{.*?\n\}' sim tools/cli
  } | grep -aoP '"\K\w+(?=")'
}

properties() {
  local page=docs/reference/PROPERTIES.md
  compare $page property "$(column $page '| property |' 1 | quoted)" "$(reported_properties)"
}

commands_below() {  # commands_below WORD...: those that have no subcommands themselves
  local name names
  names=$("$snowflk" "$@" --help | sed -n '/^Subcommands:/,/^$/p' | grep -oP '^  \K\S+')
  [ -n "$names" ] || echo "$*"
  for name in $names; do commands_below "$@" "$name"; done
}

subcommands() {
  local page=docs/reference/CLI.md
  commands_below | grep -vxFf <(sed -n 's/^## snowflk //p' $page) |
    sed "s|^|$page lacks the subcommand |"
}

redis_commands() {
  local page=docs/reference/REDIS.md
  compare $page command "$(column $page '| group | command |' 2 | grep -oP '`\K[A-Z._]+')" \
    "$(sed -n '/ kCommands = /,/^}/p' core/kv/command_table.cpp | grep -oP '^ +\{"\K[^"]+' |
      tr '[:lower:]' '[:upper:]')"
}

# tests/real/config/config_test.cpp compares the defaults and the meanings.
settings() {
  local page=docs/reference/SETTINGS.md
  compare $page setting "$(column $page '| key | default |' 1 | quoted)" \
    "$("$snowflk" serve --help | grep -oP '\[SNOWFLK_\K\w+' | tr '[:upper:]' '[:lower:]')"
}

metrics() {
  local page=docs/reference/METRICS.md
  compare $page metric "$(column $page '| metric |' 1 | quoted)" \
    "$(grep -oP '"\K(snowflk|process)_\w+' real/watch/metrics.cpp)"
  grep -oP 'snowflk_\w+' docs/run/alerts.yml | sed 's/_bucket$//' | grep -vxFf <(quoted <$page) |
    sed 's/^/an alert uses the unknown metric /'
  page=docs/OPERATIONS.md
  compare $page alert "$(column $page '| alert |' 1 | quoted)" \
    "$(grep -oP 'alert: \K\w+' docs/run/alerts.yml)"
}

prose() { awk '/^ *```/ { code = !code; next } !code' "$1"; }  # prose PAGE

anchors() {  # anchors PAGE: as GitHub makes them from the headings
  prose "$1" | sed -nE 's/^#+ +//; T; s/\]\([^)]*\)//g; s/[^[:alnum:] _-]//g; s/ /-/g; s/.*/\L&/p' |
    awk '{ print $0 (seen[$0] ? "-" seen[$0] : ""); seen[$0]++ }'
}

resolves() {  # resolves FILE[#ANCHOR]
  local file=${1%%#*}
  [ -e "$file" ] || return 1
  [[ $1 != *.md#* ]] || anchors "$file" | grep -qxF -- "${1#*#}"
}

links() {
  local page link target
  find README.md CHANGELOG.md docs tests/mutants -name '*.md' | while read -r page; do
    prose "$page" | sed 's/`[^`]*`//g' | grep -oP '\]\(\K[^) ]+|\b(src|srcset|href)="\K[^"]+' |
      grep -vE '^[a-z]+:' | sort -u | while read -r link; do
      target=$(dirname "$page")/$link
      [[ $link != '#'* ]] || target=$page$link
      resolves "$target" || echo "$page: the link $link leads nowhere"
    done
  done
}

# A decision record may be cited by number alone. The excluded corpus holds test data.
named_paths() {
  local file path
  grep -roIP '(?<![\w/-])(\.\./)*\Kdocs/[\w./#-]*\w' --exclude-dir=node_modules \
    --exclude-dir=corpus \
    .ci cmake core docs examples real scenarios sim tests tools CMakeLists.txt README.md |
    sort -u | while IFS=: read -r file path; do
    resolves "$path" || compgen -G "$path-*.md" >/dev/null ||
      echo "$file names $path, which does not exist"
  done
}

reference() { tools/reference --binary "$snowflk" --check || echo "docs/reference is not current"; }

findings=$({
  properties; subcommands; redis_commands; settings; metrics; links; named_paths
  reference
} 2>&1)
[ -z "$findings" ] || { echo "$findings"; exit 1; }
echo "the manual agrees with the code"
