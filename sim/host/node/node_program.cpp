#include "sim/host/node/node_program.hpp"

#include <fmt/format.h>

#include "sim/base/text/exact_json.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/node_failure.hpp"
#include "sim/host/run/run_report.hpp"

namespace snowflk::host::program {
namespace {

constexpr u64 kProtocolVersion = 1;

/// Sorts the greeting's lists, because the program may have built them from unordered sets.
std::string canonical_greeting(Json greeting) {
  for (Json& value : greeting) {
    if (!value.is_array()) continue;
    std::multiset<std::string> items;
    for (const Json& item : value) items.insert(sim::dump_exact_json(item));
    value = items;
  }
  return sim::dump_exact_json(greeting);
}

}  // namespace

std::optional<NodeProgram>& node_program_instance() {
  static std::optional<NodeProgram> instance;
  return instance;
}

std::shared_ptr<NodeProcess> NodeProgram::process() {
  const bool shares_process = !options_.process_per_start && isolated_node_starts_left_ == 0;
  if (isolated_node_starts_left_ != 0) isolated_node_starts_left_ -= 1;
  if (shares_process && shared_process_ && shared_process_->lines.is_usable()) {
    return shared_process_;
  }
  const std::string move =
      options_.directory.empty() ? "" : "cd " + shell_quote(options_.directory) + " && ";
  auto new_process = std::make_shared<NodeProcess>(move + options_.command);
  exchange(new_process->lines, [&](const Json& greeting) { parse_greeting(greeting); });
  if (shares_process) shared_process_ = new_process;
  return new_process;
}

// Checks the version and the kind first, because they determine which keys are valid.
void NodeProgram::parse_greeting(const Json& greeting) {
  if (!greeting_.empty()) {
    if (canonical_greeting(greeting) == greeting_) return;
    throw_invalid_value(greeting, "its greeting", "the same in every process");
  }
  if (const Json& version = expect_member(greeting, "protocol"); version != kProtocolVersion) {
    throw_invalid_value(version, "\"protocol\"",
                        fmt::format("{} for this version of snowflk", kProtocolVersion));
  }
  if (const Json kind = greeting.value("kind", Json("raft")); kind == "store") {
    store_ = parse_store_greeting(greeting);
  } else if (kind == "raft") {
    reject_unknown_keys(greeting, {"protocol", "kind", "messages", "survives"});
    const Json fault_model = greeting.value("survives", Json{});
    if (!fault_model.is_null() && fault_model != Json::object()) {
      fault_model_ = parse_fault_model(fault_model);
    }
  } else {
    throw_invalid_value(kind, "\"kind\"", R"("raft" or "store")");
  }
  std::vector<std::string> names;
  for (const Json& name : expect_list(expect_member(greeting, "messages"), "\"messages\"")) {
    names.push_back(expect_string(name, "the name of a message"));
  }
  std::ranges::sort(names);  // The program's order may vary.
  messages_ = std::move(names);
  greeting_ = canonical_greeting(greeting);
}

void NodeProgram::exchange(LineProcess& process,
                           const std::function<void(const Json&)>& on_reply) const {
  constexpr std::size_t kErrorBytesMax = 300;
  const auto line = process.exchange(options_.timeout);
  try {
    const Json answer = parse_json_object(line);
    const auto error = answer.find("error");
    if (error == answer.end()) return on_reply(answer);
    const std::string text = sim::printable(expect_string(*error, "\"error\""), kErrorBytesMax);
    throw sim::NodeFailure{sim::fatal("fails with `" + text + '`'), process.printed()};
  } catch (const NodeProtocolError& protocol_error) {
    process.end();  // Requests and replies may be out of step now.
    throw sim::NodeFailure{sim::interface_violation(protocol_error.what()), process.printed()};
  }
}

ProgramNode::ProgramNode(NodeProgram& program) : program_(program), process_(program.process()) {
  while (!process_->nodes.insert(node_number_).second) node_number_ += 1;
}

ProgramNode::~ProgramNode() {
  process_->nodes.erase(node_number_);
  process_->lines.input() += R"({"node":)" + std::to_string(node_number_) + ",\"type\":\"stop\"}\n";
}

void ProgramNode::send_request(std::string_view members,
                               const std::function<void(const Json&)>& on_reply) {
  const u64 step = ++process_->steps;
  process_->lines.input() +=
      fmt::format("{{\"step\":{},\"node\":{},{}}}\n", step, node_number_, members);
  program_.exchange(process_->lines, [&](const Json& answer) {
    if (const auto echoed_step = answer.find("step");
        echoed_step != answer.end() && *echoed_step == step) {
      return on_reply(answer);
    }
    throw NodeProtocolError{
        std::string{"writes a reply that does not echo the \"step\" of its input"} +
        kOneLinePerInputHint};
  });
}

namespace {

u32 parse_node_count(const Json& value, std::string_view name) {
  if (value == "all") return stores::kAll;
  if (value == "minority") return stores::kMinority;
  if (!value.is_number()) throw_invalid_value(value, name, R"(a number, "minority" or "all")");
  return expect_node_id(value, name);
}

}  // namespace

stores::Survives parse_fault_model(const Json& fault_model) {
  if (!fault_model.is_object()) throw_invalid_value(fault_model, "\"survives\"", "an object");
  reject_unknown_keys(
      fault_model, {"down", "down_for_good", "restarts", "loss", "reordering", "duplicates",
                    "pauses", "clock_jumps", "drift_ppm", "delay", "served_within", "partial_steps",
                    "repeated_values", "any_text"});
  const auto read_field = [&](const char* key, auto& member, auto read) {
    if (fault_model.contains(key)) member = read(fault_model[key], fmt::format("\"{}\"", key));
  };
  stores::Survives survives;
  read_field("down", survives.down, parse_node_count);
  read_field("down_for_good", survives.down_for_good, parse_node_count);
  read_field("restarts", survives.restarts, expect_bool);
  read_field("loss", survives.loss, expect_bool);
  read_field("reordering", survives.reordering, expect_bool);
  read_field("duplicates", survives.duplicates, expect_bool);
  read_field("pauses", survives.pauses, expect_bool);
  read_field("clock_jumps", survives.clock_jumps, expect_bool);
  read_field("drift_ppm", survives.drift_ppm, [](const Json& value, std::string_view name) {
    return static_cast<u32>(expect_number(value, name, stores::Survives{}.drift_ppm));
  });
  read_field("delay", survives.delay, expect_duration);
  read_field("served_within", survives.served_within, expect_duration);
  read_field("partial_steps", survives.partial_steps, expect_bool);
  read_field("repeated_values", survives.repeated_values, expect_bool);
  read_field("any_text", survives.any_text, expect_bool);
  return survives;
}

}  // namespace snowflk::host::program
