# shellcheck shell=bash disable=SC2016  # The backticks are those of Markdown.
# The settings in the help of `serve`. Each reads "--flag VALUE meaning [default] [VARIABLE]".

printf '# Settings of a server\n\n| key | default | what it is |\n| --- | --- | --- |\n'
"$SNOWFLK" help serve | sed -zE 's/\n {3,}/ /g' |
  sed -nE 's/^  --[^ ]+ [^ ]+ +([^[]+)( \[(.*)\])? \[SNOWFLK_(\w+)\]$/| `\L\4\E` | `\3` | \1 |/p' |
  sed 's/``//'
