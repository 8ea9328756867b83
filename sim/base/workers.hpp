// Runs many seeds on many cores, each in a worker process, so that a failed assertion or a crash
// stops only one run. Results come back in the order of the seeds.
//
// This is only the interface, for the searches. sim/host/workers implements it.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"

namespace snowflk::sim {

SNOWFLK_ENUM(RunStatus,
             finished,   // `SeedResult::text` is the job's return value
             assertion,  // `text` is the failed expression and its source location
             crashed     // `text` is the signal or the exit status that ended the process
);

/// The `SeedResult::text` of a run that threw an exception of an unknown type.
inline constexpr const char* kUnknownException = "no exception is thrown (it is no std::exception)";

struct SeedResult {
  u64 seed = 0;
  RunStatus status = RunStatus::finished;
  std::string text;
};

struct SeedRange {
  u64 first = 1;
  u64 last = 1;  // inclusive
  friend constexpr bool operator==(const SeedRange&, const SeedRange&) = default;
};

/// Calls `work` for each seed of `range`, in `jobs` worker processes, and `emit` in this process
/// for each result, in the order of the seeds. Stops early if `emit` or the optional
/// `keep_waiting`, which is polled a few times a second, returns false. Runs in flight are then
/// abandoned, and the optional `emit_waiting` gets the results that waited for an earlier seed.
///
/// Returns false if no process could be started. What `work` changes in memory is lost: it runs in
/// another process. REQUIRES: range.first <= range.last, jobs >= 1.
bool run_seeds(SeedRange range, u32 jobs, const std::function<std::string(u64 seed)>& work,
               const std::function<bool(const SeedResult&)>& emit,
               const std::function<bool()>& keep_waiting = {},
               const std::function<void(const SeedResult&)>& emit_waiting = {});

/// Runs one job in a worker. Returns nothing if no process could be started, or if `keep_waiting`
/// returned false.
std::optional<SeedResult> run_isolated(const std::function<std::string()>& work,
                                       const std::function<bool()>& keep_waiting = {});

/// Zeroed memory that workers share with their parent. It shows how far a worker got before it
/// died.
std::shared_ptr<void> shared_memory(std::size_t size);

/// Silences the calling process's stderr. Used in workers whose diagnostics are not needed.
void discard_stderr();

/// In a worker, aborts the run like a failed assertion with this text. Otherwise does nothing.
void abort_worker_run(std::string_view text);

}  // namespace snowflk::sim
