// Chooses the demo's directory, so that the demo overwrites and deletes only what it has created.
#pragma once

#include <string>

#include "real/os/fd.hpp"

namespace snowflk::host::cli {

struct DemoDirectory {
  std::string path;
  bool was_created = false;         // created by this process, which therefore removes it on exit
  bool holds_earlier_demo = false;  // its data was kept on purpose, and is kept again
};

/// Creates `requested_path`, or a temporary directory if that is empty. Fails if the directory has
/// somebody else's files under names that the demo uses.
real::Result<DemoDirectory> prepare_demo_directory(const std::string& requested_path, bool tls);

}  // namespace snowflk::host::cli
