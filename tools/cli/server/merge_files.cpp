// `snowflk merge`: makes a running node reclaim the space of overwritten and deleted values.
#include <memory>
#include <string>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "real/os/clock.hpp"
#include "sim/host/base/output.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/server/node_connection.hpp"

namespace snowflk::host::cli {
namespace {

struct NodeDiskUsage {
  u64 bytes = 0;
  bool busy = false;  // a snapshot or a merge is in progress
};

real::Result<NodeDiskUsage> query_disk_usage(real::AdminClient& client, const std::string& at) {
  const auto info = client.call({"INFO", "persistence", "bitcask"});
  if (!info) return std::unexpected{info.error()};
  const real::StatusReport fields = real::info_fields(*info);
  if (info->is_error() || fields.text("bitcask_file_bytes").empty()) {
    return real::fail(at + ": it runs an older version, which cannot merge");
  }
  return NodeDiskUsage{.bytes = fields.number("bitcask_file_bytes"),
                       .busy = fields.text("aof_rewrite_in_progress") == "1"};
}

Exit run(const NodeConnectionOptions& node) {
  auto client = make_admin_client(node);
  if (!client) return client.error();
  const auto before = query_disk_usage(*client, node.at);
  if (!before) return report_failure(before.error());
  const auto reply = client->call({"BGREWRITEAOF"});
  if (!reply) return report_failure(reply.error());
  if (reply->is_error()) return report_failure({node.at + ": " + reply->text});
  auto after = query_disk_usage(*client, node.at);
  while (after && after->busy) {
    real::sleep_for(milliseconds(50));
    after = query_disk_usage(*client, node.at);
  }
  if (!after) return report_failure(after.error());
  return print_line(
      fmt::format("files: {} MiB before, {} MiB after", before->bytes >> 20, after->bytes >> 20));
}

}  // namespace

void add_merge_files(CLI::App& root, Action& action) {
  auto& command = *root.add_subcommand(
      "merge", "Compact a running node's files to free the space of obsolete values");
  const auto node = std::make_shared<NodeConnectionOptions>();
  add_node_options(command, *node, "The client address of the node");
  command.footer(
      "A node merges automatically when its files are twice as large as its live data. This "
      "command merges each file in which at least an eighth of the data is obsolete. The node "
      "keeps serving. The Redis command BGREWRITEAOF does the same.");
  set_action(command, action, node, run);
}

}  // namespace snowflk::host::cli
