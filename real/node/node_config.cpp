#include "real/node/node_config.hpp"

#include <filesystem>
#include <stdexcept>

#include "core/raft/quorum.hpp"
#include "real/client/join.hpp"
#include "real/client/local_cluster.hpp"
#include "real/os/log.hpp"

namespace snowflk {
namespace {

constexpr std::size_t kSessionsMax = 512;
static_assert(kSessionsMax * raft::kMembersMax <= kProductionBounds.sessions_max);
constexpr u16 kFirstLocalPort = 17001;  // below the kernel's ephemeral port range

void require(const real::Result<void>& result) {
  if (!result) throw std::invalid_argument{result.error().text};
}

void require(bool condition, const std::string& message) {
  if (!condition) throw std::invalid_argument{message};
}

void validate_node_limits(const NodeConfig& user_config) {
  require(user_config.patience.count() > 0 && user_config.patience <= std::chrono::hours{24},
          "patience: expected a time from 1ms to 24h");
  require(user_config.sessions >= 1 && user_config.sessions <= kSessionsMax,
          "sessions: expected a number from 1 to " + std::to_string(kSessionsMax));
  require(user_config.pending_max >= 1, "pending_max: expected a positive integer");
  require(user_config.backlog_bytes_max >= 1, "backlog_bytes_max: expected a positive integer");
}

/// The fields of `user_config` that are also configuration keys, as text. Unset fields are empty.
std::map<std::string, std::string> settings_from_fields(const NodeConfig& user_config) {
  const auto number = [](u64 value) { return value == 0 ? "" : std::to_string(value); };
  std::string peers;
  for (const auto& [id, address] : user_config.peers) {
    peers += (peers.empty() ? "" : ",") + std::to_string(id) + "=" + address;
  }
  return {{"cluster_id", number(user_config.cluster_id)},
          {"node_id", number(user_config.node_id)},
          {"peers", peers},
          {"data_dir", user_config.data_dir},
          {"join", user_config.join},
          {"listen_peers", user_config.listen_peers},
          {"listen_clients", user_config.listen_clients}};
}

/// A node configuration with two free loopback ports.
NodeConfig local_node(const std::string& data_dir) {
  const auto reservations = std::make_shared<std::vector<real::ReservedPort>>();
  const auto reserve_address = [&] {
    auto port = real::reserve_port(kFirstLocalPort);
    if (!port) throw std::runtime_error{port.error().text};
    return "127.0.0.1:" + std::to_string(reservations->emplace_back(std::move(*port)).port);
  };
  return {.data_dir = data_dir,
          .listen_peers = reserve_address(),
          .listen_clients = reserve_address(),
          .settings = {{"segment_size", "1MiB"}},
          .reserved_ports = reservations};
}

}  // namespace

std::vector<NodeConfig> local_cluster(std::size_t count, const std::string& directory) {
  require(count >= 1 && count <= raft::kVotersMax, "a cluster needs 1 to 9 initial members");
  require(!directory.empty(), "local_cluster() needs a directory, but the path is empty");
  std::vector<NodeConfig> configs;
  std::map<u32, std::string> peers;
  for (u32 id = 1; id <= count; ++id) {
    NodeConfig& config = configs.emplace_back(local_node(directory + "/node" + std::to_string(id)));
    config.cluster_id = 1;
    config.node_id = id;
    config.bootstrap = true;
    peers[id] = config.listen_peers;
  }
  for (NodeConfig& config : configs) config.peers = peers;
  return configs;
}

NodeConfig local_newcomer(const NodeConfig& member, const std::string& data_dir) {
  require(!member.listen_clients.empty(),
          "a node can join only through a member that has listen_clients");
  NodeConfig config = local_node(data_dir);
  config.join = member.listen_clients;
  config.settings = member.settings;
  return config;
}

real::Config real::read_node_config(const NodeConfig& user_config, const kv::Service& service) {
  validate_node_limits(user_config);
  Config config;
  config.options.type = &service;
  config.options.bootstrap = user_config.bootstrap;
  config.options.clears_suspected_divergence = user_config.trust_state;
  config.listen_clients = {};
  if (!user_config.file.empty()) require(read_config_file(config, user_config.file));
  for (const auto& [name, text] : user_config.settings) {
    require(set_by_name(config, name, text, "settings"));
  }
  for (const auto& [name, text] : settings_from_fields(user_config)) {
    if (!text.empty()) require(set_by_name(config, name, text, "NodeConfig"));
  }
  require(config.journal.empty(), "journal: supported only by the serve command, not by a Node");
  // The program may change its working directory while the node runs.
  for (std::string* path : {&config.data_dir, &config.users_file, &config.join_password_file,
                            &config.tls.cert, &config.tls.key, &config.tls.ca}) {
    if (!path->empty()) *path = std::filesystem::absolute(*path);
  }
  return config;
}

void real::complete_node_config(Config& config) {
  std::string warning;
  if (const auto discovered = discover_cluster(config, warning); !discovered) {
    throw std::runtime_error{discovered.error().text};
  }
  if (!warning.empty()) log(LogLevel::warn, "{}", warning);
  require(finalize_config(config));
}

}  // namespace snowflk
