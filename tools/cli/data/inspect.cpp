// `snowflk inspect DIR`: what a node's data directory holds, and whether the node would start.
//
// Runs the node's own recovery code read-only, so the result matches what a restart would do. If
// the node is running, its directory may change during the inspection.
#include <filesystem>
#include <memory>

#include <CLI/CLI.hpp>

#include "core/bitcask/format/directory_ids.hpp"
#include "real/admin/backup_marker.hpp"
#include "real/admin/inspect_report.hpp"
#include "real/disk/file_table.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/data/messages.hpp"

namespace snowflk::host::cli {
namespace {

using bitcask::Recovery;
using bitcask::RecoveryStep;

struct InspectArguments {
  std::string directory;
  bool json = false;
  bool verify = false;
  bool records = false;
};

Exit exit_of_recovery(RecoveryStep step) {
  if (step == RecoveryStep::done) return Exit::pass;
  return step == RecoveryStep::refused ? Exit::safety : Exit::environment;
}

/// Warns of conditions that keep the node out of its cluster even if its data is intact.
void warn_of_membership(real::DataDirectory& directory, const bitcask::Meta& meta) {
  std::error_code error;
  if (std::filesystem::exists(directory.path() + "/" + real::kBackupMarkerFile, error)) {
    return print_error(
        "this is a backup: use the restore command to make a data directory from it");
  }
  if (!meta.has_ids || meta.term == Term{}) return;
  if (directory.ids() || directory.failure()) return;
  print_error("no ids.* file is intact: the other members will not recognise this directory");
}

Exit run(const Target& target, const InspectArguments& arguments) {
  auto directory = real::DataDirectory::open(arguments.directory, target.user_type());
  if (!directory) return fail_with(directory.error());
  Recovery recovery = directory->recover();
  const bitcask::Manifest& manifest = recovery.manifest();
  // If recovery stopped early, classify only the part of the log that it read.
  const auto analysis =
      recovery.analysis().corruption
          ? recovery.analysis()
          : bitcask::analyze_log(recovery.scans(), manifest.start, manifest.witnessed);
  real::RecordFilter record_filter =
      arguments.verify ? real::RecordFilter::corrupt : real::RecordFilter::none;
  if (arguments.records) record_filter = real::RecordFilter::all;
  real::SnapshotReport snapshot = check_snapshot(manifest, *directory, record_filter);
  const auto ids = directory->ids();
  snapshot.has_diverged = ids && ids->state_has_diverged;
  warn_if_diverged(ids);
  warn_of_membership(*directory, recovery.meta());
  if (directory->failure()) return fail_with(*directory->failure());
  if (recovery.step() == bitcask::RecoveryStep::done) {
    const auto whole = real::check_backup_end(arguments.directory, recovery.log().last_index());
    if (!whole) return fail_with(whole.error());
  }
  const auto format = arguments.json ? real::inspect_as_json : real::inspect_as_text;
  const bool intact = !snapshot.needs_rebuild() && snapshot.values_are_intact();
  return print_line(format(recovery, analysis, snapshot),
                    intact ? exit_of_recovery(recovery.step()) : Exit::safety);
}

}  // namespace

void add_inspect(CLI::App& root, Action& action) {
  auto* command = root.add_subcommand(
      "inspect", "Show what a data directory holds, and whether its node would start");
  auto arguments = std::make_shared<InspectArguments>();
  command->footer(
      "Prints each log batch and snapshot file, with how recovery classifies it and by which "
      "rule.");
  command->add_option("DIRECTORY", arguments->directory, "A node's data directory")->required();
  command->add_flag("--verify", arguments->verify, "Also read every record of the snapshot");
  command->add_flag("--records", arguments->records,
                    "As --verify, and list each record with its key");
  command->add_flag("--json", arguments->json, "Print one JSON object instead of text");
  set_action(*command, action, arguments, run);
}

}  // namespace snowflk::host::cli
