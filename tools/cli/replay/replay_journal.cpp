#include "tools/cli/replay/replay_journal.hpp"

#include <fstream>

#include <fmt/format.h>

#include "sim/host/base/build_id.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/summary.hpp"
#include "sim/host/run/run_files.hpp"
#include "sim/journal/journal.hpp"
#include "sim/systems/full/node/journal_replay.hpp"
#include "tools/cli/base/overwriting.hpp"
#include "tools/cli/replay/event_finder.hpp"

namespace snowflk::host::cli {
namespace {

struct Opened {
  sim::World world;
  bool is_whole = true;
};

std::expected<Opened, std::string> open_journal(const Target& target, const std::string& file) {
  auto text = read_file(file);
  if (!text) return std::unexpected{text.error().message};
  const auto recording = sim::journal::Recording::read(std::move(*text), *target.service);
  if (!recording) return std::unexpected{file + ": " + recording.error()};
  const sim::journal::Head& head = (*recording)->head();
  if (head.type != target.service->description()) {
    return std::unexpected{file + ": it was written by a node that replicated another type" +
                           (head.type.contains(" version ") || target.service->newest_version() > 1
                                ? ", or had other versions of it"
                                : "")};
  }
  if (head.build != build_id()) {
    // The layout of a saved state depends on the build.
    if (!head.begins_anew) {
      return std::unexpected{
          fmt::format("{}: only the build that wrote it can read it, {}", file, head.build)};
    }
    complain(fmt::format("recorded by build {}, replayed by build {}", head.build, build_id()));
  }
  if (const auto damage = (*recording)->damage()) {
    complain(fmt::format("{}: damaged or cut off at byte {}: the last {} bytes are not read", file,
                         damage->at, damage->bytes));
  }
  auto world = sim::replay_world(*recording);
  if (!world) return std::unexpected{file + ": " + world.error()};
  return Opened{.world = std::move(*world), .is_whole = !(*recording)->damage()};
}

/// Repeats all inputs.
Finished repeat(sim::World& world, const std::string& file, sim::scenario::Watcher* watcher) {
  Finished run;
  while (const auto record = world.step()) {
    if (watcher != nullptr) watcher->event(world, *record);
    if (world.violation()) break;
  }
  run.result.violation = world.violation();
  run.result.events = world.counters().events;
  run.result.end = world.now();
  run.result.digest = world.digest();
  run.repeated_by = fmt::format("{} sim replay {}", program_name(), shell_word(file));
  return run;
}

/// `is_whole`: all of the file was read.
Exit verdict(const ReplayArguments& wanted, const Finished& run, bool is_whole) {
  const bool differs = run.result.violation.has_value();
  const std::string sentence =
      differs ? run.result.violation->sentence
              : fmt::format("{}: all inputs gave the recorded effects again", wanted.file);
  const std::string_view word = differs ? "diverged" : is_whole ? "pass" : "unfinished";
  Summary line;
  line.add("verdict", word).json().member("sentence", sentence);
  line.add("events", run.result.events).json().member("virtual_ns", run.result.end.value);
  line.text("seconds", fmt::format("{:.1f}", static_cast<double>(run.result.end.value) / 1e9));
  line.add("digest", sim::trace_file::print(run.result.digest));
  const Exit exit = differs ? Exit::diverged : is_whole ? Exit::pass : Exit::unfinished;
  return print_result((wanted.json ? "" : sentence + '\n') + line.line(wanted.json) + '\n', exit);
}

Exit write_page(const Target& target, const ReplayArguments& wanted, Opened& opened) {
  if (const auto lost = overwriting({{"--page", wanted.page}}, wanted.file)) return refuse(*lost);
  if (opened.world.replay().numbers.size() > UINT8_MAX) {
    return refuse("--page: a report shows at most 255 nodes, and this journal names more");
  }
  const auto loaded =
      load_text(target, wanted.file,
                fmt::format(R"({{"story": "What a server did, from its journal.", "nodes": {}}})",
                            opened.world.size()));
  if (!loaded) return loaded.error();
  const auto page = page_file(wanted.page);
  if (page->failed()) return page->close() ? Exit::pass : Exit::environment;
  page->begin(*loaded, 1);
  const Finished run = repeat(opened.world, wanted.file, page.get());
  page->finish(run);
  if (!page->close()) return Exit::environment;
  return verdict(wanted, run, opened.is_whole);
}

}  // namespace

bool is_journal(const std::string& file) {
  std::string mark(sim::journal::kMark.size(), '\0');
  std::ifstream in{file, std::ios::binary};
  in.read(mark.data(), static_cast<std::streamsize>(mark.size()));
  return in && mark == sim::journal::kMark;
}

Exit replay_journal(const Target& target, const ReplayArguments& wanted) {
  auto opened = open_journal(target, wanted.file);
  if (!opened) return refuse(opened.error());
  if (!wanted.page.empty()) return write_page(target, wanted, *opened);
  const auto replay = [&](sim::scenario::Watcher* watcher) {
    return repeat(opened->world, wanted.file, watcher);
  };
  if (!wanted.find.empty()) return find_events(wanted.find, replay);
  if (wanted.at.empty() && !wanted.walk) return verdict(wanted, replay(nullptr), opened->is_whole);
  Output out;
  sim::timeline::Timeline timeline;
  const Finished run = replay(&timeline);
  if (timeline.events() == 0) return refuse(wanted.file + " has no inputs");
  Exit exit = run.result.violation ? Exit::diverged : Exit::pass;
  if (run.result.violation) complain(run.result.violation->sentence);
  return out.finish(show_moments(timeline, wanted, out, exit) ? exit : Exit::nondeterminism);
}

}  // namespace snowflk::host::cli
