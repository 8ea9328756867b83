// unique-ids: no two requests get the same id.
#include <map>

#include <fmt/format.h>

#include "sim/base/text/exact_json.hpp"
#include "sim/workload/maelstrom/workloads.hpp"

namespace snowflk::sim::maelstrom {
namespace {

class IdGenerator final : public Generator {
 public:
  [[nodiscard]] std::unique_ptr<Generator> clone() const override {
    return std::make_unique<IdGenerator>();
  }
  Request next(u32 /*client*/, Prng& /*prng*/) override { return {"generate"}; }
};

Findings check_ids(const History& history, const WorkloadSettings& /*settings*/) {
  std::map<std::string, Call> first_calls;
  for (const Call& call : calls_of(history)) {
    if (!call.is_ok()) continue;
    const auto [first, is_new] = first_calls.emplace(dump_exact_json(call.result()), call);
    if (is_new) continue;
    return {finding("unique_ids", "",
                    fmt::format("two requests get the id {}", shown(call.result())),
                    {first->second, call})};
  }
  return {};
}

constexpr std::array kIdFunctions{Function{"generate", "", kNoValue, "id", kAnyValue}};

}  // namespace

const WorkloadSpec kUniqueIds{
    .name = "unique-ids",
    .functions = kIdFunctions,
    .make_generator = [](const WorkloadSettings&) { return IdGenerator{}.clone(); },
    .check = check_ids};

}  // namespace snowflk::sim::maelstrom
