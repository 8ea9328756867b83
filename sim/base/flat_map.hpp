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
  using Rows = std::vector<value_type>;

  [[nodiscard]] auto begin() { return rows_.begin(); }
  [[nodiscard]] auto end() { return rows_.end(); }
  [[nodiscard]] auto begin() const { return rows_.begin(); }
  [[nodiscard]] auto end() const { return rows_.end(); }
  [[nodiscard]] auto rbegin() const { return rows_.rbegin(); }
  [[nodiscard]] auto rend() const { return rows_.rend(); }
  [[nodiscard]] std::size_t size() const { return rows_.size(); }
  [[nodiscard]] bool empty() const { return rows_.empty(); }

  [[nodiscard]] auto find(const Key& key) { return begin() + index_of(key); }
  [[nodiscard]] auto find(const Key& key) const { return begin() + index_of(key); }
  [[nodiscard]] bool contains(const Key& key) const { return find(key) != end(); }
  /// REQUIRES: contains(key).
  [[nodiscard]] const T& at(const Key& key) const {
    const auto row = find(key);
    SNOWFLK_ASSERT(row != end());
    return row->second;
  }
  [[nodiscard]] T& at(const Key& key) { return const_cast<T&>(std::as_const(*this).at(key)); }

  /// Returns an iterator to the entry for `key`, and whether it was inserted.
  std::pair<typename Rows::iterator, bool> try_emplace(const Key& key, T value) {
    const auto row = begin() + lower_bound_index(key);
    if (row != end() && row->first == key) return {row, false};
    return {rows_.emplace(row, key, std::move(value)), true};
  }
  T& operator[](const Key& key) { return try_emplace(key, T{}).first->second; }
  void erase(typename Rows::const_iterator row) { rows_.erase(row); }
  void erase(const Key& key) {
    if (const auto row = find(key); row != end()) erase(row);
  }
  void clear() { rows_.clear(); }

 private:
  [[nodiscard]] std::ptrdiff_t lower_bound_index(const Key& key) const {
    return std::partition_point(begin(), end(), [&](const auto& row) { return row.first < key; }) -
           begin();
  }
  [[nodiscard]] std::ptrdiff_t index_of(const Key& key) const {
    const auto row = begin() + lower_bound_index(key);
    return (row != end() && row->first == key ? row : end()) - begin();
  }

  Rows rows_;
};

}  // namespace snowflk::sim
