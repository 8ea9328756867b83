#include "tools/cli/check/check_workload.hpp"

#include <fmt/format.h>

#include "sim/host/base/command_log.hpp"
#include "sim/host/run/verdict.hpp"

namespace snowflk::host::cli {

Exit check_workload(const sim::History& history, sim::maelstrom::TestOptions test, bool json) {
  test.settings.is_recorded = true;
  const sim::maelstrom::Findings findings = test.workload->check(history, test.settings);
  const sim::Violation found = findings.empty() ? sim::Violation{} : findings[0];
  if (found.kind == sim::ViolationKind::mistake) return fail_with(found.sentence);
  Exit exit = static_cast<Exit>(found.kind);
  if (findings.empty()) {
    exit = report_assessment({.inconclusive = test.workload->why_inconclusive(history)});
  } else {
    log_failure({"history", found.property, found.sentence});
  }
  Summary line;
  line.add("verdict", !findings.empty()    ? name_of(found.kind)
                      : exit == Exit::pass ? "pass"
                                           : "inconclusive");
  line.add("workload", test.workload->name).add("operations", history.operations().size());
  if (!findings.empty()) {
    line.add("property", found.property).json().member("rule", found.rule);
    line.json().member("sentence", found.sentence).member("details", found.details);
  }
  log_summary(line.line(false));
  const bool explains = !findings.empty() && !json;
  return print_line((explains ? found.sentence + '\n' + found.details : "") + line.line(json),
                    exit);
}

}  // namespace snowflk::host::cli
