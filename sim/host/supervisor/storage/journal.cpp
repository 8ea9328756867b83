#include "sim/host/supervisor/storage/journal.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace snowflk::supervisor {

void apply_change(const NameChange& change, Entries& entries) {
  if (change.inode || change.directory->outside_entries.contains(change.name)) {
    entries[change.name] = change.inode;
  } else {
    entries.erase(change.name);
  }
}

void Journal::add_names(std::string text, std::vector<NameChange> changes) {
  records_.push_back({.text = std::move(text), .names = std::move(changes)});
}

void Journal::add_resize(const InodePtr& file, u64 size, bool is_shrinking) {
  records_.push_back(
      {.text = fmt::format("the {} of {} to {} bytes", is_shrinking ? "truncation" : "extension",
                           short_path(file->path()), size),
       .resized = file,
       .size = size,
       .is_shrinking = is_shrinking});
}

void Journal::commit(const Record& record) {
  for (const NameChange& change : record.names) {
    apply_change(change, change.directory->durable_entries);
  }
  if (record.resized) record.resized->data->commit_size(record.size, record.is_shrinking);
}

void Journal::commit_all() {
  for (const Record& record : std::exchange(records_, {})) commit(record);
}

void Journal::write_back(const InodePtr& file) {
  if (!file->data) return;
  std::erase_if(records_, [&](const Record& record) {
    if (record.resized == file) commit(record);
    return record.resized == file;
  });
  file->data->sync();
}

void Journal::sync(const InodePtr& inode) {
  if (!is_strict_) commit_all();
  write_back(inode);
  if (!inode->is_directory()) return;
  for (Record& record : records_) {
    if (std::ranges::count(record.names, inode, &NameChange::directory) != 0) {
      record.is_durable = true;
    }
  }
  for (; !records_.empty() && records_.front().is_durable; records_.pop_front()) {
    commit(records_.front());
  }
}

std::vector<std::string> Journal::cut_power(Survival& survival,
                                            std::vector<InodePtr>& untruncated) {
  const bool keeps_all = survival.keeps();
  const u64 prefix = keeps_all || survival.percent == 0 ? (keeps_all ? records_.size() : 0)
                                                        : survival.prng.below(records_.size() + 1);
  std::vector<std::string> lost;
  for (u64 at = 0; const Record& record : std::exchange(records_, {})) {
    if (is_strict_ ? record.is_durable || survival.keeps() : at++ < prefix) {
      commit(record);
      continue;
    }
    lost.push_back(record.text);
    if (record.is_shrinking) untruncated.push_back(record.resized);
  }
  return lost;
}

}  // namespace snowflk::supervisor
