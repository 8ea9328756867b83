# shellcheck shell=bash
# Each struct with a kFrameKind: its comment, and its fields in the order of SNOWFLK_FIELDS.

printf '# Messages between peers\n\n| kind | name | since minor | fields | meaning |\n'
echo '| --- | --- | --- | --- | --- |'
sed -zE 's/(SNOWFLK_FIELDS[^;\n]*)\n/\1/g' core/raft/messages.hpp core/wire/*.hpp | awk '
  function value(  text) {
    text = $6
    gsub(/[";]/, "", text)
    return text in constant ? constant[text] : text
  }
  $1 == "///" { $1 = ""; comment = comment $0; next }
  $2 == "constexpr" && $5 == "=" { text = value(); constant[$4] = text }
  $1 == "struct" { meaning = comment; constant["kFrameKind"] = constant["kSince"] = "" }
  /^  [A-Za-z0-9]+ [a-z_]+[ {;]/ {
    name = $2
    sub(/[{;].*/, "", name)
    if (match($0, /\/\/ /)) comment = comment substr($0, RSTART + 2)
    field[name] = "`" name " " $1 "`" (comment ? ":" comment : "")
  }
  /SNOWFLK_FIELDS/ && constant["kFrameKind"] {
    gsub(/[,);]/, "")
    printf "| %s | `%s` | %s | ", constant["kFrameKind"], constant["kName"], constant["kSince"]
    for (i = 2; i <= NF; i++) printf "%s%s", field[$i], i < NF ? "<br>" : " |" meaning " |\n"
  }
  { comment = "" }' | sort -n -k 2,2
