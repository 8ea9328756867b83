#include "tools/journal_file.hpp"

#include <fcntl.h>
#include <sys/mman.h>

#include <algorithm>
#include <atomic>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "core/kv/service.hpp"
#include "real/log.hpp"
#include "sim/effects_digest.hpp"
#include "sim/journal/journal.hpp"
#include "sim/journal/node_state.hpp"
#include "tools/build_id.hpp"

namespace snowflk::tools {
namespace {

namespace journal = sim::journal;

std::vector<std::byte> head_of(const node::Options& options, bool begins_anew) {
  std::vector<std::byte> head;
  journal::append_head({.build = std::string{build_id()},
                        .type = kv::served().description(),
                        .options = options,
                        .begins_anew = begins_anew},
                       head);
  return head;
}

/// Makes room for a new journal at `path`: those of earlier starts get numbers.
std::expected<void, real::Failure> keep_earlier(const std::string& path) {
  std::error_code error;
  const auto there = std::filesystem::symlink_status(path, error);
  if (!std::filesystem::exists(there)) return {};
  std::string mark(journal::kMark.size(), '\0');
  std::ifstream in{path, std::ios::binary};
  in.read(mark.data(), static_cast<std::streamsize>(mark.size()));
  if (!std::filesystem::is_regular_file(there) || mark != journal::kMark) {
    return std::unexpected{real::Failure{path + " is there already, and is no journal", true}};
  }
  const auto move = [&](const std::string& from, const std::string& to) {
    std::filesystem::rename(path + from, path + to, error);  // if there is one
  };
  move(".2", ".3");
  move(".1", ".2");
  move("", ".1");
  move(".old", ".1.old");
  return {};
}

}  // namespace

real::Result<std::unique_ptr<JournalFile>> JournalFile::create(const std::string& path, u64 bytes,
                                                               const node::Options& options) {
  std::unique_ptr<JournalFile> made{new JournalFile{path, bytes}};
  if (auto kept = keep_earlier(path); !kept) return std::unexpected{kept.error()};
  const std::vector<std::byte> first = head_of(options, true);
  made->head_ = head_of(options, false);
  if (auto begun = made->begin(first.size()); !begun) return std::unexpected{begun.error()};
  made->put(first);
  return made;
}

JournalFile::~JournalFile() { close(); }

/// The new file takes the name only when it is complete, so there is always a journal.
std::expected<void, real::Failure> JournalFile::begin(u64 first) {
  const std::string fresh = path_ + ".new";
  // The journal has what clients wrote, so only the owner may read it.
  real::Fd file{::open(fresh.c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600)};
  if (!file.open()) return std::unexpected{real::system_failure("create the journal " + fresh)};
  const u64 size = std::max(bytes_, first * 2 + bytes_ / 2);
  // Without reserved space, a full disk would end the process at the next write.
  const int reserved = ::posix_fallocate(file.get(), 0, static_cast<off_t>(size));
  if (reserved != 0) {
    ::unlink(fresh.c_str());
    return std::unexpected{
        real::system_failure("reserve space for the journal " + path_, reserved)};
  }
  void* mapped = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, file.get(), 0);
  if (mapped == MAP_FAILED) {
    const real::Failure failure = real::system_failure("map the journal " + path_);
    ::unlink(fresh.c_str());
    return std::unexpected{failure};
  }
  close();
  static_cast<void>(std::rename(path_.c_str(), (path_ + ".old").c_str()));  // if there is one
  if (std::rename(fresh.c_str(), path_.c_str()) != 0) {
    const real::Failure failure = real::system_failure("rename the journal " + fresh);
    ::munmap(mapped, size);
    return std::unexpected{failure};
  }
  file_ = std::move(file);
  mapped_ = static_cast<std::byte*>(mapped);
  size_ = size;
  effects_ = {};
  std::memcpy(mapped_, journal::kMark.data(), journal::kMark.size());
  used_ = journal::kMark.size();
  return {};
}

void JournalFile::begin_next(const node::Node& node) {
  std::vector<std::byte> state;
  journal::save(node, state);
  const auto begun =
      state.size() > UINT32_MAX / 2
          ? std::unexpected{real::Failure{"the node's state is too large for a journal"}}
          : begin(head_.size() + state.size());
  if (!begun) {
    real::log(real::LogLevel::warn, "the journal ends: {}", begun.error().text);
    return close();
  }
  put(head_);
  put(state);
}

bool JournalFile::fits(u64 payload) const {
  return used_ + journal::kRecordHeadBytes + payload <= size_;
}

/// The size comes last: a reader stops at a record without one.
void JournalFile::put(Bytes payload) {
  std::byte* const at = mapped_ + used_;
  const auto size = static_cast<u32>(payload.size());
  const u32 check = journal::check_of(payload);
  std::memcpy(at + journal::kRecordHeadBytes, payload.data(), payload.size());
  std::memcpy(at + sizeof size, &check, sizeof check);
  std::atomic_signal_fence(std::memory_order_release);
  std::memcpy(at, &size, sizeof size);
  used_ += journal::kRecordHeadBytes + payload.size();
}

void JournalFile::close() {
  if (mapped_ == nullptr) return;
  ::munmap(mapped_, size_);
  mapped_ = nullptr;
  // What is left over is zeros. If it stays, the file is only longer.
  static_cast<void>(::ftruncate(file_.get(), static_cast<off_t>(used_)) == 0);
  file_.reset();
}

void JournalFile::before(const node::Node& node, const node::Now& now, const node::Input& input) {
  if (mapped_ == nullptr) return;
  const bool recovers = node.is_recovering();
  if (waits_ && recovers) return;
  record_.clear();
  journal::append_step(journal::short_digest(effects_), now, input, record_);
  if (waits_ || !fits(record_.size())) {
    waits_ = recovers;
    if (waits_) return;
    begin_next(node);
    if (mapped_ == nullptr) return;
    record_.clear();
    journal::append_step(journal::short_digest(effects_), now, input, record_);
    if (!fits(record_.size())) {
      real::log(real::LogLevel::warn, "the journal ends: an input of {} bytes is too large for it",
                record_.size());
      return close();
    }
  }
  put(record_);
}

void JournalFile::after(const node::Effects& effects) {
  if (mapped_ != nullptr) sim::add_effects(effects_, effects);
}

}  // namespace snowflk::tools
