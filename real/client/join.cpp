#include "real/client/join.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/raft/messages.hpp"
#include "core/typed/description.hpp"
#include "real/client/cluster_view.hpp"
#include "real/config/join_response.hpp"
#include "real/disk/directory.hpp"
#include "real/os/clock.hpp"

namespace snowflk::real {
namespace {

/// How long to retry. A script may start a joining node right after the node it contacts.
constexpr Duration kJoinTimeout = seconds(3);

/// Explicit settings win. If they do not match the directory, the node reports that at startup.
void apply_stored_identity(Config& config, const bitcask::Identity& identity) {
  if (!config.is_set("cluster_id")) config.options.cluster = identity.cluster;
  if (!config.is_set("node_id")) config.options.self = identity.node;
}

/// Treats the identity in the node's certificate as explicitly configured.
void apply_certificate_identity(Config& config, PeerName name) {
  if (config.options.cluster.value == 0) config.options.cluster = name.cluster;
  if (!config.options.self.nobody()) return;
  config.options.self = name.node;
  config.origins.emplace("node_id", config.tls.cert);
}

Result<void> check_own_address(const Config& config) {
  const Address own = own_addresses(config).address;
  if (own.is_dialable()) return {};
  if (!own.is_set()) {
    return permanent_failure("listen_peers is missing: set it to the address where peers connect");
  }
  return permanent_failure(
      fmt::format("the other members cannot connect to {}. Set listen_peers to an address that "
                  "they can reach, or set node_id and list this node's address in peers",
                  text_of(own)));
}

/// `own` is this node's cluster id, or 0 if not yet known.
Result<void> check_cluster(ClusterId own, const ClusterView& view) {
  const u64 cluster = view.cluster.number("cluster");
  if (own.value == 0 || own.value == cluster) return {};
  return permanent_failure(fmt::format(
      "it belongs to cluster {}, but this node belongs to cluster {}", cluster, own.value));
}

Result<std::vector<Member>> members_from_view(const ClusterView& view,
                                              const Address& queried_address) {
  if (view.most_up_to_date().text("members").empty()) {
    return fail("the cluster has not bootstrapped, or this server cannot reach a running member");
  }
  std::vector<Member> members;
  for (const NodeId id : view.members()) {
    Member member = view.addresses_of(id).value_or(Member{.id = id, .address = {}});
    // The queried node may know only its wildcard listen address. Use the host we reached it at.
    if (!member.address.is_set() && id == view.cluster.id("asked")) {
      const auto listen_addresses = parse_addresses(id, view.of(id).text("own_address"));
      if (listen_addresses) {
        member.address = {.host = queried_address.host, .port = listen_addresses->address.port};
      }
    }
    members.push_back(std::move(member));
  }
  return members;
}

Result<void> apply_cluster_view(Config& config, const ClusterView& view) {
  if (auto cluster_check = check_cluster(config.options.cluster, view); !cluster_check) {
    return cluster_check;
  }
  const AnyType* const own_type = config.service().type();
  if (auto why = typed::type_mismatch(own_type, view.type, typed::SchemaExtensionPolicy::refused)) {
    return permanent_failure(*std::move(why));
  }
  auto members = members_from_view(view, config.join);
  if (!members) return std::unexpected{members.error()};
  config.options.cluster = {view.cluster.number("cluster")};
  if (config.founders.empty()) config.founders = view.cluster.ids("founders");
  config.discovered_members = *std::move(members);
  return {};
}

/// Chooses or validates the node id for a new data directory. Using an existing member's id means
/// that this directory replaces a lost one.
Result<void> assign_node_id(Config& config, const ClusterView& view, AdminClient& admin_client) {
  NodeId& self = config.options.self;
  if (view.of(self).number("connected") != 0) {
    return fail(fmt::format("node {} is already running: stop it, or {}", self.value,
                            config.tls.cert.empty() ? "omit node_id to get a new id"
                                                    : "issue a certificate for a new node id"));
  }
  const StatusReport& newest_report = view.most_up_to_date();
  if (newest_report.field_contains("members", self)) return {};
  const Address own = own_addresses(config).address;
  for (const Member& member : config.discovered_members) {
    if (member.address != own || config.is_set("node_id")) continue;
    return permanent_failure(fmt::format(
        "{0} is the address of member {1}. If this node has lost its disk, give --node-id {1}",
        text_of(own), member.id.value));
  }
  if (newest_report.number("uses") < machine::kNodeCommandsMinVersion) {
    return fail("the cluster accepts new nodes only when all members are upgraded");
  }
  const NodeId highest = newest_report.id("highest");
  if (!config.is_set("node_id")) {
    const auto assigned_id = admin_client.assign_node_id();
    if (!assigned_id) return std::unexpected{assigned_id.error()};
    self = std::max(*assigned_id, NodeId{highest.value + 1});
  }
  if (self > highest) return {};
  return permanent_failure(fmt::format(
      "the id of a joining node must be higher than {}, but it is {}", highest.value, self.value));
}

/// The query does not compare the replicated types, because the peer handshake does.
JoinQuery make_join_query(Config config, const ClientAccess& access) {
  config.options.type = nullptr;  // The query may outlive the type.
  return [config = std::move(config), access]() mutable -> Result<JoinResponse> {
    auto view = AdminClient{config.join, access}.fetch_view();
    if (!view && view.error().permanent) {  // The password or a certificate may have been renewed.
      if (const auto renewed_access = prepare_to_join(config)) {
        view = AdminClient{config.join, *renewed_access}.fetch_view();
      }
    }
    if (!view) return std::unexpected{view.error()};
    const Result<void> cluster_check = check_cluster(config.options.cluster, *view);
    auto members = cluster_check ? members_from_view(*view, config.join)
                                 : std::unexpected{cluster_check.error()};
    if (!members) return fail(text_of(config.join) + ": " + members.error().text);
    return JoinResponse{.members = *std::move(members),
                        .directory = view->of(config.options.self).number("directory")};
  };
}

Result<void> query_cluster(Config& config, const ClientAccess& access, bool is_new_directory) {
  AdminClient admin_client{config.join, access};
  const auto view = admin_client.fetch_view();
  if (!view && view.error().text.contains(": NOAUTH ")) {
    return permanent_failure(
        text_of(config.join) +
        ": this server requires a login: set join_user and join_password_file");
  }
  if (!view) return std::unexpected{view.error()};
  Result<void> query_result = apply_cluster_view(config, *view);
  if (query_result && is_new_directory) query_result = assign_node_id(config, *view, admin_client);
  if (!query_result) query_result.error().text.insert(0, text_of(config.join) + ": ");
  return query_result;
}

/// Used when the node cannot start without a reply from the cluster.
Result<void> query_with_retries(Config& config, const ClientAccess& access, bool is_new_directory) {
  const Instant join_deadline = monotonic_now() + kJoinTimeout;
  for (Duration backoff = milliseconds(25);; backoff = std::min(backoff * 2, milliseconds(400))) {
    Result<void> query_result = query_cluster(config, access, is_new_directory);
    if (query_result) return query_result;
    if (query_result.error().permanent || monotonic_now() >= join_deadline) {
      return fail("cannot join " + query_result.error().text, query_result.error().permanent);
    }
    sleep_for(backoff);
  }
}

}  // namespace

Result<ClientAccess> prepare_to_join(Config& config) {
  if (auto finalized = finalize_tls_config(config); !finalized) {
    return permanent_failure(finalized.error().text);
  }
  ClientAccess access{.user = config.join_user};
  if (config.tls_clients != TlsMode::off || config.tls_peers != TlsMode::off) {
    const auto context = TlsContext::load(config.tls);
    if (!context) return std::unexpected{context.error()};
    if (config.tls_clients != TlsMode::off) access.tls = *context;
    if (const auto name = context->name()) apply_certificate_identity(config, *name);
  }
  if (auto address_check = check_own_address(config); !address_check) {
    return std::unexpected{address_check.error()};
  }
  if (config.join_password_file.empty()) {
    if (!config.is_set("join_user")) return access;
    return permanent_failure(
        "join_password_file is missing: set it to a file with the password of join_user");
  }
  if (config.users_file.empty()) {
    return permanent_failure(
        "users_file is missing: without it, this node would open its cluster to everybody");
  }
  auto password = read_password_file(config.join_password_file);
  if (!password) return std::unexpected{password.error()};
  access.password = std::move(*password);
  return access;
}

Result<void> discover_cluster(Config& config, std::string& warning) {
  const bool should_join = config.join.is_set();
  if (config.data_dir.empty()) {
    if (!should_join) return {};
    return permanent_failure("data_dir is missing: set it to the node's data directory");
  }
  const auto ids = read_directory_ids(config.data_dir);
  if (ids && (should_join || !ids->founders.empty())) {
    apply_stored_identity(config, ids->identity);
    config.founders = ids->founders;
  }
  if (!should_join || (ids && ids->begun && !ids->members.empty())) return {};
  if (config.founders.empty()) {
    if (const auto found = read_current_manifest(config.data_dir)) {
      apply_stored_identity(config, found->identity);
      config.founders = found->members;
    }
  }
  const auto access = prepare_to_join(config);
  if (!access) return std::unexpected{access.error()};
  if (!ids) config.options.bootstrap = true;
  if (config.founders.empty()) {
    if (auto query_result = query_with_retries(config, *access, !ids); !query_result) {
      return query_result;
    }
  } else if (const Result<void> query_result = query_cluster(config, *access, false);
             !query_result) {
    warning = query_result.error().text + ". Starting with the locally known members";
  }
  config.join_query = make_join_query(config, *access);
  if (warning.empty() && ids && !ids->begun && !ids->founders.empty()) {
    const auto answer = config.join_query();
    if (answer) return answer->check_node_id(config.options.self, ids->ids.front());
  }
  return {};
}

}  // namespace snowflk::real
