#include "real/client/local_cluster.hpp"
#include "real/disk/directory.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <filesystem>
#include <fstream>
#include <iomanip>
#include <map>

#include "core/base/hash.hpp"
#include "real/access/certificate_authority.hpp"
#include "real/client/cluster_view.hpp"
#include "real/net/socket.hpp"
#include "real/os/clock.hpp"

namespace snowflk::real {
namespace {

constexpr std::string_view kClusterIdLinePrefix = "cluster_id: ";
constexpr std::string_view kJoinLinePrefix = "join: ";
constexpr const char* kRemovedMarkerSuffix = ".removed";

/// Reuses the cluster id of an earlier demo in this directory, even if the directory has moved.
/// Otherwise derives one from the path, so that another cluster that reuses our ports has a
/// different id.
u64 cluster_id(const LocalClusterOptions& options, const LocalNode& node) {
  std::ifstream file{node.config};
  std::string line;
  u64 found = 0;
  if (std::getline(file, line) && line.starts_with(kClusterIdLinePrefix)) {
    std::from_chars(line.data() + kClusterIdLinePrefix.size(), line.data() + line.size(), found);
  }
  return found != 0 ? found : hash64(as_bytes(options.directory), 0) | 1;
}

LocalNode make_local_node(const std::string& directory, std::size_t id) {
  const std::string base = directory + "/node" + std::to_string(id);
  LocalNode node;
  node.id = NodeId{static_cast<u32>(id)};
  node.config = base + ".yml";
  node.log = base + ".log";
  node.data = base;
  node.journal = base + ".journal";
  std::error_code ignored;
  node.removed = std::filesystem::exists(base + kRemovedMarkerSuffix, ignored);
  return node;
}

/// Whether an earlier run in this directory started the node with the `join` setting.
bool has_joined(const LocalNode& node) {
  std::ifstream file{node.config};
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with(kJoinLinePrefix)) return true;
  }
  return false;
}

/// Reserves `port` by binding an abstract Unix socket named after it, which leaves no file behind.
/// The socket never listens.
Result<Fd> lock_port(u16 port) {
  Fd fd{::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  const std::string name = "snowflk-port-" + std::to_string(port);
  name.copy(address.sun_path + 1, name.size());
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + name.size());
  if (!fd.open() || ::bind(fd.get(), reinterpret_cast<const sockaddr*>(&address), size) != 0) {
    return fail_errno("reserve port " + std::to_string(port));
  }
  return fd;
}

/// Locks the directory itself, so that no lock file stays behind.
Result<Fd> lock_cluster_directory(const std::string& path) {
  Fd directory{::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
  if (!directory.open()) return fail_errno("open the directory " + path);
  if (::flock(directory.get(), LOCK_EX | LOCK_NB) == 0) return directory;
  if (errno != EWOULDBLOCK) return fail_errno("lock the directory " + path);
  return fail("the directory " + path + " is in use by another demo");
}

}  // namespace

Result<std::vector<u16>> free_ports(u16 first, std::size_t count) {
  std::vector<u16> ports;
  constexpr unsigned kPortAttemptsMax = 2000;
  for (unsigned port = first;
       ports.size() < count && port < first + kPortAttemptsMax && port < 65536; ++port) {
    const auto endpoints = Endpoint::find({.host = "127.0.0.1", .port = static_cast<u16>(port)});
    if (!endpoints) return std::unexpected{endpoints.error()};
    if (endpoints->front().listen()) ports.push_back(static_cast<u16>(port));
  }
  if (ports.size() < count) return fail("too few free ports at or above " + std::to_string(first));
  return ports;
}

Result<ReservedPort> reserve_port(u16 first) {
  for (unsigned port = first; port <= UINT16_MAX; ++port) {
    const auto candidates = free_ports(static_cast<u16>(port), 1);
    if (!candidates) return std::unexpected{candidates.error()};
    port = candidates->front();
    auto lock_socket = lock_port(candidates->front());
    if (lock_socket) {
      return ReservedPort{.port = candidates->front(), .lock_socket = std::move(*lock_socket)};
    }
    if (lock_socket.error().error != EADDRINUSE) return std::unexpected{lock_socket.error()};
  }
  return fail("no free port at or above " + std::to_string(first));
}

Result<LocalCluster> LocalCluster::make(const LocalClusterOptions& options) {
  auto lock = lock_cluster_directory(options.directory);
  if (!lock) return std::unexpected{lock.error()};
  LocalCluster cluster{options, std::move(*lock)};
  std::vector<LocalNode>& nodes = cluster.nodes_;
  for (;;) {
    LocalNode node = make_local_node(options.directory, nodes.size() + 1);
    if (nodes.size() >= options.nodes && !has_joined(node)) break;
    nodes.push_back(std::move(node));
  }
  if (auto allocated = cluster.allocate_ports(); !allocated) {
    return std::unexpected{allocated.error()};
  }
  cluster.cluster_id_ = cluster_id(options, nodes.front());
  // After a membership change, `peers` no longer lists the initial members.
  const bool membership_changed = std::ranges::any_of(
      nodes, [](const LocalNode& node) { return node.removed || has_joined(node); });
  const auto member = std::ranges::find(nodes, false, &LocalNode::removed);
  for (LocalNode& node : nodes) {
    node.joins = membership_changed && member != nodes.end();
    auto written = cluster.write_config(node, node.joins ? member->port : u16{0});
    if (!written) return std::unexpected{written.error()};
  }
  return cluster;
}

Result<void> LocalCluster::allocate_port(u16& port) {
  auto reservation = reserve_port(ports_.empty() ? options_.first_port : ports_.back().port);
  if (!reservation) return std::unexpected{reservation.error()};
  port = reservation->port;
  ports_.push_back(std::move(*reservation));
  return {};
}

Result<void> LocalCluster::allocate_ports() {
  for (LocalNode& node : nodes_) {
    if (auto allocated = allocate_port(node.port); !allocated) return allocated;
    const u32 expected_port = options_.first_port + node.id.value - 1;
    if (options_.requires_exact_ports && node.port != expected_port) {
      return fail("port " + std::to_string(expected_port) + " is in use");
    }
  }
  for (LocalNode& node : nodes_) {
    if (auto allocated = allocate_port(node.peer_port); !allocated) return allocated;
  }
  return {};
}

Result<TlsFiles> LocalCluster::issue_node_certificate(LocalNode& node) const {
  if (auto created = create_ca(certificate_directory()); !created) {
    return std::unexpected{created.error()};
  }
  auto files = issue_certificate(certificate_directory(),
                                 CertificateRequest::for_node({{cluster_id_}, node.id}));
  if (!files) return files;
  node.ca_cert_path = files->ca;
  if (auto tls_enabled = node.access.use_tls(true, {.ca = files->ca}); !tls_enabled) {
    return std::unexpected{tls_enabled.error()};
  }
  return files;
}

Result<void> LocalCluster::write_config(LocalNode& node, u16 join_port) const {
  const auto tls = options_.tls ? issue_node_certificate(node) : TlsFiles{};
  if (!tls) return std::unexpected{tls.error()};
  std::ofstream file{node.config, std::ios::trunc};
  file << kClusterIdLinePrefix << cluster_id_ << "\nnode_id: " << node.id.value << "\npeers:\n";
  for (const auto& peer : nodes_) {
    if (peer.removed) continue;
    file << "  - { id: " << peer.id.value << ", address: 127.0.0.1:" << peer.peer_port
         << ", clients: 127.0.0.1:" << peer.port << " }\n";
  }
  if (node.joins) file << kJoinLinePrefix << "127.0.0.1:" << join_port << "\n";
  file << "data_dir: " << std::quoted(node.data) << "\n";
  if (options_.records_journals) file << "journal: " << std::quoted(node.journal) << "\n";
  if (options_.tls) {
    file << "tls_cert: " << std::quoted(tls->cert) << "\ntls_key: " << std::quoted(tls->key)
         << "\ntls_ca: " << std::quoted(tls->ca) << "\n";
  }
  for (const auto& line : options_.extra_lines) file << line << "\n";
  file.close();
  if (!file) return fail_errno("write " + node.config);
  return {};
}

Result<LocalNode*> LocalCluster::add() {
  LocalNode node = make_local_node(options_.directory, nodes_.size() + 1);
  node.joins = true;
  node.ca_cert_path = nodes_.front().ca_cert_path;
  node.access = nodes_.front().access;
  if (auto allocated = allocate_port(node.port); !allocated) {
    return std::unexpected{allocated.error()};
  }
  if (auto allocated = allocate_port(node.peer_port); !allocated) {
    return std::unexpected{allocated.error()};
  }
  return &nodes_.emplace_back(std::move(node));
}

Result<void> LocalCluster::join(LocalNode& node, u16 member_port) {
  if (auto written = write_config(node, member_port); !written) return written;
  return start(node);
}

void LocalCluster::retire(LocalNode& node) {
  node.process.reset();
  node.removed = true;
  std::ofstream{node.data + kRemovedMarkerSuffix} << "node " << node.id.value << " was removed\n";
}

Result<void> LocalCluster::start(LocalNode& node) {
  std::vector<std::string> argv{options_.program, "serve", "--config", node.config};
  // A directory with a lock file but no metadata is that of an interrupted first start.
  const bool is_first_start = !std::filesystem::exists(node.data) ||
                              (has_marker(node.data, "LOCK") && !is_bootstrapped(node.data));
  if (!node.joins && is_first_start) argv.emplace_back("--bootstrap");
  argv.insert(argv.end(), options_.extra_args.begin(), options_.extra_args.end());
  auto process = Process::start(argv, node.log);
  if (!process) return std::unexpected{process.error()};
  node.process = std::move(*process);
  return {};
}

Result<void> LocalCluster::start_all() {
  for (auto& node : nodes_) {
    if (node.removed) continue;
    if (auto started = start(node); !started) return started;
  }
  return {};
}

void LocalCluster::stop_all(int milliseconds) {
  for (auto& node : nodes_) {
    if (!node.process) continue;
    node.process->signal(SIGCONT);  // A paused process could not stop.
    node.process->signal(SIGTERM);
  }
  const Instant end = monotonic_now() + nanoseconds(i64{milliseconds} * 1'000'000);
  for (auto& node : nodes_) {
    if (!node.process) continue;
    const Duration remaining = end - monotonic_now();
    node.process->wait(static_cast<int>(std::max<i64>(0, remaining.value / 1'000'000)));
    node.process.reset();  // kills it if it still runs
  }
}

void LocalCluster::remove_files() {
  std::error_code ignored;
  for (const auto& node : nodes_) {
    std::filesystem::remove(node.config, ignored);
    std::filesystem::remove(node.log, ignored);
    std::filesystem::remove(node.data + kRemovedMarkerSuffix, ignored);
    for (const char* const end : {"", ".new", ".old", ".1", ".1.old", ".2", ".3"}) {
      std::filesystem::remove(node.journal + end, ignored);
    }
    std::filesystem::remove_all(node.data, ignored);
  }
  if (options_.tls) std::filesystem::remove_all(certificate_directory(), ignored);
}

LocalNode* LocalCluster::find(u64 id) {
  return id >= 1 && id <= nodes_.size() ? &nodes_[id - 1] : nullptr;
}

std::size_t LocalCluster::majority() const {
  return static_cast<std::size_t>(std::ranges::count(nodes_, false, &LocalNode::removed)) / 2 + 1;
}

StatusReport LocalCluster::status(LocalNode& node, Duration timeout) {
  if (!node.running()) return {};
  auto client = RespClient::connect({.host = "127.0.0.1", .port = node.port}, timeout, node.access);
  if (!client) return {};
  const auto info = client->call({"INFO", "replication", "raft"}, timeout);
  return info && !info->is_error() ? info_fields(*info) : StatusReport{};
}

LocalNode* LocalCluster::wait_for_leader(Duration timeout,
                                         const std::function<bool()>& should_stop) {
  const Instant end = monotonic_now() + timeout;
  constexpr Duration kStatusTimeout = milliseconds(200);
  while (monotonic_now() < end && !(should_stop && should_stop())) {
    LocalNode* leader = nullptr;
    u64 term = 0;
    std::map<std::pair<NodeId, u64>, std::size_t> follower_counts;  // by leader and term
    for (auto& node : nodes_) {
      const StatusReport info = status(node, kStatusTimeout);
      const u64 node_term = info.number("raft_current_term");
      follower_counts[{info.id("raft_leader_id"), node_term}] += 1;
      if (info.text("role") == "master" && node_term >= term) {
        leader = &node;
        term = node_term;
      }
    }
    if (leader != nullptr && follower_counts[{leader->id, term}] >= majority()) return leader;
    ::usleep(20'000);
  }
  return nullptr;
}

}  // namespace snowflk::real
