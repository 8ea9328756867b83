#include "sim/host/supervisor/storage/file_system.hpp"

#include <algorithm>
#include <climits>
#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace snowflk::supervisor {
namespace {

constexpr int kLinksMax = 40;
constexpr u64 kFileBytesMax = u64{1} << 40;
constexpr u64 kDiskBytesMax = u64{1} << 30;

u64 hash_of_name(std::string_view name) { return hash64(as_bytes(name), 0); }

/// Returns null for a device, a socket or a pipe, which would lead out of the simulation.
InodePtr view_of_outside_file(const std::string& path) {
  struct stat status = {};
  if (::lstat(path.c_str(), &status) != 0) return nullptr;
  if (!S_ISREG(status.st_mode) && !S_ISDIR(status.st_mode) && !S_ISLNK(status.st_mode)) {
    return nullptr;
  }
  InodePtr inode = FileSystem::make_generated(status.st_mode);
  inode->outside_path = path;
  inode->outside_size = static_cast<u64>(status.st_size);
  // Python compares the time of a source file with that in its compiled file.
  if (S_ISREG(status.st_mode)) inode->modified = Instant{seconds(status.st_mtime).value};
  std::error_code ignored;
  if (S_ISLNK(status.st_mode)) inode->link_target = std::filesystem::read_symlink(path, ignored);
  return inode;
}

InodePtr adopt(const InodePtr& directory, std::string_view name, InodePtr inode) {
  if (!inode) return inode;
  inode->parent = directory;
  inode->name = name;
  if (inode->mount == Mount::none) inode->mount = directory->mount;
  if (inode->number == 0) inode->number = hash_of_name(inode->path()) >> 12 | u64{1} << 32;
  return inode;
}

std::string describe_ranges(const std::vector<ByteRange>& ranges) {
  constexpr std::size_t kRangesShown = 4;
  std::vector<std::string> parts;
  for (const ByteRange range : std::span{ranges}.first(std::min(ranges.size(), kRangesShown))) {
    parts.push_back(fmt::format("{} to {}", range.begin, range.end - 1));
  }
  if (ranges.size() > kRangesShown) {
    parts.push_back(fmt::format("{} more ranges", ranges.size() - kRangesShown));
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

}  // namespace

FileSystem::FileSystem(Hardware& hardware, bool is_strict)
    : hardware_(hardware), root_(view_of_outside_file("/")), journal_(is_strict) {
  root_->number = ++last_inode_number_;
  root_->mount = Mount::disk;
}

// ---- Names ----------------------------------------------------------------------------------

InodePtr FileSystem::look_up(const InodePtr& directory, std::string_view name) {
  require(directory->is_directory(), ENOTDIR);
  require(name.size() <= NAME_MAX, ENAMETOOLONG);
  if (name == "." || name.empty()) return directory;
  if (name == "..") return directory->parent.expired() ? directory : directory->parent.lock();
  for (const Entries* entries : {&directory->entries, &directory->outside_entries}) {
    if (const auto found = entries->find(name); found != entries->end()) return found->second;
  }
  if (directory->generate_entries) {
    return adopt(directory, name, directory->generate_entries(name)[std::string{name}]);
  }
  const bool borrows = !directory->borrowed_path.empty();
  const std::string& base = borrows ? directory->borrowed_path : directory->outside_path;
  if (base.empty()) return nullptr;
  const std::string path = fmt::format("{}/{}", base == "/" ? "" : base, name);
  InodePtr inode = view_of_outside_file(path);
  if (!inode) return nullptr;
  if (borrows) {
    hardware_.report(Report::Kind::borrowed_name, path);
    inode = make_generated(S_IFLNK | 0777);
    inode->link_target = path;
  }
  return directory->outside_entries[std::string{name}] = adopt(directory, name, inode);
}

Location FileSystem::resolve(InodePtr start, std::string_view path, Resolution how) {
  require(!path.empty(), ENOENT);
  int links_left = kLinksMax;
  Location location = resolve_from(std::move(start), path, how, links_left);
  location.has_trailing_slash = path.ends_with('/');
  require(!location.has_trailing_slash || !location.inode || location.inode->is_directory(),
          ENOTDIR);
  return location;
}

Location FileSystem::resolve_from(InodePtr directory, std::string_view path, Resolution how,
                                  int& links_left) {
  if (path.starts_with('/')) directory = root_;
  const bool follows_last_link = how.follows_last_link || path.ends_with('/');
  for (;;) {
    path.remove_prefix(std::min(path.find_first_not_of('/'), path.size()));
    const std::string_view name = path.substr(0, path.find('/'));
    path.remove_prefix(name.size());
    const bool is_last = path.find_first_not_of('/') == std::string_view::npos;
    Location location{directory, std::string{name}, nullptr};
    const bool ignores_borrowed = is_last && how.creates && !directory->borrowed_path.empty() &&
                                  !name.empty() && name != "." && name != ".." &&
                                  !directory->entries.contains(name) &&
                                  !directory->outside_entries.contains(name);
    if (!ignores_borrowed) location.inode = look_up(directory, name);
    if (location.inode && S_ISLNK(location.inode->mode) && !location.inode->open_device &&
        (!is_last || follows_last_link)) {
      require(--links_left >= 0, ELOOP);
      location = resolve_from(directory, location.inode->link_target, {}, links_left);
    }
    if (is_last) return location;
    directory = location.existing();
  }
}

std::vector<std::pair<std::string, InodePtr>> FileSystem::list(const InodePtr& directory) {
  Entries entries = directory->generate_entries ? directory->generate_entries({}) : Entries{};
  entries.insert(directory->entries.begin(), directory->entries.end());
  if (directory->borrowed_path.empty() && directory->lists_outside_entries) {
    entries.insert(directory->outside_entries.begin(), directory->outside_entries.end());
  }
  if (directory->is_outside() && directory->lists_outside_entries) {
    hardware_.note_outside_file(directory->outside_path);
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator{directory->outside_path, error}) {
      const std::string name = entry.path().filename();
      if (!sim::server::is_output_of_snowflk(name)) {
        entries.try_emplace(name, look_up(directory, name));
      }
    }
  }
  std::erase_if(entries, [](const auto& entry) { return !entry.second; });
  std::vector<std::pair<std::string, InodePtr>> sorted{entries.begin(), entries.end()};
  for (const auto& [name, inode] : sorted) adopt(directory, name, inode);
  std::ranges::sort(sorted, {}, [](const auto& entry) { return hash_of_name(entry.first); });
  return sorted;
}

InodePtr FileSystem::make_inode(mode_t mode, const std::string& name) {
  auto inode = std::make_shared<Inode>();
  inode->mode = mode;
  inode->number = ++last_inode_number_;
  inode->name = name;
  if (S_ISREG(mode)) inode->data = std::make_unique<FileData>(name);
  touch(*inode);
  inode->accessed = inode->modified;
  inode->last_written_back = hardware_.timeline.now;
  if (std::has_single_bit(inodes_.size())) {
    std::erase_if(inodes_, [](const auto& other) { return other.expired(); });
  }
  inodes_.push_back(inode);
  return inode;
}

InodePtr FileSystem::make_generated(mode_t mode) {
  auto inode = std::make_shared<Inode>();
  inode->mode = mode;
  inode->links = 1;
  inode->accessed = inode->modified = inode->changed =
      Instant{milliseconds(sim::kWorldEpochMs).value};
  return inode;
}

InodePtr FileSystem::install(std::string_view path, InodePtr inode) {
  const std::size_t slash = path.rfind('/');
  InodePtr directory = root_;
  if (slash != 0) {
    const std::string_view parent = path.substr(0, slash);
    try {
      directory = resolve(root_, parent).existing();
    } catch (const CallError&) {
      directory = install(parent, make_generated(S_IFDIR | 0755));
    }
  }
  const std::string name{path.substr(slash + 1)};
  return directory->outside_entries[name] = adopt(directory, name, std::move(inode));
}

void FileSystem::change_names(std::string text, std::vector<NameChange> changes) {
  for (const NameChange& change : changes) {
    require(!change.directory->generate_entries, EACCES);
    require(change.directory->links != 0, ENOENT);
  }
  for (const NameChange& change : changes) {
    const auto replaced = change.directory->entries.find(change.name);
    if (replaced != change.directory->entries.end() && replaced->second) {
      replaced->second->links -= 1;
    }
    if (change.inode) {
      adopt(change.directory, change.name, change.inode)->links += 1;
      change.inode->changed = hardware_.clock_reading(true);
    }
    apply_change(change, change.directory->entries);
    touch(*change.directory);
  }
  journal_.add_names(std::move(text), std::move(changes));
  if (!journal_.is_strict() && !std::exchange(has_named_files_, true)) write_back_periodically();
}

void FileSystem::link(const Location& location, const InodePtr& inode) {
  change_names("the creation of " + short_path(location.directory->path_of(location.name)),
               {{location.directory, location.name, inode}});
}

void FileSystem::unlink(const Location& location) {
  change_names("the removal of " + short_path(location.directory->path_of(location.name)),
               {{location.directory, location.name, nullptr}});
}

// If a rename replaces a file, ext4 writes the new one first (auto_da_alloc).
void FileSystem::rename(const Location& from, const Location& to, bool exchanges) {
  if (to.inode && !journal_.is_strict()) journal_.write_back(from.inode);
  change_names(
      fmt::format("the renaming of {} to {}", short_path(from.directory->path_of(from.name)),
                  short_path(to.directory->path_of(to.name))),
      {{to.directory, to.name, from.inode},
       {from.directory, from.name, exchanges ? to.inode : nullptr}});
}

// ---- Contents -------------------------------------------------------------------------------

const RealFile& FileSystem::contents_of(Inode& inode) {
  if (inode.data) return inode.data->cache();
  if (!inode.outside_file.is_open()) {
    inode.outside_file = RealFile{::open(inode.outside_path.c_str(), O_RDONLY | O_CLOEXEC)};
    require(inode.outside_file.is_open() || errno != EACCES, EACCES);
    checked(inode.outside_file.descriptor(), "open a real file");
    hardware_.note_outside_file(inode.outside_path);
  }
  return inode.outside_file;
}

void FileSystem::write(Inode& inode, u64 offset, std::string_view bytes) {
  require(offset + bytes.size() <= kFileBytesMax, EFBIG);
  activity.has_written = true;
  if (bytes.size() >= bytes_until_size_check_) {
    u64 stored = 0;
    for (const auto& entry : inodes_) {
      if (const InodePtr file = entry.lock(); file && file->data) {
        stored += file->data->stored_bytes();
      }
    }
    if (stored > kDiskBytesMax) throw Limit{"its files, which are kept in memory, exceed 1 GiB"};
    bytes_until_size_check_ = kDiskBytesMax / 8 + bytes.size();
  }
  bytes_until_size_check_ -= bytes.size();
  if (!inode.data->has_unsynced_data()) inode.last_written_back = hardware_.timeline.now;
  inode.data->write(offset, bytes);
  touch(inode);
}

void FileSystem::resize(const InodePtr& inode, u64 size) {
  require(size <= kFileBytesMax, EFBIG);
  if (size != inode->size()) journal_.add_resize(inode, size, size < inode->size());
  inode->data->resize(size);
  touch(*inode);
}

void FileSystem::touch(Inode& inode) const {
  inode.modified = inode.changed = hardware_.clock_reading(true);
}

// ---- Durability -----------------------------------------------------------------------------

void FileSystem::sync_all() {
  journal_.commit_all();
  for (const auto& entry : inodes_) {
    if (const InodePtr inode = entry.lock()) journal_.write_back(inode);
  }
}

// With Linux's defaults, ext4 commits its journal every 5 s, and data is written back after 30 s.
void FileSystem::write_back_periodically() {
  hardware_.timeline.after(seconds(5), [this] {
    write_back_periodically();
    if (hardware_.conditions.is_disk_stalled) return;
    journal_.commit_all();
    for (const auto& entry : inodes_) {
      const InodePtr inode = entry.lock();
      if (!inode || hardware_.timeline.now - inode->last_written_back < seconds(30)) continue;
      inode->last_written_back = hardware_.timeline.now;
      journal_.write_back(inode);
    }
  });
}

void FileSystem::cut_power(sim::Unsynced unsynced) {
  constexpr std::size_t kLossesShown = 12;
  Prng& prng = hardware_.power_cuts;
  const auto drawn = static_cast<u32>(prng.chance({1, 2}) ? 0 : prng.below(101));
  const u32 percent = unsynced == sim::Unsynced::drawn  ? drawn
                      : unsynced == sim::Unsynced::kept ? 100
                                                        : 0;
  Survival survival{prng, percent, journal_.is_strict()};
  Survival nothing{prng};
  std::vector<InodePtr> untruncated;  // Their new data went to blocks that they do not own.
  std::vector<std::string> losses = journal_.cut_power(survival, untruncated);
  for (const auto& entry : inodes_) {
    const InodePtr inode = entry.lock();
    if (!inode) continue;
    const bool had_name = std::exchange(inode->links, 0) != 0;
    if (!inode->data) continue;
    const char* const reason =
        inode->data->has_abandoned_data() ? " (no later sync writes those of a failed one)" : "";
    const auto ranges =
        inode->data->cut_power(std::ranges::count(untruncated, inode) == 0 ? survival : nothing);
    if (ranges.empty() || !had_name) continue;
    losses.push_back(fmt::format("unsynced bytes of {}: {}{}", short_path(inode->path()),
                                 describe_ranges(ranges), reason));
  }
  restore_directory(root_);
  if (losses.size() > kLossesShown) {
    const std::size_t hidden = losses.size() - kLossesShown + 1;
    losses.erase(losses.begin() + kLossesShown / 2, losses.end() - (kLossesShown / 2 - 1));
    losses.push_back(fmt::format("{} more changes", hidden));
  }
  for (std::string& loss : losses) hardware_.report(Report::Kind::loss, std::move(loss));
}

void FileSystem::restore_directory(const InodePtr& directory) {
  if (directory->mount != Mount::disk) directory->durable_entries.clear();
  // If only some renames survive, a directory could be left with two names.
  std::erase_if(directory->durable_entries, [&](const auto& entry) {
    const InodePtr& inode = entry.second;
    if (!inode) return false;
    if (inode->is_directory() && !inode->is_outside() && inode->links != 0) return true;
    adopt(directory, entry.first, inode)->links += 1;
    return false;
  });
  directory->entries = directory->durable_entries;
  for (const Entries* entries : {&directory->entries, &directory->outside_entries}) {
    for (const auto& [name, inode] : *entries) {
      if (inode && inode->is_directory()) restore_directory(inode);
    }
  }
}

void FileSystem::for_each_private_file(
    const std::function<void(const std::string&, const InodePtr&)>& visit) {
  for (std::vector<InodePtr> directories{root_}; !directories.empty();) {
    const InodePtr directory = directories.back();
    directories.pop_back();
    for (const auto& [name, inode] : directory->outside_entries) {
      if (inode->is_directory() && !directory->entries.contains(name)) directories.push_back(inode);
    }
    for (const auto& [name, inode] : directory->entries) {
      if (!inode) continue;
      visit(directory->path_of(name), inode);
      if (inode->is_directory()) directories.push_back(inode);
    }
  }
}

}  // namespace snowflk::supervisor
