// The rules that decide whether a pass is conclusive, for all commands and the testing API.
#pragma once

#include <string>
#include <vector>

#include "sim/host/base/exit_codes.hpp"
#include "sim/host/base/summary.hpp"
#include "sim/scenario/run/evidence.hpp"

namespace snowflk::host {

using sim::scenario::Evidence;

struct Assessment {
  std::string inconclusive{};           // the reason if too little was tested; otherwise empty
  std::vector<std::string> warnings{};  // Each warning suggests a remedy.
  std::string statistics{};
  friend bool operator==(const Assessment&, const Assessment&) = default;
};

/// Assesses runs that have all passed.
Assessment assess(const Evidence& evidence);

/// Prints the assessment, and returns Exit::pass or Exit::unfinished.
Exit report_assessment(const Assessment& assessment);

void write_assessment(const Assessment& assessment, trace::JsonWriter& json);
void write_evidence(const Evidence& evidence, trace::JsonWriter& json);
/// Adds the evidence, the reason for an inconclusive result and the command's warnings to a
/// summary.
void add_evidence(const Evidence& evidence, Summary& line);
/// Adds only the reason for an inconclusive result and the warnings.
void add_caveats(Summary& line);
/// Reply counts of the most frequent operations: "GET:120,SET:80,other:7".
std::string answers_by_kind(const Evidence& evidence);

}  // namespace snowflk::host
