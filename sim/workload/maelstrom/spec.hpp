// What defines one of Maelstrom's workloads: its messages, a generator and a checker.
#pragma once

#include <memory>
#include <optional>

#include "sim/base/cloned.hpp"
#include "sim/base/properties.hpp"
#include "sim/base/random.hpp"
#include "sim/workload/maelstrom/calls.hpp"

namespace snowflk::sim::maelstrom {

/// The options of Maelstrom that concern generators and checkers, with its defaults.
struct WorkloadSettings {
  u32 key_count = 10;
  u32 max_txn_length = 4;
  u32 max_writes_per_key = 16;
  std::vector<std::string> consistency_models{"strict-serializable"};
  /// The history comes from a file, and ends after the system had time to settle.
  bool is_recorded = false;
};

/// What a JSON value must look like.
struct Shape {
  bool (*accepts)(const Json&);
  std::string_view description;
};
bool is_integer(const Json& value);
inline constexpr Shape kNoValue{[](const Json& value) { return value.is_null(); }, "absent"};
inline constexpr Shape kAnyValue{[](const Json& value) { return !value.is_discarded(); }, "JSON"};
inline constexpr Shape kInteger{is_integer, "an integer"};

/// One kind of request. Its name is also the type of its message.
struct Function {
  std::string_view name;
  std::string_view argument_field;  // If empty, the argument is an object with the fields, or null.
  Shape argument;
  std::string_view result_field;  // empty if the reply has no result
  Shape result;
};

class Generator : public Polymorphic {
 public:
  [[nodiscard]] virtual std::unique_ptr<Generator> clone() const = 0;
  virtual Request next(u32 client, Prng& prng) = 0;
  /// Called for each successful request.
  virtual void answered(u32 /*client*/, const Call& /*call*/) {}
};

/// Reads the final state of one node, one request after the other.
class FinalReader : public Polymorphic {
 public:
  /// `last` is the answer to the previous request, or null at first. Returns nullopt at the end.
  virtual std::optional<Request> next(const Call* last) = 0;
};

/// At most one violation of each property. The first one is the most telling.
using Findings = std::vector<Violation>;

struct WorkloadSpec {
  std::string_view name;
  std::span<const Function> functions;
  std::unique_ptr<Generator> (*make_generator)(const WorkloadSettings&);
  /// REQUIRES: all arguments and results have the shapes of their functions.
  Findings (*check)(const History&, const WorkloadSettings&);
  std::unique_ptr<FinalReader> (*make_final_reader)(const History&) = nullptr;
  /// If not, final reads would be retried until they are current, so the services give no stale
  /// answers to them.
  bool reads_final_state_once = true;
  bool has_definite_errors = true;

  [[nodiscard]] const Function* find(std::string_view function) const;
  /// An error message unless this workload has such a request; otherwise empty.
  [[nodiscard]] std::string error_in(const Request& request) const;
  /// Those of the first finding.
  [[nodiscard]] std::vector<OperationId> wrong_operations(const History& history,
                                                          const WorkloadSettings& settings) const {
    const Findings findings = check(history, settings);
    return findings.empty() ? std::vector<OperationId>{} : findings[0].site.operations;
  }
  /// Why it means little if a history passes; empty if there is no such reason.
  [[nodiscard]] std::string why_inconclusive(const History& history) const;
};

/// For a workload whose final state is the answer to one `read`.
std::unique_ptr<FinalReader> make_single_read(const History& history);

/// Two calls write the same value, so that a read cannot be traced to one. There is no verdict.
Violation repeated_value(const Call& first, const Call& second);
/// A violation whose details list `calls`. `blind_spot`, if any, says why Maelstrom accepts it.
Violation finding(ViolatedProperty property, std::string_view rule, std::string sentence,
                  const std::vector<Call>& calls, std::string_view blind_spot = {});

}  // namespace snowflk::sim::maelstrom
