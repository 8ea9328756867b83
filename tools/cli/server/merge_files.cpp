// `snowflk merge`: a running node gives back the space of what was overwritten or deleted.
#include <charconv>
#include <chrono>
#include <memory>
#include <string>
#include <thread>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/output.hpp"
#include "tools/cli/server/ask_node.hpp"

namespace snowflk::tools {
namespace {

constexpr Duration kMergePatience = seconds(10);

struct Space {
  u64 bytes = 0;
  bool busy = false;  // the node takes a snapshot or merges
};

std::expected<Space, std::string> ask_for_space(real::RespClient& client) {
  const auto info = client.call({"INFO", "persistence", "bitcask"}, kMergePatience);
  if (!info) return std::unexpected{info.error().text};
  const auto bytes = field_of(info->text, "bitcask_file_bytes");
  if (info->is_error() || !bytes) {
    return std::unexpected{"it runs an older version, which cannot merge"};
  }
  Space space{.busy = field_of(info->text, "aof_rewrite_in_progress") == "1"};
  std::from_chars(bytes->data(), bytes->data() + bytes->size(), space.bytes);
  return space;
}

Exit fail(const std::string& at, const std::string& why) {
  complain(fmt::format("{}: {}", at, why));
  return Exit::environment;
}

Exit run(const std::string& at) {
  auto client = connect_to(at);
  if (!client) return client.error();
  const auto before = ask_for_space(*client);
  if (!before) return fail(at, before.error());
  const auto told = client->call({"BGREWRITEAOF"}, kMergePatience);
  if (!told) return fail(at, told.error().text);
  if (told->is_error()) return fail(at, told->text);
  auto after = ask_for_space(*client);
  while (after && after->busy) {
    std::this_thread::sleep_for(std::chrono::milliseconds{50});
    after = ask_for_space(*client);
  }
  if (!after) return fail(at, after.error());
  Output out;
  out.line(
      fmt::format("files: {} MiB before, {} MiB after", before->bytes >> 20, after->bytes >> 20));
  return out.finish(Exit::pass);
}

}  // namespace

void add_merge_files(CLI::App& root, Action& action) {
  auto& command = *root.add_subcommand(
      "merge", "Free the space of overwritten and deleted values on a running node");
  const auto at = std::make_shared<std::string>("127.0.0.1:6379");
  command.add_option("--at", *at, "The client address of the node")->capture_default_str();
  command.footer(
      "A node merges by itself when its files are twice as large as its live data. This command "
      "merges each file of which at least an eighth is dead. The node keeps serving. The Redis "
      "command BGREWRITEAOF does the same.");
  command.callback([at, &action] { action = [at] { return run(*at); }; });
}

}  // namespace snowflk::tools
