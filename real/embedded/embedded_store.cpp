// snowflk::Bitcask, the embedded store. It runs a single-node cluster on the caller's thread, so it
// shares the server's file format and recovery code, and batches the caller's writes into commands.
#include <algorithm>
#include <array>
#include <vector>

#include "core/kv/command.hpp"
#include "core/kv/service.hpp"
#include "core/trace/text.hpp"
#include "real/disk/type_file.hpp"
#include "real/embedded/inline_driver.hpp"
#include "real/embedded/store_error.hpp"
#include "real/embedded/write_path.hpp"
#include "real/os/clock.hpp"
#include "snowflk/bitcask.hpp"

namespace snowflk {
namespace {

// A server configured as node 1 of single-node cluster 1 can open the same directory.
constexpr ClusterId kCluster{1};
constexpr NodeId kSelf{1};

static_assert(Bitcask::Batch::kChangeBytes >= bitcask::kRecordHeaderBytes + bitcask::kRecordAlign);
static_assert(Bitcask::Batch::kBytesMax + kv::kCommandHeaderBytes <= machine::kCommandBytesMax);

node::Options node_options(const Bitcask::Options& store_options) {
  if (store_options.segment_bytes < bitcask::kSegmentBytesMin ||
      store_options.segment_bytes > bitcask::kSegmentBytesMax ||
      store_options.segment_bytes % bitcask::kBlockBytes != 0) {
    throw BitcaskError{"segment_bytes is " + std::to_string(store_options.segment_bytes) +
                       ", but must be a multiple of 4096 from 64 KiB to 1 GiB"};
  }
  node::Options options;
  options.type = &kv::key_value_type();
  options.cluster = kCluster;
  options.self = kSelf;
  options.voters = {kSelf};
  // A read-only store keeps recovery's writes in memory, so make them as small as possible.
  options.bootstrap = options.compacts = options.reserves = !store_options.read_only;
  options.segment_bytes =
      store_options.read_only ? bitcask::kSegmentBytesMin : store_options.segment_bytes;
  options.batch_bytes_max = std::min(options.batch_bytes_max, options.segment_bytes / 4);
  options.value_cache_bytes = 8 * bitcask::kPendingBytesMax;  // get() reads via mmap.
  // A command stays in flight until the caller's next call, however late that comes.
  options.park_timeout = options.request_timeout = seconds(1'000'000'000);
  return options;
}

real::InlineDriver open_driver(const std::string& path, const Bitcask::Options& store_options) {
  const node::Options options = node_options(store_options);
  auto directory = store_options.read_only ? real::Directory::open_to_read(path)
                                           : real::Directory::open(path, true);
  if (!directory) throw real::store_error(directory.error().text);
  const auto boot = directory->boot_files();
  if (!boot) throw BitcaskError{boot.error().text};
  if (!real::read_type(path).empty()) {
    throw BitcaskError{"the directory " + path + " holds a replicated type, not keys and values"};
  }
  if (store_options.read_only && boot->files.empty()) {
    throw BitcaskError{"the directory " + path + " holds no store"};
  }
  return {options, *std::move(directory), *boot};
}

void check_sizes(std::string_view key, std::string_view value) {
  if (key.size() > machine::kKeyBytesMax) throw BitcaskError{"the key is larger than 64 KiB"};
  if (value.size() > machine::kValueBytesMax) throw BitcaskError{"the value is larger than 1 MiB"};
}

BitcaskError corrupt_value_error(std::string_view key, const bitcask::RecordLocation& location) {
  std::string text;
  if (!location.is_lost()) {
    text = file_name(bitcask::data_file(location.segment)) + " is damaged at byte " +
           std::to_string(location.offset) + ": ";
  }
  text += "the value of key \"";
  trace::append_escaped(text, as_bytes(key), "\\x");
  return BitcaskError{text + "\" is damaged; erase or put the key"};
}

}  // namespace

struct Bitcask::State {
  State(const std::string& path, const Options& options) : driver(open_driver(path, options)) {}

  void check_writable() const {
    if (driver.is_read_only()) throw BitcaskError{"the store is open for reading only"};
    if (folds_in_progress != 0) {
      throw BitcaskError{"the store cannot change during fold(): collect the changes in a Batch"};
    }
  }

  [[nodiscard]] const bitcask::Records& records() const {
    return driver.node().replica().records();
  }

  /// The node's time advances only with its log, which stands still between writes.
  [[nodiscard]] bool has_expired(Bytes key) const {
    const WallTime expiry = records().expiries().of(key);
    return expiry != bitcask::kNoExpiry && expiry < real::wall_now();
  }

  /// Returns nullopt if the value is corrupt.
  std::optional<std::string_view> value_of(const bitcask::KeyLookup& found) {
    if (found.where == bitcask::KeyLookup::Where::memory) return as_text(found.value);
    const auto value = driver.value_at(found.location);
    return value ? std::optional{as_text(*value)} : std::nullopt;
  }

  /// Makes the node read `key`, so that it detects the corruption too. If the record is still in
  /// the Raft log, the node compacts that segment away, so that the directory can be reopened.
  void trigger_corruption_check(std::string_view key) {
    if (driver.is_read_only()) return;
    command.clear();
    const auto encoded = kv::encode_command(std::array{std::string_view{"STRLEN"}, key}, command);
    SNOWFLK_ASSERT(encoded.has_value());
    writes.execute_read(command);
    const node::Node& node = driver.node();
    driver.wait_until([&] {
      return node.phase() == node::Phase::running &&
             (!node.store().has_retired_segment() || node.is_full());
    });
  }

  u64 folds_in_progress = 0;
  real::InlineDriver driver;
  real::WritePath writes{driver};
  std::vector<std::byte> command;  // scratch buffer for encoding a batch or a read
};

void Bitcask::Batch::change(std::string_view key, std::optional<std::string> value) {
  bytes_ = bytes();
  const auto [change_it, is_new] = changes_.try_emplace(std::string{key});
  if (is_new) bytes_ += key.size() + kChangeBytes;
  if (change_it->second) bytes_ -= change_it->second->size();
  if (value) bytes_ += value->size();
  change_it->second = std::move(value);
}

Bitcask::Bitcask(const std::string& directory) : Bitcask(directory, Options{}) {}

Bitcask::Bitcask(const std::string& directory, const Options& options)
    : state_(std::make_unique<State>(directory, options)) {}

Bitcask::~Bitcask() {
  if (!state_ || state_->driver.is_read_only()) return;
  try {
    state_->writes.close();
  } catch (const std::exception&) {
    state_.reset();  // A caller who wants errors calls sync() first.
  }
}

Bitcask::Bitcask(Bitcask&&) noexcept = default;

Bitcask& Bitcask::operator=(Bitcask&& other) noexcept {
  Bitcask previous{std::move(other)};
  std::swap(state_, previous.state_);  // The destructor of `previous` syncs the old store.
  return *this;
}

void Bitcask::put(std::string_view key, std::string_view value) {
  state_->check_writable();
  check_sizes(key, value);
  state_->writes.add({.key = as_bytes(key), .value = as_bytes(value)});
}

void Bitcask::erase(std::string_view key) {
  state_->check_writable();
  check_sizes(key, "");
  state_->writes.add({.key = as_bytes(key), .value = std::nullopt});
}

// The batch becomes one command and thus one log entry, which makes it atomic across crashes and on
// a full disk.
void Bitcask::write(const Batch& batch) {
  state_->check_writable();
  std::vector<Bytes> erased_keys;
  std::vector<Bytes> pairs;
  for (const auto& [key, value] : batch.changes_) {
    check_sizes(key, value ? std::string_view{*value} : "");
    (value ? pairs : erased_keys).push_back(as_bytes(key));
    if (value) pairs.push_back(as_bytes(*value));
  }
  if (batch.bytes() > Batch::kBytesMax) {
    throw BitcaskError{"the write batch is too large: " + std::to_string(batch.bytes()) +
                       " bytes, but the limit is " + std::to_string(Batch::kBytesMax)};
  }
  if (batch.empty()) return sync();
  state_->command.clear();
  const auto encoded = kv::encode_del_mset(erased_keys, pairs, state_->command);
  SNOWFLK_ASSERT(encoded.has_value());
  state_->writes.execute(state_->command);
}

void Bitcask::sync() { state_->writes.flush(); }

std::optional<std::string> Bitcask::get(std::string_view key) {
  if (const auto change = state_->writes.find(as_bytes(key))) {
    if (!change->value) return std::nullopt;
    return std::string{as_text(*change->value)};
  }
  const bitcask::KeyLookup found = state_->records().find(as_bytes(key));
  if (found.where == bitcask::KeyLookup::Where::absent || state_->has_expired(as_bytes(key))) {
    return std::nullopt;
  }
  if (const auto value = state_->value_of(found)) return std::string{*value};
  state_->trigger_corruption_check(key);
  throw corrupt_value_error(key, found.location);
}

void Bitcask::fold(const std::function<void(std::string_view, std::string_view)>& visit) {
  sync();
  state_->folds_in_progress += 1;
  const auto end_fold = [](State* state) { state->folds_in_progress -= 1; };
  const std::unique_ptr<State, decltype(end_fold)> at_exit{state_.get(), end_fold};
  std::string value;  // A copy, because `visit` may call get() and invalidate the view.
  std::vector<std::pair<std::string, bitcask::RecordLocation>> corrupt_records;
  state_->records().for_each([&](Bytes key, const bitcask::KeyLookup& found) {
    if (state_->has_expired(key)) return;
    if (const auto intact_value = state_->value_of(found)) {
      value = *intact_value;
      visit(as_text(key), value);
    } else {
      corrupt_records.emplace_back(as_text(key), found.location);
    }
  });
  for (const auto& [key, location] : corrupt_records) state_->trigger_corruption_check(key);
  if (!corrupt_records.empty()) {
    throw corrupt_value_error(corrupt_records.front().first, corrupt_records.front().second);
  }
}

std::uint64_t Bitcask::size() {
  sync();
  const bitcask::ExpiryTable& expiries = state_->records().expiries();
  u64 count = state_->records().size();
  const WallTime now = real::wall_now();
  if (expiries.next() >= now) return count;
  expiries.keys().for_each([&](Bytes, u64 encoded_expiry) {
    const WallTime expiry{static_cast<i64>(encoded_expiry)};
    if (expiry < now && !expiries.has_passed(expiry)) count -= 1;
  });
  return count;
}

void Bitcask::merge() {
  state_->check_writable();
  state_->writes.take_over();
  real::InlineDriver& driver = state_->driver;
  driver.step(node::Compact{});
  driver.wait_until([&] { return !driver.node().is_compacting(); });
  // Wait until the node has probed whether the merge freed enough space.
  const u64 failures_before = driver.disk_failures();
  driver.wait_until(
      [&] { return !driver.node().is_full() || driver.disk_failures() != failures_before; });
}

}  // namespace snowflk
