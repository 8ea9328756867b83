// What the checkers of lists and registers share: the transactions, who has written what, and the
// dependencies found so far. A key gets each value at most once, so a read names its writer.
#pragma once

#include <map>

#include "sim/workload/maelstrom/spec.hpp"
#include "sim/workload/maelstrom/transactions/graph.hpp"
#include "sim/workload/maelstrom/transactions/models.hpp"

namespace snowflk::sim::maelstrom {

struct TxnAccess {
  u32 key = 0;
  bool is_write = false;
  std::vector<i64> values;  // one if written; none if a read finds nothing
};

/// Only a successful transaction has its reads.
struct Transaction {
  Call call;
  std::vector<TxnAccess> accesses;
};

struct TxnWrite {
  u32 transaction = 0;
  bool is_intermediate = false;  // Its transaction writes the key again.
};

struct TxnKey {
  std::string name;
  std::map<i64, TxnWrite> writes{};  // by value
};

class TxnAnalysis {
 public:
  TxnAnalysis(const History& history, const ConsistencyModel& model);

  /// Records an anomaly if the model is at least `forbidden_from`. Only the first one is kept.
  void report(Isolation forbidden_from, std::string_view rule, const std::string& text,
              const std::vector<u32>& involved, std::string_view blind_spot = {});
  /// Checks that transaction `reader` may read `value`. Returns its write, or null.
  const TxnWrite* check_read_value(u32 reader, u32 key, i64 value, bool is_latest);
  /// Call if `transaction` reads a key, which ends with `last`, and then writes it.
  void note_update(u32 transaction, u32 key, std::optional<i64> last);
  /// Call if `reader` reads `value` before any write of its own to that key.
  void check_not_own(u32 reader, u32 key, i64 value);
  /// Ignores an edge of a transaction with itself, or with one that has failed.
  void depend(const DependencyEdge& edge);
  /// Returns the first anomaly, or else the worst kind of cycle.
  std::optional<Violation> finish();

  const ConsistencyModel& model;
  std::vector<Transaction> transactions;  // by operation id
  std::vector<TxnKey> keys;

 private:
  void add_transaction(const Call& call, std::map<std::string, u32>& key_numbers);
  void add_real_time_edges();
  void report_cycle(std::span<const DependencyEdge> cycle);

  std::vector<DependencyEdge> edges_;
  std::map<std::pair<u32, std::optional<i64>>, u32> updaters_;  // by key and version
  std::optional<Violation> anomaly_;
};

/// The lists that were read reveal the order of all versions.
void analyze_lists(TxnAnalysis& analysis);
/// Only parts of that order can be inferred. `final_reads` agree with each other.
void analyze_registers(TxnAnalysis& analysis, std::span<const Call> final_reads);

}  // namespace snowflk::sim::maelstrom
