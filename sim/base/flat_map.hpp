// A map in a sorted vector. It suits the simulator's small maps, which are read at each event, are
// copied often, and mostly grow at the end. Adding or erasing a key invalidates all references.
#pragma once

#include <algorithm>
#include <utility>
#include <vector>

#include "core/base/assert.hpp"

namespace snowflk::sim {

template <class Key, class T>
class FlatMap {
 public:
  using mapped_type = T;
  using value_type = std::pair<Key, T>;
  using Entries = std::vector<value_type>;

  [[nodiscard]] auto begin() { return entries_.begin(); }
  [[nodiscard]] auto end() { return entries_.end(); }
  [[nodiscard]] auto begin() const { return entries_.begin(); }
  [[nodiscard]] auto end() const { return entries_.end(); }
  [[nodiscard]] auto rbegin() const { return entries_.rbegin(); }
  [[nodiscard]] auto rend() const { return entries_.rend(); }
  [[nodiscard]] std::size_t size() const { return entries_.size(); }
  [[nodiscard]] bool empty() const { return entries_.empty(); }

  [[nodiscard]] auto find(const Key& key) { return begin() + index_of(key); }
  [[nodiscard]] auto find(const Key& key) const { return begin() + index_of(key); }
  [[nodiscard]] bool contains(const Key& key) const { return find(key) != end(); }
  /// REQUIRES: contains(key).
  [[nodiscard]] const T& at(const Key& key) const {
    const auto entry = find(key);
    SNOWFLK_ASSERT(entry != end());
    return entry->second;
  }
  [[nodiscard]] T& at(const Key& key) { return const_cast<T&>(std::as_const(*this).at(key)); }

  /// Returns an iterator to the entry for `key`, and whether it was inserted.
  std::pair<typename Entries::iterator, bool> try_emplace(const Key& key, T value) {
    const auto entry = begin() + lower_bound_index(key);
    if (entry != end() && entry->first == key) return {entry, false};
    return {entries_.emplace(entry, key, std::move(value)), true};
  }
  T& operator[](const Key& key) { return try_emplace(key, T{}).first->second; }
  void erase(typename Entries::const_iterator entry) { entries_.erase(entry); }
  void erase(const Key& key) {
    if (const auto entry = find(key); entry != end()) erase(entry);
  }
  void clear() { entries_.clear(); }

 private:
  [[nodiscard]] std::ptrdiff_t lower_bound_index(const Key& key) const {
    return std::partition_point(begin(), end(),
                                [&](const auto& entry) { return entry.first < key; }) -
           begin();
  }
  [[nodiscard]] std::ptrdiff_t index_of(const Key& key) const {
    const auto entry = begin() + lower_bound_index(key);
    return (entry != end() && entry->first == key ? entry : end()) - begin();
  }

  Entries entries_;
};

}  // namespace snowflk::sim
