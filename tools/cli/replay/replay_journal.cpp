#include "tools/cli/replay/replay_journal.hpp"

#include <sys/stat.h>

#include <filesystem>
#include <fstream>

#include <fmt/format.h>

#include "sim/base/text/printable.hpp"
#include "sim/host/base/build_id.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/summary.hpp"
#include "sim/host/run/run_files.hpp"
#include "sim/systems/full/journal/journal.hpp"
#include "sim/systems/full/node/journal_replay.hpp"
#include "tools/cli/base/path_conflict.hpp"
#include "tools/cli/replay/event_finder.hpp"

namespace snowflk::host::cli {
namespace {

struct OpenedJournal {
  sim::World world;
  bool is_intact = true;
};

std::expected<OpenedJournal, std::string> open_journal(const Target& target,
                                                       const std::string& file) {
  auto text = read_file(file);
  if (!text) return std::unexpected{text.error().message};
  const auto recording = sim::journal::ParsedJournal::read(std::move(*text), *target.service);
  if (!recording) return std::unexpected{file + ": " + recording.error()};
  const sim::journal::JournalHeader& head = (*recording)->head();
  if (head.type != target.service->description()) {
    return std::unexpected{file +
                           ": it was written by a node that replicated another state machine type" +
                           (head.type.contains(" version ") || target.service->newest_version() > 1
                                ? ", or had other versions of it"
                                : "")};
  }
  if (head.build != build_id()) {
    // The layout of a saved state depends on the build.
    if (!head.starts_at_boot) {
      return std::unexpected{fmt::format(
          "{}: this journal can be read only by the build that wrote it, {}", file, head.build)};
    }
    print_error(fmt::format("recorded by build {}, replayed by build {}", head.build, build_id()));
  }
  if (const auto damage = (*recording)->damage()) {
    print_error(fmt::format("{}: damaged or cut off at byte {}: the last {} bytes are not read",
                            file, damage->at, damage->bytes));
  }
  auto world = sim::replay_world(*recording);
  if (!world) return std::unexpected{file + ": " + world.error()};
  return OpenedJournal{.world = std::move(*world), .is_intact = !(*recording)->damage()};
}

/// Replays the journal's inputs until they run out or the node diverges.
CompletedRun replay_inputs(sim::World& world, const std::string& file,
                           sim::scenario::Watcher* watcher) {
  CompletedRun run;
  while (const auto record = world.step()) {
    if (watcher != nullptr) watcher->event(world, *record);
    if (world.violation()) break;
  }
  run.result.violation = world.violation();
  run.result.events = world.counters().events;
  run.result.end = world.now();
  run.result.digest = world.digest();
  run.repro_command_override = fmt::format("{} sim replay {}", program_name(), shell_quote(file));
  return run;
}

/// Prints the replay's verdict. `is_intact` is false if the journal was corrupt or truncated.
Exit print_replay_verdict(const ReplayArguments& replay_options, const CompletedRun& run,
                          bool is_intact) {
  const bool has_diverged = run.result.violation.has_value();
  const std::string sentence =
      has_diverged ? run.result.violation->sentence
                   : fmt::format("{}: the replay reproduced the recorded effects of all inputs",
                                 replay_options.file);
  const std::string_view verdict_name = has_diverged ? "diverged"
                                        : is_intact  ? "pass"
                                                     : "unfinished";
  Summary line;
  line.add("verdict", verdict_name).json().member("sentence", sentence);
  line.add("events", run.result.events).json().member("virtual_ns", run.result.end.value);
  line.text("seconds", fmt::format("{:.1f}", static_cast<double>(run.result.end.value) / 1e9));
  line.add("digest", sim::digest_text(run.result.digest));
  const Exit exit = has_diverged ? Exit::diverged : is_intact ? Exit::pass : Exit::unfinished;
  return print_result(
      (replay_options.json ? "" : sentence + '\n') + line.line(replay_options.json) + '\n', exit);
}

/// A report shows the clients' keys and values, so it is as private as the journal. A file that is
/// replaced passes its mode on.
std::error_code make_output_private(const std::string& path) {
  namespace fs = std::filesystem;
  ::umask(S_IRWXG | S_IRWXO);
  std::error_code error;
  if (!fs::is_regular_file(path, error)) return {};
  fs::permissions(path, fs::perms::group_all | fs::perms::others_all, fs::perm_options::remove,
                  error);
  return error;
}

Exit write_page(const Target& target, const ReplayArguments& replay_options,
                OpenedJournal& opened_journal) {
  if (const auto conflict =
          find_path_conflict({{"--page", replay_options.page}}, replay_options.file)) {
    return fail_with(*conflict);
  }
  if (opened_journal.world.replay().numbers.size() > UINT8_MAX) {
    return fail_with("--page: a report shows at most 255 nodes, and this journal names more");
  }
  const auto loaded = load_scenario_text(
      target, replay_options.file,
      fmt::format(
          R"({{"format": 3, "story": "What a server did, from its journal.", "nodes": {}}})",
          opened_journal.world.size()));
  if (!loaded) return loaded.error();
  if (const std::error_code error = make_output_private(replay_options.page)) {
    return fail_with(
        make_io_error(replay_options.page + ": cannot be made private", error.value()));
  }
  const auto page = page_file(replay_options.page);
  if (page->failed()) return page->close() ? Exit::pass : Exit::environment;
  page->begin(*loaded, 1);
  const CompletedRun run = replay_inputs(opened_journal.world, replay_options.file, page.get());
  page->finish(run);
  if (!page->close()) return Exit::environment;
  return print_replay_verdict(replay_options, run, opened_journal.is_intact);
}

}  // namespace

bool is_journal(const std::string& file) {
  std::string magic(sim::journal::kJournalMagic.size(), '\0');
  std::ifstream in{file, std::ios::binary};
  in.read(magic.data(), static_cast<std::streamsize>(magic.size()));
  return in && magic == sim::journal::kJournalMagic;
}

Exit replay_journal(const Target& target, const ReplayArguments& replay_options) {
  auto opened_journal = open_journal(target, replay_options.file);
  if (!opened_journal) return fail_with(opened_journal.error());
  if (!replay_options.page.empty()) return write_page(target, replay_options, *opened_journal);
  const auto replay = [&](sim::scenario::Watcher* watcher) {
    return replay_inputs(opened_journal->world, replay_options.file, watcher);
  };
  if (!replay_options.find.empty()) return find_events(replay_options.find, replay);
  if (replay_options.at.empty() && !replay_options.walk) {
    return print_replay_verdict(replay_options, replay(nullptr), opened_journal->is_intact);
  }
  Output out;
  sim::timeline::Timeline timeline;
  const CompletedRun run = replay(&timeline);
  if (timeline.events() == 0) return fail_with(replay_options.file + " has no inputs");
  Exit exit = run.result.violation ? Exit::diverged : Exit::pass;
  if (run.result.violation) print_error(run.result.violation->sentence);
  return out.finish(
      show_selected_events(timeline, replay_options, out, exit) ? exit : Exit::nondeterminism);
}

}  // namespace snowflk::host::cli
