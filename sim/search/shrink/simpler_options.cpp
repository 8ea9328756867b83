#include "sim/search/shrink/simpler_options.hpp"

#include <type_traits>
#include <utility>
#include <vector>

#include "sim/base/system.hpp"
#include "sim/scenario/run/fault_report.hpp"

namespace snowflk::sim::search {
namespace {

/// Resets the clock options but keeps `synchronized`, since clearing it would add clock error.
void reset_clocks(WorldOptions& options) {
  const bool synchronized = options.clock.synchronized;
  options.clock = ClockOptions{};
  options.clock.synchronized = synchronized;
}

/// A scenario with a server's settings needs no "node" key. A user's node may have the short
/// timeouts as constants.
void use_server_settings(WorldOptions& options) {
  if (options.user_code != nullptr) return;
  options.node = scenario::default_node_settings();
  options.node.bootstraps = false;
}

/// Adds a group's fault options in reverse order. The newest fault classes produce the least
/// readable schedules, so they are disabled first.
template <class Group>
void add_fields(Group WorldOptions::* group, std::vector<FaultSource>& sources) {
  const auto first = std::ssize(sources);
  const auto add = [&]<class Member>(const Field<Group, Member>& field) {
    if (!scenario::enables_faults<Member>(field.name)) return;
    const auto reset = [group, member = field.member](WorldOptions& options) {
      options.*group.*member = Group{}.*member;
    };
    sources.insert(sources.begin() + first, FaultSource{scenario::fault_name(field.name), reset});
  };
  apply_to_fields<Group>([&](const auto&... field) { (add(field), ...); });
}

std::vector<FaultSource> all_fault_sources() {
  std::vector<FaultSource> sources;
  sources.push_back({"crash_probe_budget",
                     [](WorldOptions& options) { options.node.crash_probe_budget_ppm = 0; }});
  sources.push_back({"connection_probe",
                     [](WorldOptions& options) { options.node.runs_connection_probe = false; }});
  // Disk options go first: a schedule that depends on a full disk needs long values.
  add_fields(&WorldOptions::disk, sources);
  add_fields(&WorldOptions::faults, sources);
  sources.push_back({"network", [](WorldOptions& options) { options.network = NetworkOptions{}; }});
  add_fields(&WorldOptions::network, sources);
  sources.push_back({"node", [](WorldOptions& options) { options.node = NodeSettings{}; }});
  sources.push_back({"timeouts", use_server_settings});
  sources.push_back({"drift", reset_clocks});
  return sources;
}

template <class T>
bool fields_equal(const T& a, const T& b) {
  if constexpr (Described<T>) {
    return apply_to_fields<T>([&](const auto&... fields) {
      return (fields_equal(a.*fields.member, b.*fields.member) && ...);
    });
  } else {
    return a == b;
  }
}

}  // namespace

std::span<const FaultSource> fault_sources() {
  static const std::vector<FaultSource> kAll = all_fault_sources();
  return kAll;
}

std::optional<WorldOptions> without(const WorldOptions& options, const FaultSource& source) {
  WorldOptions reduced = options;
  source.disable_in(reduced);
  if (fields_equal(reduced, options)) return std::nullopt;
  return reduced;
}

WorldOptions simpler_options(const scenario::Scenario& scenario, const WorldOptions& options,
                             const Failure& failure, SearchContext& context) {
  context.pass = "fewer faults";
  WorldOptions best = options;
  const std::span<const FaultSource> sources = fault_sources();
  for (std::size_t next = 0; next < sources.size();) {
    std::vector<std::size_t> enabled_source_indexes;  // indexes into `sources`
    std::vector<WorldOptions> candidate_options;
    for (std::size_t at = next; at < sources.size(); ++at) {
      if (auto reduced = without(best, sources[at])) {
        enabled_source_indexes.push_back(at);
        candidate_options.push_back(*std::move(reduced));
      }
    }
    const auto make_candidate = [&](u64 index) {
      return RecordedRun{.scenario = scenario, .options = candidate_options[index]};
    };
    const auto found =
        first_reproducing_candidate(failure, candidate_options.size(), make_candidate, context);
    if (!found) break;
    best = candidate_options[found->index];
    next = enabled_source_indexes[found->index] + 1;
  }
  return best;
}

}  // namespace snowflk::sim::search
