// A trace of `sim run --tla` as the TLA+ module snowflk_lines, which tools/tlc/snowflk_trace.tla
// reads.
//
// This validates the trace: TLC gets only lines that have all members, of the right types, in
// numbers that it can hold. It also finds messages that nobody has sent, because TLC would have to
// remember every message for that.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "core/base/types.hpp"

namespace snowflk::host::cli {

/// A line of a trace, counted from 1, and what is wrong with it.
struct WrongLine {
  u64 line = 0;
  std::string variable;  // empty: no single one
  std::string sentence;
};

struct TlcLines {
  std::string module;
  u64 last = 0;     // the last line that the module has
  WrongLine after;  // why no run can have the line after it; empty: the trace ends there
};

/// The error says why `trace` is no trace.
std::expected<TlcLines, WrongLine> tlc_lines(std::string_view trace);

}  // namespace snowflk::host::cli
