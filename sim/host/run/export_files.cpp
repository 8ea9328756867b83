// A run in the formats of other tools: Perfetto, ShiViz, and Mermaid's sequence diagrams.
#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "core/trace/json.hpp"
#include "sim/base/text/node_names.hpp"
#include "sim/host/run/run_files.hpp"
#include "sim/report/page/event_text.hpp"

namespace snowflk::host {
namespace {

/// "n2", or "world" for an event that belongs to no node.
std::string actor_name(NodeId node) { return node.nobody() ? "world" : sim::node_name(node); }

/// Trace events as Chrome's tracing and Perfetto read them: a process for each node, a slice for
/// each event, and a flow for each message.
class ChromeFile final : public RunFile {
 public:
  using RunFile::RunFile;
  void begin(const LoadedScenario& loaded, u64 seed) override {
    buffer() += "[\n";
    for (u32 id = 0; id <= sim::scenario::run_options(loaded.scenario, seed).nodes; ++id) {
      trace::JsonWriter json{buffer()};
      json.begin_object().member("name", "process_name").member("ph", "M").member("pid", id);
      json.key("args").begin_object().member("name", actor_name(NodeId{id})).end_object();
      json.end_object();
      buffer() += ",\n";
    }
  }
  void event(const sim::World& world, const sim::StepRecord& record) override {
    if (failed()) return;
    const u64 at = static_cast<u64>(record.at.value) / 1000;
    const bool is_delivery = std::holds_alternative<sim::FrameDelivered>(record.what);
    const u64 cause = record.cause.value;
    if (is_delivery && cause != 0 && cause < event_positions_.size()) {
      write_flow_event("s", event_positions_[cause], record.event.value);
      write_flow_event("f", {.at = at, .node = record.node}, record.event.value);
    }
    event_positions_.resize(record.event.value + 1);
    event_positions_[record.event.value] = {.at = at, .node = record.node};
    trace::JsonWriter json{buffer()};
    json.begin_object()
        .member("name", sim::page::event_title(record))
        .member("ph", "X")
        .member("ts", at)
        .member("dur", 1)
        .member("pid", record.node.value)
        .member("tid", 1);
    json.key("args").begin_object().member("text", sim::page::event_text(world, record));
    json.member("event", record.event.value).end_object().end_object();
    buffer() += ",\n";
    flush_if_full();
  }
  void finish(const CompletedRun& run) override {
    trace::JsonWriter json{buffer()};
    json.begin_object().member("name", verdict_line(run)).member("ph", "i").member("s", "g");
    json.member("ts", static_cast<u64>(run.result.end.value) / 1000).member("pid", 0).end_object();
    buffer() += "\n]\n";
  }

 private:
  struct EventPosition {
    u64 at = 0;
    NodeId node;
  };
  void write_flow_event(std::string_view phase, const EventPosition& position, u64 id) {
    trace::JsonWriter json{buffer()};
    json.begin_object().member("name", "message").member("cat", "message").member("ph", phase);
    if (phase == "f") json.member("bp", "e");
    json.member("id", id).member("ts", position.at).member("pid", position.node.value);
    json.member("tid", 1).end_object();
    buffer() += ",\n";
  }

  std::vector<EventPosition> event_positions_;  // by event
};

/// Two lines per event, with vector clocks. ShiViz reads the file's first line as the event regex
/// and the second as the run delimiter.
class ShivizFile final : public RunFile {
 public:
  using RunFile::RunFile;
  void begin(const LoadedScenario&, u64) override {
    buffer() += "(?<event>.*)\\n(?<host>\\S+) (?<clock>{.*})\n\n";
  }
  void event(const sim::World& world, const sim::StepRecord& record) override {
    if (failed()) return;
    Clock& clock = clocks_[record.node.value];
    const u64 cause = record.cause.value;
    if (std::holds_alternative<sim::FrameDelivered>(record.what) &&
        cause < clock_by_event_.size()) {
      for (std::size_t at = 0; at < clock.size(); ++at) {
        clock[at] = std::max(clock[at], clock_by_event_[cause][at]);
      }
    }
    clock[record.node.value] += 1;
    clock_by_event_.resize(record.event.value + 1);
    clock_by_event_[record.event.value] = clock;
    std::string clock_json;
    for (u32 id = 0; id < clock.size(); ++id) {
      if (clock[id] == 0) continue;
      clock_json += fmt::format("{}\"{}\":{}", clock_json.empty() ? "" : ", ",
                                actor_name(NodeId{id}), clock[id]);
    }
    const std::string text = sim::page::event_text(world, record);
    buffer() += fmt::format("{}{}{}\n{} {{{}}}\n", sim::page::event_title(record),
                            text.empty() ? "" : ": ", text, actor_name(record.node), clock_json);
    flush_if_full();
  }

 private:
  using Clock = std::array<u32, sim::kHostsMax + 1>;
  std::array<Clock, sim::kHostsMax + 1> clocks_{};
  std::vector<Clock> clock_by_event_;
};

/// A sequence diagram with arrows for messages and notes for other events. GitHub can render it.
class MermaidFile final : public RunFile {
 public:
  using RunFile::RunFile;
  void begin(const LoadedScenario& loaded, u64 seed) override {
    buffer() += "sequenceDiagram\n";
    for (u32 id = 1; id <= sim::scenario::run_options(loaded.scenario, seed).nodes; ++id) {
      buffer() += fmt::format("  participant {}\n", sim::node_name(NodeId{id}));
    }
  }
  void event(const sim::World& world, const sim::StepRecord& record) override {
    const std::string text = sanitize(sim::page::event_text(world, record));
    if (failed() || record.node.nobody()) return;
    if (const auto* frame = std::get_if<sim::FrameDelivered>(&record.what)) {
      std::string title = sim::page::event_title(record);
      title.resize(title.rfind(" from "));
      buffer() += fmt::format("  {}->>{}: {} {}\n", sim::node_name(frame->from),
                              sim::node_name(record.node), title, text);
    } else if (!text.empty()) {
      buffer() += fmt::format("  Note over {}: {}\n", sim::node_name(record.node), text);
    }
    flush_if_full();
  }

 private:
  /// Mermaid ends a line at ';' and '#', and reads HTML.
  static std::string sanitize(std::string text) {
    std::ranges::replace_if(
        text, [](char c) { return c == ';' || c == '#' || c == '<' || c == '>' || c == '&'; }, ',');
    return text;
  }
};

}  // namespace

std::unique_ptr<RunFile> chrome_file(const std::string& path) {
  return std::make_unique<ChromeFile>(path);
}
std::unique_ptr<RunFile> shiviz_file(const std::string& path) {
  return std::make_unique<ShivizFile>(path);
}
std::unique_ptr<RunFile> mermaid_file(const std::string& path) {
  return std::make_unique<MermaidFile>(path);
}

}  // namespace snowflk::host
