// Receives every part of a state from the walk (sim/state/walk.hpp). Makes a digest of them, a list
// with the name of each part, or the sums of their sizes.
//
// One class does all three, so that the walk is compiled once.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/hash.hpp"
#include "sim/disk/page_bytes.hpp"

namespace snowflk::sim::state {

template <class T>
concept Number = std::is_arithmetic_v<T> || std::is_enum_v<T> || Scalar<T>;

struct Size {
  u64 numbers = 0;  // bytes of numbers, also of those in tables and queues
  u64 buffers = 0;  // bytes of texts and of other buffers
};
/// By the path of a part, such as "store.writer.batch". A path has at most five names, and
/// ends at the first container.
using Sizes = std::map<std::string, Size>;

class Visitor {
 public:
  /// Makes a digest.
  Visitor() = default;
  /// Appends one line for each part to `list`, which is borrowed.
  explicit Visitor(std::string& list) : list_(&list) {}
  /// Adds to `sizes`, which is borrowed.
  explicit Visitor(Sizes& sizes) : sizes_(&sizes) {}

  template <Number T>
  void value(const T& number) {
    if constexpr (Scalar<T>) {
      value(number.value);
    } else if (sizes_ != nullptr) {
      measured_.numbers += sizeof(T);
    } else if (list_ == nullptr) {
      digest_.add(static_cast<u64>(number));
    } else if constexpr (NamedEnum<T>) {
      add_line(name_of(number));
    } else if constexpr (std::is_same_v<T, bool>) {
      add_line(number ? "true" : "false");
    } else if constexpr (std::is_signed_v<T>) {
      add_line(static_cast<i64>(number));
    } else {
      add_line(static_cast<u64>(number));
    }
  }
  void bytes(Bytes bytes);
  /// A page of a disk.
  void page(const PageBytes& page);

  /// What follows, up to leave(), is in the member `name`.
  void enter(std::string_view name) {
    if (list_ != nullptr) enter_member(name);
    if (sizes_ != nullptr) enter_measured(name);
  }
  /// What follows, up to leave(), is in the element `place`.
  void enter(std::size_t place) {
    if (list_ != nullptr) enter_element(place);
    if (sizes_ != nullptr) unnamed_ += 1;
  }
  void leave() {
    if (list_ != nullptr) leave_part();
    if (sizes_ != nullptr) leave_measured();
  }

  [[nodiscard]] bool measures() const { return sizes_ != nullptr; }
  [[nodiscard]] Digest digest() const { return digest_.finished(); }

 private:
  void add_line(std::string_view text);
  void add_line(u64 number);
  void add_line(i64 number);
  void enter_member(std::string_view name);
  void enter_element(std::size_t place);
  void leave_part();
  void enter_measured(std::string_view name);
  void leave_measured();
  void add_measured();

  Digest digest_;
  PageBytes last_page_;
  std::optional<u64> last_page_hash_;

  std::string* list_ = nullptr;
  std::string path_;                  // "n2.node.raft.commit_index"
  std::vector<std::size_t> lengths_;  // of the path, before each of its names was added
  bool in_host_ = false;

  Sizes* sizes_ = nullptr;
  Size measured_;    // what the present path has, and is not in sizes_ yet
  u64 unnamed_ = 0;  // how many levels below the present path the walk is
};

}  // namespace snowflk::sim::state
