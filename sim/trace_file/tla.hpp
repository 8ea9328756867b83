// A run as actions of Raft's specification, one JSON object a line, to be checked with TLC.
// docs/test/TRACES.md describes the lines.
//
// Owns the form of the lines. sim/check/raft/refinement.hpp decides which actions a step was.
#pragma once

#include <string>
#include <vector>

#include "core/trace/json.hpp"
#include "sim/check/raft/refinement.hpp"
#include "sim/trace_file/trace_file.hpp"

namespace snowflk::sim::trace_file {

inline constexpr std::string_view kTlaSchema = "snowflk.tla/1";

class TlaWriter final : public ActionListener {
 public:
  /// Appends to `out`, which it borrows. The first line says which run it is.
  TlaWriter(std::string& out, const Identity& identity, u32 servers);

  /// Appends the lines of a step: its actions, then the messages that it sends. The trace ends
  /// with the first step that the specification does not allow. `cause`: the event that led to the
  /// step; if it took in a message, the event that sent it.
  void observe(const StepView& view, u64 cause);

  void taken(const StepView& view, spec::Action action, NodeId peer,
             const spec::Server& server) override;

 private:
  void write_log(const spec::Server& server, trace::JsonWriter& json);
  void write_said(const StepView& view, const node::Send& send);

  std::string* out_;
  u32 servers_;
  Refinement refinement_;
  u64 cause_ = 0;                        // of the step that is being written
  std::vector<std::vector<Term>> logs_;  // each server's log, as the lines so far describe it
  bool ended_ = false;
};

}  // namespace snowflk::sim::trace_file
