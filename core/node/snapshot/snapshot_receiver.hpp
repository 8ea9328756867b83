// Takes a leader's snapshot: writes its records into merged files of this node. Each file gets a
// hint that names them, and then a checkpoint. Nothing of it counts before the manifest changes.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/state.hpp"
#include "core/bitcask/compaction/hint_file.hpp"
#include "core/bitcask/keys/keydir.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/node/api/options.hpp"
#include "core/node/snapshot/install_checkpoint.hpp"
#include "core/node/snapshot/snapshot_parts.hpp"

namespace snowflk::node {

/// A copyable value.
class SnapshotReceiver {
 public:
  /// How far the install has come.
  enum class Step : u8 {
    listening,  // It waits for a part.
    answering,  // It has taken a part, and asks for the next one once that is written.
    finishing,  // The last part has come, and the last files are written.
    complete,   // All is durable.
    installing  // The node starts again from it.
  };

  /// `file_bytes`: the size of the files with records; a larger record gets a larger one.
  explicit SnapshotReceiver(u64 file_bytes = 0) : file_bytes_(file_bytes) {}

  [[nodiscard]] bool active() const { return !received_.from.nobody(); }
  [[nodiscard]] NodeId from() const { return received_.from; }
  /// The last entry that the snapshot includes.
  [[nodiscard]] LogIndex index() const { return received_.index; }
  [[nodiscard]] Term term() const { return received_.term; }
  /// The part that comes next. REQUIRES: active().
  [[nodiscard]] u64 next_part() const { return next_part_; }
  /// The size of the files that are complete.
  [[nodiscard]] u64 bytes() const {
    u64 sum = 0;
    for (const bitcask::FoundFile& made : received_.files()) sum += made.size;
    return sum;
  }
  [[nodiscard]] Step step() const { return step_; }

  /// Goes on where an earlier incarnation has stopped. REQUIRES: !active().
  void resume(const InstallCheckpoint& checkpoint);
  /// Takes a part. One of another sender or series begins anew. Returns a reason if the part
  /// completes a state that the machine of `options` refuses; then all is dropped.
  std::optional<std::string> take(NodeId from, LogIndex index, Term term, const SnapshotPart& part,
                                  const Options& options, bitcask::Store& store);
  /// Does a bounded piece of the work. Returns whether there is more to do at once.
  bool go_on(Instant now, bitcask::Store& store, bitcask::Output out);
  /// Whether the sender is to be asked for next_part() now. It is true once for each part.
  bool take_answer();
  /// REQUIRES: step() is complete.
  void begin_install();
  [[nodiscard]] bitcask::SnapshotEdit edit() const;
  /// Forgets what came so far. REQUIRES: can_drop().
  void drop(bitcask::Store& store);
  /// False while the disk may still read from this object's write buffers.
  [[nodiscard]] bool can_drop() const { return !file_.busy() && !hint_.busy(); }

  [[nodiscard]] Instant deadline() const { return std::min(hint_.deadline(), retry_at_); }
  /// The disk has refused its next file.
  [[nodiscard]] bool lacks_space() const {
    return file_.step() == bitcask::FileStep::full || hint_.lacks_space();
  }
  void on_done(u64 up_to, bitcask::Output out) {
    file_.on_done(up_to, out);
    hint_.on_done(up_to, out);
  }
  bool on_refused(u64 sequence, bitcask::DiskError error) {
    return file_.on_refused(sequence, error) || hint_.on_refused(sequence, error);
  }

 private:
  enum class Writing : u8 { records, hint, checkpoint };

  [[nodiscard]] bool continues_with(NodeId from, LogIndex index, u64 part) const;
  std::optional<std::string> take_state(const SnapshotPart& part, const Options& options,
                                        bitcask::Store& store);
  bool write_hint(Instant now, bitcask::Store& store, bitcask::Output out);
  void add_rows(bitcask::Store& store);
  bool write_records(Instant now, bitcask::Store& store, bitcask::Output out);

  u64 file_bytes_;
  InstallCheckpoint received_;
  Step step_ = Step::listening;
  Writing writing_ = Writing::records;
  u64 next_part_ = 0;
  std::vector<std::byte> part_;  // what is left of it
  std::size_t taken_ = 0;        // of part_
  IncomingState pieces_;
  std::vector<std::byte> state_;
  bitcask::Keydir keys_;  // that came since the last hint
  bitcask::Keydir deadlines_;
  bitcask::FileWriter file_;
  std::vector<std::byte> portion_;
  bitcask::HintFile hint_;
  Instant retry_at_ = kNever;  // on a full disk
  SNOWFLK_STATE(file_bytes_, received_, step_, writing_, next_part_, part_, taken_, pieces_, state_,
                keys_, deadlines_, file_, portion_, hint_, retry_at_);
};

}  // namespace snowflk::node
