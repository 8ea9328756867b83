// One of the two runs that `sim bisect` compares: the file that names it, and the build that can
// run it again in a process of its own.
#pragma once

#include <expected>
#include <functional>
#include <string>

#include "sim/chain/compare.hpp"
#include "sim/host/base/scratch_directory.hpp"
#include "sim/host/run/load_scenario.hpp"

namespace snowflk::tools {

/// A chain file or a trace, and the text that its recording borrows from.
struct Read {
  std::string text;
  sim::chain::Recording recording;
};
/// Prints what is wrong with the file.
OrExit<Read> read_side(const std::string& file);

class Side {
 public:
  static constexpr const char* kThisBuild = "/proc/self/exe";

  /// `name` begins the names of its files. `binary` is a build of snowflk. `stirred` fills memory
  /// that nobody has written with other bytes, so that a read of it shows. `goes_on` is asked a few
  /// times a second; once it returns false, the run is given up, with Exit::unfinished.
  Side(const Target& target, std::string name, std::string binary, bool stirred,
       const ScratchDirectory& scratch, std::function<bool()> goes_on)
      : target_(&target),
        name_(std::move(name)),
        binary_(std::move(binary)),
        stirred_(stirred),
        scratch_(&scratch),
        goes_on_(std::move(goes_on)) {}

  /// Runs what `file` names: a trace, a chain file, or a scenario, which has `seed`. Returns the
  /// name of the chain file that it leaves, with each event of `window` in it ("": no window).
  /// Prints what went wrong.
  OrExit<std::string> chain(const std::string& file, const std::string& seed,
                            const std::string& window) const;
  /// Runs the same, and returns the state after `event`, with one line for each part.
  OrExit<std::string> state(const std::string& file, const std::string& seed, u64 event) const;

 private:
  /// The build's name in messages.
  [[nodiscard]] std::string build() const;

  const Target* target_;
  std::string name_;
  std::string binary_;
  bool stirred_;
  const ScratchDirectory* scratch_;
  std::function<bool()> goes_on_;
};

}  // namespace snowflk::tools
