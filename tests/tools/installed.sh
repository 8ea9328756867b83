#!/usr/bin/env bash
# Installs snowflk, and tries what comes with the command: man pages, completions and the service.
#
# usage: installed.sh BUILD
#   BUILD   where snowflk was built
#
# Exit: 0 pass, 1 fail, 77 zsh or fish is missing.
# shellcheck disable=SC2016  # Other shells expand these words.
set -eu
build=$(readlink -f "${1:?usage: installed.sh BUILD}")
work=$(readlink -f "$(mktemp -d)")
trap 'rm -rf "$work"' EXIT
trap 'echo "line $LINENO fails: $BASH_COMMAND" >&2; exit 1' ERR
cd "$work"
install_to() { cmake --install "$build" --component program --prefix "$1" >/dev/null; }

# A custom prefix gets all files, and reinstalling preserves an edited configuration.
own="$work/own prefix"
install_to 'own prefix'
grep -qF "\"$own/bin/snowflk\" serve --config \"$own/etc/snowflk/node.yml\"" \
  "$own/lib/systemd/system/snowflk.service"
echo edited >"$own/etc/snowflk/node.yml"
install_to "$own"
grep -qx edited "$own/etc/snowflk/node.yml"

DESTDIR=$work install_to /usr
cmp etc/snowflk/node.yml usr/share/doc/snowflk/docs/node.yml
grep -qF -- '--config "/etc/snowflk/node.yml"' usr/lib/systemd/system/snowflk.service
[ -e usr/share/doc/snowflk/scenarios/election/../../docs/scenario.schema.json ]
grep -roP --include='*.md' '\]\(\K[\w./-]+(?=[)#])' usr/share/doc/snowflk |
  while IFS=: read -r page link; do [ -e "${page%/*}/$link" ] || echo "$page: $link"; done |
  diff /dev/null -
export HOME=$work PATH=$work/usr/bin:$PATH
[[ $(snowflk --help) = *"are in $work/usr/share/doc/snowflk."* ]]

# Each command has a man page with all words of its help, apart from the titles.
words() { grep -oE '[[:alnum:]]+' | sort -u; }
missing_from_pages() {  # missing_from_pages snowflk WORD...
  local help name page="$*"
  help=$("$@" --help)
  help=${help//"$work/usr/"/}
  comm -23 <(sed '/^[A-Z].*:$/d; s/^Usage://' <<<"$help" | words) \
    <(sed -E 's/\\(f.|\(..|e)/ /g' "usr/share/man/man1/${page// /-}.1" | words)
  for name in $(sed -n '/^Subcommands:/,/^$/p' <<<"$help" | grep -oP '^  \K\S+' | xargs); do
    missing_from_pages "$@" "$name"
  done
}
diff /dev/null <(missing_from_pages snowflk)
grep -qxF '\fB\-\-seed SEED\fR' usr/share/man/man1/snowflk-sim-run.1
grep -qxF '\fB42\fR' usr/share/man/man1/snowflk.1
[[ $(snowflk help --man etc/snowflk/node.yml 2>&1 || echo $?) = *'Not a directory'*1 ]]
[[ $(snowflk completion csh 2>&1 || echo $?) = *'bash, zsh or fish'*1 ]]

hash zsh fish || exit 77
# Starts the shell $1 on a terminal, runs $2, types $3 and a tab, and prints the completed word.
cat >type.zsh <<'END'
zmodload zsh/zpty
zpty shell TERM=dumb $1
zpty -w shell $2'; snowflk() { echo "<""$*>"; echo "en""ded"; }; echo "rea""dy"'
zpty -r shell seen '*ready*'
zpty -w shell $3$'\t'
zpty -r shell seen '*ended*'
print -r -- ${${${seen##*<}%>*}##* }
END
in_bash() {
  timeout 60 zsh -f type.zsh 'bash --norc' '. usr/share/bash-completion/completions/snowflk' "$1"
}
in_zsh() {
  timeout 60 zsh -f type.zsh 'zsh -f' \
    'fpath=(~/usr/share/zsh/vendor-completions $fpath); autoload compinit; compinit -u' "$1"
}
in_fish() {
  fish --no-config -c 'source usr/share/fish/vendor_completions.d/snowflk.fish
    complete -C $argv[1]' "$1" | head -n 1 | cut -f 1
}
touch story.json
for shell in bash zsh fish; do
  echo "$shell completes"
  [ "$("in_$shell" 'snowflk insp')" = inspect ]
  [ "$("in_$shell" 'snowflk sim campaign rep')" = report ]
  [ "$("in_$shell" 'snowflk sim run --json story.json --leg')" = --legend ]
  [ "$("in_$shell" 'snowflk sim run stor')" = story.json ]
done
