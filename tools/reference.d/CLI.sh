# shellcheck shell=bash disable=SC2016  # The backticks are those of Markdown.
# The help of each command, as the program prints it.

describe() {  # describe WORD...: a command, and all below it
  local help name
  help=$("$SNOWFLK" help "$@")
  printf '\n## %s\n\n```text\n%s\n```\n' "snowflk${1:+ $*}" "$help"
  for name in $(subcommands <<<"$help"); do describe "$@" "$name"; done
}

subcommands() { sed -nE '/^Subcommands:/,/^$/s/^  ([^ ]+).*/\1/p'; }

printf '# Commands and options\n\n## Exit codes\n\n| code | meaning |\n| --- | --- |\n'
"$SNOWFLK" help | sed -nE '/^Exit codes:/,$s/^ +([0-9]+) +(.*)/| \1 | \2 |/p'
describe | sed 's/ *$//'
