# Prints the skipped tests and the totals, from the output of ctest and its LastTest.log. The latter
# calls a skipped test passed. Counts the test cases of each Catch2 program; any other program
# counts as one test. `red` is 1 if ctest has failed.
FNR == NR {
  if ($NF == "(Skipped)") is_skipped[$3] = 1
  next
}
/^[0-9]+\/[0-9]+ Testing: / { name = $3; passed = 1; failed = 0 }
/^All tests passed \(/ { sub(/.* in /, ""); passed = $1 }
/^test cases: / {
  passed = 0
  count = split($0, part, "|")
  for (i = 2; i <= count; i++) {
    if (part[i] ~ /passed/) passed = part[i] + 0; else failed += part[i]
  }
}
/^<end of output>$/ && name in is_skipped {
  print "skipped " name ": " previous_line
  all_skipped += 1
  passed = 0
}
/^Test (Passed\.|Pass Reason:)$/ { all_passed += passed }
/^Test (Failed\.|Fail Reason:)$/ {
  if (failed == 0) { failed = 1; passed = 0 }  # It exited before printing its counts.
  all_passed += passed
  all_failed += failed
}
{ previous_line = $0 }
END {
  if (red && !all_failed) all_failed = 1
  printf "%d passed, %d failed, %d skipped\n", all_passed, all_failed, all_skipped
}
