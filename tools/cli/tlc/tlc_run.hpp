// Runs TLC, the model checker of TLA+, on tools/tlc/snowflk_trace.tla, and reads what it prints.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/host/run/load_scenario.hpp"
#include "tools/cli/tlc/tlc_lines.hpp"

namespace snowflk::host::cli {

struct TlcFiles {
  std::string_view raft;  // the text of raft.tla
  std::string jar;        // the path of tla2tools.jar
};

/// Runs TLC on `lines` and returns its output. Prints an error if TLC cannot be started or a signal
/// interrupts it.
OrExit<std::string> run_tlc(const TlcLines& lines, const TlcFiles& files);

/// Extracts the rejected line from TLC's output. An empty message means that all lines were
/// accepted; nullopt means that TLC failed.
std::optional<TraceLineError> tlc_report(std::string_view tlc_output);
/// The first error in what TLC printed.
std::string tlc_error(std::string_view tlc_output);

}  // namespace snowflk::host::cli
