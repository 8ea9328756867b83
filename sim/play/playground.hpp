// The back end of the playground (docs/try/PLAYGROUND.md). Its whole state is the text of a
// scenario, which the page keeps: each call takes one, and answers with the page of another.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "sim/play/rerun.hpp"

namespace snowflk::sim::play {

class Playground {
 public:
  /// PageData::pack() of a run, with its scenario in the head; or a sentence.
  using Answer = std::expected<std::string, std::string>;

  /// `raft`: what the nodes run; null: the real core.
  explicit Playground(const AnyProtocol* raft = nullptr) : raft_(raft) {}

  Answer open(const std::string& text);
  /// The run until `moment`, then `steps`, a JSON list, and then some more time.
  Answer act(const std::string& text, const Moment& moment, std::string_view steps);
  /// The run, and then some more time.
  Answer extend(const std::string& text);
  /// Runs `seed` without a page. Answers with the verdict and the digest: "pass 32f5...".
  [[nodiscard]] Answer judge(const std::string& text, u64 seed) const;

  [[nodiscard]] const Rerun& rerun() const { return rerun_; }

 private:
  /// `action`: the first step that the user has just added.
  Answer show(const std::string& text, std::optional<std::size_t> action);

  const AnyProtocol* raft_;
  Rerun rerun_;
  // Of the last page:
  std::string text_;
  std::shared_ptr<const scenario::Scenario> scenario_;
  std::vector<StepMark> marks_;
  VirtualTime end_;
};

}  // namespace snowflk::sim::play
