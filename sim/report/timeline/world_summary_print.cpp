// Formats a `WorldSummary` as text or JSON.
#include <ranges>

#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "sim/base/text/node_names.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/report/story/phrases.hpp"
#include "sim/report/timeline/world_summary.hpp"

namespace snowflk::sim::timeline {
namespace {

constexpr int kInFlightShownMax = 24;
constexpr int kClientsShownMax = 12;

std::string name_of(NodeId node) { return node.nobody() ? "-" : node_name(node); }

using story::seconds_text;

std::string log_text(const NodeSummary& node) {
  if (node.log_last.value == 0) return "empty";
  return fmt::format("{}..{} t{}", node.log_first.value, node.log_last.value, node.last_term.value);
}

std::string timer_text(const NodeSummary& node) {
  if (node.deadline == kNever) return "never";
  const Duration wait = node.deadline - node.clock;
  return wait.value <= 0 ? "now" : fmt::format("in {}s", seconds_text(wait.value));
}

void append_nodes(std::string& out, const WorldSummary& summary) {
  if (!summary.sees_inside_nodes) {
    for (const NodeSummary& node : summary.nodes) {
      out += fmt::format("  {:<4} {}\n", name_of(node.node), node.standing);
    }
    return;
  }
  out += fmt::format("  {:<4} {:<14}{:>6}{:>6}{:>8}  {:<16}{:>8}{:>9}{:>9}\n", "node", "role",
                     "term", "vote", "leader", "log", "commit", "applied", "durable");
  for (const NodeSummary& node : summary.nodes) {
    out += fmt::format("  {:<4} {:<14}{:>6}{:>6}{:>8}  {:<16}{:>8}{:>9}{:>9}\n", name_of(node.node),
                       node.standing, node.term.value, name_of(node.vote), name_of(node.leader),
                       log_text(node), node.commit.value, node.applied.value, node.durable.value);
    if (node.version != wire::kProtocolVersion) {
      out += fmt::format("       protocol version {} (the previous release)\n", node.version);
    }
    if (!node.refuses.empty()) out += fmt::format("       refuses to serve: {}\n", node.refuses);
    if (node.snapshot != LogIndex{}) {
      out += fmt::format("       snapshot up to entry {}\n", node.snapshot.value);
    }
    if (!node.members.empty()) out += fmt::format("       members: {}\n", node.members);
    if (!node.chores.empty()) out += fmt::format("       background tasks: {}\n", node.chores);
  }
}

void append_disks_and_clocks(std::string& out, const WorldSummary& summary) {
  bool heading_printed = false;
  for (const NodeSummary& node : summary.nodes) {
    // Skip nodes that have not started, or that the replayed journal does not cover.
    if (node.files == 0) continue;
    if (!heading_printed) out += "disks and clocks\n";
    heading_printed = true;
    out += fmt::format(
        "  {:<4} start {}, {} files, {} KiB, {} log and {} background operations pending{}{}; "
        "next timer {}, drift {:+} ppm, wall clock offset {}\n",
        name_of(node.node), node.starts, node.files, node.disk_bytes / 1024, node.pending_log_ops,
        node.pending_background_ops, node.disk_faults.empty() ? "" : "; ", node.disk_faults,
        timer_text(node), node.drift_ppm, print(node.wall_offset));
  }
}

void append_omitted(std::string& out, std::size_t count, std::size_t shown_max) {
  if (count > shown_max) out += fmt::format("  and {} more\n", count - shown_max);
}

void append_in_flight(std::string& out, const WorldSummary& summary) {
  out += fmt::format("in flight: {}\n", summary.in_flight.size());
  for (const InFlightItem& what : summary.in_flight | std::views::take(kInFlightShownMax)) {
    const std::string due = what.due == kEndOfTime ? "held" : seconds_text(what.due.value);
    out += fmt::format("  {:<14}{} (caused by event {})\n", due, what.what, what.cause.value);
  }
  append_omitted(out, summary.in_flight.size(), kInFlightShownMax);
}

void append_clients(std::string& out, const WorldSummary& summary) {
  out += fmt::format("clients: {} waiting, {} answered so far\n", summary.clients.size(),
                     summary.answered);
  for (const ClientSummary& client : summary.clients | std::views::take(kClientsShownMax)) {
    out += fmt::format("  client {} since {}: {}\n", client.client,
                       seconds_text(client.since.value), client.asks);
  }
  append_omitted(out, summary.clients.size(), kClientsShownMax);
}

}  // namespace

std::string print(const WorldSummary& summary) {
  std::string out;
  append_nodes(out, summary);
  if (!summary.links.empty()) out += "links that are cut or jammed\n";
  for (const LinkSummary& link : summary.links) {
    out += fmt::format("  {} -> {} {}", node_name(link.from), node_name(link.to), link.state);
    out += link.held == 0 ? "\n" : fmt::format(", messages queued: {}\n", link.held);
  }
  append_in_flight(out, summary);
  append_clients(out, summary);
  append_disks_and_clocks(out, summary);
  out +=
      fmt::format("digest {}, state {}\n", digest_text(summary.digest), digest_text(summary.state));
  return out;
}

void append_json(trace::JsonWriter& json, const WorldSummary& summary) {
  json.member("event", summary.event)
      .member("t", summary.at.value)
      .member("digest", digest_text(summary.digest))
      .member("state", digest_text(summary.state))
      .member("healed", summary.healed)
      .key("nodes")
      .begin_array();
  for (const NodeSummary& node : summary.nodes) {
    json.begin_object()
        .members(node)
        .member("clock_ns", node.clock.value)
        .member("deadline_ns", node.deadline.value)
        .member("drift_ppm", node.drift_ppm)
        .member("wall_offset_ns", node.wall_offset.value)
        .member("files", node.files)
        .member("disk_bytes", node.disk_bytes)
        .member("disk_faults", node.disk_faults)
        .end_object();
  }
  json.end_array().key("links").begin_array();
  for (const LinkSummary& link : summary.links) json.begin_object().members(link).end_object();
  json.end_array().key("under_way").begin_array();
  for (const InFlightItem& what : summary.in_flight) {
    json.begin_object().member("what", what.what).member("cause", what.cause.value).key("due");
    if (what.due == kEndOfTime) {
      json.null().end_object();
    } else {
      json.value(what.due.value).end_object();
    }
  }
  json.end_array().key("clients").begin_array();
  for (const ClientSummary& client : summary.clients) {
    json.begin_object().members(client).end_object();
  }
  json.end_array();
}

}  // namespace snowflk::sim::timeline
