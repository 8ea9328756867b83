#include "sim/host/supervisor/nodes/node_machine.hpp"

#include <algorithm>
#include <ranges>

#include "sim/host/supervisor/calls/dispatch.hpp"
#include "sim/host/supervisor/cluster/inspection.hpp"
#include "sim/host/supervisor/nodes/loading.hpp"
#include "sim/host/supervisor/nodes/saved_files.hpp"
#include "sim/host/supervisor/processes/futexes.hpp"
#include "sim/host/supervisor/processes/lifecycle.hpp"
#include "sim/host/supervisor/processes/scheduler.hpp"
#include "sim/host/supervisor/processes/signals.hpp"

namespace snowflk::supervisor {
namespace {

/// How far a busy node's clock may run ahead of the engine's.
constexpr Duration kTurnTimeMax = milliseconds(10);
constexpr Duration kStartTimeMax = seconds(1);
/// A wait that is shorter does not end the turn.
constexpr Duration kWaitTimeMin = microseconds(100);

/// The paths at which a shell would look for a command.
std::vector<std::string> paths_for(const std::string& name,
                                   const std::vector<std::string>& variables) {
  if (name.contains('/')) return {name};
  std::vector<std::string> paths;
  for (const std::string_view variable : variables) {
    if (!variable.starts_with("PATH=")) continue;
    for (const auto directory : std::views::split(variable.substr(5), ':')) {
      paths.push_back(std::string{directory.begin(), directory.end()} + '/' + name);
    }
  }
  return paths;
}

/// A shell would fork, and could then not be copied. It still reports a command that cannot run.
void execute_command(Process& process, const NodeProgram& program) {
  std::vector<std::string> variables = program.environment;
  for (const std::string& assignment : program.assignments) {
    const std::string prefix = assignment.substr(0, assignment.find('=') + 1);
    std::erase_if(variables, [&](const std::string& old) { return old.starts_with(prefix); });
    variables.push_back(assignment);
  }
  if (!program.arguments.empty()) {
    for (const std::string& path : paths_for(program.arguments[0], variables)) {
      try {
        return execute_program(process, path, program.arguments, variables, {});
      } catch (const CallError&) {
        continue;
      }
    }
  }
  execute_program(process, "/bin/sh", {"sh", "-c", program.command}, program.environment, {});
}

bool has_timeout(const Thread& thread) {
  return thread.call.deadline && thread.call.deadline->reading != kNever;
}

bool waits_in_mutex_cycle(const Thread& thread) {
  const Thread* waiter = &thread;
  for (std::size_t length = 0; length < thread.process->threads.size(); ++length) {
    waiter = has_timeout(*waiter) ? nullptr : owner_of_wanted_mutex(*waiter);
    if (waiter == nullptr || waiter == &thread) break;
  }
  return waiter == &thread;
}

/// Whether the thread can continue without the help of another one.
bool can_continue(const Thread& thread) {
  if (thread.has_exited || thread.is_spinning) return false;
  const CallState& call = thread.call;
  return !thread.is_blocked || call.attempts == 0 || has_timeout(thread) || call.phase != 0 ||
         call.file || !call.polled_files.empty() || !thread.process->timers.empty();
}

}  // namespace

NodeMachine::NodeMachine(Tracer& tracer, const SystemImage& system, const NodeRequest& start,
                         u64 seed)
    : start_directory_(system.start_directory),
      machine_(timeline_, network_, tracer, {.seed = seed, .cpu_time_max = {}}, start.node),
      interleaver_(seed, !start.has_plain_timing) {
  Hardware& hardware = machine_.hardware;
  hardware.has_power = true;
  hardware.conditions.write_mean = microseconds(10);
  hardware.conditions.sync_mean = milliseconds(1);
  hardware.timer_slack = microseconds(500);  // Nodes with equal timeouts must not stay in step.
  // Ids and clocks differ between nodes, for programs that take them for unique.
  const Duration offset = nanoseconds(static_cast<i64>(mix64(start.load_seed) % 1'000'000));
  hardware.conditions.wall_offset = milliseconds(sim::kWorldEpochMs) + offset;
  hardware.monotonic_offset = seconds(100) + offset;
  machine_.last_id = static_cast<int>(start.node * u64{10'000} + start.load_seed % 5'000);
  machine_.back_off_max = start.polling_pause;
  machine_.restarts_outside_logs = true;
  machine_.handle_call = dispatch_call;
  machine_.interleaver = &interleaver_;
  timeline_.now = start.now;
  install_system_files(machine_, system);
}

NodeMachine::~NodeMachine() { kill_all_processes(machine_); }

// ---- Starting -------------------------------------------------------------------------------

void NodeMachine::start(const NodeProgram& program, std::string_view files) {
  error_output_->bytes = unpack_files(machine_, files);
  ProcessAttributes attributes;
  attributes.directory = machine_.files.resolve(machine_.files.root(), start_directory_).existing();
  attributes.descriptors = {{input_}, {output_}, {error_output_}};
  for (const Descriptor& stream : attributes.descriptors) {
    stream.file->number = ++machine_.last_file_number;
  }
  execute_command(add_first_process(machine_, attributes), program);
}

// A static program loads nothing. And the copies of one in Go would share their random numbers.
bool NodeMachine::load_image(const NodeProgram& program) {
  bool has_mapped_files = false;
  machine_.handle_call = [&](Thread& thread) {
    has_mapped_files = has_mapped_files || thread.tracee.call().number == SYS_mmap;
    return is_loading_call(thread) ? dispatch_call(thread) : kBlocked;
  };
  start(program, {});
  run_until_idle(kStartTimeMax);
  machine_.handle_call = nullptr;
  return has_mapped_files && !last_report_ &&
         machine_.processes.begin()->second->threads[0]->call.attempts != 0;
}

void NodeMachine::start_as_copy_of(NodeMachine& image) {
  timeline_.now = std::max(timeline_.now, image.timeline_.now);
  fork_image(*image.machine_.processes.begin()->second->threads[0], machine_,
             {{image.input_.get(), input_},
              {image.output_.get(), output_},
              {image.error_output_.get(), error_output_}});
}

// ---- Running --------------------------------------------------------------------------------

void NodeMachine::run_until_idle(Duration busy_time_max) {
  const VirtualTime end = timeline_.now + busy_time_max;
  const auto horizon = [&] {
    return machine_.is_step_scheduled ? end : std::min(end, timeline_.now + kWaitTimeMin);
  };
  while (!last_report_ && status() == NodeStatus::waits && timeline_.run_next_event(horizon())) {
    for (const Report& report : std::exchange(timeline_.reports, {})) {
      if (report.kind == Report::Kind::limit || report.kind == Report::Kind::process_ended) {
        last_report_ = report;
      }
    }
  }
}

NodeStatus NodeMachine::status() const {
  if (output_->bytes.size() + error_output_->bytes.size() > kTurnBytesMax) {
    return NodeStatus::floods;
  }
  if (std::cmp_greater(input_->readable_bytes(), kTurnBytesMax)) return NodeStatus::ignores_input;
  if (!last_report_) return NodeStatus::waits;
  if (last_report_->kind == Report::Kind::process_ended) return NodeStatus::exited;
  return machine_.current && machine_.current->is_spinning ? NodeStatus::spins : NodeStatus::limit;
}

NodeStatus NodeMachine::status_of_threads() const {
  NodeStatus status = NodeStatus::deadlocked;
  for (const auto& [id, process] : machine_.processes) {
    for (const ThreadPtr& thread : process->threads) {
      if (waits_in_mutex_cycle(*thread)) return NodeStatus::deadlocked;
      if (can_continue(*thread)) status = NodeStatus::waits;
      if (thread->is_spinning && status != NodeStatus::waits) status = NodeStatus::spins;
    }
  }
  return status;
}

NodeResponse NodeMachine::take_turn(const NodeRequest& request) {
  using Input = Interleaver::Input;
  const bool has_input = request.kind == NodeRequest::Kind::turn && !request.bytes.empty();
  timeline_.now = std::max(timeline_.now, request.now);
  interleaver_.begin_turn(machine_, request.seed,
                          !has_input || !request.is_initialized ? Input::none
                          : request.is_client_request           ? Input::request
                                                                : Input::message);
  if (has_input) {
    input_->append(request.bytes);
    wake_polling_threads(machine_);
  }
  run_until_idle(request.is_initialized ? kTurnTimeMax : kStartTimeMax);
  auto& activity = machine_.files.activity;
  if (!request.is_initialized) activity.has_written = activity.has_synced = false;
  // The engine limits the messages of a node, and reports a loop that sends them.
  if (!output_->bytes.empty()) machine_.calls_paid_until = {};
  NodeResponse response{.status = status() == NodeStatus::waits ? status_of_threads() : status(),
                        .output = std::exchange(output_->bytes, {}),
                        .error_output = std::exchange(error_output_->bytes, {}),
                        .deadline = timeline_.next_time(),
                        .has_written = activity.has_written,
                        .has_synced = activity.has_synced,
                        .has_read = activity.has_read};
  if (last_report_) {
    response.wait_status = static_cast<int>(last_report_->number);
    response.text = last_report_->text;
  }
  if (response.status == NodeStatus::deadlocked || response.status == NodeStatus::spins) {
    describe(response);
  }
  return response;
}

// ---- Ending ---------------------------------------------------------------------------------

void NodeMachine::describe(NodeResponse& response) {
  response.text = describe_threads(machine_);
  response.stack_dumps = collect_stack_dumps();
}

/// Go, Python and Ruby print their stacks on SIGABRT, which names the user's functions.
std::string NodeMachine::collect_stack_dumps() {
  ThreadPtr chosen;
  for (const auto& [id, process] : machine_.processes) {
    for (const ThreadPtr& thread : process->threads) {
      if (thread->has_exited || (chosen && chosen->is_spinning)) continue;
      const SignalMasks masks = thread->tracee.signal_masks();
      const bool handles_signal = (masks.caught & ~masks.blocked & signal_bit(SIGABRT)) != 0;
      if (handles_signal && (!chosen || thread->is_spinning)) chosen = thread;
    }
  }
  if (!chosen) return {};
  for (const auto& [id, process] : machine_.processes) {
    for (const ThreadPtr& thread : process->threads) {
      thread->held_until = thread == chosen ? VirtualTime{} : sim::kEndOfTime;
    }
  }
  last_report_.reset();
  error_output_->bytes.clear();
  send_signal(*chosen, make_signal(SIGABRT, SI_USER, 1));
  schedule_step(machine_);
  for (const VirtualTime end = timeline_.now + kStartTimeMax;
       !last_report_ && status() == NodeStatus::waits && timeline_.next_time() < end;) {
    timeline_.now = std::max(timeline_.now, timeline_.next_time());
    run_until_idle(kTurnTimeMax);
  }
  return error_output_->bytes;
}

std::string NodeMachine::stop(sim::Unsynced unsynced) {
  kill_all_processes(machine_);
  if (unsynced != sim::Unsynced::kept) machine_.files.cut_power(unsynced);
  return pack_files(machine_);
}

}  // namespace snowflk::supervisor
