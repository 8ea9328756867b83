// The files of one machine: a private tree that overlays the real one, which it never changes.
#pragma once

#include <string>
#include <vector>

#include "sim/base/record.hpp"
#include "sim/host/supervisor/base/hardware.hpp"
#include "sim/host/supervisor/storage/journal.hpp"

namespace snowflk::supervisor {

/// The result of resolving a path. `directory` exists, but `inode` need not.
struct Location {
  InodePtr directory;
  std::string name;
  InodePtr inode;
  bool has_trailing_slash = false;

  /// Throws ENOENT if there is none.
  [[nodiscard]] const InodePtr& existing() const {
    require(inode != nullptr, ENOENT);
    return inode;
  }
};

struct Resolution {
  bool follows_last_link = true;
  /// The last name is about to be created. So a file of that name in the user's directory, which
  /// may be left from a real run, is ignored unless the machine has already seen it.
  bool creates = false;
};

class FileSystem {
 public:
  FileSystem(Hardware& hardware, bool is_strict);

  [[nodiscard]] const InodePtr& root() const { return root_; }

  // ---- Names ---------------------------------------------------------------------------------

  Location resolve(InodePtr start, std::string_view path, Resolution how = {});
  /// All entries but "." and "..", in an order as arbitrary as that of ext4.
  std::vector<std::pair<std::string, InodePtr>> list(const InodePtr& directory);

  /// Returns an inode without a name.
  InodePtr make_inode(mode_t mode, const std::string& name = {});
  /// Returns an inode whose number does not depend on when it is generated.
  static InodePtr make_generated(mode_t mode);
  /// Adds a part of the operating system, which takes the place of any real file.
  InodePtr install(std::string_view path, InodePtr inode);

  /// Replaces any entry at `location`.
  void link(const Location& location, const InodePtr& inode);
  void unlink(const Location& location);
  /// The caller has checked that the rename is valid.
  void rename(const Location& from, const Location& to, bool exchanges);

  // ---- Contents ------------------------------------------------------------------------------

  /// The real file that holds the contents of a regular file.
  const RealFile& contents_of(Inode& inode);
  void write(Inode& inode, u64 offset, std::string_view bytes);
  void resize(const InodePtr& inode, u64 size);
  void touch(Inode& inode) const;

  // ---- Durability ----------------------------------------------------------------------------

  void sync(const InodePtr& inode) {
    activity.has_synced = true;
    journal_.sync(inode);
  }
  void sync_all();
  /// Reports what is lost. REQUIRES: the machine has no processes.
  void cut_power(sim::Unsynced unsynced);

  /// Calls `visit` for each entry that a program has created, parents first.
  void for_each_private_file(const std::function<void(const std::string&, const InodePtr&)>& visit);

  /// What has happened since the owner last cleared it.
  struct Activity {
    bool has_written = false;
    bool has_synced = false;
    bool has_read = false;  // from a file that a program has created
  };
  Activity activity;

 private:
  InodePtr look_up(const InodePtr& directory, std::string_view name);
  Location resolve_from(InodePtr directory, std::string_view path, Resolution how, int& links_left);
  void change_names(std::string text, std::vector<NameChange> changes);
  void restore_directory(const InodePtr& directory);
  void write_back_periodically();

  Hardware& hardware_;
  InodePtr root_;
  Journal journal_;
  std::vector<std::weak_ptr<Inode>> inodes_;  // the private ones
  bool has_named_files_ = false;
  u64 last_inode_number_ = 0;
  u64 bytes_until_size_check_ = 0;
};

}  // namespace snowflk::supervisor
