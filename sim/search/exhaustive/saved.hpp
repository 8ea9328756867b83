// Saves a search that stopped before a verdict, so that it can be resumed.
//
// The file consists of little-endian 64-bit words: magic number, format version, build hash,
// bounds, counters, each state's predecessor, the fingerprints, and both frontiers chunk by chunk.
// It ends with a digest of all preceding words.
#pragma once

#include <expected>
#include <functional>
#include <string>

#include "sim/search/exhaustive/search.hpp"

namespace snowflk::sim::exhaustive {

/// Writes bytes. Returns false if that failed.
using Sink = std::function<bool(Bytes)>;
/// Fills `into`. Returns false if there are not enough bytes.
using Source = std::function<bool(MutableBytes into)>;

/// `build` names this build. Only the same build can resume the search: another one may reach other
/// states.
bool save(const Progress& progress, std::string_view build, const Sink& sink);
/// Returns the saved search, or an error message.
std::expected<Progress, std::string> load(std::string_view build, const Source& source);

}  // namespace snowflk::sim::exhaustive
