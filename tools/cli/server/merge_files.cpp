// `snowflk merge`: a running node gives back the space of what was overwritten or deleted.
#include <charconv>
#include <chrono>
#include <memory>
#include <string>
#include <thread>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/host/base/output.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/server/ask_node.hpp"

namespace snowflk::tools {
namespace {

struct Space {
  u64 bytes = 0;
  bool busy = false;  // the node takes a snapshot or merges
};

real::Result<Space> ask_for_space(real::ClusterContact& client, const std::string& at) {
  const auto info = client.call({"INFO", "persistence", "bitcask"});
  if (!info) return std::unexpected{info.error()};
  const auto bytes = field_of(info->text, "bitcask_file_bytes");
  if (info->is_error() || !bytes) {
    return std::unexpected{real::Failure{at + ": it runs an older version, which cannot merge"}};
  }
  Space space{.busy = field_of(info->text, "aof_rewrite_in_progress") == "1"};
  std::from_chars(bytes->data(), bytes->data() + bytes->size(), space.bytes);
  return space;
}

Exit run(const NodeOptions& node) {
  auto client = contact_for(node);
  if (!client) return client.error();
  const auto before = ask_for_space(*client, node.at);
  if (!before) return refuse_for(before.error());
  const auto told = client->call({"BGREWRITEAOF"});
  if (!told) return refuse_for(told.error());
  if (told->is_error()) return refuse_for({node.at + ": " + told->text});
  auto after = ask_for_space(*client, node.at);
  while (after && after->busy) {
    std::this_thread::sleep_for(std::chrono::milliseconds{50});
    after = ask_for_space(*client, node.at);
  }
  if (!after) return refuse_for(after.error());
  Output out;
  out.line(
      fmt::format("files: {} MiB before, {} MiB after", before->bytes >> 20, after->bytes >> 20));
  return out.finish(Exit::pass);
}

}  // namespace

void add_merge_files(CLI::App& root, Action& action) {
  auto& command = *root.add_subcommand(
      "merge", "Free the space of overwritten and deleted values on a running node");
  const auto node = std::make_shared<NodeOptions>();
  add_node_options(command, *node, "The client address of the node");
  command.footer(
      "A node merges by itself when its files are twice as large as its live data. This command "
      "merges each file of which at least an eighth is dead. The node keeps serving. The Redis "
      "command BGREWRITEAOF does the same.");
  set_action(command, action, node, run);
}

}  // namespace snowflk::tools
