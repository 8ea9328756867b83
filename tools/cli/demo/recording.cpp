#include "tools/cli/demo/recording.hpp"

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

using sim::story::Standing;

/// Kept small, because the web page fetches the whole history several times a second.
constexpr std::size_t kLiveMoments = 3'000;
/// An HTML report with this many events still opens quickly.
constexpr std::size_t kFileMoments = 300'000;
/// The minimum interval, in microseconds, between the clock events that polling adds.
constexpr u64 kTick = 50'000;
constexpr std::size_t kBannerBytesMax = 160;

std::string text_in(const Sample::Text& text) { return {text.begin(), std::ranges::find(text, 0)}; }

u8 kind_of(MomentKind kind, bool is_fault = false) {
  return static_cast<u8>(static_cast<u8>(kind) | (is_fault ? sim::page::kFault : 0U));
}

/// The run's metadata for the viewer, as JSON members without the enclosing braces.
std::string about_run(bool is_live, std::string_view story, std::string_view repeat,
                      std::string_view sentence) {
  std::string about;
  trace::JsonWriter json{about};
  json.begin_object();
  if (is_live) json.member("live", true);
  json.member("story", story)
      .key("run")
      .begin_object()
      .member("seed", 0)
      .member("verdict", sentence.empty() ? "pass" : "linearizability")
      .member("property", sentence.empty() ? "" : "linearizability")
      .member("sentence", sentence)
      .member("scenario", is_live ? "demo" : "a real cluster")
      .member("build", build_id())
      .member("repro", repeat)
      .end_object()
      .end_object();
  return about.substr(1, about.size() - 2);
}

}  // namespace

real::Result<std::unique_ptr<Recording>> Recording::start(bool for_file) {
  int ends[2] = {-1, -1};
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) {
    return real::fail_errno("make a socket for the nodes' samples");
  }
  const int room = 1 << 20;
  ::setsockopt(ends[1], SOL_SOCKET, SO_SNDBUF, &room, sizeof room);
  ::fcntl(ends[1], F_SETFD, 0);
  return std::unique_ptr<Recording>{
      new Recording{real::Fd{ends[0]}, real::Fd{ends[1]}, for_file ? kFileMoments : kLiveMoments}};
}

Recording::Recording(real::Fd ours, real::Fd theirs, std::size_t most)
    : ours_(std::move(ours)),
      theirs_(std::move(theirs)),
      begun_(real::monotonic_now()),
      moments_(most),
      receiver_([this] { receive(); }) {}

Recording::~Recording() { ::shutdown(ours_.get(), SHUT_RDWR); }

// ---- Samples ----------------------------------------------------------------------------------

void Recording::receive() {
  for (Sample sample;;) {
    const ssize_t got = ::recv(ours_.get(), &sample, sizeof sample, 0);
    if (got == 0 || (got < 0 && errno != EINTR)) return;
    if (got == static_cast<ssize_t>(sizeof sample)) take(sample);
  }
}

void Recording::take(const Sample& sample) {
  const std::lock_guard lock{mutex_};
  const auto found = nodes_.find(sample.node);
  if (found == nodes_.end() || found->second.view.stands_still()) return;
  NodeState& state = found->second.state;
  const bool turns = sample.row.standing != state.row.standing;
  if (sample.row.first != 0) {
    state.row = sample.row;
    if (sample.lease != kLongAgo) {
      state.row.lease =
          static_cast<u32>(std::min<u64>(microseconds_of(sample.lease) / 1000, sim::page::kNotYet));
    }
    Stored stored{.terms = {sample.terms.begin(), sample.terms.begin() + sample.term_count},
                  .files = {sample.files.begin(), sample.files.begin() + sample.file_count}};
    if (stored != *state.stored) state.stored = std::make_shared<Stored>(std::move(stored));
  } else {  // The node has not opened its log yet, so keep showing the previous one.
    state.row.standing = sample.row.standing;
    state.row.work = sample.row.work;
  }
  state.election = sample.election == kNever ? 0 : microseconds_of(sample.election);
  if (sample.weight == sim::page::Weight::routine && !turns) return found->second.changed();
  sim::page::Event event{
      .kind = kind_of(MomentKind::step), .weight = sample.weight, .text = text_in(sample.text)};
  if (nodes_.contains(sample.peer)) {
    event.peer = sample.peer;
    event.message = sample.message;
    event.answer = sample.answer;
    event.entries = sample.entries;
  }
  add_of_node(sample.at, found->second, std::move(event));
  take_headline(sample);
}

/// Repair steps happen too fast to read one by one, so they are concatenated in the banner.
void Recording::take_headline(const Sample& sample) {
  const std::string headline = text_in(sample.headline);
  if (headline.empty()) return;
  if (banner_node_ == sample.node && banner_.size() < kBannerBytesMax) {
    banner_.insert(banner_.size() - 1, "; " + headline);
  } else {
    banner_ = fmt::format("n{} {}.", sample.node, headline);
  }
  banner_node_ = sample.node;
}

// ---- What the demo does -----------------------------------------------------------------------

void Recording::introduce(const real::LocalNode& node) {
  const std::lock_guard lock{mutex_};
  nodes_[node.id.value].view = {
      .id = node.id, .port = node.port, .access = node.access, .redis_cli = redis_cli_for(node)};
}

void Recording::note(NodeId id, Deed deed, const std::string& phrase) {
  const std::lock_guard lock{mutex_};
  Known& node = nodes_.at(id.value);
  NodeState& state = node.state;
  const auto become = [&](Standing standing) {
    state.row.standing = static_cast<u8>(standing);
    state.election = 0;
  };
  switch (deed) {
    case Deed::started: become(Standing::booting); break;
    case Deed::ended:
    case Deed::removed:
      become(deed == Deed::ended ? Standing::down : Standing::removed);
      state.row.leader = state.row.work = 0;
      state.cut_off = false;
      break;
    case Deed::paused:
      if (!node.view.stands_still()) node.standing_before_pause = state.row.standing;
      become(Standing::paused);
      break;
    case Deed::resumed:
      if (node.view.stands_still()) state.row.standing = node.standing_before_pause;
      break;
    case Deed::cut_off:
    case Deed::joined: state.cut_off = deed == Deed::cut_off; break;
  }
  const bool of_links = deed == Deed::cut_off || deed == Deed::joined;
  const bool is_fault = deed == Deed::ended || deed == Deed::paused || deed == Deed::cut_off;
  add_of_node(real::monotonic_now(), node,
              {.kind = kind_of(of_links ? MomentKind::network : MomentKind::process, is_fault),
               .text = phrase});
  if (deed == Deed::removed) nodes_.erase(id.value);
}

void Recording::note_damage(NodeId id, bitcask::FileId file, u64 entry, const std::string& phrase) {
  const std::lock_guard lock{mutex_};
  Known& node = nodes_.at(id.value);
  Stored stored = *node.state.stored;
  stored.damaged = file;
  stored.damaged_entry = static_cast<u32>(entry);
  node.state.stored = std::make_shared<Stored>(std::move(stored));
  add_of_node(real::monotonic_now(), node,
              {.kind = kind_of(MomentKind::disk, true), .text = phrase});
}

u64 Recording::begin_call(u32 client, NodeId node, std::string text) {
  const std::lock_guard lock{mutex_};
  add(real::monotonic_now(), {.event = {.node = static_cast<u8>(node.value),
                                        .kind = kind_of(MomentKind::requested),
                                        .text = std::move(text)},
                              .call = ++calls_,
                              .client = client});
  return calls_;
}

void Recording::end_call(u64 call, sim::Outcome outcome, std::string text) {
  const std::lock_guard lock{mutex_};
  add(real::monotonic_now(),
      {.event = {.kind = kind_of(MomentKind::returned), .text = std::move(text)},
       .call = call,
       .outcome = outcome});
}

void Recording::announce(std::string sentence) {
  const std::lock_guard lock{mutex_};
  banner_ = std::move(sentence);
  banner_node_ = 0;
}

u64 Recording::microseconds_of(Instant at) const {
  return static_cast<u64>(std::max<i64>(0, (at - begun_).value)) / 1000;
}

void Recording::add(Instant at, Moment moment) {
  // Samples from different nodes can arrive out of order. Keep time monotonic.
  microseconds_ = std::max(microseconds_, microseconds_of(at));
  moment.event.microseconds = microseconds_;
  for (auto& [id, node] : nodes_) {
    if (std::exchange(node.has_changed, false)) moment.states.emplace_back(id, node.state);
  }
  moments_.add(std::move(moment));
}

void Recording::add_of_node(Instant at, Known& node, sim::page::Event event) {
  node.changed();
  event.node = static_cast<u8>(node.view.id.value);
  add(at, {.event = std::move(event)});
}

void Recording::Known::changed() {
  const sim::page::NodeRow& row = state.row;
  view.standing = static_cast<Standing>(row.standing);
  view.term = row.term;
  view.leader = row.leader;
  view.applied = row.applied;
  view.cut_off = state.cut_off;
  view.has_voted |= view.standing == Standing::follower || view.standing == Standing::leader;
  has_changed = true;
}

// ---- Readers ----------------------------------------------------------------------------------

std::string Recording::banner() const {
  const std::lock_guard lock{mutex_};
  return banner_;
}

std::vector<NodeView> Recording::nodes() const {
  const std::lock_guard lock{mutex_};
  std::vector<NodeView> views;
  views.reserve(nodes_.size());
  for (const auto& [id, node] : nodes_) views.push_back(node.view);
  return views;
}

std::optional<NodeView> Recording::leader() const {
  std::optional<NodeView> leader;
  for (const NodeView& node : nodes()) {
    if (node.standing == Standing::leader && (!leader || node.term > leader->term)) leader = node;
  }
  return leader;
}

std::string Recording::pack_live() {
  const std::string about = about_run(true, "Real processes on this machine, with real disks.",
                                      fmt::format("{} demo", program_name()), {});
  const std::lock_guard lock{mutex_};
  if (const Instant now = real::monotonic_now(); microseconds_of(now) > microseconds_ + kTick) {
    add(now, {.event = {.kind = kind_of(MomentKind::clock), .weight = sim::page::Weight::routine}});
  }
  return moments_.pack(kLiveMoments, about);
}

std::string Recording::pack_for_file(std::string_view story, std::string_view repeat,
                                     std::string_view sentence) const {
  const std::lock_guard lock{mutex_};
  return moments_.pack(kFileMoments, about_run(false, story, repeat, sentence));
}

}  // namespace snowflk::host::cli
