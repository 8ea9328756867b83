#include "sim/checkers/history/linear_zones.hpp"

#include <algorithm>
#include <tuple>

namespace snowflk::sim {
namespace {

/// A plain set or get of a key.
struct RegisterAccess {
  u32 key_index = 0;
  ValueId value = kAbsent;
  u32 operation = 0;
};

/// The time before all events, when no key has a value.
constexpr i64 kBeforeAllEvents = -1;
constexpr i64 kAfterAllEvents = INT64_MAX;

/// A value's zone: the interval in which the history shows that a key held that value.
struct Zone {
  std::size_t begin = 0;  // [begin, end) is the value's range in `accesses_`
  std::size_t end = 0;
  u32 first_returned_op = 0;  // index of the operation that returned first
  u32 last_invoked_op = 0;
  i64 first_return = kAfterAllEvents;
  i64 last_invocation = kBeforeAllEvents;
  u32 writers = 0;
  u32 writer = 0;  // index of a writing operation, if `writers` > 0

  /// A forward zone: the key held the value at least from `low()` to `high()`. Otherwise it held
  /// the value at some time between them.
  [[nodiscard]] bool is_forward() const { return first_return < last_invocation; }
  [[nodiscard]] i64 low() const { return std::min(first_return, last_invocation); }
  [[nodiscard]] i64 high() const { return std::max(first_return, last_invocation); }
};

class ZoneFinder {
 public:
  explicit ZoneFinder(const LinearProblem& problem) : problem_(problem) {}

  std::vector<OperationId> find() {
    collect_accesses();
    for (std::size_t begin = 0; begin < accesses_.size();) {
      std::size_t end = begin;
      while (end < accesses_.size() && accesses_[end].key_index == accesses_[begin].key_index) {
        end += 1;
      }
      auto found = find_in_key(begin, end);
      if (!found.empty()) return found;
      begin = end;
    }
    return {};
  }

 private:
  const LinearOperation& operation(u32 op_index) const { return problem_.operations[op_index]; }
  i64 invoked(u32 op_index) const { return static_cast<i64>(operation(op_index).invoked); }
  i64 returned(u32 op_index) const {
    const LinearOperation& op = operation(op_index);
    return op.participation == Participation::required ? static_cast<i64>(op.returned)
                                                       : kAfterAllEvents;
  }

  void collect_accesses() {
    // True for keys that a command other than a plain SET may write.
    std::vector<bool> has_other_writers(problem_.key_count, false);
    for (u32 op_index = 0; op_index < problem_.operations.size(); ++op_index) {
      const LinearOperation& op = operation(op_index);
      if (op.participation == Participation::excluded) continue;
      if (op.is_plain_set || op.is_plain_get) {
        accesses_.push_back(
            {.key_index = problem_.key_index(op, 0), .value = op.value, .operation = op_index});
      } else if (!op.never_writes) {
        for (std::size_t key = 0; key < op.command.key_count(); ++key) {
          has_other_writers[problem_.key_index(op, key)] = true;
        }
      }
    }
    std::erase_if(accesses_, [&](const RegisterAccess& register_access) {
      return has_other_writers[register_access.key_index];
    });
    std::ranges::sort(accesses_, [](const RegisterAccess& a, const RegisterAccess& b) {
      return std::tie(a.key_index, a.value, a.operation) <
             std::tie(b.key_index, b.value, b.operation);
    });
  }

  Zone zone_of(std::size_t begin, std::size_t end) const {
    Zone zone{.begin = begin, .end = end};
    for (std::size_t at = begin; at < end; ++at) {
      const u32 op_index = accesses_[at].operation;
      if (operation(op_index).is_plain_set) {
        zone.writers += 1;
        zone.writer = op_index;
      }
      if (returned(op_index) < zone.first_return) {
        zone.first_return = returned(op_index);
        zone.first_returned_op = op_index;
      }
      if (invoked(op_index) > zone.last_invocation) {
        zone.last_invocation = invoked(op_index);
        zone.last_invoked_op = op_index;
      }
    }
    // A key has no value until it is written, as if "no value" had been written before all events.
    if (accesses_[begin].value == kAbsent) zone.first_return = kBeforeAllEvents;
    return zone;
  }

  /// Looks for a conflict among the accesses [begin, end), which all belong to one key.
  std::vector<OperationId> find_in_key(std::size_t begin, std::size_t end) {
    forward_zones_.clear();
    backward_zones_.clear();
    for (std::size_t first = begin; first < end;) {
      std::size_t last = first;
      while (last < end && accesses_[last].value == accesses_[first].value) last += 1;
      const Zone zone = zone_of(first, last);
      const bool is_written = zone.writers > 0 || accesses_[first].value == kAbsent;
      if (!is_written) return ids({zone.first_returned_op});
      // If nobody read a value, it may never have been written. If it was written twice, the key
      // may have held it more than once.
      const bool has_single_zone = zone.writers <= 1 && zone.first_return != kAfterAllEvents;
      const bool read_before_write = zone.writers == 1 && invoked(zone.writer) > zone.first_return;
      if (read_before_write) return ids({zone.first_returned_op, zone.writer});
      if (has_single_zone) (zone.is_forward() ? forward_zones_ : backward_zones_).push_back(zone);
      first = last;
    }
    return conflicting_pair();
  }

  std::vector<OperationId> conflicting_pair() {
    std::ranges::sort(forward_zones_, {}, &Zone::low);
    const Zone* latest_ending_zone = nullptr;
    for (const Zone& zone : forward_zones_) {
      if (latest_ending_zone != nullptr && zone.low() < latest_ending_zone->high()) {
        return conflict_operations(*latest_ending_zone, zone);
      }
      if (latest_ending_zone == nullptr || zone.high() > latest_ending_zone->high()) {
        latest_ending_zone = &zone;
      }
    }
    for (const Zone& zone : backward_zones_) {
      const auto after = std::ranges::upper_bound(forward_zones_, zone.low(), {}, &Zone::low);
      if (after == forward_zones_.begin()) continue;
      const Zone& enclosing = *std::prev(after);
      if (enclosing.low() < zone.low() && zone.high() < enclosing.high()) {
        return conflict_operations(enclosing, zone);
      }
    }
    return {};
  }

  /// Picks the operations to report for two conflicting zones: the two that bound one zone plus an
  /// operation on the other value inside it, or else the bounds of both zones.
  std::vector<OperationId> conflict_operations(const Zone& a, const Zone& b) const {
    for (const auto& [enclosing, other] : {std::pair{&a, &b}, std::pair{&b, &a}}) {
      if (!enclosing->is_forward()) continue;
      for (std::size_t at = other->begin; at < other->end; ++at) {
        const u32 inner_op = accesses_[at].operation;
        const bool is_inside_zone =
            enclosing->low() < invoked(inner_op) && returned(inner_op) < enclosing->high();
        if (is_inside_zone) return ids(with_boundary_ops(*enclosing, {inner_op}));
      }
    }
    return ids(with_boundary_ops(a, with_boundary_ops(b, {})));
  }

  static std::vector<u32> with_boundary_ops(const Zone& zone, std::vector<u32> op_indexes) {
    op_indexes.push_back(zone.last_invoked_op);
    if (zone.first_return != kBeforeAllEvents) op_indexes.push_back(zone.first_returned_op);
    return op_indexes;
  }

  std::vector<OperationId> ids(std::vector<u32> op_indexes) const {
    std::ranges::sort(op_indexes);
    op_indexes.erase(std::ranges::unique(op_indexes).begin(), op_indexes.end());
    std::vector<OperationId> ids;
    for (const u32 op_index : op_indexes) ids.push_back(operation(op_index).id);
    return ids;
  }

  const LinearProblem& problem_;
  std::vector<RegisterAccess> accesses_;
  std::vector<Zone> forward_zones_;
  std::vector<Zone> backward_zones_;
};

}  // namespace

std::vector<OperationId> conflicting_zones(const LinearProblem& problem) {
  const auto may_write_all_keys = [](const LinearOperation& it) {
    return it.command.has(Command::kTouchesAllKeys) && !it.never_writes;
  };
  // A flush writes every key, so none is a plain register.
  if (std::ranges::any_of(problem.operations, may_write_all_keys)) return {};
  return ZoneFinder{problem}.find();
}

}  // namespace snowflk::sim
