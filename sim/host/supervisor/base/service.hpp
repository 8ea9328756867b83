// What the process of a supervisor does for the engine.
#pragma once

#include <string>
#include <string_view>

#include "sim/base/cloned.hpp"

namespace snowflk::supervisor {

class Service : public sim::Polymorphic {
 public:
  /// May throw Orphaned.
  virtual std::string answer(std::string_view request) = 0;
  virtual void kill_everything() = 0;
};

}  // namespace snowflk::supervisor
