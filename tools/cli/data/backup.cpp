// `snowflk backup` copies a node's data; `snowflk restore` creates a new cluster from the copy.
#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "core/bitcask/format/directory_ids.hpp"
#include "real/admin/directory_copy.hpp"
#include "real/admin/freshness.hpp"
#include "real/admin/restore_epoch.hpp"
#include "real/disk/directory.hpp"
#include "real/os/text.hpp"
#include "sim/host/base/user_code.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/data/messages.hpp"

namespace snowflk::host::cli {
namespace {

struct CopyArguments {
  std::string from;
  std::string to;
  bool json = false;
  bool is_restore = false;
  bool allows_stale = false;
  bool allows_diverged = false;
  u64 cluster = 0;  // `cluster`, `node` and `members` default to those of the backup
  u32 node = 0;
  std::vector<u32> members;
};

using real::join_ids;

bool members_have_changed(const real::CopySource& source) {
  return source.ids && !source.ids->members.empty();
}

std::expected<real::RestoreTarget, std::string> restore_target_of(const CopyArguments& arguments,
                                                                  const real::CopySource& source) {
  const bitcask::Manifest& source_manifest = source.manifest;
  real::RestoreTarget restore_target{.identity = source_manifest.identity, .members = {}};
  if (arguments.cluster != 0) restore_target.identity.cluster = {arguments.cluster};
  if (arguments.node != 0) restore_target.identity.node = {arguments.node};
  for (const u32 member : arguments.members) restore_target.members.push_back({member});
  if (restore_target.members.empty()) restore_target.members = source.members();
  std::ranges::sort(restore_target.members);
  if (arguments.members.empty() && restore_target.members.size() > bitcask::kDirectoryIdsMax) {
    return std::unexpected{
        fmt::format("the backup has the members {}: choose 1 to 9 with --members",
                    join_ids(restore_target.members))};
  }
  if (restore_target.members.size() > bitcask::kDirectoryIdsMax ||
      std::ranges::adjacent_find(restore_target.members) != restore_target.members.end()) {
    return std::unexpected{"--members: expected 1 to 9 different numbers"};
  }
  if (!std::ranges::binary_search(restore_target.members, restore_target.identity.node)) {
    return std::unexpected{
        fmt::format("node {} is not among the members ({}): see --node-id and --members",
                    restore_target.identity.node.value, join_ids(restore_target.members))};
  }
  // Require a new cluster id, or old members could connect to the new cluster, whose log differs.
  const bool may_keep_id = restore_target.members.size() == 1 &&
                           source_manifest.members.size() == 1 && !members_have_changed(source);
  const u64 old_id = source_manifest.identity.cluster.value;
  const u64 new_id = restore_target.identity.cluster.value;
  if (new_id == old_id ? !may_keep_id : new_id - old_id > real::kClusterIdStepMax) {
    return std::unexpected{fmt::format(
        "a restored cluster needs a --cluster-id from {} to {}, above that of any earlier restore, "
        "so that old members cannot join it and old tokens do not repeat",
        old_id + 1, old_id + real::kClusterIdStepMax)};
  }
  return restore_target;
}

/// Opens the directory to copy, unless its data may be wrong or out of date.
real::AdminResult<real::CopySource> open_source(const Target& target,
                                                const CopyArguments& arguments) {
  const std::string& path = arguments.from;
  auto source = real::CopySource::open(path, target.user_type());
  const bool needs_confirmation = source && !arguments.allows_stale &&
                                  !real::has_marker(path, real::kBackupMarkerFile) &&
                                  !real::is_only_member(*source);
  const auto is_untrusted = [&] {
    return source && source->may_have_diverged() && !arguments.allows_diverged;
  };
  if (needs_confirmation && !is_untrusted()) {
    source = std::unexpected{real::AdminError{}};  // Closes its files, which will be out of date.
    const auto index = real::wait_until_current(path);
    if (!index) return std::unexpected{index.error()};
    source = real::CopySource::open(path, target.user_type());
    if (source) source->required_index = *index;
  }
  if (!is_untrusted()) return source;
  return real::admin_error(
      real::AdminError::corruption,
      path +
          " may hold wrong data: its state differed from that of other members. Use another "
          "member's data, or accept this state with --allow-diverged");
}

Exit run(const Target& target, const CopyArguments& arguments) {
  auto source = open_source(target, arguments);
  if (!source) return fail_with(source.error());
  std::optional<real::RestoreTarget> restore_target;
  if (arguments.is_restore) {
    const auto requested_target = restore_target_of(arguments, *source);
    if (!requested_target) return fail_with(requested_target.error());
    restore_target = *requested_target;
    restore_target->type = target.service;
    hide_command_arguments();
  }
  const auto copy_stats = copy_directory(*source, arguments.to, restore_target);
  if (!copy_stats) return fail_with(copy_stats.error());
  if (copy_stats->corrupt_values != 0) {
    print_error(fmt::format(
        "{}: number of values marked as damaged: {}; the inspect command lists their keys",
        arguments.to, copy_stats->corrupt_values));
  }
  warn_if_diverged(source->ids);
  const bitcask::Identity copy_identity =
      restore_target ? restore_target->identity : source->meta.identity;
  std::string members;
  if (restore_target) {
    print_error(
        "counters in keys have their values from the backup, so take fencing tokens from "
        "SNOWFLK.WATCH. If you restore this data again, choose a higher --cluster-id");
    const std::string numbers = join_ids(restore_target->members);
    members = arguments.json ? R"(,"members":[)" + numbers + "]" : " members=" + numbers;
    if (arguments.members.empty() && members_have_changed(*source)) {
      print_error(fmt::format(
          "the original cluster had membership changes. In the restored cluster {} are voters, "
          "including any that were learners or were joining or leaving. The cluster starts once "
          "all of them are running; use --members to choose other voters",
          numbers));
    }
  }
  const std::string_view format_string =
      arguments.json ? R"({{"cluster":{},"node":{},"entries":{},"files":{},"bytes":{}{}}})"
                     : "cluster={} node={} entries={} files={} bytes={}{}";
  return print_line(fmt::format(fmt::runtime(format_string), copy_identity.cluster.value,
                                copy_identity.node.value, copy_stats->last_index.value,
                                copy_stats->files, copy_stats->bytes, members));
}

void add_common_copy_options(CLI::App& command, const std::shared_ptr<CopyArguments>& arguments,
                             Action& action, const std::string& footer) {
  command.add_option("TO", arguments->to, "A new or empty directory")->required();
  command.add_flag("--allow-stale", arguments->allows_stale,
                   "Copy a member's directory even if it may lack acknowledged writes");
  command.add_flag("--allow-diverged", arguments->allows_diverged,
                   "Copy the data even if its state differed from that of other members");
  command.add_flag("--json", arguments->json, "Print one JSON object instead of text");
  command.footer(footer);
  set_action(command, action, arguments, run);
}

}  // namespace

void add_backup(CLI::App& root, Action& action) {
  auto& command =
      *root.add_subcommand("backup", "Copy a node's data, even while the node is running");
  const auto arguments = std::make_shared<CopyArguments>();
  command.add_option("DIRECTORY", arguments->from, "A node's data directory")->required();
  add_common_copy_options(
      command, arguments, action,
      "The backup has every write that was acknowledged before it began, or the command fails.");
}

void add_restore(CLI::App& root, Action& action) {
  auto& command = *root.add_subcommand("restore", "Restore a backup as a node of a new cluster");
  const auto arguments = std::make_shared<CopyArguments>();
  arguments->is_restore = true;
  const CLI::Range id_range{1U, UINT32_MAX};
  command.add_option("BACKUP", arguments->from, "A directory written by the backup command")
      ->required();
  command
      .add_option("--cluster-id", arguments->cluster,
                  "The id of the new cluster; higher for each restore")
      ->check(CLI::Range{u64{1}, u64{UINT64_MAX}});
  command.add_option("--node-id", arguments->node, "The id of the node [as in the backup]")
      ->check(id_range);
  command
      .add_option("--members", arguments->members, "The ids of all nodes: 1,2,3 [as in the backup]")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(id_range);
  add_common_copy_options(
      command, arguments, action,
      "Restore all nodes from the same backup. For one lost disk, use member replace instead.");
}

}  // namespace snowflk::host::cli
