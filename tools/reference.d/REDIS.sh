# shellcheck shell=bash
# The rows of kCommands. Their strings are the name, synopsis, group, version and summary.

printf '# Redis commands\n\n| group | command | what it does |\n| --- | --- | --- |\n'
sed -n '/ kCommands = /,/^}/p' core/kv/command_table.cpp | tr -s '\n ' ' ' |
  sed 's/" "//g; s/|/\\|/g' | grep -oP '\{"[^}]+' |
  awk -F '"' '{ printf "| %s | `%s%s` | %s |\n", $6, toupper($2), $4 ? " " $4 : "", $10 }' |
  sort -s -k 2,2
