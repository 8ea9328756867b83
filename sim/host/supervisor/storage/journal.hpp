// The changes of names and sizes that are not yet durable, and what a power cut makes of them.
//
// On ext4, any sync commits all of them, and a power cut keeps a prefix. POSIX promises less: a
// name is durable only once its directory has been synced, and each change may be lost on its own.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "sim/host/supervisor/storage/inode.hpp"

namespace snowflk::supervisor {

struct NameChange {
  InodePtr directory;
  std::string name;
  InodePtr inode;  // null if the name is removed
};

/// Applies the change to `entries`, which belong to its directory.
void apply_change(const NameChange& change, Entries& entries);

class Journal {
 public:
  explicit Journal(bool is_strict) : is_strict_(is_strict) {}

  [[nodiscard]] bool is_strict() const { return is_strict_; }

  /// The changes survive together or not at all. `text` is such as "the creation of data/log".
  void add_names(std::string text, std::vector<NameChange> changes);
  void add_resize(const InodePtr& file, u64 size, bool is_shrinking);

  void sync(const InodePtr& inode);
  /// Makes the contents of a file durable, but not its name.
  void write_back(const InodePtr& file);
  void commit_all();

  /// Decides the fate of each change, and returns the texts of those that were lost.
  /// `untruncated` gets the files whose truncation was lost.
  std::vector<std::string> cut_power(Survival& survival, std::vector<InodePtr>& untruncated);

 private:
  struct Record {
    std::string text;
    std::vector<NameChange> names{};
    InodePtr resized{};
    u64 size = 0;
    bool is_shrinking = false;
    bool is_durable = false;  // It stays until its predecessors are decided.
  };

  static void commit(const Record& record);

  bool is_strict_;
  std::deque<Record> records_;
};

}  // namespace snowflk::supervisor
