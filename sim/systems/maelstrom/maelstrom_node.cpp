#include "sim/systems/maelstrom/maelstrom_node.hpp"

#include <fmt/format.h>

#include "sim/base/properties.hpp"
#include "sim/base/text/exact_json.hpp"
#include "sim/base/text/node_names.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/node_failure.hpp"
#include "sim/systems/maelstrom/test_options.hpp"

namespace snowflk::sim {
namespace {

/// Such as `cas key "x" from 1 to 2`.
std::string service_message_text(const maelstrom::Json& body) {
  std::string text = printable(body["type"].get<std::string>());
  for (const char* field : {"key", "value", "from", "to", "ts", "code"}) {
    if (body.contains(field)) text += fmt::format(" {} {}", field, maelstrom::shown(body[field]));
  }
  return text;
}

}  // namespace

MaelstromNode::MaelstromNode(const WorldOptions& world, NodeId id)
    : StoreNode(world, id),
      has_plain_timing_(maelstrom::is_plain_run(world)),
      has_opaque_requests_(world.system->traits.has_own_commands),
      service_seed_(world.seed) {}

void MaelstromNode::fork(u64 number) {
  StoreNode::fork(number);
  service_seed_ = mix64(service_seed_ + number);
}

// ---- Starts and crashes ---------------------------------------------------------------------

void MaelstromNode::take_files() {
  AnyStoreNode* const program = store_node();
  if (program == nullptr || program->is_lost()) return;
  files_ = static_cast<MaelstromProgram*>(program)->stop(*std::exchange(pending_crash_, {}));
}

void MaelstromNode::crash(const Host& host, Unsynced unsynced, CrashTriggers& triggers) {
  if (!pending_crash_) pending_crash_ = Unsynced::kept;
  take_files();
  StoreNode::crash(host, unsynced, triggers);
}

// In a copy of a world, the program may not have run at its crash. Then it must run again first.
void MaelstromNode::start(const InMemoryStep& step, Incarnation incarnation, u64 entropy) {
  if (pending_crash_) rebuild(step);
  if (pending_crash_) take_files();
  pending_crash_.reset();
  posts_.clear();
  StoreNode::start(step, incarnation, entropy);
}

std::map<std::string, std::string> MaelstromNode::other_stored_values() const {
  return {{kSavedFilesName, files_}, {kPlainTimingName, has_plain_timing_ ? "yes" : ""}};
}

bool MaelstromNode::is_ready() const {
  return store_node() != nullptr && static_cast<const MaelstromProgram*>(store_node())->is_ready();
}

// ---- Steps ----------------------------------------------------------------------------------

void MaelstromNode::before_step(World& world) {
  StoreNode::before_step(world);
  world_ = &world;
  is_healed_ = world.healed();
}

void MaelstromNode::step(const node::Now& now, const node::Input& input, node::Effects& effects) {
  if (std::holds_alternative<node::FrameReceived>(input)) excess_sends_ -= 1;
  service_calls_.clear();
  StoreNode::step(now, input, effects);
}

void MaelstromNode::after_step(World& world, const node::Effects& effects) {
  StoreNode::after_step(world, effects);
  for (u64 number = 0; const StoreAction& action : observed().actions) {
    if (action.kind == StoreAction::Kind::self_message) server_messages_ += 1;
    if (action.kind == StoreAction::Kind::post) {
      send_post(world, {action.name, action.value, number++});
    }
  }
  if (effects.sends.empty()) return;
  server_messages_ += effects.sends.size();
  if (effects.sends.front().to != effects.sends.back().to) last_broadcast_ = world.now();
  check_send_rate(world, effects);
}

// These programs would take minutes to reach the general limit for messages in flight.
void MaelstromNode::check_send_rate(World& world, const node::Effects& effects) {
  constexpr i64 kExcessSendsMax = 5'000;
  // A solution of a challenge may keep resending each request to each peer that is cut off.
  constexpr i64 kResendsPerSecondMax = 20;
  if (world.now() - window_start_ > seconds(1)) {
    window_start_ = world.now();
    excess_sends_ = 0;
  }
  excess_sends_ += std::ssize(effects.sends);
  const i64 requests = has_opaque_requests_ ? std::ssize(world.history().operations()) : 0;
  const i64 limit = kExcessSendsMax + kResendsPerSecondMax * requests * (world.size() - 1);
  if (excess_sends_ <= limit) return;
  Violation storm = violation_of(
      "message_storm",
      fmt::format("node {} floods the network with {}: within a second, it has sent over {} "
                  "messages more than it has received (at {})",
                  shown_number(options().self), frame_name(effects.sends[0].frame), limit,
                  text_of(Instant{world.now().value})));
  storm.details = format_stderr_tail(captured_output());
  world.report(storm);
}

// ---- Messages outside the network -----------------------------------------------------------

maelstrom::Services& MaelstromNode::services_of(World& world) {
  return static_cast<MaelstromNode&>(*world.host(NodeId{1}).node).services_;
}

// They depend on the time, not on earlier calls, so that the shrinker can remove those.
Prng MaelstromNode::choices_for(const Post& post, VirtualTime now) const {
  const u64 instant = static_cast<u64>(now.value) * kHostsMax + options().self.value;
  return stream_of(service_seed_, mix64(instant) + post.number_in_step, Stream::services);
}

void MaelstromNode::send_post(World& world, const Post& post) {
  // Even a local round trip takes time. Without that, a loop that polls a service would spin.
  constexpr Duration kRoundTripMin = microseconds(400);
  const bool is_for_service = std::ranges::count(maelstrom::kServiceNames, post.destination) != 0;
  Host& host = world.host(is_for_service ? options().self
                                         : NodeId{static_cast<u32>(std::stoul(post.destination))});
  Instant due = host.clock.monotonic(world.now()) + microseconds(1);
  if (is_for_service) {
    const NetworkOptions& network = world.links().network().options();
    due = due + std::max(network.delay_min * 2, kRoundTripMin);
    Prng prng = choices_for(post, world.now());
    for (int way = 0; way < 2; ++way) due = due + draw_delay(prng, network);
    if (network.reorder_ppm == 0) due = last_service_reply_ = std::max(due, last_service_reply_);
    server_messages_ += 2;
  }
  if (!host.running) return;
  static_cast<MaelstromNode&>(*host.node).posts_.emplace(due, post);
  if (due >= host.deadline) return;
  host.deadline_cause = world.current();
  host.set_deadline(due, world.schedule());
}

std::optional<std::string> MaelstromNode::call_service(const Post& post) {
  const maelstrom::Json message = parse_exact_json(post.message).value();
  const maelstrom::Json& request = message["body"];
  Prng prng = choices_for(post, world_->now());
  maelstrom::ServiceAnswer answer =
      services_of(*world_).handle(post.destination, options().self, request, world_->now(), prng);
  if (answer.body.is_null()) return std::nullopt;
  if (request.contains("msg_id")) answer.body["in_reply_to"] = request["msg_id"];
  std::string reply =
      fmt::format(R"({{"dest":"{}","src":"{}","body":{}}})", node_name(options().self),
                  post.destination, dump_exact_json(answer.body));
  service_calls_.push_back({post.destination, request, std::move(answer)});
  return reply;
}

void MaelstromNode::on_deadline(const InMemoryStep& step) {
  while (!posts_.empty() && posts_.begin()->first <= step.now) {
    const Post post = std::move(posts_.extract(posts_.begin()).mapped());
    const bool is_for_service = post.destination != std::to_string(options().self.value);
    if (auto message = is_for_service ? call_service(post) : post.message) {
      call(step, {.kind = UserCall::Kind::message,
                  .number = options().self.value,
                  .name = kAnyMessageName,
                  .bytes = *std::move(message)});
    }
  }
  StoreNode::on_deadline(step);
}

Instant MaelstromNode::finish_step(const InMemoryStep& step) {
  const Instant deadline = StoreNode::finish_step(step);
  return posts_.empty() ? deadline : std::min(deadline, posts_.begin()->first);
}

// ---- Descriptions ---------------------------------------------------------------------------

StepNotes MaelstromNode::notes(const StepRecord& record) const {
  StepNotes notes = StoreNode::notes(record);
  if (!record.stepped) return notes;
  const bool sends_on_timer = std::holds_alternative<DeadlineReached>(record.what) &&
                              !record.effects->sends.empty() && !is_healed_;
  if (!service_calls_.empty() || (has_opaque_requests_ && sends_on_timer)) notes.is_notable = true;
  return notes;
}

// The lines of the clients already have the requests and replies.
bool MaelstromNode::hides(const StoreAction& action) const {
  using enum StoreAction::Kind;
  if (action.kind == reply && action.value.contains(kUnknownOutcomePrefix)) return false;
  return has_opaque_requests_ &&
         (action.kind == request || action.kind == reply || action.kind == timer);
}

// Most wake-ups only poll, and would drown the story.
std::vector<std::string> MaelstromNode::describe_actions(const StepRecord& record,
                                                         bool include_all) const {
  const bool is_idle_wakeup =
      record.stepped && std::holds_alternative<DeadlineReached>(record.what) &&
      observed().actions.size() == 1 && service_calls_.empty() && record.effects->sends.empty();
  std::vector<std::string> lines;
  for (const auto& [service, request, answer] :
       record.stepped&& include_all ? std::span{service_calls_} : std::span<const ServiceCall>{}) {
    lines.push_back(fmt::format("{} answers its {} with {}", service, service_message_text(request),
                                service_message_text(answer.body)));
    if (!answer.newest_value) continue;
    lines.back() += fmt::format(" (stale: the key has {})", maelstrom::shown(*answer.newest_value));
  }
  std::ranges::move(StoreNode::describe_actions(record, include_all && !is_idle_wakeup),
                    std::back_inserter(lines));
  return lines;
}

}  // namespace snowflk::sim
