#include "tools/cli/demo/demo_directory.hpp"

#include <stdlib.h>

#include <filesystem>
#include <system_error>

#include "real/config/config.hpp"
#include "real/disk/directory.hpp"

namespace snowflk::host::cli {
namespace {

/// Recognizes the configuration that LocalCluster writes for the first node.
bool has_demo_configuration(const std::string& directory) {
  const std::string text = real::read_text_file(directory + "/node1.yml").value_or("");
  return text.contains("\nnode_id: 1\npeers:\n") && text.contains("\ndata_dir: \"") &&
         text.contains("/node1\"\n");
}

real::Result<void> reject_files_with_demo_names(const std::string& directory, bool tls) {
  const auto names = real::list_directory(directory);
  if (!names) return std::unexpected{names.error()};
  for (const std::string& name : *names) {
    const std::string stem = name.substr(0, name.find('.'));
    const bool is_of_node =
        stem.size() == 5 && stem.starts_with("node") && stem.back() >= '1' && stem.back() <= '9';
    if (!is_of_node && !(tls && name == "certs")) continue;
    const auto path = std::filesystem::path{directory} / name;
    if (std::error_code error; std::filesystem::is_empty(path, error)) continue;
    return real::fail(path.native() +
                      " was not made by a demo, which would overwrite it: choose another --dir");
  }
  return {};
}

}  // namespace

real::Result<DemoDirectory> prepare_demo_directory(const std::string& requested_path, bool tls) {
  std::error_code error;
  if (!requested_path.empty()) {
    const bool was_created = std::filesystem::create_directories(requested_path, error);
    if (error) return real::fail_errno("make " + requested_path, error.value());
    DemoDirectory directory{.path = std::filesystem::absolute(requested_path),
                            .was_created = was_created,
                            .holds_earlier_demo = has_demo_configuration(requested_path)};
    if (directory.holds_earlier_demo) return directory;
    const auto checked = reject_files_with_demo_names(requested_path, tls);
    if (!checked) return std::unexpected{checked.error()};
    return directory;
  }
  const auto temp_root = std::filesystem::temp_directory_path(error);
  if (error) return real::fail_errno("use the temporary directory, see TMPDIR", error.value());
  std::string name = (temp_root / "snowflk-demo-XXXXXX").string();
  if (::mkdtemp(name.data()) == nullptr) {
    return real::fail_errno("make a directory in " + temp_root.string());
  }
  return DemoDirectory{.path = name, .was_created = true};
}

}  // namespace snowflk::host::cli
