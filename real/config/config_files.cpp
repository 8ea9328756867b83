// Reads the configuration file, and the small files that it names.
#include <filesystem>
#include <fstream>

#include "core/base/byte_order_mark.hpp"
#include "real/config/config.hpp"

namespace snowflk::real {
namespace {

constexpr std::size_t kFileBytesMax = 1 << 20;

Result<std::string> read_small_file(const std::string& path) {
  std::ifstream file{path, std::ios::binary};
  if (!file) return fail_errno("open " + path);
  std::string text(kFileBytesMax + 1, '\0');
  file.read(text.data(), static_cast<std::streamsize>(text.size()));
  if (file.bad() || (file.gcount() == 0 && !file.eof())) return fail_errno("read " + path);
  text.resize(static_cast<std::size_t>(file.gcount()));
  if (text.size() > kFileBytesMax) {
    return fail(path + " is larger than 1MiB, the limit for configuration files");
  }
  return text;
}

}  // namespace

Result<void> read_config_file(Config& config, const std::string& path) {
  const auto text = read_small_file(path);
  if (!text) return std::unexpected{text.error()};
  config.file = std::filesystem::absolute(path);
  return read_yaml(config, *text, path);
}

Result<std::string> read_text_file(const std::string& path) {
  const auto bytes = read_small_file(path);
  if (!bytes) return permanent_failure(bytes.error().text);
  const auto text = without_byte_order_mark(*bytes, path);
  if (!text) return std::unexpected{text.error()};
  return with_lf_endings(*text);
}

std::string with_lf_endings(std::string_view text) {
  std::string converted;
  for (; !text.empty(); text.remove_prefix(1)) {
    if (!text.starts_with("\r\n")) converted += text.front() == '\r' ? '\n' : text.front();
  }
  return converted;
}

Result<std::string_view> without_byte_order_mark(std::string_view text, const std::string& origin) {
  if (const auto stripped = strip_byte_order_mark(text)) return *stripped;
  return permanent_failure(origin + " is in UTF-16: save it as UTF-8");
}

}  // namespace snowflk::real
