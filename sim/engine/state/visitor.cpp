#include "sim/engine/state/visitor.hpp"

#include <utility>

#include <fmt/format.h>

namespace snowflk::sim::state {
namespace {

constexpr u64 kHashKey = 0x7374617465;  // ASCII "state"
/// The elements of this member are printed as n1, n2, ...
constexpr std::string_view kHostsMemberName = "hosts";

}  // namespace

void Visitor::bytes(Bytes bytes) {
  measured_.buffers += bytes.size();
  if (sizes_ != nullptr) return;
  const u64 hash = hash64(bytes, kHashKey);
  if (dump_ == nullptr) {
    digest_.add(bytes.size());
    digest_.add(hash);
  } else {
    add_line(fmt::format("{} bytes, hash {:016x}", bytes.size(), hash));
  }
}

void Visitor::page(const PageBytes& page) {
  // The cached and the durable version of a page are often shared, so hash it only once.
  if (!last_page_hash_ || !page.shares_buffer_with(last_page_)) {
    last_page_ = page;
    last_page_hash_ = page.hash(kHashKey);
  }
  if (dump_ == nullptr) {
    digest_.add(*last_page_hash_);
  } else {
    add_line(fmt::format("a page, hash {:016x}", *last_page_hash_));
  }
}

void Visitor::add_line(std::string_view text) {
  fmt::format_to(std::back_inserter(*dump_), "{} = {}\n", path_, text);
}
void Visitor::add_line(u64 number) { add_line(fmt::format_int{number}.c_str()); }
void Visitor::add_line(i64 number) { add_line(fmt::format_int{number}.c_str()); }

void Visitor::enter_member(std::string_view name) {
  path_lengths_.push_back(path_.size());
  if (!path_.empty()) path_ += '.';
  path_ += name;
}

void Visitor::enter_element(std::size_t index) {
  path_lengths_.push_back(path_.size());
  if (path_ == kHostsMemberName) {
    path_ = fmt::format("n{}", index + 1);
    in_host_ = true;
  } else {
    path_ += fmt::format("[{}]", index);
  }
}

void Visitor::enter_measured(std::string_view name) {
  constexpr std::size_t kPathComponentsMax = 5;
  if (depth_below_path_ != 0 || path_lengths_.size() == kPathComponentsMax) {
    depth_below_path_ += 1;
    return;
  }
  flush_measured_size();
  enter_member(name);
}

void Visitor::leave_measured() {
  if (depth_below_path_ != 0) {
    depth_below_path_ -= 1;
    return;
  }
  flush_measured_size();
  pop_path();
}

void Visitor::flush_measured_size() {
  // Most members are single scalars, too small to report.
  constexpr u64 kReportedBytesMin = 64;
  const Size size = std::exchange(measured_, {});
  if (size.numbers + size.buffers < kReportedBytesMin) return;
  Size& sum = (*sizes_)[path_];
  sum.numbers += size.numbers;
  sum.buffers += size.buffers;
}

void Visitor::pop_path() {
  if (in_host_ && path_lengths_.size() == 2) {
    path_ = kHostsMemberName;
    in_host_ = false;
  }
  path_.resize(path_lengths_.back());
  path_lengths_.pop_back();
}

}  // namespace snowflk::sim::state
