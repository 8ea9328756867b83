#include "tools/cli/demo/cluster_recorder.hpp"

#include <fcntl.h>
#include <sys/socket.h>

#include <algorithm>

#include <fmt/format.h>

#include "core/trace/json.hpp"
#include "real/os/clock.hpp"
#include "sim/host/base/build_id.hpp"
#include "sim/host/base/output.hpp"
#include "tools/cli/demo/node_call.hpp"

namespace snowflk::host::cli {
namespace {

using sim::story::DisplayRole;

/// Kept small, because the web page fetches the whole history several times a second.
constexpr std::size_t kLiveEventsMax = 3'000;
/// An HTML report with this many events still opens quickly.
constexpr std::size_t kReportEventsMax = 300'000;
/// The minimum interval, in microseconds, between the clock events that polling adds.
constexpr u64 kClockEventIntervalUs = 50'000;
constexpr std::size_t kBannerBytesMax = 160;

std::string text_from_buffer(const Sample::Text& text) {
  return {text.begin(), std::ranges::find(text, 0)};
}

u8 kind_of(DemoEventKind kind, bool is_fault = false) {
  return static_cast<u8>(static_cast<u8>(kind) | (is_fault ? sim::page::kFaultEventBit : 0U));
}

/// The run's metadata for the viewer, as JSON members without the enclosing braces.
std::string run_metadata(bool is_live, std::string_view story, std::string_view repro,
                         std::string_view message_text) {
  std::string metadata;
  trace::JsonWriter json{metadata};
  json.begin_object();
  if (is_live) json.member("live", true);
  json.member("story", story)
      .key("run")
      .begin_object()
      .member("seed", 0)
      .member("verdict", message_text.empty() ? "pass" : "linearizability")
      .member("property", message_text.empty() ? "" : "linearizability")
      .member("sentence", message_text)
      .member("scenario", is_live ? "demo" : "a real cluster")
      .member("build", build_id())
      .member("repro", repro)
      .end_object()
      .end_object();
  return metadata.substr(1, metadata.size() - 2);
}

}  // namespace

real::Result<std::unique_ptr<ClusterRecorder>> ClusterRecorder::start(bool for_report) {
  int socket_fds[2] = {-1, -1};
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, socket_fds) != 0) {
    return real::fail_errno("create the socket on which the nodes report their state");
  }
  const int buffer_bytes = 1 << 20;
  ::setsockopt(socket_fds[1], SOL_SOCKET, SO_SNDBUF, &buffer_bytes, sizeof buffer_bytes);
  ::fcntl(socket_fds[1], F_SETFD, 0);
  return std::unique_ptr<ClusterRecorder>{
      new ClusterRecorder{real::Fd{socket_fds[0]}, real::Fd{socket_fds[1]},
                          for_report ? kReportEventsMax : kLiveEventsMax}};
}

ClusterRecorder::ClusterRecorder(real::Fd receive_end, real::Fd send_end, std::size_t capacity)
    : receive_socket_(std::move(receive_end)),
      send_socket_(std::move(send_end)),
      start_time_(real::monotonic_now()),
      events_(capacity),
      receiver_([this] { receive(); }) {}

ClusterRecorder::~ClusterRecorder() { ::shutdown(receive_socket_.get(), SHUT_RDWR); }

// ---- Samples ----------------------------------------------------------------------------------

void ClusterRecorder::receive() {
  for (Sample sample;;) {
    const ssize_t bytes_read = ::recv(receive_socket_.get(), &sample, sizeof sample, 0);
    if (bytes_read == 0 || (bytes_read < 0 && errno != EINTR)) return;
    if (bytes_read == static_cast<ssize_t>(sizeof sample)) record_sample(sample);
  }
}

void ClusterRecorder::record_sample(const Sample& sample) {
  const std::lock_guard lock{mutex_};
  const auto found = nodes_.find(sample.node);
  if (found == nodes_.end() || found->second.view.is_down_or_paused()) return;
  NodeState& state = found->second.state;
  const bool role_changed = sample.row.standing != state.row.standing;
  if (sample.row.first != 0) {
    state.row = sample.row;
    if (sample.lease != kDistantPast) {
      state.row.lease = static_cast<u32>(
          std::min<u64>(microseconds_of(sample.lease) / 1000, sim::page::kAfterEndOfRun));
    }
    DiskSummary disk_summary{
        .terms = {sample.terms.begin(), sample.terms.begin() + sample.term_count},
        .files = {sample.files.begin(), sample.files.begin() + sample.file_count}};
    if (disk_summary != *state.disk_summary) {
      state.disk_summary = std::make_shared<DiskSummary>(std::move(disk_summary));
    }
  } else {  // The node has not opened its log yet, so keep showing the previous one.
    state.row.standing = sample.row.standing;
    state.row.work = sample.row.work;
  }
  state.election_deadline =
      sample.election_deadline == kNever ? 0 : microseconds_of(sample.election_deadline);
  if (sample.weight == sim::page::EventImportance::routine && !role_changed) {
    return found->second.mark_changed();
  }
  sim::page::Event event{.kind = kind_of(DemoEventKind::step),
                         .weight = sample.weight,
                         .text = text_from_buffer(sample.text)};
  if (nodes_.contains(sample.peer)) {
    event.peer = sample.peer;
    event.message = sample.message;
    event.answer = sample.answer;
    event.entries = sample.entries;
  }
  add_node_event(sample.at, found->second, std::move(event));
  update_banner(sample);
}

/// Repair steps happen too fast to read one by one, so they are concatenated in the banner.
void ClusterRecorder::update_banner(const Sample& sample) {
  const std::string banner_text = text_from_buffer(sample.banner_text);
  if (banner_text.empty()) return;
  if (banner_node_ == sample.node && banner_.size() < kBannerBytesMax) {
    banner_.insert(banner_.size() - 1, "; " + banner_text);
  } else {
    banner_ = fmt::format("n{} {}.", sample.node, banner_text);
  }
  banner_node_ = sample.node;
}

// ---- Faults and client requests ---------------------------------------------------------------

void ClusterRecorder::register_node(const real::LocalNode& node) {
  const std::lock_guard lock{mutex_};
  nodes_[node.id.value].view = {
      .id = node.id, .port = node.port, .access = node.access, .redis_cli = redis_cli_for(node)};
}

void ClusterRecorder::record_transition(NodeId id, NodeTransition transition,
                                        const std::string& event_description) {
  const std::lock_guard lock{mutex_};
  TrackedNode& node = nodes_.at(id.value);
  NodeState& state = node.state;
  const auto set_role = [&](DisplayRole standing) {
    state.row.standing = static_cast<u8>(standing);
    state.election_deadline = 0;
  };
  switch (transition) {
    case NodeTransition::started: set_role(DisplayRole::booting); break;
    case NodeTransition::ended:
    case NodeTransition::removed:
      set_role(transition == NodeTransition::ended ? DisplayRole::down : DisplayRole::removed);
      state.row.leader = state.row.work = 0;
      state.cut_off = false;
      break;
    case NodeTransition::paused:
      if (!node.view.is_down_or_paused()) node.role_before_pause = state.row.standing;
      set_role(DisplayRole::paused);
      break;
    case NodeTransition::resumed:
      if (node.view.is_down_or_paused()) state.row.standing = node.role_before_pause;
      break;
    case NodeTransition::cut_off:
    case NodeTransition::joined: state.cut_off = transition == NodeTransition::cut_off; break;
  }
  const bool is_network_change =
      transition == NodeTransition::cut_off || transition == NodeTransition::joined;
  const bool is_fault = transition == NodeTransition::ended ||
                        transition == NodeTransition::paused ||
                        transition == NodeTransition::cut_off;
  add_node_event(
      real::monotonic_now(), node,
      {.kind =
           kind_of(is_network_change ? DemoEventKind::network : DemoEventKind::process, is_fault),
       .text = event_description});
  if (transition == NodeTransition::removed) nodes_.erase(id.value);
}

void ClusterRecorder::record_corruption(NodeId id, bitcask::FileId file, u64 entry,
                                        const std::string& event_description) {
  const std::lock_guard lock{mutex_};
  TrackedNode& node = nodes_.at(id.value);
  DiskSummary disk_summary = *node.state.disk_summary;
  disk_summary.damaged = file;
  disk_summary.damaged_entry = static_cast<u32>(entry);
  node.state.disk_summary = std::make_shared<DiskSummary>(std::move(disk_summary));
  add_node_event(real::monotonic_now(), node,
                 {.kind = kind_of(DemoEventKind::disk, true), .text = event_description});
}

u64 ClusterRecorder::begin_call(u32 client, NodeId node, std::string text) {
  const std::lock_guard lock{mutex_};
  add(real::monotonic_now(), {.event = {.node = static_cast<u8>(node.value),
                                        .kind = kind_of(DemoEventKind::requested),
                                        .text = std::move(text)},
                              .call = ++call_count_,
                              .client = client});
  return call_count_;
}

void ClusterRecorder::end_call(u64 call, sim::Outcome outcome, std::string text) {
  const std::lock_guard lock{mutex_};
  add(real::monotonic_now(),
      {.event = {.kind = kind_of(DemoEventKind::returned), .text = std::move(text)},
       .call = call,
       .outcome = outcome});
}

void ClusterRecorder::set_banner(std::string message_text) {
  const std::lock_guard lock{mutex_};
  banner_ = std::move(message_text);
  banner_node_ = 0;
}

u64 ClusterRecorder::microseconds_of(Instant at) const {
  return static_cast<u64>(std::max<i64>(0, (at - start_time_).value)) / 1000;
}

void ClusterRecorder::add(Instant at, DemoEvent demo_event) {
  // Samples from different nodes can arrive out of order. Keep time monotonic.
  last_event_us_ = std::max(last_event_us_, microseconds_of(at));
  demo_event.event.microseconds = last_event_us_;
  for (auto& [id, node] : nodes_) {
    if (std::exchange(node.has_changed, false)) demo_event.states.emplace_back(id, node.state);
  }
  events_.add(std::move(demo_event));
}

void ClusterRecorder::add_node_event(Instant at, TrackedNode& node, sim::page::Event event) {
  node.mark_changed();
  event.node = static_cast<u8>(node.view.id.value);
  add(at, {.event = std::move(event)});
}

void ClusterRecorder::TrackedNode::mark_changed() {
  const sim::page::NodeRow& row = state.row;
  view.standing = static_cast<DisplayRole>(row.standing);
  view.term = row.term;
  view.leader = row.leader;
  view.applied = row.applied;
  view.cut_off = state.cut_off;
  view.was_voter |= view.standing == DisplayRole::follower || view.standing == DisplayRole::leader;
  has_changed = true;
}

// ---- Readers ----------------------------------------------------------------------------------

std::string ClusterRecorder::banner() const {
  const std::lock_guard lock{mutex_};
  return banner_;
}

std::vector<NodeView> ClusterRecorder::nodes() const {
  const std::lock_guard lock{mutex_};
  std::vector<NodeView> views;
  views.reserve(nodes_.size());
  for (const auto& [id, node] : nodes_) views.push_back(node.view);
  return views;
}

std::optional<NodeView> ClusterRecorder::leader() const {
  std::optional<NodeView> leader;
  for (const NodeView& node : nodes()) {
    if (node.standing == DisplayRole::leader && (!leader || node.term > leader->term)) {
      leader = node;
    }
  }
  return leader;
}

std::string ClusterRecorder::serialize_for_live_page() {
  const std::string metadata =
      run_metadata(true, "Real processes on this machine, with real disks.",
                   fmt::format("{} demo", program_name()), {});
  const std::lock_guard lock{mutex_};
  if (const Instant now = real::monotonic_now();
      microseconds_of(now) > last_event_us_ + kClockEventIntervalUs) {
    add(now, {.event = {.kind = kind_of(DemoEventKind::clock),
                        .weight = sim::page::EventImportance::routine}});
  }
  return events_.pack(kLiveEventsMax, metadata);
}

std::string ClusterRecorder::serialize_for_report(std::string_view story, std::string_view repro,
                                                  std::string_view message_text) const {
  const std::lock_guard lock{mutex_};
  return events_.pack(kReportEventsMax, run_metadata(false, story, repro, message_text));
}

}  // namespace snowflk::host::cli
