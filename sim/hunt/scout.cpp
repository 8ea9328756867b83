#include "sim/hunt/scout.hpp"

#include "core/base/maybe.hpp"
#include "sim/base/cues.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/protocol/node_failure.hpp"
#include "sim/protocol/store_front.hpp"
#include "sim/scenario/run/twice.hpp"
#include "sim/trace_file/trace_file.hpp"

namespace snowflk::sim::hunt {
namespace {

// The causes of Signal::inputs. The cues come before them.
constexpr std::size_t kFirstInput = 2048;
constexpr std::size_t kFirstFrame = kFirstInput + 256;
constexpr std::size_t kFirstDiskResult = kFirstFrame + 256;
constexpr std::size_t kFirstCommand = kFirstDiskResult + 1024;

std::size_t cause_of(const StepRecord& record) {
  const auto of_disk = [](DiskActionKind action, bitcask::FileId file, bool failed) {
    return kFirstDiskResult + static_cast<std::size_t>(action) * 64 +
           static_cast<std::size_t>(file.kind) * 2 + (failed ? 1 : 0);
  };
  if (const auto kind = peek_kind(record.bytes)) {
    const auto* frame = std::get_if<FrameDelivered>(&record.what);
    if (frame != nullptr && !frame->damaged) return kFirstFrame + static_cast<std::size_t>(*kind);
  }
  if (const auto* done = std::get_if<DiskOpFinished>(&record.what)) {
    return of_disk(done->action, done->file, done->refused);
  }
  if (const auto* read = std::get_if<ReadFinished>(&record.what)) {
    return of_disk(DiskActionKind::read, read->file, read->failed);
  }
  return kFirstInput + record.what.index();
}

u64 order_of(auto one, auto other) { return one < other ? 0 : one == other ? 1 : 2; }

/// How `other` stands to `own`, as a number below 54.
u64 relation_of(const RaftView& own, const RaftView& other) {
  const LogIndex common = std::min(own.log->last_index(), other.log->last_index());
  const u64 logs = order_of(own.log->last_index(), other.log->last_index());
  const u64 last_terms = order_of(own.log->term_at(common), other.log->term_at(common));
  return ((order_of(own.term, other.term) * 3 + logs) * 3 + last_terms) * 2 +
         (other.role == raft::Role::leader ? 1 : 0);
}

class Scout final : public scenario::Watcher {
 public:
  Scout(Reached& reached, Report& report) : reached_(reached), report_(report) {}

  void event(const World& world, const StepRecord& record) override {
    constexpr std::size_t kMomentsMax = 16;
    if (record.node.nobody()) return;
    report_.work += work_of(*record.effects);
    if (!world.options().protocol) see_node(world.node(record.node), record);
    if (!record.effects->events.empty()) see_cluster(world, record);
    if (const StoreFront* store = world.host(record.node).node.store()) see_store(*store, record);
    // New code is rarer than a new pair of flags, so only its moments count from then on.
    if (known_code_ == 0 && !code_tap.found.empty()) report_.moments.clear();
    const bool is_new_code =
        std::exchange(known_code_, code_tap.found.size()) != code_tap.found.size();
    const bool is_new = std::exchange(known_, report_.states.size()) != report_.states.size();
    if (!(known_code_ != 0 ? is_new_code : is_new) || world.healed()) return;
    if (report_.moments.size() == kMomentsMax) report_.moments.erase(report_.moments.begin());
    report_.moments.push_back({record.event.value, record.node.value,
                               static_cast<u32>(record.at.value / milliseconds(1).value)});
  }
  void say(const World&, std::string_view) override {}

 private:
  void see_node(const node::Node& node, const StepRecord& record) {
    Flags& before = flags_[record.node.value - 1];
    if (record.booted) before = flags_of(node);
    const auto see = [&](std::size_t cause) {
      reached_.add(Signal::inputs, cause, before, report_.states);
    };
    if (record.stepped || record.stopped) see(cause_of(record));
    if (!record.stepped || record.stopped) return;
    for_each_cue(record.node, node.phase(), node.raft(), *record.effects, see);
    for (const node::Event& event : record.effects->events) {
      const auto* applied = std::get_if<node::Applied>(std::get_if<node::NodeEvent>(&event));
      if (applied == nullptr || node.raft() == nullptr || applied->index <= node.store().floor()) {
        continue;
      }
      const Bytes command = node.store().payload(applied->index).value_or(Bytes{});
      if (command.size() > 1) see(kFirstCommand + static_cast<std::size_t>(command[1]));  // its op
    }
    const Flags after = flags_of(node);
    // A node that starts or ends changes most of its flags at once, and its cues say that.
    const bool same_phase =
        std::exchange(phases_[record.node.value - 1], node.phase()) == node.phase();
    for (std::size_t word = 0; same_phase && word < kFlagWords; ++word) {
      for (u64 bits = after[word] & ~before[word]; bits != 0; bits &= bits - 1) {
        reached_.add(Signal::changes, 64 * word + static_cast<std::size_t>(std::countr_zero(bits)),
                     before, report_.states);
      }
    }
    before = after;
  }

  /// A state that a store names counts as code, alone and after the last other one. Any step counts
  /// by the kinds of its input and its effects, together with the node's step before.
  void see_store(const StoreFront& store, const StepRecord& record) {
    const auto hash_of = [](std::string_view name) { return hash64(as_bytes(name), 0); };
    const auto bit_of = [&](Bytes frame) {
      return u64{1} << (16 + hash_of(frame_name(frame)) % 48);
    };
    report_.work += 1;
    u64 effects = 0;
    for (const node::Send& send : record.effects->sends) effects |= bit_of(send.frame);
    for (const StoreDeed& deed :
         record.stepped ? std::span{store.deeds} : std::span<const StoreDeed>{}) {
      effects |= u64{1} << static_cast<u8>(deed.kind);
      if (deed.kind != StoreDeed::Kind::reached) continue;
      const u64 name = hash_of(deed.name);
      reach_code(name);
      if (name != last_named_) reach_code(name + mix64(std::exchange(last_named_, name)));
    }
    const u64 step = mix64(effects) + mix64(bit_of(record.bytes) + record.what.index());
    const u64 before = std::exchange(last_steps_[record.node.value - 1], step);
    reached_.add(Reached::state_of(Signal::cluster, step + mix64(before)), report_.states);
  }

  /// Each event of Raft counts with each two relations that the node has to others.
  void see_cluster(const World& world, const StepRecord& record) {
    const auto own = world.raft(record.node);
    u64 events = 0;
    for (const node::Event& event : record.effects->events) {
      if (const auto* of_raft = std::get_if<raft::Event>(&event)) {
        events |= u64{1} << of_raft->index();
      }
    }
    if (!own || events == 0) return;
    u64 relations = 0;
    for (u32 id = 1; id <= world.size(); ++id) {
      const auto other = id == record.node.value ? std::nullopt : world.raft(NodeId{id});
      if (other) relations |= u64{1} << relation_of(*own, *other);
    }
    const u64 step = mix64(events * 4 + static_cast<u64>(own->role));
    for (; relations != 0; relations &= relations - 1) {
      for (u64 rest = relations; rest != 0; rest &= rest - 1) {
        const int two = std::countr_zero(relations) * 64 + std::countr_zero(rest);
        reached_.add(Reached::state_of(Signal::cluster, step + static_cast<u64>(two)),
                     report_.states);
      }
    }
  }

  Reached& reached_;
  Report& report_;
  u64 last_named_ = 0;
  std::array<u64, kNodesMax> last_steps_{};
  std::size_t known_ = 0;
  std::size_t known_code_ = 0;
  std::array<Flags, kNodesMax> flags_{};  // after the last step of each node
  std::array<node::Phase, kNodesMax> phases_{};
};

void reach_mark(const Mark& mark, bool holds) {
  reach_code(hash64(as_bytes(std::string_view{mark.condition}), holds ? 1 : 0));
}

}  // namespace

// The vector may grow by traced code, which must not report meanwhile.
void reach_new_code(u32 state) {
  Reached* const reached = std::exchange(code_tap.reached, nullptr);
  reached->add(state, code_tap.found);
  code_tap.reached = reached;
}

// The costliest checks find the same fault in many worlds, so only some worlds get them.
Report scout(const Subject& subject, const Recipe& recipe, Reached& reached, bool with_digest) {
  constexpr u64 kWorkOfStart = 200;
  const WorldOptions options = options_of(subject, recipe);
  scenario::Scenario world;
  world.type = subject.type;
  world.raft = subject.raft;
  world.deviations.forks = recipe.forks;
  const u64 die = hash64(as_bytes(print(recipe)), 0);
  const bool twice = die % (subject.raft != nullptr ? 16 : 64) == 0;
  const scenario::RunManner light{
      .searches_history = false, .tries_rest = die % 4 == 0, .keeps_digest = with_digest};
  Report report;
  Scout watcher{reached, report};
  code_tap = {.reached = &reached, .class_offset = die % 4 << 20};
  const MarkHandler before = set_mark_handler(reach_mark);
  const auto result =
      run_in(world, options, &watcher, nullptr, twice ? scenario::kFirstOfTwo : light);
  set_mark_handler(before);
  code_tap.reached = nullptr;
  report.states.insert(report.states.end(), code_tap.found.begin(), code_tap.found.end());
  if (with_digest) report.digest = hash64(as_bytes(trace_file::print(result.digest)), 0);
  for (const u32 state : report.states) reached.erase(state);
  report.work = (report.work + result.judged.work() + kWorkOfStart) * (twice ? 3 : 1) /
                (recipe.protocol ? 3 : 1);
  report.violation = result.violation;
  report.named = result.reached;
  if (twice && !report.violation) {
    report.violation =
        difference_of(result, run_in(world, options, nullptr, nullptr, scenario::kSecondOfTwo));
  }
  // A user's Raft that does not repeat itself cannot be shrunk, so that fault comes first.
  if (subject.raft != nullptr && result.violation && result.violation->rule != kHangs) {
    const auto first = run_in(world, options, nullptr, nullptr, scenario::kFirstOfTwo);
    const auto second = run_in(world, options, nullptr, nullptr, scenario::kSecondOfTwo);
    if (first.digest != second.digest) report.violation = difference_of(first, second);
  }
  return report;
}

}  // namespace snowflk::sim::hunt
