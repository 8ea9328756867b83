// A FIFO queue in a ring buffer. It allocates only when it outgrows its capacity.
#pragma once

#include <utility>
#include <vector>

#include "core/base/assert.hpp"
#include "core/base/types.hpp"

namespace snowflk {

/// Frees `buffer` if it is too large to keep for reuse. Otherwise every queue slot would retain the
/// memory of the largest element it ever held.
inline void release_if_large(std::vector<std::byte>& buffer, std::size_t max_capacity = 16U << 10) {
  if (buffer.capacity() > max_capacity) buffer = std::vector<std::byte>{};
}

/// If T has a release() method, it is called when an element is removed.
template <class T>
class Ring {
 public:
  [[nodiscard]] bool empty() const { return count_ == 0; }
  [[nodiscard]] std::size_t size() const { return count_; }

  /// The element at position `index`, counted from the front. REQUIRES: `index` < size().
  [[nodiscard]] T& operator[](std::size_t index) {
    SNOWFLK_ASSERT(index < count_);
    return slots_[(head_ + index) & (slots_.size() - 1)];
  }
  [[nodiscard]] const T& operator[](std::size_t index) const {
    SNOWFLK_ASSERT(index < count_);
    return slots_[(head_ + index) & (slots_.size() - 1)];
  }
  [[nodiscard]] T& front() { return (*this)[0]; }
  [[nodiscard]] const T& front() const { return (*this)[0]; }
  [[nodiscard]] T& back() { return (*this)[count_ - 1]; }
  [[nodiscard]] const T& back() const { return (*this)[count_ - 1]; }

  void push_back(T value) { extend() = std::move(value); }
  /// Adds an element at the back. The slot may still hold an earlier element: the caller must set
  /// all of it, and can reuse the memory that it owns.
  [[nodiscard]] T& extend() {
    if (count_ == slots_.size()) grow();
    count_ += 1;
    return back();
  }
  /// The slot keeps the element's memory so that extend() can reuse it.
  void pop_front() {
    release(front());
    head_ = (head_ + 1) & (slots_.size() - 1);
    count_ -= 1;
  }
  /// Shifts the elements before `index`, so erasing near the front is cheap.
  void erase(std::size_t index) {
    for (; index > 0; --index) (*this)[index] = std::move((*this)[index - 1]);
    pop_front();
  }
  void clear() {
    for (std::size_t index = 0; index < count_; ++index) release((*this)[index]);
    head_ = 0;
    count_ = 0;
  }

  /// All slots, including unused ones. For memory accounting.
  [[nodiscard]] const std::vector<T>& slots() const { return slots_; }

  /// Drops every element for which `should_remove` holds; the others keep their order.
  template <class Predicate>
  void remove_if(Predicate should_remove) {
    std::size_t kept_count = 0;
    for (std::size_t index = 0; index < count_; ++index) {
      if (should_remove((*this)[index])) continue;
      if (kept_count != index) std::swap((*this)[kept_count], (*this)[index]);
      kept_count += 1;
    }
    for (std::size_t index = kept_count; index < count_; ++index) release((*this)[index]);
    count_ = kept_count;
  }

 private:
  static void release(T& element) {
    if constexpr (requires { element.release(); }) element.release();
  }
  void grow() {
    std::vector<T> new_slots(slots_.empty() ? 8 : slots_.size() * 2);
    for (std::size_t index = 0; index < count_; ++index) {
      new_slots[index] = std::move((*this)[index]);
    }
    slots_ = std::move(new_slots);
    head_ = 0;
  }

  std::vector<T> slots_;  // The vector's size is zero or a power of two.
  std::size_t head_ = 0;
  std::size_t count_ = 0;
};

}  // namespace snowflk
