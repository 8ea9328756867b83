// Runs a store against an in-memory disk until the requested state is durable.
#include "core/bitcask/testing/image.hpp"

#include "core/base/assert.hpp"
#include "core/bitcask/store/store.hpp"

namespace snowflk::bitcask {
namespace {

class DiskImageBuilder {
 public:
  explicit DiskImageBuilder(const StoreOptions& options) : store_(options) {
    store_.open({}, output());
    run_until_idle(LogIndex{0});
    SNOWFLK_ASSERT(store_.state() == StoreState::ready);
  }

  void set_hard_state(Term term, NodeId vote) {
    // In term 0 there is no vote to store.
    if (term > Term{0}) store_.set_hard_state(term, vote);
    run_until_idle(LogIndex{0});
  }
  void append(LogIndex index, const ImageEntry& entry) {
    store_.append(index, entry.term, entry.kind, entry.time, entry.payload);
    run_until_idle(LogIndex{0});
  }
  /// Advances time so that a sync marker is written, which also persists the commit index.
  void close(LogIndex commit) {
    now_ = now_ + Store::kSyncMarkerDelay;
    run_until_idle(commit);
    SNOWFLK_ASSERT(store_.durable_ticket() == store_.ticket());
  }
  std::vector<ImageFile> files() const {
    std::vector<ImageFile> files;
    for (const auto& [file, bytes] : disk_.files()) {
      files.push_back({.file = file, .bytes = bytes});
    }
    return files;
  }

 private:
  Output output() { return {.disk = requests_, .events = events_}; }

  // Executes the store's disk operations until it issues no more.
  void run_until_idle(LogIndex commit) {
    store_.flush(now_, commit, output());
    while (!requests_.operations().empty() || !requests_.reads().empty()) {
      const std::vector<DiskOp> operations = requests_.operations();
      const std::vector<DiskRead> reads = requests_.reads();
      requests_.clear();
      for (const DiskOp& op : operations) disk_.perform(op.action);
      for (const DiskRead& read : reads) store_.on_read(read.id, disk_.read(read), output());
      for (const DiskOp& op : operations) store_.on_done(op.lane, op.sequence, output());
      store_.flush(now_, commit, output());
      events_.clear();
    }
  }

  Store store_;
  MemoryDisk disk_;
  DiskRequests requests_;
  std::vector<Event> events_;
  Instant now_;
};

}  // namespace

std::vector<ImageFile> make_image(const StoreOptions& options, const ImageLog& log) {
  SNOWFLK_ASSERT(log.commit.value <= log.entries.size());
  StoreOptions bootstrap_options = options;
  bootstrap_options.bootstrap = true;
  DiskImageBuilder builder(bootstrap_options);
  builder.set_hard_state(log.term, log.vote);
  for (std::size_t i = 0; i < log.entries.size(); ++i) {
    builder.append(LogIndex{i + 1}, log.entries[i]);
  }
  builder.close(log.commit);
  return builder.files();
}

}  // namespace snowflk::bitcask
