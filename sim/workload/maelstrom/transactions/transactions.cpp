// txn-rw-register and txn-list-append: transactions of reads and writes, or of reads and appends.
#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "sim/workload/maelstrom/active_keys.hpp"
#include "sim/workload/maelstrom/transactions/analysis.hpp"
#include "sim/workload/maelstrom/workloads.hpp"

namespace snowflk::sim::maelstrom {
namespace {

class TxnGenerator final : public Generator {
 public:
  TxnGenerator(const WorkloadSettings& settings, const char* write)
      : keys_(settings), length_max_(settings.max_txn_length), write_(write) {}
  [[nodiscard]] std::unique_ptr<Generator> clone() const override {
    return std::make_unique<TxnGenerator>(*this);
  }
  Request next(u32 /*client*/, Prng& prng) override {
    Json steps = Json::array();
    for (u64 left = 1 + prng.below(length_max_); left > 0; --left) {
      if (prng.chance({1, 2})) {
        steps.push_back(Json::array({"r", keys_.draw_key(prng), nullptr}));
      } else {
        const auto [key, value] = keys_.draw_write(prng);
        steps.push_back(Json::array({write_, key, value}));
      }
    }
    return {"txn", steps};
  }

 private:
  ActiveKeys keys_;
  u32 length_max_;
  const char* write_;
};

/// Reads every key that was written, a few at a time.
class TxnFinalReader final : public FinalReader {
 public:
  explicit TxnFinalReader(const History& history) {
    for (const Call& call : calls_of(history)) {
      for (const Json& step : call.argument()) {
        if (step[0] != "r") keys_.insert(step[1]);
      }
    }
  }
  std::optional<Request> next(const Call* /*last*/) override {
    Json steps = Json::array();
    while (!keys_.empty() && steps.size() < WorkloadSettings{}.max_txn_length) {
      steps.push_back(Json::array({"r", keys_.extract(keys_.begin()).value(), nullptr}));
    }
    return steps.empty() ? std::nullopt : std::optional{Request{"txn", steps}};
  }

 private:
  std::set<Json> keys_;
};

std::unique_ptr<FinalReader> make_txn_final_reader(const History& history) {
  return std::make_unique<TxnFinalReader>(history);
}

/// An acknowledged write of which a final read shows no trace.
std::optional<Violation> find_lost_write(const TxnAnalysis& analysis, const Call& read,
                                         const TxnAccess& access, bool has_lists) {
  const TxnKey& key = analysis.keys[access.key];
  const std::set<i64> values(access.values.begin(), access.values.end());
  if (!has_lists && !values.empty() && key.writes.contains(access.values[0])) return std::nullopt;
  for (const auto& [value, write] : key.writes) {
    const Call& writer = analysis.transactions[write.transaction].call;
    if (!writer.is_ok() || !writer.precedes(read) || values.contains(value)) continue;
    return finding("replicas_agree", "lost",
                   fmt::format("in the end, key {} of {} lacks the acknowledged {}", key.name,
                               read.reader(), value),
                   {writer, read}, "it does not read the final state");
  }
  return std::nullopt;
}

std::optional<Violation> check_replicas(const TxnAnalysis& analysis, std::span<const Call> reads,
                                        bool has_lists) {
  std::map<u32, std::pair<Call, const TxnAccess*>> first_reads;
  for (const Call& read : reads) {
    for (const TxnAccess& access : analysis.transactions[read.id().value].accesses) {
      if (auto lost = find_lost_write(analysis, read, access, has_lists)) return lost;
      const auto& [first, first_access] =
          first_reads.try_emplace(access.key, read, &access).first->second;
      if (first_access->values == access.values) continue;
      return finding("replicas_agree", "differ",
                     fmt::format("in the end, {} and {} have different values for key {}: they "
                                 "order its writes differently (G0), or one lacks a write",
                                 first.reader(), read.reader(), analysis.keys[access.key].name),
                     {first, read}, "it does not read the final state");
    }
  }
  return std::nullopt;
}

template <bool kHasLists>
Findings check_transactions(const History& history, const WorkloadSettings& settings) {
  Findings findings;
  std::optional<Violation> divergence;
  for (const std::string& model : settings.consistency_models) {
    TxnAnalysis analysis{history, consistency_model(model)};
    std::vector<Call> final_reads = final_calls_of(history, "txn");
    divergence = check_replicas(analysis, final_reads, kHasLists);
    if (divergence) final_reads.clear();
    kHasLists ? analyze_lists(analysis) : analyze_registers(analysis, final_reads);
    if (auto anomaly = analysis.finish()) findings.push_back(*std::move(anomaly));
    if (!findings.empty()) break;
  }
  if (divergence) findings.push_back(*std::move(divergence));
  return findings;
}

template <bool kHasLists>
bool is_transaction(const Json& value) {
  const auto is_step = [](const Json& step) {
    if (!step.is_array() || step.size() != 3) return false;
    if (!is_integer(step[1]) && !step[1].is_string()) return false;
    if (step[0] != "r") return step[0] == (kHasLists ? "append" : "w") && is_integer(step[2]);
    if (step[2].is_null()) return true;
    return kHasLists ? step[2].is_array() && std::ranges::all_of(step[2], is_integer)
                     : is_integer(step[2]);
  };
  return value.is_array() && std::ranges::all_of(value, is_step);
}

constexpr Shape kRegisterTxn{is_transaction<false>,
                             R"(a list of ["r", KEY, null or INTEGER] and ["w", KEY, INTEGER])"};
constexpr Shape kListTxn{is_transaction<true>,
                         R"(a list of ["r", KEY, null or LIST] and ["append", KEY, INTEGER])"};
constexpr std::array kRegisterFunctions{Function{"txn", "txn", kRegisterTxn, "txn", kRegisterTxn}};
constexpr std::array kListFunctions{Function{"txn", "txn", kListTxn, "txn", kListTxn}};

}  // namespace

const WorkloadSpec kTxnRwRegister{
    .name = "txn-rw-register",
    .functions = kRegisterFunctions,
    .make_generator = [](const WorkloadSettings& it) { return TxnGenerator{it, "w"}.clone(); },
    .check = check_transactions<false>,
    .make_final_reader = make_txn_final_reader,
    .reads_final_state_once = false};

const WorkloadSpec kTxnListAppend{
    .name = "txn-list-append",
    .functions = kListFunctions,
    .make_generator = [](const WorkloadSettings& it) { return TxnGenerator{it, "append"}.clone(); },
    .check = check_transactions<true>,
    .make_final_reader = make_txn_final_reader,
    .reads_final_state_once = false};

}  // namespace snowflk::sim::maelstrom
