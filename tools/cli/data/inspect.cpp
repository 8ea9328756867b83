// `snowflk inspect DIR`: what a node's data directory holds, and whether the node would start.
//
// Uses the node's own recovery and classification, so it prints what a start would decide. It
// writes nothing. The directory of a running node may change while it is read.
#include <filesystem>
#include <memory>

#include <CLI/CLI.hpp>

#include "core/bitcask/format/directory_ids.hpp"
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

/// Says what keeps a node out of its cluster, even if all data are intact.
void warn_of_membership(real::DataDirectory& directory, const bitcask::Meta& meta) {
  std::error_code error;
  if (std::filesystem::exists(directory.path() + "/" + real::kBackupMark, error)) {
    return complain("this is a backup: use the command restore to make a data directory from it");
  }
  if (!meta.has_ids || meta.term == Term{}) return;
  if (directory.ids() || directory.failure()) return;
  complain("no file ids.* is intact: the other members will not recognise this directory");
}

Exit run(const Target& target, const InspectArguments& arguments) {
  auto directory = real::DataDirectory::open(arguments.directory, target.user_type());
  if (!directory) return refuse(directory.error());
  Recovery recovery = directory->recover();
  const bitcask::Manifest& manifest = recovery.manifest();
  // Recovery may have stopped early. Then only what it has read is judged.
  const auto judgement =
      recovery.judgement().rot
          ? recovery.judgement()
          : bitcask::judge_log(recovery.scans(), manifest.start, manifest.witnessed);
  real::RecordFilter wanted =
      arguments.verify ? real::RecordFilter::corrupt : real::RecordFilter::none;
  if (arguments.records) wanted = real::RecordFilter::all;
  real::SnapshotReport snapshot = check_snapshot(manifest, *directory, wanted);
  const auto ids = directory->ids();
  snapshot.has_diverged = ids && ids->differs;
  warn_of_state(ids);
  warn_of_membership(*directory, recovery.meta());
  if (directory->failure()) return refuse(*directory->failure());
  const auto format = arguments.json ? real::inspect_as_json : real::inspect_as_text;
  const bool intact = !snapshot.needs_rebuild() && snapshot.values_are_intact();
  return print_line(format(recovery, judgement, snapshot),
                    intact ? exit_of_recovery(recovery.step()) : Exit::safety);
}

}  // namespace

void add_inspect(CLI::App& root, Action& action) {
  auto* command = root.add_subcommand(
      "inspect", "Show what a data directory holds, and whether its node would start");
  auto arguments = std::make_shared<InspectArguments>();
  command->footer(
      "Prints each batch of the log and each file of the snapshot, with its class and rule.");
  command->add_option("DIRECTORY", arguments->directory, "A node's data directory")->required();
  command->add_flag("--verify", arguments->verify, "Also read every record of the snapshot");
  command->add_flag("--records", arguments->records,
                    "As --verify, and list each record with its key");
  command->add_flag("--json", arguments->json, "Print one JSON object instead of text");
  set_action(*command, action, arguments, run);
}

}  // namespace snowflk::host::cli
