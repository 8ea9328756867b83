#include "tools/cli/server/journal_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <atomic>
#include <cstdio>
#include <cstring>

#include "core/kv/service.hpp"
#include "real/disk/file_table.hpp"
#include "real/os/log.hpp"
#include "sim/engine/world/driver.hpp"
#include "sim/host/base/build_id.hpp"
#include "sim/systems/full/journal/journal.hpp"
#include "sim/systems/full/journal/node_state.hpp"

namespace snowflk::host::cli {
namespace {

namespace journal = sim::journal;

std::vector<std::byte> journal_header_record(const node::Options& options, bool starts_at_boot) {
  std::vector<std::byte> head;
  journal::append_header_record({.build = std::string{build_id()},
                                 .type = kv::service_of(options.type).description(),
                                 .options = options,
                                 .starts_at_boot = starts_at_boot},
                                head);
  return head;
}

/// Whether the file starts with the journal's magic bytes, or is empty or all zeros, as a journal
/// can be after a power loss or log rotation. Fails with an errno value.
std::expected<bool, int> looks_like_journal(int fd) {
  std::vector<std::byte> bytes(64U << 10);
  for (u64 at = 0;; at += bytes.size()) {
    const auto bytes_read = real::pread_fully(fd, bytes, at);
    if (!bytes_read) return std::unexpected{bytes_read.error()};
    const Bytes read = Bytes{bytes}.first(*bytes_read);
    if (at == 0 && as_text(read).starts_with(journal::kJournalMagic)) return true;
    if (as_text(read).find_first_not_of('\0') != std::string_view::npos) return false;
    if (read.size() < bytes.size()) return true;
  }
}

/// Locks the journal against other servers. Succeeds if the file system does not support locks.
real::Result<void> lock_journal(const real::Fd& file, const std::string& path) {
  constexpr Duration kLockTimeout = seconds(1);  // a killed server may still be exiting
  if (real::acquire_flock(file.get(), kLockTimeout) || errno != EWOULDBLOCK) return {};
  return real::fail("another server is writing to the journal " + path);
}

/// Succeeds only if `path` does not exist, or is the journal of a server that has exited.
real::Result<void> check_existing_journal(const std::string& path) {
  const real::Failure not_a_journal{path + " exists already, and is not a journal", true};
  struct stat status{};
  if (::lstat(path.c_str(), &status) != 0 && errno == ENOENT) return {};
  if (status.st_mode != 0 && !S_ISREG(status.st_mode)) return std::unexpected{not_a_journal};
  const real::Fd file{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
  if (!file.open()) return real::fail_errno("open the journal " + path);
  const auto has_journal_format = looks_like_journal(file.get());
  if (!has_journal_format) {
    return real::fail_errno("read the journal " + path, has_journal_format.error());
  }
  if (!*has_journal_format) return std::unexpected{not_a_journal};
  return lock_journal(file, path);
}

/// Creates and locks a file that only this user can read. A leftover is replaced, not reused,
/// because it may have another owner or mode.
real::Result<real::Fd> create_private_journal(const std::string& path) {
  if (const real::Fd leftover{::open(path.c_str(), O_RDWR | O_NOFOLLOW | O_CLOEXEC)};
      leftover.open()) {
    if (auto locked = lock_journal(leftover, path); !locked) return std::unexpected{locked.error()};
    ::unlink(path.c_str());
  }
  real::Fd file{::open(path.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, real::kFileMode)};
  if (!file.open()) return real::fail_errno("create the journal " + path);
  if (auto locked = lock_journal(file, path); !locked) return std::unexpected{locked.error()};
  return file;
}

/// A failed write to a memory map yields no errno, so the message lists the likely causes.
real::Failure unwritable_journal(const std::string& path) {
  return {"cannot write to " + path + ": its disk is full, or has failed"};
}

/// Renames a journal file. A missing source file is not an error.
real::Result<void> rename_journal(const std::string& from, const std::string& to) {
  if (std::rename(from.c_str(), to.c_str()) == 0 || errno == ENOENT) return {};
  return real::fail_errno("rename " + from + " to " + to);
}

/// Rotates the journals of earlier starts to numbered names, freeing `path`.
real::Result<void> rotate_old_journals(const std::string& path) {
  if (::access(path.c_str(), F_OK) != 0) return {};
  for (const auto& [from, to] : {std::pair{".2", ".3"}, {".1", ".2"}, {"", ".1"}}) {
    if (auto moved = rename_journal(path + from, path + to); !moved) return moved;
  }
  return rename_journal(path + ".old", path + ".1.old");
}

}  // namespace

JournalFile::JournalFile(std::string path, u64 bytes, const node::Options& options)
    : path_(std::move(path)),
      target_bytes_(bytes),
      first_header_record_(journal_header_record(options, true)),
      header_record_(journal_header_record(options, false)) {}

JournalFile::~JournalFile() { close(); }

real::Result<void> JournalFile::open() {
  if (auto check_result = check_existing_journal(path_); !check_result) return check_result;
  if (auto created = create_file(first_header_record_.size()); !created) return created;
  append_record(first_header_record_);
  return {};
}

real::Result<void> JournalFile::create_file(u64 first) {
  auto file = create_private_journal(path_ + ".new");
  if (!file) return std::unexpected{file.error()};
  file_ = std::move(*file);
  is_renamed_ = false;
  const u64 size = std::max(target_bytes_, first * 2 + target_bytes_ / 2);
  const int fallocate_error = ::posix_fallocate(file_.get(), 0, static_cast<off_t>(size));
  if (fallocate_error != 0) {
    return real::fail_errno("reserve space for the journal " + path_, fallocate_error);
  }
  map_ = GuardedMap::make(file_.get(), size);
  if (!map_) return real::fail_errno("map the journal " + path_);
  effects_digest_ = {};
  std::memcpy(map_->bytes().data(), journal::kJournalMagic.data(), journal::kJournalMagic.size());
  used_bytes_ = journal::kJournalMagic.size();
  // Start writeback of the magic bytes now, so that the file is recognized after a power loss.
  ::sync_file_range(file_.get(), 0, static_cast<off_t>(used_bytes_), SYNC_FILE_RANGE_WRITE);
  return {};
}

real::Result<void> JournalFile::rename_into_place() {
  if (auto rename_result = rename_journal(path_ + ".new", path_); !rename_result) {
    return rename_result;
  }
  is_renamed_ = true;
  return {};
}

/// Rotates the journal. The new file is renamed only after it holds the checkpoint.
real::Result<void> JournalFile::rotate(const node::Node& node) {
  std::vector<std::byte> state;
  journal::save(node, state);
  if (state.size() > UINT32_MAX / 2) {
    return real::fail("the node's state is too large for a journal");
  }
  const bool truncated = was_truncated();
  if (truncated) {
    real::log(real::LogLevel::warn, "the journal {} was truncated: starting a new one", path_);
  }
  close();
  if (auto created = create_file(header_record_.size() + state.size()); !created) return created;
  append_record(header_record_);
  append_record(state);
  if (GuardedMap::is_detached_from_file()) {
    return std::unexpected{unwritable_journal(path_ + ".new")};
  }
  if (!truncated) {
    if (auto archive_result = rename_journal(path_, path_ + ".old"); !archive_result) {
      return archive_result;
    }
  }
  return rename_into_place();
}

bool JournalFile::fits(u64 payload) const {
  return used_bytes_ + journal::kJournalRecordHeaderBytes + payload <= map_->bytes().size();
}

bool JournalFile::was_truncated() const {
  return ::lseek(file_.get(), 0, SEEK_END) < static_cast<off_t>(map_->bytes().size());
}

/// Appends a record. Its size is written last, so a reader never sees a partial record.
void JournalFile::append_record(Bytes payload) {
  std::byte* const at = map_->bytes().data() + used_bytes_;
  const auto size = static_cast<u32>(payload.size());
  const u32 check = journal::record_checksum(payload);
  std::memcpy(at + journal::kJournalRecordHeaderBytes, payload.data(), payload.size());
  std::memcpy(at + sizeof size, &check, sizeof check);
  std::atomic_signal_fence(std::memory_order_release);
  std::memcpy(at, &size, sizeof size);
  used_bytes_ += journal::kJournalRecordHeaderBytes + payload.size();
}

void JournalFile::close() {
  if (!file_.open()) return;
  const bool should_truncate = is_renamed_ && !was_truncated();
  map_.reset();
  if (!is_renamed_) ::unlink((path_ + ".new").c_str());
  // The unused rest of the file is zeros, so a failed truncation does no harm.
  if (should_truncate) {
    static_cast<void>(::ftruncate(file_.get(), static_cast<off_t>(used_bytes_)) == 0);
  }
  file_.reset();
}

void JournalFile::stop_recording(std::string_view reason) {
  real::log(real::LogLevel::warn, "journal recording stopped: {}", reason);
  close();
}

void JournalFile::before(const node::Node& node, const node::Now& now, const node::Input& input) {
  if (!map_) return;
  const bool in_recovery = node.is_recovering();
  if (is_paused_ && in_recovery) return;
  const bool lost = GuardedMap::is_detached_from_file();
  if (lost && !was_truncated()) return stop_recording(unwritable_journal(path_).text);
  record_.clear();
  journal::append_input_record(journal::short_digest(effects_digest_), now, input, record_);
  if (is_paused_ || lost || !fits(record_.size())) {
    is_paused_ = in_recovery;
    if (is_paused_) return;
    if (const auto created = rotate(node); !created) return stop_recording(created.error().text);
    record_.clear();
    journal::append_input_record(journal::short_digest(effects_digest_), now, input, record_);
    if (!fits(record_.size())) {
      return stop_recording(
          fmt::format("an input of {} bytes is too large for the journal", record_.size()));
    }
  }
  append_record(record_);
}

void JournalFile::after_step(const node::Node& node, const node::Effects& effects) {
  if (!map_) return;
  sim::add_effects(effects_digest_, effects);
  if (is_renamed_) return;
  if (node.phase() == node::Phase::booting || node.phase() == node::Phase::stopped) return;
  auto rename_result = rotate_old_journals(path_);
  if (rename_result) rename_result = rename_into_place();
  if (!rename_result) stop_recording(rename_result.error().text);
}

}  // namespace snowflk::host::cli
