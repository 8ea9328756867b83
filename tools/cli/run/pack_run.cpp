#include "tools/cli/run/pack_run.hpp"

#include "core/base/assert.hpp"
#include "sim/journal/carry.hpp"

namespace snowflk::tools {

std::string pack(const Finished& run) {
  std::vector<std::byte> bytes;
  sim::journal::Saver saver{bytes};
  carry(saver, const_cast<Finished&>(run));  // A Saver changes nothing.
  return std::string{as_text(bytes)};
}

Finished unpack(std::string_view bytes) {
  const node::Options none;
  sim::journal::Loader loader{as_bytes(bytes), none};
  Finished run;
  carry(loader, run);
  SNOWFLK_ASSERT(!loader.failed() && loader.ended());
  return run;
}

}  // namespace snowflk::tools
