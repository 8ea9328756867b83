// Writes the frames and replies of one step into the arena of its effects.
//
// The arena may be reallocated as it grows, so frames and replies are tracked by offset until
// finish() converts the offsets to spans.
#pragma once

#include <vector>

#include "core/io/boundary.hpp"

namespace snowflk::node {

class EffectsWriter {
 public:
  /// Calls encode(arena), which appends one frame, and sends that to `to`.
  template <class Encode>
  void send(Effects& effects, NodeId to, Channel channel, u64 epoch, Encode encode) {
    const std::size_t begin = effects.arena.size();
    encode(effects.arena);
    frames_.push_back(ArenaRange{.begin = begin, .end = effects.arena.size()});
    effects.sends.push_back(Send{.to = to, .channel = channel, .epoch = epoch, .frame = {}});
  }

  /// Calls encode(arena), which appends one reply, and answers `request` of `client` with it.
  template <class Encode>
  void reply(Effects& effects, ClientId client, RequestId request, Encode encode) {
    const std::size_t begin = effects.arena.size();
    encode(effects.arena);
    replies_.push_back(ArenaRange{.begin = begin, .end = effects.arena.size()});
    effects.replies.push_back(Reply{.client = client, .request = request, .reply = {}});
  }

  /// Must be called after the step's last send() and reply().
  void finish(Effects& effects) {
    SNOWFLK_ASSERT(frames_.size() == effects.sends.size());
    SNOWFLK_ASSERT(replies_.size() == effects.replies.size());
    for (std::size_t i = 0; i < frames_.size(); ++i) {
      effects.sends[i].frame = span(effects, frames_[i]);
    }
    for (std::size_t i = 0; i < replies_.size(); ++i) {
      effects.replies[i].reply = span(effects, replies_[i]);
    }
    frames_.clear();
    replies_.clear();
  }

 private:
  struct ArenaRange {
    std::size_t begin = 0;
    std::size_t end = 0;
  };
  static Bytes span(const Effects& effects, ArenaRange range) {
    return Bytes{effects.arena}.subspan(range.begin, range.end - range.begin);
  }

  std::vector<ArenaRange> frames_;
  std::vector<ArenaRange> replies_;
};

}  // namespace snowflk::node
