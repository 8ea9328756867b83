#include "tools/cli/gallery/playground_file.hpp"

#include <fmt/format.h>

#include "sim/host/base/build_id.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/html.hpp"
#include "sim/host/base/output.hpp"

namespace snowflk::host::cli {

std::expected<std::string, std::string> read_playground(const Target& target) {
  // The prebuilt WebAssembly module contains only the built-in key-value store.
  if (!target.provides(RequiredTarget::store)) {
    return std::unexpected{fmt::format(
        "the playground runs the key-value store, and this program replicates {}", target.name())};
  }
  const std::string path = installed_path(fmt::format("share/snowflk/{}", kPlaygroundFile));
  auto page = read_file(path);
  if (!page || !page->contains(kRunPlaceholder)) {
    return std::unexpected{fmt::format(
        "the playground is not installed. The tarball, the wheel and the .deb of a release have "
        "it. To build it, run this in the sources, on Debian or Ubuntu: tools/playground {}",
        path)};
  }
  if (!page->contains(fmt::format("<!--build {}-->", build_id()))) {
    print_error(
        fmt::format("{} is from another build, so its runs may differ from this program's", path));
  }
  return *std::move(page);
}

}  // namespace snowflk::host::cli
