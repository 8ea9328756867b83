// `snowflk demo`: a real cluster on this machine, to use with redis-cli, to kill and to restart.
//
// Owns the commands that are typed and the text that is printed. The nodes are `snowflk serve`
// processes (real/client/local_cluster.hpp), which end with the demo.
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <string>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "core/base/quantity.hpp"
#include "real/client/local_cluster.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/output.hpp"
#include "tools/cli/demo/chaos.hpp"
#include "tools/cli/demo/live_page.hpp"
#include "tools/cli/run/load_scenario.hpp"

namespace snowflk::tools {
namespace {

using real::LocalCluster;
using real::LocalNode;
using Deed = LivePage::Deed;

constexpr std::array<std::string_view, 6> kNodeCommands{"kill",   "restart", "pause",
                                                        "resume", "cut",     "join"};
constexpr int kLeaveMilliseconds = 3000;
constexpr Duration kLeaderPatience = seconds(15);
constexpr Duration kStatusPatience = milliseconds(300);

struct DemoOptions {
  unsigned nodes = 3;
  std::string directory;
  bool keep = false;
  bool as_json = false;
  std::optional<std::string> chaos;  // the seed
  std::string lasts = "30s";
};

/// Prints sentences, or one JSON object per line.
class Teller {
 public:
  explicit Teller(bool as_json) : as_json_(as_json) {}

  void event(std::string_view name, LocalNode& node, const std::string& sentence) {
    nlohmann::json object{{"event", name}, {"node", node.id.value}, {"text", sentence}};
    if (node.running()) object["pid"] = node.process->id();
    say(object, sentence);
  }
  void say(const nlohmann::json& object, const std::string& sentence) {
    out_.line(as_json_ ? object.dump() : sentence);
    out_.flush();
  }
  void cluster(LocalCluster& cluster, const std::string& directory);
  /// Printing has failed, and not because the reader closed the pipe.
  [[nodiscard]] bool failed() const { return out_.failed(); }
  Exit finish(Exit verdict) { return out_.finish(verdict); }

 private:
  Output out_;
  bool as_json_;
};

std::string role_of(LocalNode& node) {
  if (!node.running()) return "ended";
  const auto said = LocalCluster::status(node, kStatusPatience);
  if (!said) return "no answer";
  return said->leader ? "leader" : "follower";
}

void Teller::cluster(LocalCluster& cluster, const std::string& directory) {
  nlohmann::json object{
      {"event", "status"}, {"directory", directory}, {"nodes", nlohmann::json::array()}};
  std::string text;
  for (auto& node : cluster.nodes()) {
    const std::string role = role_of(node);
    const auto pid = node.running() ? node.process->id() : 0;
    object["nodes"].push_back(nlohmann::json{{"id", node.id.value},
                                             {"port", node.port},
                                             {"peer_port", node.peer_port},
                                             {"role", role},
                                             {"pid", pid},
                                             {"log", node.log}});
    if (!text.empty()) text += '\n';
    text += fmt::format("node {}  redis-cli -p {}  {:<9}", node.id.value, node.port, role);
    if (pid != 0) text += fmt::format("  kill -9 {}", pid);
  }
  say(object, text);
}

/// The last line of a log, without the command's name before it.
std::string last_line(const std::string& path) {
  std::ifstream file{path, std::ios::binary};
  std::string text{std::istreambuf_iterator<char>{file}, {}};
  while (text.ends_with('\n')) text.pop_back();
  text.erase(0, text.rfind('\n') + 1);
  if (text.empty()) return "its log is empty";
  const std::string name = fmt::format("{}: ", program_name());
  return text.starts_with(name) ? text.substr(name.size()) : text;
}

/// The cluster of the demo, and the commands for it.
class Demo {
 public:
  Demo(const DemoOptions& options, std::string directory, LocalCluster cluster, int signals,
       std::unique_ptr<LivePage> page)
      : directory_(std::move(directory)),
        cluster_(std::move(cluster)),
        teller_(options.as_json),
        signals_(signals),
        page_(std::move(page)) {}

  /// `chaos`: null, or what breaks the cluster by itself.
  Exit run(Chaos* chaos);
  LocalCluster& cluster() { return cluster_; }

 private:
  bool start();
  void take_signals();
  [[nodiscard]] bool majority_runs();
  void tell_why_nodes_ended();
  void help();
  void on_input();
  void on_line(const std::string& line);
  void on_node(std::string_view word, LocalNode& node);
  void look_at_children();

  std::string directory_;
  LocalCluster cluster_;
  Teller teller_;
  int signals_;  // a signalfd that does not block
  std::unique_ptr<LivePage> page_;
  std::string typed_;
  bool input_open_ = true;
  bool quit_ = false;
};

bool Demo::start() {
  if (auto started = cluster_.start_all(); !started) {
    complain(started.error().text);
    return false;
  }
  const auto is_over = [this] {
    take_signals();
    return quit_ || !majority_runs();
  };
  if (cluster_.wait_for_leader(kLeaderPatience, is_over) != nullptr || quit_) return true;
  if (majority_runs()) {
    complain("the nodes elected no leader; their logs: " + directory_ + "/node*.log");
  } else {
    tell_why_nodes_ended();
  }
  return false;
}

void Demo::take_signals() {
  signalfd_siginfo signal{};
  while (::read(signals_, &signal, sizeof signal) == static_cast<ssize_t>(sizeof signal)) {
    quit_ = quit_ || signal.ssi_signo != SIGCHLD;
  }
}

bool Demo::majority_runs() {
  std::size_t running = 0;
  for (auto& node : cluster_.nodes()) running += node.running() ? 1U : 0U;
  return running > cluster_.nodes().size() / 2;
}

void Demo::tell_why_nodes_ended() {
  for (auto& node : cluster_.nodes()) {
    const auto end = node.process ? node.process->ended() : std::nullopt;
    if (!end) continue;
    complain(fmt::format("node {} has ended {}: {}", node.id.value, real::text_of(*end),
                         last_line(node.log)));
  }
}

void Demo::help() {
  const std::string address = page_->address();
  teller_.say(nlohmann::json{{"event", "page"}, {"address", address}},
              "Watch the cluster, and break it, in a browser: " + address);
  teller_.say(nlohmann::json{{"event", "help"}, {"directory", directory_}},
              "Kill a node as shown, or type: status, kill N, pause N, resume N, cut N, join N, "
              "restart N, quit.\n"
              "Ctrl-C stops the cluster. Data and logs: " +
                  directory_);
}

void Demo::on_node(std::string_view word, LocalNode& node) {
  const std::string name = "node " + std::to_string(node.id.value);
  const bool running = node.running();
  if (word == "restart") {
    if (running) return teller_.event("refused", node, name + " is running; kill it first");
    if (auto started = cluster_.start(node); !started) return complain(started.error().text);
    page_->note(node.id, Deed::started, "is started");
    return teller_.event("restarted", node,
                         fmt::format("{} was restarted; kill -9 {}", name, node.process->id()));
  }
  if (!running) return teller_.event("refused", node, name + " is not running");
  if (word == "kill") {
    node.process->signal(SIGKILL);
    node.process->wait(kLeaveMilliseconds);
    look_at_children();
  } else if (word == "pause") {
    node.process->signal(SIGSTOP);
    page_->note(node.id, Deed::paused, "is paused");
    teller_.event("paused", node, name + " is paused");
  } else if (word == "cut") {
    node.process->signal(SIGUSR1);
    page_->note(node.id, Deed::cut_off, "is cut off from the others");
    teller_.event("cut", node, name + " is cut off from the others, not from clients");
  } else if (word == "join") {
    node.process->signal(SIGUSR2);
    page_->note(node.id, Deed::joined, "reaches the others again");
    teller_.event("joined", node, name + " reaches the others again");
  } else {
    node.process->signal(SIGCONT);
    page_->note(node.id, Deed::resumed, "goes on");
    teller_.event("resumed", node, name + " is running again");
  }
}

void Demo::on_line(const std::string& line) {
  const auto space = std::min(line.find(' '), line.size());
  const std::string word = line.substr(0, space);
  if (word.empty()) return;
  if (word == "quit" || word == "exit") {
    quit_ = true;
  } else if (word == "status") {
    teller_.cluster(cluster_, directory_);
  } else if (std::ranges::find(kNodeCommands, word) != kNodeCommands.end()) {
    u64 id = 0;
    const std::string rest = line.substr(std::min(space + 1, line.size()));
    std::from_chars(rest.data(), rest.data() + rest.size(), id);
    LocalNode* node = cluster_.find(id);
    if (node == nullptr) return complain("there is no node '" + rest + "'");
    on_node(word, *node);
  } else {
    help();
  }
}

void Demo::on_input() {
  char buffer[4096];
  const ssize_t got = ::read(STDIN_FILENO, buffer, sizeof buffer);
  if (got < 0 && errno == EINTR) return;
  // Standard input has ended. The cluster runs on until a signal comes.
  if (got <= 0) input_open_ = false;
  typed_.append(buffer, static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
  for (auto end = typed_.find('\n'); end != std::string::npos; end = typed_.find('\n')) {
    const std::string line = typed_.substr(0, end);
    typed_.erase(0, end + 1);
    on_line(line);
  }
}

/// Reports each node whose process has ended since the last call.
void Demo::look_at_children() {
  for (auto& node : cluster_.nodes()) {
    if (!node.process) continue;
    const auto end = node.process->ended();
    if (!end) continue;
    node.process.reset();
    page_->note(node.id, Deed::ended, "has ended " + real::text_of(*end));
    // If nobody has killed it, its last words say why.
    const bool killed = end->signal == SIGKILL || end->signal == SIGTERM;
    const std::string why = killed ? "" : " (" + last_line(node.log) + ")";
    teller_.event("ended", node,
                  fmt::format("node {} has ended {}{}; 'restart {}' starts it again", node.id.value,
                              real::text_of(*end), why, node.id.value));
  }
}

Exit Demo::run(Chaos* chaos) {
  if (!start()) return Exit::environment;
  if (!quit_) {
    teller_.cluster(cluster_, directory_);
    help();
    if (chaos != nullptr) chaos->begin(*page_);
  }
  while (!quit_ && !teller_.failed()) {
    pollfd waits[] = {{.fd = signals_, .events = POLLIN, .revents = 0},
                      {.fd = input_open_ ? STDIN_FILENO : -1, .events = POLLIN, .revents = 0},
                      {.fd = page_->wake_up(), .events = POLLIN, .revents = 0}};
    if (::poll(waits, std::size(waits), -1) < 0) continue;
    if (waits[0].revents != 0) take_signals();
    look_at_children();
    if (waits[1].revents != 0) on_input();
    if (waits[2].revents == 0) continue;
    for (const std::string& command : page_->take_commands()) on_line(command);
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
  if (!fd.open()) return std::unexpected{real::system_failure("make a signalfd")};
  return fd;
}

struct Place {
  std::string path;
  bool made = false;  // by this process, which removes it at the end
};

real::Result<Place> find_place(const std::string& wanted) {
  std::error_code error;
  if (!wanted.empty()) {
    const bool made = std::filesystem::create_directories(wanted, error);
    if (error) return std::unexpected{real::system_failure("make " + wanted, error.value())};
    return Place{.path = std::filesystem::absolute(wanted), .made = made};
  }
  const auto above = std::filesystem::temp_directory_path(error);
  if (error) {
    return std::unexpected{
        real::system_failure("use the temporary directory, see TMPDIR", error.value())};
  }
  std::string name = (above / "snowflk-demo-XXXXXX").string();
  if (::mkdtemp(name.data()) == nullptr) {
    return std::unexpected{real::system_failure("make a directory in " + above.string())};
  }
  return Place{.path = name, .made = true};
}

Exit demo(const DemoOptions& options) {
  const auto lasts = parse_duration(options.lasts, seconds(86'400));
  if (!lasts || *lasts < seconds(1)) {
    return refuse("--for: expected a time from 1s to 24h, found " + options.lasts.substr(0, 40));
  }
  const auto seed = parse_seed(options.chaos.value_or("0"));
  if (!seed) return refuse("--chaos: " + seed.error());
  const auto signals = open_signals();
  const auto place = find_place(options.directory);
  if (!signals || !place) {
    complain(signals ? place.error().text : signals.error().text);
    return Exit::environment;
  }
  const std::string program = std::filesystem::read_symlink("/proc/self/exe");
  auto cluster = LocalCluster::make({.program = program,
                                     .directory = place->path,
                                     .nodes = options.nodes,
                                     .extra_lines = {},
                                     .journals = options.keep});
  if (!cluster) {
    complain(cluster.error().text);
    std::error_code ignored;
    if (place->made) std::filesystem::remove(place->path, ignored);  // Only if nothing is in it.
    return Exit::environment;
  }
  std::vector<u16> ports;
  for (const LocalNode& node : cluster->nodes()) ports.push_back(node.port);
  auto page = LivePage::start(ports);
  if (!page) {
    complain(page.error().text);
    return Exit::environment;
  }
  Demo demo{options, place->path, std::move(*cluster), signals->get(), std::move(*page)};
  std::optional<Chaos> chaos;
  if (options.chaos) chaos.emplace(*seed, *lasts, ports);
  Exit verdict = demo.run(chaos ? &*chaos : nullptr);
  if (chaos && verdict == Exit::pass) verdict = chaos->finish();
  demo.cluster().stop_all(kLeaveMilliseconds);
  // If the demo failed, the logs say why.
  if (verdict != Exit::pass) complain("its data and logs stay in " + place->path);
  if (!options.keep && verdict == Exit::pass) {
    demo.cluster().remove_files();
    std::error_code ignored;
    if (place->made) std::filesystem::remove(place->path, ignored);
  }
  return verdict;
}

}  // namespace

void add_demo(CLI::App& root, Action& action) {
  auto& command =
      *root.add_subcommand("demo", "Start a cluster on this machine to try out with redis-cli");
  auto options = std::make_shared<DemoOptions>();
  command.add_option("--nodes", options->nodes, "How many nodes")
      ->check(CLI::Range(1, 9))
      ->capture_default_str();
  command.add_option("--dir", options->directory,
                     "The directory for data and logs [a temporary one]");
  command.add_flag("--keep", options->keep,
                   "Keep data and logs, and journals for sim replay; the same --dir starts the "
                   "cluster with them again");
  auto* chaos = command.add_option("--chaos", options->chaos,
                                   "Kill, pause and cut off nodes by itself, drawn from this seed, "
                                   "and check what clients see");
  command.add_option("--for", options->lasts, "With --chaos: how long [30s]")->needs(chaos);
  command.add_flag("--json", options->as_json, "Print JSON objects, one per line, instead of text");
  command.callback([options, &action] { action = [options] { return demo(*options); }; });
}

}  // namespace snowflk::tools
