// Figure 3 of the Raft paper over generated worlds. Each property runs with only its own checker,
// so that one violation cannot mask another.
#include <map>
#include <set>

#include "sim/checkers/raft/figure3.hpp"
#include "snowflk/rapidcheck.hpp"
#include "tests/catch.hpp"
#include "tests/properties/judged.hpp"
#include "tests/support/property.hpp"

namespace snowflk::sim {
namespace {

template <class Check>
void holds(const std::string& sentence, const std::string& name) {
  check_worlds(sentence, name, kWorldCases,
               [](const WorldOptions& options) { return watched_by(options, Check{}); });
}

TEST_CASE("Election Safety: at most one leader can be elected in a given term") {
  const auto property = [](const SimWorld& world) {
    std::set<u64> won;         // terms that had a leader
    std::map<u32, u64> leads;  // by node: the term that it leads now, or 0
    always(world, [&](const RunView& run) {
      for (const auto& node : run.nodes) {
        if (node.leads() && leads[node.id] != node.term) RC_ASSERT(won.insert(node.term).second);
        leads[node.id] = node.leads() ? node.term : 0;
      }
    });
  };
  testing::check_property("at most one leader in a term", property, kWorldCases);
}

TEST_CASE("Leader Append-Only: a leader never overwrites or deletes entries in its log") {
  holds<LeaderAppendOnly>("a leader only appends", "leader_append_only");
}

TEST_CASE("Log Matching: an entry with the same index and term means equal logs up to it") {
  holds<LogMatching>("logs that agree in an entry agree up to it", "log_matching");
}

TEST_CASE("Leader Completeness: a committed entry is in the logs of all later leaders") {
  holds<LeaderCompleteness>("later leaders have what was committed", "leader_completeness");
}

TEST_CASE("State Machine Safety: no two servers apply different entries at the same index") {
  holds<StateMachineSafety>("one entry is applied at an index", "state_machine_safety");
}

}  // namespace
}  // namespace snowflk::sim
