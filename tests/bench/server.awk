# Prints the figures of server.sh, and draws the writes into the file `plot`.
# A line of input has: server, command, clients, pipeline, rate, p99 in ms, CPU in ns.
function median(table, key, peer,    sorted, i, j, value) {
  for (i = 1; i <= rounds[key]; ++i) {
    value = table[key, i] / (peer == "" ? 1 : table[peer, i])
    for (j = i; j > 1 && sorted[j - 1] > value; --j) sorted[j] = sorted[j - 1]
    sorted[j] = value
  }
  least = sorted[1]
  most = sorted[i - 1]
  return sorted[int(i / 2)]
}
function print_ratio(name, table, key, peer,    middle) {
  middle = median(table, key, peer)
  if (key != peer) printf " %s=%.2f (%.2f-%.2f)", name, middle, least, most
}
function x_of(value) { return 60 + 135 * (log(value) / log(10) - 2) }
function y_of(value) { return 280 - 60 * log(value) / log(10) }
function label(x, y, words, colour) {
  printf "<text x='%d' y='%d' fill='%s'>%s</text>\n", x, y, colour, words > plot
}
function draw(    colours, i, value) {
  print "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 740 390' font-size='12'" > plot
  print " font-family='sans-serif'><rect width='740' height='390' fill='white'/>" > plot
  for (value = 100; value <= 1e6; value *= 10) {
    printf "<path d='M%d 40V340M60 %dH600' stroke='#ddd'/>\n", x_of(value), y_of(value / 1e3) > plot
    label(x_of(value) - 15, 358, value, "black")
    label(20, y_of(value / 1e3) + 4, value / 1e3, "black")
  }
  label(20, 22, "p99 in ms, with 1 client, " clients " clients, and " clients " pipelines",
    "black")
  label(280, 380, "writes a second", "black")
  split("#b22 #27b #171 #a60 #849 #555", colours)
  for (i = 1; i in names; ++i) {
    printf "<polyline points='%s'\n fill='none' stroke='%s' stroke-width='2'/>\n",
      points[names[i]], colours[i] > plot
    label(620, 30 + 20 * i, names[i], colours[i])
  }
  print "</svg>" > plot
}

{
  key = $1 " " $2 " clients=" $3 " pipeline=" $4
  if (!rounds[key]++) keys[++count] = key
  if (!seen[$1]++) names[++servers] = $1
  rate[key, rounds[key]] = $5
  p99[key, rounds[key]] = $6
  cpu[key, rounds[key]] = $7 / 1e3
}

END {
  for (at = 1; at <= count; ++at) {
    key = keys[at]
    split(key, word)
    shape = substr(key, length(word[1]) + 1)
    printf "%-48s per_s=%-7d p99_ms=%-7.2f cpu_us=%-6.1f", key, median(rate, key),
      median(p99, key), median(cpu, key)
    print_ratio("x_redis", rate, key, "redis" shape)
    print_ratio("cpu_x_redis", cpu, key, "redis" shape)
    if (word[2] == "set") {
      if ("etcd_3" in seen) print_ratio("x_etcd", rate, key, "etcd_3" shape)
      points[word[1]] = points[word[1]] x_of(median(rate, key)) "," y_of(median(p99, key)) " "
    }
    if (sub(/^snowflk/, "other", word[1]) && (word[1] in seen)) {
      print_ratio("x_other", rate, key, word[1] shape)
    }
    print ""
  }
  draw()
  print "plot=" plot
}
