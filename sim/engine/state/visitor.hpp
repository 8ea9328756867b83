// The visitor for the state traversal in sim/engine/state/walk.hpp. Depending on its constructor,
// it computes a digest, dumps every field by name, or sums memory usage per field.
//
// One class does all three so that the traversal templates are instantiated only once.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/hash.hpp"
#include "sim/engine/disk/page_bytes.hpp"

namespace snowflk::sim::state {

template <class T>
concept Number = std::is_arithmetic_v<T> || std::is_enum_v<T> || Scalar<T>;

struct Size {
  u64 numbers = 0;  // bytes in scalars, including those inside containers
  u64 buffers = 0;  // bytes in strings and byte buffers
};
/// Memory usage by member path, such as "store.writer.batch". A path has at most five components
/// and stops at the first container.
using Sizes = std::map<std::string, Size>;

class Visitor {
 public:
  /// Computes a digest.
  Visitor() = default;
  /// Appends one "path = value" line per field to `dump_text`, which must outlive the visitor.
  explicit Visitor(std::string& dump_text) : dump_(&dump_text) {}
  /// Adds memory usage to `sizes`, which must outlive the visitor.
  explicit Visitor(Sizes& sizes) : sizes_(&sizes) {}

  template <Number T>
  void value(const T& number) {
    if constexpr (Scalar<T>) {
      value(number.value);
    } else if (sizes_ != nullptr) {
      measured_.numbers += sizeof(T);
    } else if (dump_ == nullptr) {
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
  /// Visits a page of a simulated disk.
  void page(const PageBytes& page);

  /// Descends into the member `name`, until the matching leave().
  void enter(std::string_view name) {
    if (dump_ != nullptr) enter_member(name);
    if (sizes_ != nullptr) enter_measured(name);
  }
  /// Descends into the container element at index `index`, until the matching leave().
  void enter(std::size_t index) {
    if (dump_ != nullptr) enter_element(index);
    if (sizes_ != nullptr) depth_below_path_ += 1;
  }
  void leave() {
    if (dump_ != nullptr) pop_path();
    if (sizes_ != nullptr) leave_measured();
  }

  [[nodiscard]] bool is_measuring() const { return sizes_ != nullptr; }
  [[nodiscard]] Digest digest() const { return digest_.finished(); }

 private:
  void add_line(std::string_view text);
  void add_line(u64 number);
  void add_line(i64 number);
  void enter_member(std::string_view name);
  void enter_element(std::size_t index);
  void pop_path();
  void enter_measured(std::string_view name);
  void leave_measured();
  void flush_measured_size();

  Digest digest_;
  PageBytes last_page_;
  std::optional<u64> last_page_hash_;

  std::string* dump_ = nullptr;
  std::string path_;                       // "n2.node.raft.commit_index"
  std::vector<std::size_t> path_lengths_;  // length of `path_` before each component was added
  bool in_host_ = false;

  Sizes* sizes_ = nullptr;
  Size measured_;             // size of the current path, not yet added to `sizes_`
  u64 depth_below_path_ = 0;  // depth of the traversal below the current path
};

}  // namespace snowflk::sim::state
