// The engine inside another program: a node that is its whole cluster, driven by one thread.
#include <poll.h>
#include <sys/uio.h>

#include <algorithm>
#include <vector>

#include "core/kv/command.hpp"
#include "core/kv/key_value.hpp"
#include "core/node/node.hpp"
#include "real/clock.hpp"
#include "real/file_table.hpp"
#include "real/type_file.hpp"
#include "snowflk/bitcask.hpp"

namespace snowflk {
namespace {

using bitcask::Lane;

// A server with this cluster id and one member, number 1, can open the same directory.
constexpr ClusterId kCluster{1};
constexpr NodeId kSelf{1};
constexpr node::ClientId kCaller{1};

/// The puts of one command.
constexpr std::size_t kGatheredBytesMax = 1U << 20;
constexpr std::size_t kGatheredMax = 16384;
/// Commands that wait for the disk.
constexpr u64 kUnderWayMax = 4;
/// A call gives up when the disk has refused so many files: after a few seconds.
constexpr u64 kRefusalsMax = 40;
/// The least time that a call gives to merges and snapshots that are under way.
constexpr Duration kTendingMin = microseconds(500);

node::Options options() {
  node::Options options;
  options.type = &kv::key_value_type();
  options.cluster = kCluster;
  options.self = kSelf;
  options.voters = {kSelf};
  options.bootstrap = true;
  options.park_timeout = options.request_timeout = seconds(3600);  // The caller waits for the disk.
  return options;
}

template <class T>
T checked(real::Result<T>&& result) {
  if (!result) throw BitcaskError{result.error().text};
  return std::move(*result);
}

real::Directory opened(const std::string& path) {
  auto directory = checked(real::Directory::open(path, true));
  if (const auto ours = real::claim_type(directory, {}); !ours) {
    throw BitcaskError{ours.error().text};
  }
  return directory;
}

}  // namespace

struct Bitcask::State {
  explicit State(const std::string& path) : directory(opened(path)), files(directory.fd()) {
    const auto found = checked(directory.files());
    const auto ids = directory.ids();
    step(node::Booted{.entropy = real::entropy(), .files = found, .ids = ids});
    wait_until([this] {
      if (!node.refusing_reason().empty() && !node.is_repairing()) {
        throw BitcaskError{std::string{node.refusing_reason()}};
      }
      const raft::Raft* raft = node.raft();
      return raft != nullptr && raft->role() == raft::Role::leader &&
             node.applied_index() == raft->log().last_index();
    });
  }

  // ---- The driver -----------------------------------------------------------------------------

  void step(const node::Input& input) {
    node.step(real::now(), input, effects);
    for (const auto& op : effects.disk) lanes[static_cast<unsigned>(op.lane)].push_back(op);
    reads.insert(reads.end(), effects.reads.begin(), effects.reads.end());
    for (const auto& reply : effects.replies) {
      answered += 1;
      const auto view = machine::decode_reply(reply.reply);
      if (view && view->head().kind == machine::ReplyKind::error && error.empty()) {
        error = as_text(view->head().bytes);
      }
    }
    deadline = effects.deadline;
    if (!effects.halt.empty()) halted = effects.halt.front().reason;
  }

  /// Does all operations of a lane that wait, and tells the node.
  void operate(Lane lane) {
    doing.swap(lanes[static_cast<unsigned>(lane)]);
    u64 done = 0;
    for (const auto& op : doing) {
      const auto refused = files.perform(op.action);
      if (refused) {
        if (done != 0) step(node::DiskDone{.lane = lane, .up_to = done});
        if (!halted.empty()) break;
        refusals += 1;
        step(node::DiskRefused{.lane = lane, .sequence = op.sequence, .error = *refused});
        if (!halted.empty()) break;
        done = 0;
      } else {
        done = op.sequence;
      }
    }
    doing.clear();
    if (done != 0 && halted.empty()) step(node::DiskDone{.lane = lane, .up_to = done});
  }

  /// Reads until `into` is full or the file ends. Returns the bytes that were read.
  std::expected<Bytes, bitcask::DiskError> read(const bitcask::DiskRead& read) {
    buffer.resize(read.length);
    const auto file = files.open(read.file);
    if (!file) return std::unexpected{bitcask::DiskError::io};
    const auto got = real::read_whole(file->get(), buffer, read.offset);
    if (!got) return std::unexpected{got.error()};
    return Bytes{buffer}.first(*got);
  }

  /// Does something that is due. Returns false if there is nothing.
  bool advance() {
    if (!halted.empty()) throw BitcaskError{halted};
    if (!reads.empty()) {
      const bitcask::DiskRead next = reads.front();
      reads.erase(reads.begin());
      step(node::ReadDone{.id = next.id, .bytes = read(next)});
      return true;
    }
    for (const Lane lane : {Lane::log, Lane::background}) {
      if (lanes[static_cast<unsigned>(lane)].empty()) continue;
      operate(lane);
      return true;
    }
    if (deadline > real::monotonic_now()) return false;
    step(node::DeadlinePassed{});
    return true;
  }

  template <class Done>
  void wait_until(Done&& done) {
    const u64 before = refusals;
    while (!done()) {
      if (advance()) continue;
      if (refusals - before > kRefusalsMax) {
        throw BitcaskError{std::string{machine::kDiskFullText}};
      }
      const i64 left = (deadline - real::monotonic_now()).value / 1'000'000;
      ::poll(nullptr, 0, static_cast<int>(std::clamp<i64>(left, 1, 100)));
    }
  }

  /// Goes on with merges and snapshots for as long as the log has taken since `begun`. With less
  /// time they would fall ever further behind.
  void tend(Instant begun) {
    const Instant now = real::monotonic_now();
    const Instant end = now + std::max(now - begun, kTendingMin);
    while (advance() && real::monotonic_now() < end) {
    }
  }

  // ---- The caller -----------------------------------------------------------------------------

  void ask(std::span<const std::string_view> call) {
    command.clear();
    if (const auto encoded = kv::encode_command(call, command); !encoded) {
      throw BitcaskError{encoded.error().text};
    }
    if (asked - answered >= kUnderWayMax || node.is_full()) {
      const Instant begun = real::monotonic_now();
      wait_until([this] { return asked - answered < kUnderWayMax; });
      tend(begun);
    }
    asked += 1;
    step(node::ClientRequest{.client = kCaller, .request = {asked}, .command = command});
  }

  void gather(std::string_view key, std::string_view value) {
    if (key.size() > machine::kKeyBytesMax) throw BitcaskError{"the key is larger than 64 KiB"};
    if (value.size() > machine::kValueBytesMax) {
      throw BitcaskError{"the value is larger than 1 MiB"};
    }
    const std::size_t more = key.size() + value.size();
    if (text.size() + more > kGatheredBytesMax || sizes.size() >= 2 * kGatheredMax) submit();
    text.append(key).append(value);
    sizes.push_back(key.size());
    sizes.push_back(value.size());
  }

  /// Hands the gathered puts to the node, as one command.
  void submit() {
    if (sizes.empty()) return;
    words.assign(1, "MSET");
    std::size_t at = 0;
    for (const std::size_t size : sizes) {
      words.push_back(std::string_view{text}.substr(at, size));
      at += size;
    }
    sizes.clear();
    ask(words);
    text.clear();
  }

  void finish() {
    submit();
    if (asked != answered) {
      const Instant begun = real::monotonic_now();
      wait_until([this] { return asked == answered; });
      tend(begun);
    }
    if (!error.empty()) throw BitcaskError{std::exchange(error, {})};
  }

  [[nodiscard]] const machine::Records& records() const { return node.replica().records(); }

  /// Calls use(Bytes) with the value.
  template <class Use>
  void with_value(const machine::Found& found, Use&& use) {
    if (found.where == machine::Found::Where::memory) return use(found.value);
    const auto& place = found.location;
    const auto bytes = read({.id = {},
                             .file = bitcask::data_file(place.segment),
                             .offset = place.offset,
                             .length = place.length});
    const auto record = bytes ? node.store().check_record(place, *bytes)
                              : std::unexpected{bitcask::ReadFault::too_short};
    if (!record) {
      throw BitcaskError{bitcask::file_name(bitcask::data_file(place.segment)) +
                         " is damaged at byte " + std::to_string(place.offset)};
    }
    use(record->value);
  }

  real::Directory directory;
  real::FileTable files;
  node::Node node{options()};
  node::Effects effects;
  std::vector<bitcask::DiskOp> lanes[bitcask::kLaneCount];
  std::vector<bitcask::DiskOp> doing;
  std::vector<bitcask::DiskRead> reads;
  std::vector<std::byte> buffer;  // of the last read
  Instant deadline = kNever;
  std::string halted;
  std::string error;  // the first since the last finish()
  u64 asked = 0;
  u64 answered = 0;
  u64 refusals = 0;  // of the disk
  std::string text;  // of the gathered puts: keys and values
  std::vector<std::size_t> sizes;
  std::vector<std::string_view> words;
  std::vector<std::byte> command;
};

Bitcask::Bitcask(const std::string& directory) : state_(std::make_unique<State>(directory)) {}

Bitcask::~Bitcask() {
  if (!state_) return;
  try {
    state_->finish();
  } catch (const std::exception&) {
    state_.reset();  // sync() would have told.
  }
}

Bitcask::Bitcask(Bitcask&&) noexcept = default;
Bitcask& Bitcask::operator=(Bitcask&&) noexcept = default;

void Bitcask::put(std::string_view key, std::string_view value) { state_->gather(key, value); }

void Bitcask::erase(std::string_view key) {
  state_->submit();
  const std::string_view words[] = {"DEL", key};
  state_->ask(words);
}

void Bitcask::sync() { state_->finish(); }

std::optional<std::string> Bitcask::get(std::string_view key) {
  state_->finish();
  const machine::Found found = state_->records().find(as_bytes(key));
  if (found.where == machine::Found::Where::absent) return std::nullopt;
  std::optional<std::string> value;
  state_->with_value(found, [&](Bytes bytes) { value = as_text(bytes); });
  return value;
}

void Bitcask::fold(const std::function<void(std::string_view, std::string_view)>& visit) {
  state_->finish();
  state_->records().for_each([&](Bytes key, const machine::Found& found) {
    state_->with_value(found, [&](Bytes value) { visit(as_text(key), as_text(value)); });
  });
}

std::uint64_t Bitcask::size() {
  state_->finish();
  return state_->records().size();
}

void Bitcask::merge() {
  state_->finish();
  state_->step(node::Compact{});
  state_->wait_until([this] { return !state_->node.is_compacting(); });
  // The node tries soon whether that has made enough room.
  const u64 before = state_->refusals;
  state_->wait_until([&] { return !state_->node.is_full() || state_->refusals != before; });
}

}  // namespace snowflk
