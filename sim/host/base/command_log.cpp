#include "sim/host/base/command_log.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/base/text/printable.hpp"
#include "sim/host/base/html.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/parse.hpp"

namespace snowflk::host {
namespace {

constexpr std::size_t kLoggedFailuresMax = 1000;

/// XML allows neither control characters, nor invalid UTF-8, nor U+FFFE and U+FFFF.
std::string escape_xml(std::string_view text) {
  std::string escaped;
  while (!text.empty()) {
    escaped += escape_html(sim::printable(take_line(text), SIZE_MAX));
    if (!text.empty()) escaped += '\n';
  }
  for (const std::string_view forbidden_character : {"\xef\xbf\xbe", "\xef\xbf\xbf"}) {
    for (auto at = escaped.find(forbidden_character); at != std::string::npos;
         at = escaped.find(forbidden_character, at)) {
      escaped.replace(at, forbidden_character.size(), "\xef\xbf\xbd");
    }
  }
  return escaped;
}

std::string junit_failure_element(std::string_view tag, std::string_view type,
                                  std::string_view text) {
  return fmt::format(R"(<{0} type="{1}" message="{2}">{3}</{0}>)", tag, escape_xml(type),
                     escape_xml(text.substr(0, text.find('\n'))), escape_xml(text));
}

}  // namespace

void warn(const std::string& message) {
  print_error("warning: " + message);
  if (CommandLog* log = CurrentCommandLog::value()) log->warnings.push_back(message);
}

void report_inconclusive(const std::string& reason) {
  print_error("inconclusive: " + reason);
  if (CommandLog* log = CurrentCommandLog::value()) log->inconclusive = reason;
}

bool is_strict() {
  const CommandLog* log = CurrentCommandLog::value();
  return log == nullptr || log->is_strict;
}

bool has_unaccepted_warning() {
  const CommandLog* log = CurrentCommandLog::value();
  return log != nullptr && log->is_strict && !log->warnings.empty();
}

void log_failure(CommandLog::Failure failure) {
  CommandLog* log = CurrentCommandLog::value();
  if (log == nullptr || log->failures.size() == kLoggedFailuresMax) return;
  log->failures.push_back(std::move(failure));
}

void log_summary(const std::string& line) {
  if (CommandLog* log = CurrentCommandLog::value()) log->summary = line;
}

std::string junit_report(const CommandLog& log, std::string_view command, Exit exit,
                         u64 elapsed_ms) {
  std::string cases;
  const auto add_case = [&](std::string_view name, const std::string& problem) {
    cases += fmt::format("<testcase classname=\"{}\" name=\"{}\">{}</testcase>\n",
                         escape_xml(command), escape_xml(name), problem);
  };
  for (const auto& [name, property, text] : log.failures) {
    add_case(name, junit_failure_element("failure", property, text));
  }
  const bool is_error = log.failures.empty() && exit != Exit::pass;
  if (is_error && !log.inconclusive.empty()) {
    add_case("verdict", junit_failure_element("error", "inconclusive", log.inconclusive));
  } else if (is_error) {
    add_case("verdict",
             junit_failure_element("error", fmt::format("exit {}", static_cast<int>(exit)),
                                   log.last_error.empty() ? exit_code_description(exit)
                                                          : std::string_view{log.last_error}));
  } else if (log.failures.empty()) {
    add_case("verdict", "");
  }
  return fmt::format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"snowflk\">\n"
      "<testsuite name=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"{}\" time=\"{}.{:03}\">\n"
      "{}<system-out>{}</system-out>\n<system-err>{}</system-err>\n</testsuite>\n</testsuites>\n",
      escape_xml(command), std::max<std::size_t>(log.failures.size(), 1), log.failures.size(),
      is_error ? 1 : 0, elapsed_ms / 1000, elapsed_ms % 1000, cases, escape_xml(log.summary),
      escape_xml(fmt::format("{}", fmt::join(log.warnings, "\n"))));
}

}  // namespace snowflk::host
