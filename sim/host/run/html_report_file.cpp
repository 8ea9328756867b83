// Writes a run as a self-contained HTML report: the tools/viewer template plus the run's data.
#include <optional>

#include "core/trace/json.hpp"
#include "sim/host/base/html.hpp"
#include "sim/host/run/failure_steps.hpp"
#include "sim/host/run/run_files.hpp"
#include "sim/report/page/report_collector.hpp"

namespace snowflk::host {
namespace {

class HtmlReportFile final : public RunFile {
 public:
  HtmlReportFile(const std::string& path, const CompletedRun* outcome, std::string lesson)
      : RunFile(path, FileWriteMode::atomic),
        verdict_override_(outcome),
        lesson_json_(std::move(lesson)) {}
  void begin(const LoadedScenario& loaded, u64 seed) override {
    loaded_ = &loaded;
    collector_.emplace(loaded.scenario, sim::scenario::run_options(loaded.scenario, seed).nodes);
  }
  void event(const sim::World& world, const sim::StepRecord& record) override {
    collector_->event(world, record);
  }
  void narrate(const sim::World& world, std::string_view text) override {
    collector_->narrate(world, text);
  }
  void on_world_modified(const sim::World& world) override { collector_->on_world_modified(world); }
  void ended(const sim::World& world) override { collector_->ended(world); }
  [[nodiscard]] bool shows_probes() const override { return true; }
  void probe_action(const sim::World& copy, std::string_view text) override {
    collector_->probe_action(copy, text);
  }
  void probe_event(const sim::World& copy, const sim::StepRecord& record) override {
    collector_->probe_event(copy, record);
  }
  void finish(const CompletedRun& run) override {
    // Omit timings and paths, so that identical runs produce identical reports.
    CompletedRun displayed_run = verdict_override_ == nullptr ? run : *verdict_override_;
    displayed_run.wall_ns = 0;
    displayed_run.failure_file.clear();
    std::string metadata;
    trace::JsonWriter json{metadata};
    json.begin_object()
        .member("story", loaded_->scenario.story)
        .member("diagnosis", steps_to_failure(*loaded_, displayed_run) +
                                 violation_notes(*loaded_, displayed_run))
        .key("run")
        .raw(json_object(*loaded_, displayed_run));
    if (!lesson_json_.empty()) json.key("lesson").raw(lesson_json_);
    json.end_object();
    const auto members = std::string_view{metadata}.substr(1, metadata.size() - 2);
    buffer() += embed_run_in_html(collector_->finish(members));
  }

 private:
  const CompletedRun* verdict_override_;
  std::string lesson_json_;
  const LoadedScenario* loaded_ = nullptr;
  std::optional<sim::page::ReportCollector> collector_;
};

}  // namespace

std::unique_ptr<RunFile> page_file(const std::string& path, const CompletedRun* outcome,
                                   std::string lesson) {
  return std::make_unique<HtmlReportFile>(path, outcome, std::move(lesson));
}

}  // namespace snowflk::host
