#include "sim/systems/server/server_cluster.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/trace/text.hpp"
#include "sim/base/property_spec.hpp"
#include "sim/base/text/printable.hpp"

namespace snowflk::sim::server {
namespace {

using Kind = Report::Kind;

constexpr std::size_t kLastLinesKept = 12;
constexpr std::size_t kLineBytesShown = 400;

MachineConditions conditions_of(const World& world, const Host& host) {
  const DiskOptions& disk = host.disk.options();
  const VirtualTime now = world.now();
  const Duration unix_time =
      program_of(world.options()).start_time + Duration{now.value} + host.clock.wall_error(now);
  MachineConditions conditions{
      .clock = host.clock,
      .wall_offset = unix_time - Duration{host.clock.monotonic(now).value},
      .is_paused = host.paused,
      .dropped_links = host.clients_partitioned ? 1U << kClientMachine : 0,
      .is_disk_stalled = host.disk.stalled_until() > now || host.disk.is_held(),
      .is_disk_full = host.disk.is_full(),
      .fails_next_write = host.disk.will_fail(DiskActionKind::write),
      .fails_next_sync = host.disk.will_fail(DiskActionKind::sync),
      .reports_effects = !world.supervisor().crash_triggers().empty(),
      .write_error_ppm = world.has_begun() ? disk.write_error_ppm : 0,
      .sync_error_ppm = world.has_begun() ? disk.sync_error_ppm : 0,
      .read_error_ppm = world.has_begun() ? disk.read_error_ppm : 0,
      .write_mean = disk.write_mean,
      .sync_mean = disk.sync_mean};
  for (const NodeId peer : world.nodes()) {
    const LinkState link =
        peer == host.id ? LinkState::open : world.links().network().link(host.id, peer);
    if (link == LinkState::drop) conditions.dropped_links |= 1U << peer.value;
    if (link == LinkState::jam) conditions.jammed_links |= 1U << peer.value;
  }
  return conditions;
}

/// Removes a terminal's colours.
std::string plain_line(std::string line) {
  for (std::size_t at = 0; (at = line.find("\x1b[", at)) != std::string::npos;) {
    const std::size_t end = line.find_first_not_of("0123456789;", at + 2);
    line.erase(at, end == std::string::npos ? end : end + 1 - at);
  }
  if (line.ends_with('\r')) line.pop_back();
  return printable(line, kLineBytesShown);
}

/// Decodes a status of wait(2).
std::string describe_exit(const std::string& name, u64 wait_status) {
  static const std::map<u64, const char*> kSignalNames{
      {4, "SIGILL"},  {5, "SIGTRAP"},  {6, "SIGABRT"},  {7, "SIGBUS"},  {8, "SIGFPE"},
      {9, "SIGKILL"}, {11, "SIGSEGV"}, {13, "SIGPIPE"}, {15, "SIGTERM"}};
  const auto signal = kSignalNames.find(wait_status);
  const std::string subject = name == "sh" ? "its command" : printable(name);
  if (signal != kSignalNames.end()) {
    return fmt::format("{} is killed by {}", subject, signal->second);
  }
  if (wait_status % 256 != 0) return fmt::format("{} is killed by signal {}", subject, wait_status);
  const auto shell_signal = kSignalNames.find(wait_status / 256 - 128);
  return fmt::format("{} exits with status {}{}", subject, wait_status / 256,
                     shell_signal == kSignalNames.end()
                         ? ""
                         : fmt::format(", which a shell gives for {}", shell_signal->second));
}

bool has_crashed(u64 wait_status) {
  return (wait_status >= 4 && wait_status <= 8) || wait_status == 11;
}

bool is_users_certificate(std::string_view path) {
  constexpr auto kSuffixes = std::to_array<std::string_view>({".crt", ".pem", ".p12", ".jks"});
  return !path.starts_with("/usr/") && !path.starts_with("/etc/ssl/") &&
         std::ranges::any_of(kSuffixes, [&](auto suffix) { return path.ends_with(suffix); });
}

}  // namespace

ServerCluster::ServerCluster(const WorldOptions& options)
    : program_(&program_of(options)),
      session_(*program_,
               {options.seed, options.nodes, options.disk.is_strict, program_->cpu_time_max}),
      machines_(options.nodes + 1),
      printed_history_(program_->workload) {}

// ---- From the world to the supervisor -------------------------------------------------------

Response ServerCluster::exchange(const World& world, VirtualTime limit) {
  const NetworkOptions& network = world.links().network().options();
  Request request{
      .now = world.now(),
      .limit = limit,
      .network = {network.delay_min, network.delay_mean, network.tail_ppm, network.loss_ppm},
      .commands = std::exchange(commands_, {})};
  request.machines.emplace_back().wall_offset = program_->start_time;
  for (const Host& host : world.supervisor().hosts()) {
    request.machines.push_back(conditions_of(world, host));
    if (host.clients_partitioned) {
      request.machines[kClientMachine].dropped_links |= 1U << host.id.value;
    }
    if (host.disk.is_full()) machines_[host.id.value].has_seen_disk_fault = true;
  }
  return session_.exchange(std::move(request));
}

void ServerCluster::advance(World& world, VirtualTime limit) {
  if (!reports_.empty() || world.violation() || (limit <= world.now() && commands_.empty())) return;
  Response response = exchange(world, std::max(limit, world.now()));
  for (Report& report : response.reports) {
    reports_.push_back(std::move(report));
    world.schedule().push_immediate({.at = response.now, .kind = EventKind::cosimulated});
  }
}

Command ServerCluster::start_command(const World& world, u32 machine) const {
  const bool is_client = machine == kClientMachine;
  const Placement placement{machine, world.size(),
                            is_client ? 1 : world.host(NodeId{machine}).starts};
  Command command{.kind = Command::Kind::start,
                  .machine = machine,
                  .text = expand_placeholders(
                      is_client ? program_->client_command : program_->server_command, placement),
                  .words = program_->environment};
  for (const char* variable :
       {"SIM_ID={id}", "SIM_IP={ip}", "SIM_PEERS={peers}", "SIM_START={start}"}) {
    command.words.push_back(expand_placeholders(variable, placement));
  }
  if (is_client) {
    command.words.push_back(
        fmt::format("SIM_CLIENTS={}", std::max(world.options().workload.clients, 1U)));
  }
  return command;
}

void ServerCluster::start_client(const World& world) {
  commands_.push_back(start_command(world, kClientMachine));
}

u64 ServerCluster::observe(World& world, const StepRecord& record) {
  const u32 machine = record.node.value;
  const Overloaded translate{
      [&](const NodeBooted&) {
        machines_[machine].is_stopping = machines_[machine].has_seen_disk_fault = false;
        commands_.push_back(start_command(world, machine));
      },
      [&](const NodeCrashed& crash) {
        const bool loses_power = crash.kind == CrashKind::machine;
        commands_.push_back({loses_power ? Command::Kind::cut_power : Command::Kind::kill, machine,
                             static_cast<u64>(crash.unsynced)});
      },
      [&](const ScriptedInputInjected&) {
        if (!std::exchange(machines_[machine].is_stopping, true)) {
          commands_.push_back({Command::Kind::stop, machine});
        }
      },
      [&](const RequestArrived& request) {
        commands_.push_back({Command::Kind::send, machine, request.connection, program_->resp_port,
                             resp_client_.encode(world, request)});
      },
      [&](const ClientDisconnected& gone) {
        resp_client_.forget(gone.connection);
        commands_.push_back({Command::Kind::disconnect, machine, gone.connection});
      },
      [](const auto&) {}};
  std::visit(translate, record.what);
  return session_.digest();
}

void ServerCluster::reset_connections(NodeId first, NodeId second) {
  commands_.push_back({Command::Kind::reset, first.value, second.value});
}

void ServerCluster::fork(u64 number) {
  for (u32 machine = 0; machine < machines_.size(); ++machine) {
    commands_.push_back({Command::Kind::reseed, machine, number});
  }
}

std::string ServerCluster::inspect(World& world, NodeId node, Inspection what,
                                   const std::string& directory) {
  constexpr std::array kCommands{Command::Kind::describe_threads, Command::Kind::save_files,
                                 Command::Kind::dump_core};
  commands_.push_back({.kind = kCommands.at(static_cast<std::size_t>(what)),
                       .machine = node.value,
                       .text = directory});
  std::string text;
  for (Report& report : exchange(world, world.now()).reports) {
    if (report.kind == Kind::answer) {
      text += report.text;
    } else if (report.kind == Kind::limit) {
      text += report.text + '\n';
    } else {
      reports_.push_back(std::move(report));
      world.schedule().push_immediate({.at = world.now(), .kind = EventKind::cosimulated});
    }
  }
  return text;
}

// ---- From the supervisor to the world -------------------------------------------------------

bool ServerCluster::handle_event(World& world, StepRecord& record) {
  const Report report = std::move(reports_.front());
  reports_.pop_front();
  const NodeId node = record.node = NodeId{report.machine};
  switch (report.kind) {
    case Kind::output:
    case Kind::error_output: return on_output(world, report, record);
    case Kind::connected:
    case Kind::connection: return on_connection(report, record);
    case Kind::loss:
      losses_.push_back(fmt::format("n{} at {}: {}", node.value,
                                    text_of(Instant{world.now().value}), printable(report.text)));
      return record_activity(record, ProgramActivity::loss, "loses " + printable(report.text));
    case Kind::disk_error:
      machines_[node.value].has_seen_disk_fault = true;
      world.host(node).disk.note_external_failure(static_cast<DiskActionKind>(report.number));
      return record_activity(record, ProgramActivity::disk_error, printable(report.text));
    case Kind::process_ended: return on_process_ended(world, report, record);
    case Kind::stopped: return on_server_gone(world, report, record);
    case Kind::before_effect:
    case Kind::after_effect: return on_effect(world, report, record);
    case Kind::received:
      if (const auto error = resp_client_.receive(world, report.number, report.text)) {
        const NodeId server = record.node = world.clients().node_of(report.number);
        return fail(world, violation_of("valid_reply", fmt::format("n{} {}", server.value, *error)),
                    server.value, record);
      }
      return false;
    case Kind::refused:
      last_connection_failure_ = "cannot connect to " + report.text;
      [[fallthrough]];
    case Kind::disconnected:
      resp_client_.on_closed(world, report.number, report.kind == Kind::disconnected);
      return false;
    case Kind::refusal: refusals_.insert(printable(report.text)); return false;
    case Kind::outside_file: outside_files_.push_back(report.text); return false;
    case Kind::borrowed_name: note_borrowed_name(report.text); return false;
    case Kind::limit:
      return fail(world,
                  limit_violation(
                      fmt::format("{}: {}", machine_name(report.machine), printable(report.text))),
                  report.machine, record);
    case Kind::answer: break;
  }
  return false;
}

void ServerCluster::note_borrowed_name(const std::string& path) {
  const std::string name = path.substr(path.rfind('/') + 1);
  if (!program_->server_command.contains(name)) borrowed_names_.insert(printable(name));
}

bool ServerCluster::record_activity(StepRecord& record, ProgramActivity activity,
                                    std::string text) {
  event_text_ = record.node.nobody() ? "the client " + text : std::move(text);
  record.what = ProgramEvent{activity, event_text_};
  return true;
}

bool ServerCluster::on_connection(const Report& report, StepRecord& record) {
  if (report.machine == kClientMachine && report.kind == Kind::connected) {
    has_client_connected_ = true;
  }
  if (report.machine == kClientMachine && report.text.starts_with("cannot connect")) {
    last_connection_failure_ = report.text;
  }
  return record_activity(record, ProgramActivity::connection, report.text);
}

bool ServerCluster::on_output(World& world, const Report& report, StepRecord& record) {
  if (report.machine == kClientMachine && report.kind == Kind::output) {
    const auto event =
        printed_history_.add(report.text, world.now(), world.clients().external_history());
    if (event && *event) record.what = **event;
    if (event) return event->has_value();
    return fail(world,
                {.property = "client_output",
                 .kind = ViolationKind::mistake,
                 .sentence = fmt::format("the client's standard output must be a history, with one "
                                         "event in each line; {}, found: {}",
                                         event.error(), printable(report.text, 200))},
                kClientMachine, record);
  }
  std::deque<std::string>& lines = machines_[report.machine].last_lines;
  const std::string line = plain_line(report.text);
  if (line.find_first_not_of(' ') == std::string::npos) return false;
  if (lines.size() == kLastLinesKept) lines.pop_front();
  return record_activity(record, ProgramActivity::output, "prints: " + lines.emplace_back(line));
}

bool ServerCluster::on_effect(World& world, const Report& report, StepRecord& record) {
  if (report.machine == kClientMachine || !world.is_up(record.node)) return false;
  const bool is_before = report.kind == Kind::before_effect;
  world.supervisor().fire_crash_trigger(world.host(record.node), report.text, world.current(),
                                        world.now(), is_before);
  return world.supervisor().crash_is_triggered() &&
         record_activity(record, ProgramActivity::effect,
                         (is_before ? "begins a " : "has just made a ") + report.text);
}

bool ServerCluster::on_process_ended(World& world, const Report& report, StepRecord& record) {
  const std::string exit = describe_exit(report.text, report.number);
  const std::string when = text_of(Instant{world.now().value});
  if (report.machine == kClientMachine) {
    has_client_exited_ = true;
    if (report.number == 0) return record_activity(record, ProgramActivity::exit, "exits");
    return fail(
        world, violation_of("client_exit", fmt::format("the client fails: {} (at {})", exit, when)),
        kClientMachine, record);
  }
  const MachineState& machine = machines_[report.machine];
  // After status 0, a daemon may still be running.
  const bool is_expected =
      report.number == 0 || (machine.is_stopping && !has_crashed(report.number));
  if (is_expected || !world.is_up(record.node)) return false;
  return on_server_gone(world, {.machine = report.machine, .number = report.number, .text = exit},
                        record);
}

bool ServerCluster::on_server_gone(World& world, const Report& report, StepRecord& record) {
  if (report.machine == kClientMachine || !world.is_up(record.node)) return false;
  const MachineState& machine = machines_[report.machine];
  const bool has_stopped = machine.is_stopping && report.number == 0;
  const std::string what = !report.text.empty() ? report.text
                           : has_stopped        ? "has shut down"
                                                : "all its processes have exited";
  const bool may_exit = has_stopped || machine.has_seen_disk_fault ||
                        (world.has_begun() && world.options().scope.waives("server_exit"));
  if (!may_exit) {
    const std::string sentence = fmt::format("n{} stops by itself: {} (at {})", report.machine,
                                             what, text_of(Instant{world.now().value}));
    const Violation violation = violation_of("server_exit", sentence);
    return has_crashed(report.number) ? end_run(world, violation, report.machine, record)
                                      : fail(world, violation, report.machine, record);
  }
  commands_.push_back({Command::Kind::kill, report.machine});
  const auto kind = has_stopped ? node::HaltKind::stopped
                                : node::HaltKind::disk_failed;  // The latter restarts it.
  world.supervisor().halt(world.host(record.node), kind, world.lifecycle_context());
  record.stopped = true;
  return record_activity(record, ProgramActivity::exit, what);
}

bool ServerCluster::fail(World& world, Violation violation, u32 machine, StepRecord& record) {
  if (!world.has_begun() && violation.kind != ViolationKind::limit &&
      violation.kind != ViolationKind::mistake) {
    violation = {.property = "first_operation",
                 .kind = ViolationKind::mistake,
                 .sentence = "before any operation has succeeded, " + violation.sentence};
  }
  return end_run(world, std::move(violation), machine, record);
}

bool ServerCluster::end_run(World& world, Violation violation, u32 machine, StepRecord& record) {
  violation.details = describe_output(machine) + describe_circumstances();
  world.report(violation);
  event_text_ = violation.sentence;
  record.what = ProgramEvent{ProgramActivity::exit, event_text_};
  return true;
}

std::string ServerCluster::describe_output(u32 machine) const {
  const auto& lines = machines_[machine].last_lines;
  if (lines.empty()) return {};
  return fmt::format("the last output of {}:\n  {}\n",
                     machine == kClientMachine ? "the client" : machine_name(machine),
                     fmt::join(lines, "\n  "));
}

std::string ServerCluster::describe_client_problems(const World& world) const {
  std::string text;
  if (!last_connection_failure_.empty()) {
    text += fmt::format("the client's last failure to connect: it {}\n", last_connection_failure_);
  }
  if (!resp_client_.last_error().empty()) {
    text += fmt::format("the last error reply: {}\n", resp_client_.last_error());
  }
  if (has_client_connected_ && world.history().operations().empty()) {
    text += "note: The client has connected, but has printed no event to its standard output.\n";
  }
  return text;
}

std::string ServerCluster::describe_circumstances() const {
  std::string text;
  if (!losses_.empty()) {
    text += fmt::format(
        "the last losses at crashes:\n  {}\n",
        fmt::join(std::span{losses_}.last(std::min(losses_.size(), kLastLinesKept)), "\n  "));
  }
  if (!borrowed_names_.empty()) {
    text += fmt::format(
        "note: The servers have found {} where you started snowflk. Remove what a real run has "
        "left there.\n",
        fmt::join(borrowed_names_, ", "));
  }
  if (!refusals_.empty()) {
    text += fmt::format(
        "note: The programs have asked in vain for what is not simulated: {}. Most do without.\n",
        fmt::join(refusals_, ", "));
  }
  const auto certificate = std::ranges::find_if(outside_files_, is_users_certificate);
  if (certificate != outside_files_.end() && program_->start_time == milliseconds(kWorldEpochMs)) {
    text += fmt::format(
        "note: The simulated date is 2023-11-14. If {} is not valid then, pass --date.\n",
        printable(*certificate));
  }
  return text;
}

}  // namespace snowflk::sim::server
