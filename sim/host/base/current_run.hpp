// Which run this thread works on, so that a failed assertion can say how to repeat it.
#pragma once

#include <string>

#include "sim/host/base/output.hpp"

namespace snowflk::tools {

class CurrentRun {
 public:
  /// The run lasts as long as this object. A thread has one at a time.
  explicit CurrentRun(std::string repeat_command) { command() = std::move(repeat_command); }
  CurrentRun(const CurrentRun&) = delete;
  CurrentRun& operator=(const CurrentRun&) = delete;
  ~CurrentRun() { command().clear(); }

  /// The command that repeats this thread's run; empty if it is in none.
  static std::string& command() {
    thread_local std::string current;
    return current;
  }
};

/// The output of this thread's story, so that a failed assertion can print what is still in its
/// buffer.
class CurrentStory {
 public:
  /// The story lasts as long as this object.
  explicit CurrentStory(Output& out) { output() = &out; }
  CurrentStory(const CurrentStory&) = delete;
  CurrentStory& operator=(const CurrentStory&) = delete;
  ~CurrentStory() { output() = nullptr; }

  /// Null if this thread tells no story.
  static Output*& output() {
    thread_local Output* current = nullptr;
    return current;
  }
};

}  // namespace snowflk::tools
