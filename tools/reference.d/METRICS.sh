# shellcheck shell=bash disable=SC2016  # The backticks are those of Markdown.
# The name and the help text of each metric.

printf '# Metrics\n\n| metric | meaning |\n| --- | --- |\n'
tr -s '\n ' ' ' <real/watch/metrics.cpp | sed 's/" "//g' |
  grep -oP '"(snowflk|process)_\w+", "[^"]+"' | sed -E 's/"(.*)", "(.*)"/| `\1` | \2 |/'
