// Fuzz targets, one for each parser of untrusted input. The fuzzer calls them, and the test suite
// runs them on the corpora.
//
// A target must return, within its limits of time and memory. It has found a bug if it does not, if
// an assertion fails, or if a sanitizer reports something.
#pragma once

#include <span>
#include <string_view>

#include "core/base/assert.hpp"
#include "core/base/types.hpp"

namespace snowflk::fuzz {

void resp_requests(Bytes input);
void resp_replies(Bytes input);
void peer_frames(Bytes input);
void kv_commands(Bytes input);
void node_directory(Bytes input);
void server_config(Bytes input);
void http_request(Bytes input);
void users_file(Bytes input);
void peer_name(Bytes input);
void scenario_file(Bytes input);
void trace_file(Bytes input);
void client_history(Bytes input);
void campaign_results(Bytes input);

struct Target {
  std::string_view name;
  void (*run)(Bytes input);
  u64 input_max;       // longer inputs are not tried
  u64 allocation_max;  // the largest single allocation that the code under test may make
};
std::span<const Target> targets();

}  // namespace snowflk::fuzz
