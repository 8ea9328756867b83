// `snowflk demo`: runs a real local cluster that the user can query with redis-cli and break.
//
// This file has the options, the interactive commands and the main loop. The nodes are `snowflk
// serve` child processes (real/client/local_cluster.hpp) that exit with the demo. Only the main
// thread controls them: the web page and chaos mode queue commands for it.
#include <poll.h>
#include <signal.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <memory>
#include <sstream>
#include <string>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "sim/host/os/linux.hpp"
#include "sim/host/run/load_scenario.hpp"
#include "sim/report/story/phrases.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/demo/chaos.hpp"
#include "tools/cli/demo/demo_directory.hpp"
#include "tools/cli/demo/live_page.hpp"
#include "tools/cli/demo/node_actions.hpp"

namespace snowflk::host::cli {
namespace {

using real::LocalCluster;
using real::LocalNode;

constexpr int kShutdownTimeoutMs = 3000;
constexpr Duration kFirstLeaderTimeout = seconds(15);
constexpr u16 kFirstNodePort = 7001;
constexpr u16 kPagePortOffset = 99;  // the web page's port, relative to the first node's

struct DemoOptions {
  unsigned nodes = 3;
  std::optional<u16> port;
  std::string directory;
  bool keep = false;
  bool tls = false;
  bool as_json = false;
  std::optional<std::string> chaos;  // the seed
  std::string duration = "30s";
};

/// The resources that a `Demo` uses. They outlive it.
struct DemoContext {
  std::string program;  // path of this executable
  std::string directory;
  int signals = -1;  // a non-blocking signalfd
  LocalCluster& cluster;
  ClusterRecorder& recorder;
  CommandQueue& command_queue;
  const Target& target;
};

Exit environment_error(const real::Failure& failure) {
  return report_error(Exit::environment, failure.text);
}

/// Suggests the command for a word that users try, such as a verb of scenarios. May be empty.
std::string command_suggestion(std::string_view word) {
  constexpr std::pair<std::string_view, std::string_view> kSynonyms[] = {
      {"crash", "kill"},     {"stop", "kill"},      {"start", "restart"}, {"freeze", "pause"},
      {"unpause", "resume"}, {"isolate", "cut"},    {"partition", "cut"}, {"split", "cut"},
      {"heal", "join"},      {"reconnect", "join"}, {"corrupt", "flip"},  {"rot", "flip"}};
  for (const auto& [synonym, command] : kSynonyms) {
    if (synonym == word) return fmt::format("; did you mean \"{} NODE\"?", command);
  }
  return {};
}

/// Starts the nodes and handles commands until `quit`.
class Demo {
 public:
  Demo(const DemoOptions& options, const DemoContext& context)
      : context_(context),
        cluster_(context.cluster),
        printer_(options.as_json),
        monitor_(context.recorder, context.target.provides(RequiredTarget::store),
                 [this](const FailoverSummary& failover) { printer_.failover(failover); }),
        actions_(cluster_, context.recorder, monitor_, printer_, context.program,
                 context.directory),
        page_(context.recorder, monitor_, context.command_queue) {}

  /// If `chaos` is not null, it is started once the cluster has a leader.
  Exit run(u16 page_port, ChaosTest* chaos);

 private:
  Exit start(u16 page_port);
  void drain_signals();
  [[nodiscard]] bool is_majority_running();
  void on_input();
  void on_line(const std::string& line);
  void handle_node_command(const std::string& word, const std::string& name);
  void handle_load_command(const std::string& word);

  const DemoContext& context_;
  LocalCluster& cluster_;
  DemoPrinter printer_;
  MonitorClient monitor_;
  NodeActions actions_;
  LivePage page_;
  PageServer server_;
  std::string input_buffer_;
  bool input_open_ = true;
  bool quit_ = false;
};

Exit Demo::start(u16 page_port) {
  auto server = PageServer::start(
      page_port, [this](const HttpRequest& request) { return page_.answer(request); });
  if (!server) return environment_error(server.error());
  server_ = std::move(*server);
  for (const NodeView& node : context_.recorder.nodes()) {
    context_.recorder.record_transition(node.id, NodeTransition::started, "starts");
  }
  if (auto started = cluster_.start_all(); !started) return environment_error(started.error());
  const auto should_stop_waiting = [this] {
    drain_signals();
    return quit_ || !is_majority_running();
  };
  if (cluster_.wait_for_leader(kFirstLeaderTimeout, should_stop_waiting) != nullptr || quit_) {
    return Exit::pass;
  }
  if (is_majority_running()) {
    return environment_error(
        {"the nodes elected no leader; their logs: " + context_.directory + "/node*.log"});
  }
  for (auto& node : cluster_.nodes()) {
    const auto end = node.process ? node.process->ended() : std::nullopt;
    if (!end) continue;
    print_error(
        fmt::format("node {} {}: {}", node.id.value, describe_exit(*end), last_log_line(node.log)));
  }
  return Exit::environment;
}

void Demo::drain_signals() {
  signalfd_siginfo signal{};
  while (::read(context_.signals, &signal, sizeof signal) == static_cast<ssize_t>(sizeof signal)) {
    quit_ = quit_ || signal.ssi_signo != SIGCHLD;
  }
}

bool Demo::is_majority_running() {
  const auto running = std::ranges::count_if(cluster_.nodes(), &LocalNode::running);
  return std::cmp_greater_equal(running, cluster_.majority());
}

void Demo::handle_node_command(const std::string& word, const std::string& name) {
  if (name.empty()) {
    return print_error(fmt::format("{0} needs a node: {0} n1, or {0} leader", word));
  }
  std::string number = name.substr(name.starts_with('n') ? 1 : 0);
  if (name == "leader") {
    const auto leader = context_.recorder.leader();
    if (!leader) return print_error("no node is the leader now");
    number = std::to_string(leader->id.value);
  }
  for (LocalNode& node : cluster_.nodes()) {
    if (std::to_string(node.id.value) == number) return actions_.perform(word, node);
  }
  print_error("there is no node '" + name + "'");
}

void Demo::handle_load_command(const std::string& word) {
  if (word != "on" && word != "off") return print_error("type 'load on' or 'load off'");
  if (!monitor_.is_key_value_store()) {
    return print_error("'load' works only with the key-value store");
  }
  monitor_.set_load(word == "on");
  printer_.event("load",
                 word == "on" ? "a client writes up to 100 keys a second" : "the load is off");
}

void Demo::on_line(const std::string& line) {
  std::string word;
  std::string command_argument;
  std::istringstream{line} >> word >> command_argument;
  if (word.empty()) return;
  if (word == "quit" || word == "exit") {
    quit_ = true;
  } else if (word == "status") {
    printer_.cluster(cluster_, context_.directory);
  } else if (word == "add") {
    actions_.add_member();
  } else if (word == "load") {
    handle_load_command(command_argument);
  } else if (NodeActions::is_node_action(word)) {
    handle_node_command(word, command_argument);
  } else {
    if (word != "help") {
      print_error(fmt::format("there is no command \"{}\"{}", sim::printable(word.substr(0, 40)),
                              command_suggestion(word)));
    }
    printer_.help(server_.address, context_.directory);
  }
}

void Demo::on_input() {
  char buffer[4096];
  const ssize_t bytes_read = ::read(STDIN_FILENO, buffer, sizeof buffer);
  if (bytes_read < 0 && errno == EINTR) return;
  // After EOF on standard input, the cluster keeps running until a signal arrives.
  if (bytes_read <= 0) input_open_ = false;
  input_buffer_.append(buffer, static_cast<std::size_t>(std::max<ssize_t>(bytes_read, 0)));
  for (auto end = input_buffer_.find('\n'); end != std::string::npos;
       end = input_buffer_.find('\n')) {
    on_line(input_buffer_.substr(0, end));
    input_buffer_.erase(0, end + 1);
  }
}

Exit Demo::run(u16 page_port, ChaosTest* chaos) {
  if (const Exit started = start(page_port); started != Exit::pass) return started;
  if (!quit_) {
    printer_.cluster(cluster_, context_.directory);
    printer_.help(server_.address, context_.directory);
    if (chaos != nullptr) chaos->begin();
  }
  while (!quit_ && !printer_.failed()) {
    pollfd poll_fds[] = {{.fd = context_.signals, .events = POLLIN, .revents = 0},
                         {.fd = input_open_ ? STDIN_FILENO : -1, .events = POLLIN, .revents = 0},
                         {.fd = context_.command_queue.event_fd(), .events = POLLIN, .revents = 0}};
    if (::poll(poll_fds, std::size(poll_fds), -1) < 0) continue;
    if (poll_fds[0].revents != 0) drain_signals();
    actions_.reap_children();
    if (poll_fds[1].revents != 0) on_input();
    if (poll_fds[2].revents == 0) continue;
    for (const std::string& command : context_.command_queue.take()) on_line(command);
  }
  return printer_.finish(Exit::pass);
}

/// Blocks the signals that the demo handles, and returns a signalfd for them.
real::Result<real::Fd> open_signals() {
  sigset_t set;
  ::sigemptyset(&set);
  for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGCHLD}) ::sigaddset(&set, number);
  ::pthread_sigmask(SIG_BLOCK, &set, nullptr);
  real::Fd fd{::signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK)};
  if (!fd.open()) return real::fail_errno("create a signalfd");
  return fd;
}

Exit run_demo_on_cluster(const DemoContext& context, const DemoOptions& options, u64 seed,
                         Duration duration) {
  for (const LocalNode& node : context.cluster.nodes()) {
    if (!node.removed && node.id.value <= kDemoNodesMax) {
      context.recorder.register_node(node);
    }
  }
  std::optional<ChaosTest> chaos;
  if (options.chaos) chaos.emplace(seed, duration, context.recorder, context.command_queue);
  const auto page_port = static_cast<u16>(options.port.value_or(kFirstNodePort) + kPagePortOffset);
  Exit verdict = Demo{options, context}.run(page_port, chaos ? &*chaos : nullptr);
  if (chaos && verdict == Exit::pass) verdict = chaos->finish();
  context.cluster.stop_all(kShutdownTimeoutMs);
  return verdict;
}

Exit demo(const Target& target, const DemoOptions& options) {
  const auto duration = parse_duration(options.duration, seconds(86'400));
  if (!duration || *duration < seconds(1)) {
    return fail_with("--for: expected a time with its unit, from 1s to 24h, found " +
                     options.duration.substr(0, 40));
  }
  const auto seed = parse_seed(options.chaos.value_or("0"));
  if (!seed) return fail_with("--chaos: " + seed.error());
  const auto signals = open_signals();  // before any thread starts
  if (!signals) return environment_error(signals.error());
  CommandQueue command_queue;
  if (command_queue.event_fd() < 0) {
    return environment_error(real::system_failure("create an eventfd"));
  }
  const auto recorder = ClusterRecorder::start(options.chaos.has_value());
  if (!recorder) return environment_error(recorder.error());
  ::umask(S_IRWXG | S_IRWXO);  // The report shows the keys and values that the user wrote.
  const auto demo_dir = prepare_demo_directory(options.directory, options.tls);
  if (!demo_dir) return environment_error(demo_dir.error());
  const std::string program = std::filesystem::read_symlink(os::kOwnExecutablePath);
  auto cluster =
      LocalCluster::make({.program = program,
                          .directory = demo_dir->path,
                          .nodes = options.nodes,
                          .first_port = options.port.value_or(kFirstNodePort),
                          .extra_lines = {},
                          .records_journals = options.keep,
                          .requires_exact_ports = options.port.has_value(),
                          .extra_args = {kSamplesFlag, std::to_string((*recorder)->sample_socket()),
                                         "--cut-signals=on"},
                          .tls = options.tls});
  std::error_code ignored;
  if (!cluster) {
    // remove() deletes the directory only if it is empty.
    if (demo_dir->was_created) std::filesystem::remove(demo_dir->path, ignored);
    return environment_error(cluster.error());
  }
  const Exit verdict = run_demo_on_cluster({.program = program,
                                            .directory = demo_dir->path,
                                            .signals = signals->get(),
                                            .cluster = *cluster,
                                            .recorder = **recorder,
                                            .command_queue = command_queue,
                                            .target = target},
                                           options, *seed, *duration);
  // After a failure, keep the logs for diagnosis.
  if (verdict != Exit::pass) print_error("the demo's data and logs are kept in " + demo_dir->path);
  if (!options.keep && !demo_dir->holds_earlier_demo && verdict == Exit::pass) {
    cluster->remove_files();
    if (demo_dir->was_created) std::filesystem::remove(demo_dir->path, ignored);
  }
  return verdict;
}

}  // namespace

void add_demo(CLI::App& root, Action& action) {
  auto& command =
      *root.add_subcommand("demo", "Start a real cluster on this machine, with a live web page");
  auto options = std::make_shared<DemoOptions>();
  command.add_option("--nodes", options->nodes, "The number of nodes")
      ->check(CLI::Range(1, 9))
      ->capture_default_str();
  command
      .add_option("--port", options->port,
                  "The first node's client port; the other nodes use the following ports [the "
                  "first free ones from 7001 on]")
      ->check(CLI::Range(1024, 65000));
  command.add_option("--dir", options->directory,
                     "The directory for data and logs [a temporary one]");
  command.add_flag(
      "--keep", options->keep,
      "Keep data, logs and journals (for sim replay); reuse --dir to restart the same cluster");
  command.add_flag("--tls", options->tls, "Create certificates, and use TLS for clients and peers");
  // With a plain add_option(), newer versions of CLI11 treat an empty value as no option.
  auto* chaos = command.add_option_function<std::string>(
      "--chaos", [options](const std::string& seed) { options->chaos = seed; },
      "Kill, pause and partition nodes using this random seed, and check linearizability");
  command.add_option("--for", options->duration, "With --chaos: how long to inject faults [30s]")
      ->needs(chaos);
  command.add_flag("--json", options->as_json, "Print JSON objects, one per line, instead of text");
  set_action(command, action, options, demo);
}

}  // namespace snowflk::host::cli
