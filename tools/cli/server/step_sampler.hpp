// Tells `snowflk demo` what a node does: each step that is worth a sentence, a few of the frames
// that arrive, and each change of the node's state, up to a thousand a second. A sample leaves
// before the step's messages do, so the demo never sees an effect before its cause.
//
// A sample is one packet on a socket that the node inherits from the demo. The node never waits for
// the demo: if the socket is full, the sample is dropped. Each sample has the whole state, so the
// next one makes up for it.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <tuple>
#include <type_traits>

#include "real/server/step_watcher.hpp"
#include "sim/page/page_data.hpp"

namespace snowflk::host::cli {

/// The option of `serve` that names the socket's descriptor.
inline constexpr const char* kSamplesFlag = "--samples-fd";

/// The entries from `first` on have this term, up to the next such row.
struct TermStart {
  u32 first = 0;
  u32 term = 0;
  friend bool operator==(const TermStart&, const TermStart&) = default;
};

/// A node after one step. Both ends of the socket are the same program, so it is sent as it is.
struct Sample {
  using Text = std::array<char, 240>;  // ends at its first zero

  Instant at;
  Instant election = kNever;  // when its election timer runs out
  Instant lease = kLongAgo;   // when its lease ends
  sim::page::NodeFacts row;
  u8 node = 0;
  // These are the members of sim::page::Event.
  u8 peer = 0;
  u8 message = 0;
  sim::page::Answer answer = sim::page::Answer::none;
  u8 entries = 0;
  sim::page::Weight weight = sim::page::Weight::routine;
  Text text{};
  Text headline{};  // what the step did about damage or a snapshot
  u8 term_count = 0;
  u8 file_count = 0;
  std::array<TermStart, 16> terms{};  // of the end of its log, the newest first
  std::array<bitcask::FileId, 32> files{};
};
static_assert(std::is_trivially_copyable_v<Sample>);

class StepSampler final : public real::StepWatcher {
 public:
  /// `next` sees all steps too. It may be null.
  StepSampler(int socket, std::unique_ptr<real::StepWatcher> next)
      : socket_(socket), next_(std::move(next)) {}

  real::Result<void> open() override;
  void before(const node::Node& node, const node::Now& now, const node::Input& input) override;
  void after(const node::Node& node, const node::Effects& effects) override;

 private:
  /// Whether no frame like that of this step has been sampled for a while.
  bool takes_frame(const sim::page::Event& event, bool had_effect);
  /// Whether there is room for a sample that tells nothing but the state.
  bool takes_state();

  int socket_;
  std::unique_ptr<real::StepWatcher> next_;
  Instant now_;
  node::FrameReceived frame_;  // of this step; from nobody: it has none
  /// By peer, kind, answer, whether it has entries, and whether an answer had an effect.
  std::map<std::tuple<u8, u8, sim::page::Answer, bool, bool>, Instant> next_frame_at_;
  Instant budget_ends_ = kLongAgo;
  u32 budget_ = 0;  // of samples of the state
  Sample last_;
};

}  // namespace snowflk::host::cli
