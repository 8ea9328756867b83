#include "sim/report/play/playground.hpp"

#include <fmt/format.h>

#include "core/trace/json.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/scenario/file/write.hpp"

namespace snowflk::sim::play {
namespace {

/// How far the simulation runs ahead: the viewer needs a message's arrival time to animate it.
constexpr Duration kLookahead = seconds(2);

std::string_view verdict_word(const std::optional<Violation>& violation) {
  return violation ? name_of(violation->kind) : "pass";
}

void write_step_boundaries(const ReportedRun& run, trace::JsonWriter& json) {
  const std::vector<scenario::Step>& script = run.scenario->script;
  const std::vector<std::string>* manual_scheduling = &run.scenario->manual_scheduling;
  json.key("marks").begin_array();
  for (std::size_t at = 0; at < run.step_boundaries.size(); ++at) {
    const StepBoundary& boundary = run.step_boundaries[at];
    if (at > 0 && script[at - 1].verb == scenario::Verb::manual_scheduling) {
      manual_scheduling = &script[at - 1].args<scenario::ManualSchedulingArgs>().kinds;
    }
    json.begin_object().member("event", boundary.events).member("time", boundary.at.value / 1000);
    json.member("holds", boundary.holds_messages).member("chaos", boundary.has_chaos);
    json.member("notes", boundary.notes).member("operations", boundary.operations);
    json.key("by_hand").raw(scenario::json_string_array(*manual_scheduling)).end_object();
  }
  json.end_array();
}

void write_waived_violation(const ReportedRun& run, trace::JsonWriter& json) {
  const Checks& checks = *run.state.checks;
  if (checks.waived().empty()) return;
  json.key("waived").begin_object().member("event", run.page.first_waived_event);
  json.member("property", checks.waived()).member("sentence", checks.waived_message());
  json.end_object();
}

/// Builds the JSON fields of the report header.
std::string report_header(const ReportedRun& run, const std::string& text) {
  const World& world = run.state.world;
  const Violation violation = run.state.violation.value_or(Violation{});
  const NetworkOptions& network = world.options().network;
  std::string header_fields;
  trace::JsonWriter json{header_fields};
  json.member("story", run.scenario->story);
  json.key("run")
      .begin_object()
      .member("seed", run.scenario->seed)
      .member("verdict", verdict_word(run.state.violation))
      .member("property", violation.property)
      .member("sentence", violation.sentence)
      .member("digest", digest_text(world.digest()))
      .end_object();
  json.key("play")
      .begin_object()
      .member("text", text)
      .member("open", is_extensible(*run.scenario) && !run.state.violation)
      .member("end", world.now().value / 1000)
      .member("delay", (network.delay_min + network.delay_mean).value / 1000)
      .member("whole",
              world.system().faults->supports(FaultClass::rot))  // enables the storage actions
      .member("founders", initial_member_count(world.options()));
  write_step_boundaries(run, json);
  write_waived_violation(run, json);
  json.end_object();
  return header_fields;
}

/// Returns an error message if the run cannot be shown, or else an empty string.
std::string display_error(const ReportedRun& run, std::optional<std::size_t> first_new_step) {
  const std::optional<Violation>& violation = run.state.violation;
  if (run.page.data().events() == 0) return "nothing happens in this scenario";
  if (!violation) return {};
  if (violation->property == scenario::kRunStoppedProperty) {
    return fmt::format("the playground shows at most {} events; use snowflk sim run --page",
                       kEventsMax);
  }
  if (first_new_step && run.step_boundaries.size() <= *first_new_step) {
    return "a property is already violated at this point; rewind to before the violation first";
  }
  if (violation->kind != ViolationKind::mistake) return {};
  // Strip the file position, which means nothing to a user who acted through the UI.
  const std::size_t prefix_end =
      first_new_step ? violation->sentence.find("): ") : std::string::npos;
  return violation->sentence.substr(prefix_end == std::string::npos ? 0 : prefix_end + 3);
}

}  // namespace

Playground::ReportOrError Playground::run_and_report(const std::string& text,
                                                     std::optional<std::size_t> first_new_step) {
  auto parsed = scenario::parse(text, kv::key_value_type(), raft_);
  if (!parsed) {
    return std::unexpected{first_new_step ? parsed.error().text
                                          : describe("scenario", parsed.error())};
  }
  const auto run = rerun_.run(std::make_shared<scenario::Scenario>(*std::move(parsed)));
  if (std::string problem = display_error(*run, first_new_step); !problem.empty()) {
    return std::unexpected{std::move(problem)};
  }
  text_ = text;
  scenario_ = run->scenario;
  step_boundaries_ = run->step_boundaries;
  end_time_ = run->state.world.now();
  std::string header_fields = report_header(*run, text);
  if (first_new_step) {
    header_fields +=
        fmt::format(R"(,"acted_at":{})", step_boundaries_[*first_new_step].at.value / 1000);
  }
  return run->page.finish(header_fields);
}

Playground::ReportOrError Playground::open(const std::string& text) {
  return run_and_report(text, std::nullopt);
}

Playground::ReportOrError Playground::apply_steps_at(const std::string& text,
                                                     const ViewerPosition& position,
                                                     std::string_view steps) {
  if (ReportOrError open_result = scenario_ && text == text_ ? ReportOrError{} : open(text);
      !open_result) {
    return open_result;
  }
  const auto new_steps = scenario::parse_json(steps);
  if (!new_steps) return std::unexpected{new_steps.error().text};
  ViewerPosition clamped_position = position;
  clamped_position.microseconds =
      std::min(position.microseconds, static_cast<u64>(end_time_.value) / 1000);
  std::vector<std::string> script = steps_until(*scenario_, step_boundaries_, clamped_position);
  const std::size_t first_new_step = script.size();
  for (const scenario::Value& step : new_steps->items) script.push_back(json_of(step));
  script.push_back(run_step(kLookahead));
  return run_and_report(with_script(*scenario_, script), first_new_step);
}

Playground::ReportOrError Playground::extend(const std::string& text) {
  if (ReportOrError open_result = scenario_ && text == text_ ? ReportOrError{} : open(text);
      !open_result) {
    return open_result;
  }
  const Duration time_after_script =
      step_boundaries_.empty() ? Duration{0} : end_time_ - step_boundaries_.back().at;
  return open(
      with_script(*scenario_, steps_extended_by(*scenario_, time_after_script + kLookahead)));
}

Playground::ReportOrError Playground::run_for_verdict(const std::string& text, u64 seed) const {
  const auto parsed = scenario::parse(text, kv::key_value_type(), raft_);
  if (!parsed) return std::unexpected{describe("scenario", parsed.error())};
  const scenario::RunResult result = scenario::run(*parsed, seed, nullptr);
  return fmt::format("{} {}", verdict_word(result.violation), digest_text(result.digest));
}

}  // namespace snowflk::sim::play
