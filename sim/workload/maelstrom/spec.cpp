#include "sim/workload/maelstrom/spec.hpp"

#include <algorithm>
#include <ranges>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/base/text/printable.hpp"

namespace snowflk::sim::maelstrom {
namespace {

class SingleRead final : public FinalReader {
 public:
  std::optional<Request> next(const Call* last) override {
    return last == nullptr ? std::optional{Request{"read"}} : std::nullopt;
  }
};

}  // namespace

bool is_integer(const Json& value) {
  return value.is_number_unsigned() ? value.get<u64>() <= u64{INT64_MAX}
                                    : value.is_number_integer();
}

const Function* WorkloadSpec::find(std::string_view function) const {
  const auto found = std::ranges::find(functions, function, &Function::name);
  return found == functions.end() ? nullptr : &*found;
}

std::string WorkloadSpec::error_in(const Request& request) const {
  const Function* const function = find(request.function);
  if (function == nullptr) {
    return fmt::format("expected an operation of {} ({}), found '{}'", name,
                       fmt::join(functions | std::views::transform(&Function::name), ", "),
                       printable(request.function, 40));
  }
  if (function->argument.accepts(request.argument)) return {};
  return fmt::format("expected the argument of {} to be {}", function->name,
                     function->argument.description);
}

std::string WorkloadSpec::why_inconclusive(const History& history) const {
  for (const Function& function : functions) {
    const std::vector<Call> calls = calls_of(history, function.name);
    const bool is_optional = calls.empty() && function.name.ends_with("_offsets");
    if (!is_optional && std::ranges::none_of(calls, &Call::is_ok)) {
      return fmt::format("no {} has succeeded", function.name);
    }
  }
  const bool is_counter = name.ends_with("counter");
  if (!is_counter || !final_calls_of(history, "read").empty()) return {};
  return R"(no read with "final?": true has succeeded, so a lost addition would go unnoticed)";
}

std::unique_ptr<FinalReader> make_single_read(const History& /*history*/) {
  return std::make_unique<SingleRead>();
}

Violation repeated_value(const Call& first, const Call& second) {
  return {.property = "workload",
          .kind = ViolationKind::mistake,
          .sentence = fmt::format("a key must get each value only once, but see {}; and {}",
                                  first.text(), second.text())};
}

Violation finding(ViolatedProperty property, std::string_view rule, std::string sentence,
                  const std::vector<Call>& calls, std::string_view blind_spot) {
  Violation violation = violation_of(property, std::move(sentence), rule);
  for (const Call& call : calls) {
    if (std::ranges::count(violation.site.operations, call.id()) != 0) continue;
    violation.site.operations.push_back(call.id());
    violation.details += "  " + call.text() + '\n';
  }
  if (!blind_spot.empty()) {
    violation.details += fmt::format("note: Maelstrom does not check this: {}.\n", blind_spot);
  }
  return violation;
}

}  // namespace snowflk::sim::maelstrom
