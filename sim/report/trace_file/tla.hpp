// Exports a run as actions of Raft's TLA+ specification, one JSON object per line, for trace
// validation with TLC. docs/test/TRACES.md describes the format.
//
// This class only formats the lines. sim/checkers/raft/refinement.hpp maps each step to its
// actions.
#pragma once

#include <string>
#include <vector>

#include "core/trace/json.hpp"
#include "sim/checkers/raft/refinement.hpp"
#include "sim/report/trace_file/trace_file.hpp"

namespace snowflk::sim::trace_file {

inline constexpr std::string_view kTlaSchema = "snowflk.tla/1";

class TlaWriter final : public ActionListener {
 public:
  /// Writes a header line that identifies the run. `out` must outlive the writer.
  TlaWriter(std::string& out, const Identity& identity, u32 servers);

  /// Appends the lines for one step: its actions, then the messages that it sends. The trace ends
  /// at the first step that the specification does not allow. `cause` is the event that triggered
  /// the step; for a delivery, the event that sent the message.
  void observe(const StepView& view, u64 cause);

  void on_spec_action(const StepView& view, spec::Action action, NodeId peer,
                      const spec::Server& server) override;

 private:
  void write_log(const spec::Server& server, trace::JsonWriter& json);
  void write_send_action(const StepView& view, const node::Send& send);

  std::string* out_;
  u32 servers_;
  Refinement refinement_;
  u64 cause_ = 0;                        // cause of the step being written
  std::vector<std::vector<Term>> logs_;  // each server's log, as the lines so far describe it
  bool ended_ = false;
};

}  // namespace snowflk::sim::trace_file
