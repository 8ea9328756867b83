#include "sim/host/supervisor/cluster/cluster.hpp"

#include "sim/engine/state/pack.hpp"
#include "sim/host/supervisor/calls/dispatch.hpp"
#include "sim/host/supervisor/cluster/inspection.hpp"
#include "sim/host/supervisor/processes/lifecycle.hpp"
#include "sim/host/supervisor/processes/scheduler.hpp"
#include "sim/host/supervisor/processes/signals.hpp"
#include "sim/host/supervisor/streams/devices.hpp"
#include "sim/host/supervisor/streams/pipe.hpp"

namespace snowflk::supervisor {
namespace {

using sim::server::Command;
using sim::server::kClientMachine;

/// How long a server has to exit after SIGTERM.
constexpr Duration kStopTimeout = seconds(10);

/// Such a write is the only data that a killed process loses, apart from its own memory.
void report_interrupted_writes(Machine& machine) {
  for (const auto& [id, process] : machine.processes) {
    for (const ThreadPtr& thread : process->threads) {
      const auto* const file = dynamic_cast<const DiskFile*>(thread->call.file.get());
      if (file == nullptr || thread->call.progress != 0 ||
          !current_call_name(*thread).contains("write")) {
        continue;
      }
      machine.hardware.report(Report::Kind::loss, "a write to " + file->describe() +
                                                      " that has begun, but has not returned");
    }
  }
}

}  // namespace

Cluster::Cluster(const sim::server::Setup& setup, const SystemImage& image)
    : image_(image), tracer_(image.guest_library, setup.cpu_time_max) {
  for (u32 id = 0; id <= setup.nodes; ++id) {
    Machine& machine = machines_.emplace_back(timeline_, network_, tracer_, setup, id);
    machine.handle_call = dispatch_call;
    install_system_files(machine, image);
  }
  machines_[kClientMachine].hardware.has_power = true;
  gateway_.emplace(machines_[kClientMachine].tcp);
}

sim::server::Response Cluster::run(const sim::server::Request& request) {
  timeline_.now = request.now;
  set_conditions(request);
  for (const Command& command : request.commands) {
    Machine& machine = machines_[command.machine];
    try {
      execute(command, machine);
    } catch (const std::runtime_error& error) {
      machine.hardware.report(Report::Kind::limit, error.what());
    }
  }
  // A report ends the turn once all events of its instant have run.
  VirtualTime end = timeline_.reports.empty() ? request.limit : request.now;
  for (std::size_t seen = 0; timeline_.run_next_event(end);) {
    for (; seen < timeline_.reports.size(); ++seen) {
      if (timeline_.reports[seen].kind == Report::Kind::outside_file) continue;
      end = timeline_.now + nanoseconds(1);
    }
  }
  return {end, std::exchange(timeline_.reports, {}), timeline_.digest.finished().low};
}

void Cluster::set_conditions(const sim::server::Request& request) {
  network_.conditions = request.network;
  for (Machine& machine : machines_) {
    const auto& next = request.machines[machine.hardware.id];
    const auto old = std::exchange(machine.hardware.conditions, next);
    const bool has_new_clock =
        old.wall_offset != next.wall_offset || pack(old.clock) != pack(next.clock);
    if (has_new_clock || (old.is_disk_stalled && !next.is_disk_stalled)) {
      machine.hardware.condition_waiters.notify();
    }
    if (old.is_paused && !next.is_paused) schedule_step(machine);
    if (!has_new_clock) continue;
    for (const auto& [id, process] : machine.processes) {
      for (const ThreadPtr& thread : process->threads) thread->on_change(0);
    }
  }
  network_.release_jammed();
}

void Cluster::execute(const Command& command, Machine& machine) {
  Hardware& hardware = machine.hardware;
  switch (command.kind) {
    case Command::Kind::start: return start(machine, command);
    case Command::Kind::stop: return stop(machine);
    case Command::Kind::kill:
      report_interrupted_writes(machine);
      return kill_all_processes(machine);
    case Command::Kind::cut_power:
      hardware.has_power = false;
      machine.tcp.cut_power();
      report_interrupted_writes(machine);
      kill_all_processes(machine);
      machine.segments.clear();
      return machine.files.cut_power(static_cast<sim::Unsynced>(command.number));
    case Command::Kind::close_input: return client_input_.reset();
    case Command::Kind::send:
      return gateway_->send(command.number, {sim::server::ip_of(command.machine), command.port},
                            command.text);
    case Command::Kind::disconnect: return gateway_->disconnect(command.number);
    case Command::Kind::reset:
      return machine.tcp.reset_connections_with(static_cast<u32>(command.number));
    case Command::Kind::reseed:
      for (Prng* prng : {&hardware.scheduling, &hardware.entropy, &hardware.network,
                         &hardware.disk_latency, &hardware.disk_errors, &hardware.power_cuts}) {
        prng->fork(command.number);
      }
      return;
    case Command::Kind::describe_threads:
      return hardware.report(Report::Kind::answer, describe_threads(machine));
    case Command::Kind::save_files:
      return hardware.report(Report::Kind::answer, save_files(machine, command.text));
    case Command::Kind::dump_core:
      return hardware.report(Report::Kind::answer, dump_cores(machine, command.text));
  }
}

void Cluster::start(Machine& machine, const Command& command) {
  Hardware& hardware = machine.hardware;
  const bool is_client = hardware.id == kClientMachine;
  if (!std::exchange(hardware.has_power, true) || is_client) {
    hardware.restart_monotonic_clock();
    machine.last_clock_reading = kDistantPast;
  }
  try {
    FileSystem& files = machine.files;
    ProcessAttributes attributes;
    attributes.directory =
        files.resolve(files.root(), is_client ? image_.start_directory : kDataDirectory).existing();
    const auto input = std::make_shared<Pipe>();
    const FilePtr writer = std::make_shared<PipeEnd>(input, O_WRONLY);
    if (is_client) client_input_ = writer;
    attributes.descriptors = {{std::make_shared<PipeEnd>(input, O_RDONLY)},
                              {std::make_shared<Output>(hardware, Report::Kind::output)},
                              {std::make_shared<Output>(hardware, Report::Kind::error_output)}};
    execute_program(add_first_process(machine, attributes), "/bin/sh", {"sh", "-c", command.text},
                    command.words, {});
  } catch (const CallError& error) {
    throw Limit{"/bin/sh cannot start: " + std::generic_category().message(error.code)};
  }
}

void Cluster::stop(Machine& machine) {
  for (const auto& [id, process] : std::map{machine.processes}) {
    signal_process(*process, make_signal(SIGTERM, SI_USER, 1));
  }
  timeline_.after(kStopTimeout, [&machine, start = machine.first_process] {
    if (machine.first_process != start || machine.processes.empty()) return;
    kill_all_processes(machine);
    machine.hardware.report(Report::Kind::stopped,
                            "it has not exited 10 s after SIGTERM, and is killed");
  });
}

void Cluster::kill_everything() {
  for (Machine& machine : machines_) kill_all_processes(machine);
}

}  // namespace snowflk::supervisor
