#include "real/disk/type_file.hpp"

#include "core/kv/service.hpp"
#include "core/node/node.hpp"
#include "core/typed/description.hpp"
#include "real/disk/small_file.hpp"

namespace snowflk::real {

Result<void> write_type(const Directory& directory, const std::string& text) {
  return replace_small_file(directory, kTypeFile, text);
}

namespace {

/// Returns the contents of TYPE, or an empty string if the file does not exist.
Result<std::string> read_type_file(const std::string& directory) {
  return read_small_file_if_exists(directory + "/" + kTypeFile);
}

}  // namespace

std::string read_type(const std::string& path) { return read_type_file(path).value_or(""); }

Result<void> check_or_record_type(const Directory& directory, const AnyType* type) {
  const std::string description = type != nullptr ? typed::describe(*type, 1) : "";
  const auto stored_description = read_type_file(directory.path());
  if (!stored_description) return std::unexpected{stored_description.error()};
  if (*stored_description == description) return {};
  const auto files = directory.files();
  if (!files) return std::unexpected{files.error()};
  if (stored_description->empty() && files->empty()) return write_type(directory, description);
  const auto why =
      typed::type_mismatch(type, *stored_description, typed::SchemaExtensionPolicy::allowed);
  if (why) return permanent_failure("the directory " + directory.path() + " is refused: " + *why);
  return {};
}

Result<void> TypeFileUpdater::update(const node::Node& node, const Directory& directory) {
  const AnyType* const type = kv::service_of(node.options().type).type();
  if (type == nullptr) return {};
  if (version_ == 0) version_ = typed::parse_type_version(read_type(directory.path()));
  if (const u32 active_version = node.replica().machine().type_version();
      active_version > version_) {
    version_ = active_version;
    is_up_to_date_ = true;
    log_message_ =
        "uses version " + std::to_string(active_version) + " of " + std::string{type->name()};
    // A failure here (e.g. a full disk) is not fatal: an older program would stop at the log entry
    // that activates the version anyway.
    const auto written = write_type(directory, typed::describe(*type, version_));
    if (!written) {
      log_message_ +=
          ". The TYPE file will be updated at the next startup: " + written.error().text;
    }
  }
  if (is_up_to_date_) return {};
  // A node with corrupt data has no Raft instance, but may receive a snapshot from a leader.
  is_up_to_date_ = node.raft() != nullptr ? !node.raft()->leader().nobody() : node.is_installing();
  if (!is_up_to_date_) return {};
  const std::string description = typed::describe(*type, version_);
  if (read_type(directory.path()) == description) return {};
  return write_type(directory, description);
}

}  // namespace snowflk::real
