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
#include "real/embedded/write_buffer.hpp"
#include "real/os/clock.hpp"
#include "snowflk/bitcask.hpp"

namespace snowflk {
namespace {

// A server configured as node 1 of single-node cluster 1 can open the same directory.
constexpr ClusterId kCluster{1};
constexpr NodeId kSelf{1};
constexpr node::ClientId kEmbeddedClientId{1};

/// Backpressure: with this many commands or bytes in flight, a write blocks until all but the
/// newest command have completed.
constexpr u64 kCommandsInFlightMax = 256;
constexpr u64 kCommandBytesInFlightMax = real::WriteBuffer::kBytesMax / 2;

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
  options.value_cache_bytes = 8 * real::WriteBuffer::kBytesMax;    // get() reads via mmap.
  options.park_timeout = options.request_timeout = seconds(3600);  // The caller waits for the disk.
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
  if (location != bitcask::kCorruptValueLocation) {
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
  }

  /// Buffers a put, or an erase if `value` is nullopt.
  void buffer_change(std::string_view key, std::optional<std::string_view> value) {
    check_writable();
    check_sizes(key, value.value_or(""));
    const real::WriteBuffer::Change change{
        .key = as_bytes(key), .value = value ? std::optional{as_bytes(*value)} : std::nullopt};
    if (!write_buffer.can_add(change)) {
      submit();
      apply_backpressure();
    }
    write_buffer.add(change);
  }

  /// Submits the buffered changes to the node as one command.
  void submit() {
    if (!write_buffer.empty()) send_write(write_buffer.take_command());
  }

  void send_write(Bytes encoded) {
    if (driver.node().is_full()) {
      driver.run_maintenance(real::monotonic_now());  // Space may be free again.
    }
    bytes_in_flight += encoded.size();
    send_request(encoded);
  }

  void send_request(Bytes encoded) {
    submitted_count += 1;
    driver.step(node::ClientRequest{
        .client = kEmbeddedClientId, .request = {submitted_count}, .command = encoded});
  }

  void apply_backpressure() {
    if (bytes_in_flight >= kCommandBytesInFlightMax ||
        submitted_count - driver.answered_count() >= kCommandsInFlightMax) {
      wait_for(submitted_count - 1);
    }
  }

  /// Blocks until the first `count` commands are durable and applied, or rejected.
  void wait_for(u64 count) {
    if (driver.answered_count() == submitted_count) return;
    const Instant started_at = real::monotonic_now();
    driver.wait_until([&] { return driver.answered_count() >= count; });
    bytes_in_flight = 0;
    driver.begin_write();
    driver.run_maintenance(started_at);
  }

  void flush_and_wait() {
    submit();
    wait_for(submitted_count);
    // No timer runs between calls, so LOG_END must be updated now.
    driver.record_log_end(real::LogEndWriteMode::cached);
    const std::string error = driver.take_error();
    if (!error.empty()) throw real::store_error(error);
  }

  void close() {
    try {
      flush_and_wait();
      // A program that runs only briefly would otherwise never complete a snapshot.
      const node::Node& node = driver.node();
      while ((node.is_snapshotting() || !node.store().can_edit_manifest()) && driver.advance()) {
      }
      driver.write_sync_marker();
    } catch (const BitcaskError&) {
      // A full disk rejects the latest changes, but the earlier ones are stored.
      driver.record_log_end(real::LogEndWriteMode::durable);
      throw;
    }
    driver.record_log_end(real::LogEndWriteMode::durable);
  }

  [[nodiscard]] const bitcask::Records& records() const {
    return driver.node().replica().records();
  }

  /// Returns nullopt if the value is corrupt.
  std::optional<std::string_view> value_of(const bitcask::KeyLookup& found) {
    if (found.where == bitcask::KeyLookup::Where::memory) return as_text(found.value);
    const auto value = driver.value_at(found.location);
    return value ? std::optional{as_text(*value)} : std::nullopt;
  }

  /// Makes the node read `key`, so that it detects the corruption too. If the record is still in
  /// the Raft log, the node compacts that segment away, so that the directory can be reopened.
  /// REQUIRES: no command is in flight.
  void trigger_corruption_check(std::string_view key) {
    if (driver.is_read_only()) return;
    const std::string earlier_error = driver.take_error();
    command.clear();
    const auto encoded = kv::encode_command(std::array{std::string_view{"STRLEN"}, key}, command);
    SNOWFLK_ASSERT(encoded.has_value());
    send_request(command);
    const node::Node& node = driver.node();
    driver.wait_until([&] {
      if (driver.answered_count() != submitted_count || node.phase() != node::Phase::running) {
        return false;
      }
      return !node.store().has_retired_segment() || node.is_full();
    });
    driver.set_error(earlier_error);
  }

  real::InlineDriver driver;
  u64 submitted_count = 0;
  u64 bytes_in_flight = 0;
  std::vector<std::byte> command;  // scratch buffer for encoding a batch or a read
  real::WriteBuffer write_buffer;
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
    state_->close();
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
  state_->buffer_change(key, value);
}

void Bitcask::erase(std::string_view key) { state_->buffer_change(key, std::nullopt); }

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
  // The batch may depend on earlier puts, so throw now if one was rejected.
  state_->flush_and_wait();
  if (batch.empty()) return;
  state_->command.clear();
  const auto encoded = kv::encode_del_mset(erased_keys, pairs, state_->command);
  SNOWFLK_ASSERT(encoded.has_value());
  state_->send_write(state_->command);
  state_->flush_and_wait();
}

void Bitcask::sync() { state_->flush_and_wait(); }

std::optional<std::string> Bitcask::get(std::string_view key) {
  if (const auto change = state_->write_buffer.find(as_bytes(key))) {
    if (!change->value) return std::nullopt;
    return std::string{as_text(*change->value)};
  }
  state_->wait_for(state_->submitted_count);
  const bitcask::KeyLookup found = state_->records().find(as_bytes(key));
  if (found.where == bitcask::KeyLookup::Where::absent) return std::nullopt;
  if (const auto value = state_->value_of(found)) return std::string{*value};
  state_->trigger_corruption_check(key);
  throw corrupt_value_error(key, found.location);
}

void Bitcask::fold(const std::function<void(std::string_view, std::string_view)>& visit) {
  state_->flush_and_wait();
  std::string value;  // A copy, because `visit` may call get() and invalidate the view.
  std::vector<std::pair<std::string, bitcask::RecordLocation>> corrupt_records;
  state_->records().for_each([&](Bytes key, const bitcask::KeyLookup& found) {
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
  state_->flush_and_wait();
  return state_->records().size();
}

void Bitcask::merge() {
  state_->check_writable();
  state_->flush_and_wait();
  real::InlineDriver& driver = state_->driver;
  driver.step(node::Compact{});
  driver.wait_until([&] { return !driver.node().is_compacting(); });
  // Wait until the node has probed whether the merge freed enough space.
  const u64 failures_before = driver.disk_failures();
  driver.wait_until(
      [&] { return !driver.node().is_full() || driver.disk_failures() != failures_before; });
}

}  // namespace snowflk
