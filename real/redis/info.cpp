// INFO: the state of the server in the sections and fields that Redis tools read, and two sections
// of our own, Raft and Bitcask.
#include <dlfcn.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>

#include <fmt/format.h>

#include "core/kv/service.hpp"
#include "core/typed/description.hpp"
#include "core/wire/resp_reply.hpp"
#include "real/redis/connection_commands.hpp"

namespace snowflk::real {
namespace {

void append_info_field(std::string& text, std::string_view name, std::string_view value) {
  text.append(name).append(":").append(value).append("\r\n");
}
void append_info_field(std::string& text, std::string_view name, u64 value) {
  append_info_field(text, name, std::to_string(value));
}

std::string executable() {
  std::error_code error;
  return std::filesystem::read_symlink("/proc/self/exe", error).string();
}

u64 resident_bytes() {
  u64 resident = 0;
  std::ifstream{"/proc/self/statm"} >> resident >> resident;  // the second field
  return resident * static_cast<u64>(::sysconf(_SC_PAGESIZE));
}

/// Falls back to the resident size on glibc before 2.33, whose mallinfo() overflows at 2 GiB.
u64 allocated_bytes() {
  struct MallocInfo {  // struct mallinfo2, which older headers lack
    std::size_t arena, ordblks, smblks, hblks, hblkhd, usmblks, fsmblks, uordblks, fordblks,
        keepcost;
  };
  const auto query = reinterpret_cast<MallocInfo (*)()>(::dlsym(RTLD_DEFAULT, "mallinfo2"));
  if (query == nullptr) return resident_bytes();
  const MallocInfo info = query();
  return info.uordblks + info.hblkhd;
}

std::string format_mebibytes(u64 bytes) {
  const u64 tenths = bytes * 10 / (1U << 20);
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + "M";
}

/// Describes the user-defined type for C++ clients: one line for the type and one per command, for
/// each version. Clients that predate versioning read only the oldest.
void append_type_fields(const ServerView& server, std::string& text) {
  const AnyType* const type = server.config.service().type();
  if (type == nullptr) return;
  const typed::SupportedVersions supported{*type};
  for (u32 version = supported.oldest(); supported.has(version); ++version) {
    const std::string key = version == supported.oldest() ? "type" : "later_type";
    const std::string lines = typed::describe(*type, version);
    for (std::size_t at = 0; at < lines.size(); at = lines.find('\n', at) + 1) {
      append_info_field(text, at == 0 ? key : key + "_command",
                        lines.substr(at, lines.find('\n', at) - at));
    }
  }
  append_info_field(text, "type_version", u64{server.node.type_version});
  if (supported.oldest() == supported.newest()) return;
  append_info_field(text, "type_needs_older", server.node.needs_older_type ? "1" : "0");
}

void server_section(const ServerView& server, std::string& text) {
  const auto uptime = static_cast<u64>((server.now.monotonic - server.started).value);
  utsname machine{};
  ::uname(&machine);
  append_info_field(text, "redis_version", kRedisVersion);
  append_info_field(text, "redis_mode", "standalone");
  append_info_field(text, "snowflk_version", SNOWFLK_VERSION);
  append_info_field(text, "os",
                    std::string{machine.sysname} + " " + machine.release + " " + machine.machine);
  append_info_field(text, "arch_bits", u64{8 * sizeof(void*)});
  append_info_field(text, "process_id", static_cast<u64>(::getpid()));
  append_info_field(text, "run_id", server.run_id);
  append_info_field(text, "tcp_port", u64{server.config.listen_clients.port});
  append_info_field(text, "uptime_in_seconds", uptime / 1'000'000'000);
  append_info_field(text, "uptime_in_days", uptime / 1'000'000'000 / 86'400);
  append_info_field(text, "hz", u64{10});  // how often the server looks for slow clients
  append_info_field(text, "executable", executable());
  append_info_field(text, "config_file", server.config.file);
  // Tells clients that user-defined commands never use the node's error prefixes.
  append_info_field(text, "error_codes", "reserved");
  append_type_fields(server, text);
}

void clients_section(const ServerView& server, std::string& text) {
  append_info_field(text, "connected_clients", u64{server.sessions.size()});
  const auto has_tls = [](const auto& entry) { return entry.second.has_tls; };
  append_info_field(text, "connected_clients_with_tls",
                    static_cast<u64>(std::ranges::count_if(server.sessions, has_tls)));
  append_info_field(text, "maxclients", server.config.limits.connections_max);
  append_info_field(text, "blocked_clients", u64{0});
}

void memory_section(const ServerView&, std::string& text) {
  const u64 resident = resident_bytes();
  const u64 allocated = allocated_bytes();
  append_info_field(text, "used_memory", allocated);
  append_info_field(text, "used_memory_human", format_mebibytes(allocated));
  append_info_field(text, "used_memory_rss", resident);
  append_info_field(text, "maxmemory", u64{0});
  append_info_field(text, "maxmemory_policy", "noeviction");
}

void persistence_section(const ServerView& server, std::string& text) {
  append_info_field(text, "loading", server.node.loading ? u64{1} : u64{0});
  append_info_field(text, "rdb_bgsave_in_progress", u64{0});
  append_info_field(text, "aof_enabled", u64{1});
  append_info_field(text, "aof_rewrite_in_progress",
                    server.node.files.compacting ? u64{1} : u64{0});
}

void stats_section(const ServerView& server, std::string& text) {
  append_info_field(text, "total_connections_received", server.counters.connections);
  append_info_field(text, "total_commands_processed", server.counters.commands);
  append_info_field(text, "longest_turn_ms",
                    static_cast<u64>(server.counters.longest_iteration.value / 1'000'000));
  append_info_field(text, "instantaneous_ops_per_sec", server.counters.commands_per_second);
  append_info_field(text, "total_net_input_bytes", server.counters.input_bytes);
  append_info_field(text, "total_net_output_bytes", server.counters.output_bytes);
  append_info_field(text, "rejected_connections", server.counters.connections_rejected);
  append_info_field(text, "evicted_clients", server.counters.connections_evicted);
  append_info_field(text, "total_error_replies", server.counters.errors);
  append_info_field(text, "acl_access_denied_auth", server.counters.logins_refused);
  append_info_field(text, "acl_access_denied_cmd", server.counters.commands_denied);
  append_info_field(text, "keyspace_hits", server.counters.keyspace_hits);
  append_info_field(text, "keyspace_misses", server.counters.keyspace_misses);
  append_info_field(text, "expired_keys", server.node.expired_keys);
}

std::string follower_line(const ServerView& server, const FollowerStatus& follower) {
  const Address address = client_address_of(server, follower.id);
  const i64 seconds_since_contact =
      (server.now.monotonic - follower.last_contact_at).value / 1'000'000'000;
  const i64 lag_seconds =
      (server.now.wall.value - follower.lagging_since.value_or(server.now.wall).value) / 1'000;
  return fmt::format("ip={},port={},state=online,offset={},lag={}", address.host, address.port,
                     follower.match.value, std::max(seconds_since_contact, lag_seconds));
}

void replication_section(const ServerView& server, std::string& text) {
  const NodeStatus& node = server.node;
  const bool is_leader = node.role == raft::Role::leader;
  append_info_field(text, "role", is_leader ? "master" : "slave");
  if (is_leader) {
    append_info_field(text, "connected_slaves", u64{node.followers.size()});
    for (std::size_t i = 0; i < node.followers.size(); ++i) {
      append_info_field(text, "slave" + std::to_string(i),
                        follower_line(server, node.followers[i]));
    }
  } else {
    const bool has_leader = !node.leader.nobody();
    const Address leader = client_address_of(server, node.leader);
    append_info_field(text, "master_host", leader.host);
    append_info_field(text, "master_port", u64{leader.port});
    append_info_field(text, "master_link_status", has_leader ? "up" : "down");
    append_info_field(text, "slave_read_only", u64{0});  // a follower forwards writes
  }
  append_info_field(text, "master_repl_offset", node.applied_index.value);
}

void cluster_section(const ServerView&, std::string& text) {
  append_info_field(text, "cluster_enabled", u64{0});
}

void keyspace_section(const ServerView& server, std::string& text) {
  const NodeStatus& node = server.node;
  if (node.keys == 0) return;
  append_info_field(text, "db0",
                    fmt::format("keys={},expires={},avg_ttl=0", node.keys, node.expiring_keys));
}

// Some clients put all sections into one table, so our own fields need unique names.
void raft_section(const ServerView& server, std::string& text) {
  const NodeStatus& node = server.node;
  append_info_field(text, "raft_cluster_id", server.config.options.cluster.value);
  append_info_field(text, "raft_node_id", u64{server.config.options.self.value});
  append_info_field(text, "raft_state", node.state());
  if (node.cut_off) {
    append_info_field(text, "raft_cut_off", "SIGUSR1 has cut this node off; SIGUSR2 reconnects it");
  }
  if (!node.refusing_reason.empty()) {
    append_info_field(text, "raft_refusing_reason", node.refusing_reason);
  }
  if (!node.membership_warning.empty()) {
    append_info_field(text, "raft_membership", node.membership_warning);
  }
  if (!node.divergence_warning.empty()) {
    append_info_field(text, "raft_divergence", node.divergence_warning);
  }
  for (const auto& [member, directory] : node.refused) {
    append_info_field(text, "raft_refused_" + std::to_string(member.value), directory);
  }
  append_info_field(text, "raft_role", name_of(node.role));
  append_info_field(text, "raft_leader_id", u64{node.leader.value});
  append_info_field(text, "raft_current_term", node.term.value);
  append_info_field(text, "raft_voted_for", u64{node.voted_for.value});
  append_info_field(text, "raft_version", u64{node.version});
  append_info_field(text, "raft_num_nodes", u64{node.members.size()});
  append_info_field(text, "raft_num_voters", node.voters);
  append_info_field(text, "raft_configuration_index", node.configuration_index.value);
  append_info_field(text, "raft_sessions", node.sessions);
  append_info_field(text, "raft_has_lease", node.has_lease ? "1" : "0");
  append_info_field(text, "raft_peers_up", node.peers_up);
  append_info_field(text, "raft_peers_with_tls", node.peers_with_tls);
  append_info_field(text, "raft_frames_passed_over", node.frames_skipped);
  append_info_field(text, "raft_last_log_index", node.last_index.value);
  append_info_field(text, "raft_commit_index", node.commit_index.value);
  append_info_field(text, "raft_last_applied_index", node.applied_index.value);
  append_info_field(text, "raft_compared_index", node.state_confirmed_index.value);
}

void bitcask_section(const ServerView& server, std::string& text) {
  append_info_field(text, "bitcask_durable_index", server.node.durable_index.value);
  append_info_field(text, "bitcask_keydir_entries", server.node.keys);
  append_info_field(text, "bitcask_log_time_ms", std::to_string(server.node.log_time.value));
  append_info_field(text, "bitcask_state_digest", fmt::format("{:016x}", server.node.digest));
  const FilesStatus& files = server.node.files;
  append_info_field(text, "bitcask_snapshot_index", files.snapshot.value);
  append_info_field(text, "bitcask_first_log_index", files.first.value);
  append_info_field(text, "bitcask_segments", files.segments);
  append_info_field(text, "bitcask_merged_files", files.merged);
  append_info_field(text, "bitcask_hints", files.hints);
  append_info_field(text, "bitcask_file_bytes", files.bytes);
  const NodeStatus& node = server.node;
  append_info_field(text, "bitcask_snapshots_taken", node.event_counts.snapshots);
  append_info_field(text, "bitcask_files_emptied", node.event_counts.merged_files);
  append_info_field(text, "bitcask_snapshots_installed", node.event_counts.snapshot_installs);
  append_info_field(text, "bitcask_repairs", node.event_counts.repairs);
  append_info_field(text, "bitcask_scrubs", node.scrub_pass_count);
  append_info_field(text, "bitcask_install_in_progress", node.installing ? "1" : "0");
  append_info_field(text, "bitcask_repair_in_progress", node.repairing ? "1" : "0");
  append_info_field(text, "bitcask_disk_full", node.disk_full ? "1" : "0");
}

struct Section {
  std::string_view name;
  void (*write)(const ServerView&, std::string&);
};
constexpr std::array kSections{
    Section{"Server", server_section},   Section{"Clients", clients_section},
    Section{"Memory", memory_section},   Section{"Persistence", persistence_section},
    Section{"Stats", stats_section},     Section{"Replication", replication_section},
    Section{"Cluster", cluster_section}, Section{"Keyspace", keyspace_section},
    Section{"Raft", raft_section},       Section{"Bitcask", bitcask_section},
};

bool is_section_requested(std::string_view section, std::span<const Bytes> requested) {
  if (requested.empty()) return true;
  const std::string lower = lower_case(as_bytes(section));
  return std::ranges::any_of(requested, [&](Bytes argument) {
    const std::string word = lower_case(argument);
    return word == lower || word == "all" || word == "everything" || word == "default";
  });
}

}  // namespace

void execute_info(Call& call) {
  std::string text;
  for (const auto& section : kSections) {
    if (!is_section_requested(section.name, call.args.subspan(1))) continue;
    if (!text.empty()) text += "\r\n";
    text.append("# ").append(section.name).append("\r\n");
    section.write(call.server, text);
  }
  wire::append_bulk(call.out, text);
}

}  // namespace snowflk::real
