// The baseline for the simulator: libraft's test fixture, if it was installed at build time.
#pragma once

#include <cstdint>
#include <optional>

namespace snowflk::bench {

/// Events per CPU second of a five-node cluster with a leader, measured over `events` events, with
/// a proposal every `proposal_every` events (0: idle). Returns nullopt without libraft.
std::optional<double> peer_events_per_second(std::uint64_t events, std::uint64_t proposal_every);

}  // namespace snowflk::bench
