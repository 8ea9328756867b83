// Adds the events of one of Maelstrom's workloads to a history, as Jepsen and Maelstrom write them.
#pragma once

#include <expected>
#include <map>

#include "sim/checkers/history/read/edn.hpp"
#include "sim/workload/maelstrom/spec.hpp"

namespace snowflk::sim {

/// Keywords become strings, and so do the keys of maps.
nlohmann::json json_of(const Edn& edn);

class WorkloadEvents {
 public:
  explicit WorkloadEvents(const maelstrom::WorkloadSpec& workload) : workload_(&workload) {}

  /// `ordinal` serves as the time of an event that has none. Returns an error message if the event
  /// is malformed.
  std::expected<void, std::string> add(const nlohmann::json& event, u64 ordinal, History& history);

 private:
  using Json = nlohmann::json;
  struct Process {
    u64 number = 0;
    std::optional<OperationId> pending{};
    /// For kafka: the next offset of each key that it polls, or null if that is unknown.
    Json positions = Json::object();
  };

  std::expected<void, std::string> invoke(const Json& event, const std::string& function,
                                          Process& process, Instant at, History& history) const;
  std::expected<void, std::string> complete(const Json& event, Process& process, Instant at,
                                            History& history) const;

  const maelstrom::WorkloadSpec* workload_;
  std::map<Json, Process> processes_;
};

}  // namespace snowflk::sim
