// `snowflk sim replay --find`: prints the events whose line has all words, as the search of the
// page does.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/host/base/output.hpp"
#include "sim/scenario/run/run.hpp"

namespace snowflk::tools {

class EventFinder final : public sim::scenario::Watcher {
 public:
  /// Borrows `out`.
  EventFinder(std::string_view words, Output& out);
  void event(const sim::World& world, const sim::StepRecord& record) override;
  void say(const sim::World&, std::string_view) override {}
  [[nodiscard]] bool has_words() const { return !words_.empty(); }
  [[nodiscard]] u64 found() const { return found_; }

 private:
  Output& out_;
  std::vector<std::string> words_;
  u64 number_ = 0;
  u64 found_ = 0;
};

}  // namespace snowflk::tools
