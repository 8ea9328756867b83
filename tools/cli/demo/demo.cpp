// `snowflk demo`: runs a real local cluster that the user can query with redis-cli and break.
//
// This file has the options, the interactive commands and the main loop. The nodes are `snowflk
// serve` child processes (real/client/local_cluster.hpp) that exit with the demo. Only the main
// thread controls them: the web page and chaos mode queue commands for it.
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/signalfd.h>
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
#include "sim/host/run/load_scenario.hpp"
#include "sim/story/phrases.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/demo/chaos.hpp"
#include "tools/cli/demo/live_page.hpp"
#include "tools/cli/demo/node_actions.hpp"

namespace snowflk::host::cli {
namespace {

using real::LocalCluster;
using real::LocalNode;

constexpr int kLeaveMilliseconds = 3000;
constexpr Duration kLeaderPatience = seconds(15);
constexpr u16 kFirstNodePort = 7001;
constexpr u16 kPagePortAbove = 99;  // the web page's port, relative to the first node's

struct DemoOptions {
  unsigned nodes = 3;
  std::optional<u16> port;
  std::string directory;
  bool keep = false;
  bool tls = false;
  bool as_json = false;
  std::optional<std::string> chaos;  // the seed
  std::string lasts = "30s";
};

/// The resources that a `Demo` uses. They outlive it.
struct DemoGround {
  std::string program;  // path of this executable
  std::string directory;
  int signals = -1;  // a non-blocking signalfd
  LocalCluster& cluster;
  Recording& recording;
  OrderQueue& orders;
  const Target& target;
};

Exit lacks(const real::Failure& failure) { return report_error(Exit::environment, failure.text); }

/// Starts the nodes and handles commands until `quit`.
class Demo {
 public:
  Demo(const DemoOptions& options, const DemoGround& ground)
      : ground_(ground),
        cluster_(ground.cluster),
        teller_(options.as_json),
        witness_(ground.recording, ground.target.provides(Needs::store),
                 [this](const Recovered& recovered) { teller_.recovered(recovered); }),
        actions_(cluster_, ground.recording, witness_, teller_, ground.program, ground.directory),
        page_(ground.recording, witness_, ground.orders) {}

  /// If `chaos` is not null, it is started once the cluster has a leader.
  Exit run(u16 page_port, Chaos* chaos);

 private:
  Exit start(u16 page_port);
  void take_signals();
  [[nodiscard]] bool majority_runs();
  void on_input();
  void on_line(const std::string& line);
  void on_node(const std::string& word, const std::string& number);
  void on_load(const std::string& word);

  const DemoGround& ground_;
  LocalCluster& cluster_;
  Teller teller_;
  Witness witness_;
  NodeActions actions_;
  LivePage page_;
  PageServer server_;
  std::string typed_;
  bool input_open_ = true;
  bool quit_ = false;
};

Exit Demo::start(u16 page_port) {
  auto server = PageServer::start(
      page_port, [this](const HttpRequest& request) { return page_.answer(request); });
  if (!server) return lacks(server.error());
  server_ = std::move(*server);
  for (const NodeView& node : ground_.recording.nodes()) {
    ground_.recording.note(node.id, Deed::started, "starts");
  }
  if (auto started = cluster_.start_all(); !started) return lacks(started.error());
  const auto is_over = [this] {
    take_signals();
    return quit_ || !majority_runs();
  };
  if (cluster_.wait_for_leader(kLeaderPatience, is_over) != nullptr || quit_) return Exit::pass;
  if (majority_runs()) {
    return lacks({"the nodes elected no leader; their logs: " + ground_.directory + "/node*.log"});
  }
  for (auto& node : cluster_.nodes()) {
    const auto end = node.process ? node.process->ended() : std::nullopt;
    if (!end) continue;
    complain(fmt::format("node {} {}: {}", node.id.value, phrase_end(*end), last_line(node.log)));
  }
  return Exit::environment;
}

void Demo::take_signals() {
  signalfd_siginfo signal{};
  while (::read(ground_.signals, &signal, sizeof signal) == static_cast<ssize_t>(sizeof signal)) {
    quit_ = quit_ || signal.ssi_signo != SIGCHLD;
  }
}

bool Demo::majority_runs() {
  const auto running = std::ranges::count_if(cluster_.nodes(), &LocalNode::running);
  return std::cmp_greater_equal(running, cluster_.majority());
}

void Demo::on_node(const std::string& word, const std::string& number) {
  if (number.empty()) return complain(fmt::format("{0} needs the number of a node: {0} 1", word));
  for (LocalNode& node : cluster_.nodes()) {
    if (std::to_string(node.id.value) == number) return actions_.act(word, node);
  }
  complain("there is no node '" + number + "'");
}

void Demo::on_load(const std::string& word) {
  if (word != "on" && word != "off") return complain("type 'load on' or 'load off'");
  if (!witness_.has_keys()) return complain("'load' works only with the key-value store");
  witness_.set_load(word == "on");
  teller_.event("load",
                word == "on" ? "a client writes up to 100 keys a second" : "the load is off");
}

void Demo::on_line(const std::string& line) {
  std::string word;
  std::string second;
  std::istringstream{line} >> word >> second;
  if (word.empty()) return;
  if (word == "quit" || word == "exit") {
    quit_ = true;
  } else if (word == "status") {
    teller_.cluster(cluster_, ground_.directory);
  } else if (word == "add") {
    actions_.add_member();
  } else if (word == "load") {
    on_load(second);
  } else if (NodeActions::knows(word)) {
    on_node(word, second);
  } else {
    if (word != "help") {
      complain(fmt::format("there is no command \"{}\"", sim::printable(word.substr(0, 40))));
    }
    teller_.help(server_.address, ground_.directory);
  }
}

void Demo::on_input() {
  char buffer[4096];
  const ssize_t got = ::read(STDIN_FILENO, buffer, sizeof buffer);
  if (got < 0 && errno == EINTR) return;
  // After EOF on standard input, the cluster keeps running until a signal arrives.
  if (got <= 0) input_open_ = false;
  typed_.append(buffer, static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
  for (auto end = typed_.find('\n'); end != std::string::npos; end = typed_.find('\n')) {
    on_line(typed_.substr(0, end));
    typed_.erase(0, end + 1);
  }
}

Exit Demo::run(u16 page_port, Chaos* chaos) {
  if (const Exit started = start(page_port); started != Exit::pass) return started;
  if (!quit_) {
    teller_.cluster(cluster_, ground_.directory);
    teller_.help(server_.address, ground_.directory);
    if (chaos != nullptr) chaos->begin();
  }
  while (!quit_ && !teller_.failed()) {
    pollfd waits[] = {{.fd = ground_.signals, .events = POLLIN, .revents = 0},
                      {.fd = input_open_ ? STDIN_FILENO : -1, .events = POLLIN, .revents = 0},
                      {.fd = ground_.orders.wake_up(), .events = POLLIN, .revents = 0}};
    if (::poll(waits, std::size(waits), -1) < 0) continue;
    if (waits[0].revents != 0) take_signals();
    actions_.look_at_children();
    if (waits[1].revents != 0) on_input();
    if (waits[2].revents == 0) continue;
    for (const std::string& command : ground_.orders.take()) on_line(command);
  }
  return teller_.finish(Exit::pass);
}

/// Blocks the signals that the demo handles, and returns a signalfd for them.
real::Result<real::Fd> open_signals() {
  sigset_t set;
  ::sigemptyset(&set);
  for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGCHLD}) ::sigaddset(&set, number);
  ::pthread_sigmask(SIG_BLOCK, &set, nullptr);
  real::Fd fd{::signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK)};
  if (!fd.open()) return real::fail_errno("make a signalfd");
  return fd;
}

struct Place {
  std::string path;
  bool made = false;  // created by this process, which therefore removes it on exit
};

real::Result<Place> find_place(const std::string& wanted) {
  std::error_code error;
  if (!wanted.empty()) {
    const bool made = std::filesystem::create_directories(wanted, error);
    if (error) return real::fail_errno("make " + wanted, error.value());
    return Place{.path = std::filesystem::absolute(wanted), .made = made};
  }
  const auto above = std::filesystem::temp_directory_path(error);
  if (error) return real::fail_errno("use the temporary directory, see TMPDIR", error.value());
  std::string name = (above / "snowflk-demo-XXXXXX").string();
  if (::mkdtemp(name.data()) == nullptr) {
    return real::fail_errno("make a directory in " + above.string());
  }
  return Place{.path = name, .made = true};
}

Exit run_on(const DemoGround& ground, const DemoOptions& options, u64 seed, Duration lasts) {
  for (const LocalNode& node : ground.cluster.nodes()) {
    if (!node.removed && node.id.value <= kDemoNodesMax) {
      ground.recording.introduce(node);
    }
  }
  std::optional<Chaos> chaos;
  if (options.chaos) chaos.emplace(seed, lasts, ground.recording, ground.orders);
  const auto page_port = static_cast<u16>(options.port.value_or(kFirstNodePort) + kPagePortAbove);
  Exit verdict = Demo{options, ground}.run(page_port, chaos ? &*chaos : nullptr);
  if (chaos && verdict == Exit::pass) verdict = chaos->finish();
  ground.cluster.stop_all(kLeaveMilliseconds);
  return verdict;
}

Exit demo(const Target& target, const DemoOptions& options) {
  const auto lasts = parse_duration(options.lasts, seconds(86'400));
  if (!lasts || *lasts < seconds(1)) {
    return refuse("--for: expected a time with its unit, from 1s to 24h, found " +
                  options.lasts.substr(0, 40));
  }
  const auto seed = parse_seed(options.chaos.value_or("0"));
  if (!seed) return refuse("--chaos: " + seed.error());
  const auto signals = open_signals();  // before any thread starts
  if (!signals) return lacks(signals.error());
  OrderQueue orders;
  if (orders.wake_up() < 0) return lacks(real::system_failure("make an eventfd"));
  const auto recording = Recording::start(options.chaos.has_value());
  if (!recording) return lacks(recording.error());
  const auto place = find_place(options.directory);
  if (!place) return lacks(place.error());
  const std::string program = std::filesystem::read_symlink("/proc/self/exe");
  auto cluster = LocalCluster::make(
      {.program = program,
       .directory = place->path,
       .nodes = options.nodes,
       .first_port = options.port.value_or(kFirstNodePort),
       .extra_lines = {},
       .journals = options.keep,
       .exact_ports = options.port.has_value(),
       .extra_words = {kSamplesFlag, std::to_string((*recording)->socket_of_nodes())},
       .tls = options.tls});
  std::error_code ignored;
  if (!cluster) {
    // Succeeds only if it is empty.
    if (place->made) std::filesystem::remove(place->path, ignored);
    return lacks(cluster.error());
  }
  const Exit verdict = run_on({.program = program,
                               .directory = place->path,
                               .signals = signals->get(),
                               .cluster = *cluster,
                               .recording = **recording,
                               .orders = orders,
                               .target = target},
                              options, *seed, *lasts);
  // After a failure, keep the logs for diagnosis.
  if (verdict != Exit::pass) complain("the demo's data and logs stay in " + place->path);
  if (!options.keep && verdict == Exit::pass) {
    cluster->remove_files();
    if (place->made) std::filesystem::remove(place->path, ignored);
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
  auto* chaos = command.add_option(
      "--chaos", options->chaos,
      "Kill, pause and partition nodes using this random seed, and check linearizability");
  command.add_option("--for", options->lasts, "With --chaos: how long to inject faults [30s]")
      ->needs(chaos);
  command.add_flag("--json", options->as_json, "Print JSON objects, one per line, instead of text");
  set_action(command, action, options, demo);
}

}  // namespace snowflk::host::cli
