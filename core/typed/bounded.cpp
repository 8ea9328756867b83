#include "core/typed/bounded.hpp"

#include <algorithm>
#include <tuple>

#include "core/typed/description.hpp"
#include "snowflk/codec.hpp"

namespace snowflk::typed {
namespace {

/// At least `max_bytes_` / `kMeasureIntervalDivisor` bytes of commands are applied between two
/// measurements.
constexpr u64 kMeasureIntervalDivisor = 256;
constexpr u64 kCommandOverheadBytes = 64;  // charged per command, in addition to its fields
constexpr i64 kRejectionCacheMs = 1000;

/// Discards the reply of a dry run.
class DiscardedAnswer final : public Answer {
 public:
  void done() override {}
  void nothing() override {}
  void number(std::int64_t) override {}
  void text(std::string_view) override {}
  void list(std::size_t) override {}
  void error(std::string_view) override {}
};

}  // namespace

BoundedState::BoundedState(const AnyType& type) : type_(&type), state_(type.make()) {}

BoundedState::BoundedState(const BoundedState& other)
    : type_(other.type_),
      state_(other.state_->clone()),
      max_bytes_(other.max_bytes_),
      saves_full_state_(other.saves_full_state_),
      measured_bytes_(other.measured_bytes_),
      bytes_since_measured_(other.bytes_since_measured_),
      rejections_(other.rejections_) {}

/// Older snapshots lack the size counters, so replicas may disagree on them. All replicas measure
/// the state at the version entry, which brings the counters back in sync.
void BoundedState::on_protocol_version_activated(u16 version) {
  if (saves_full_state_ || version < machine::kFullStateMinVersion) return;
  saves_full_state_ = true;
  measure_size();
}

void BoundedState::replace(const AnyType& type, std::unique_ptr<AnyMachine> state) {
  type_ = &type;
  state_ = std::move(state);
  rejections_.clear();
  measure_size();
}

void BoundedState::measure_size() {
  dry_run_state_.reset();
  measured_bytes_ = state_->records() == nullptr ? state_->saved_size() : 0;
  bytes_since_measured_ = 0;
}

bool BoundedState::apply(std::size_t command, std::string_view fields, const Context& context,
                         Answer& answer) {
  if (measured_bytes_ > max_bytes_) return apply_over_limit(command, fields, context, answer);
  if (!state_->apply(command, fields, context, answer)) return false;
  bytes_since_measured_ += kCommandOverheadBytes + fields.size();
  if (bytes_since_measured_ >=
      std::max(max_bytes_ / kMeasureIntervalDivisor, measured_bytes_ / 4)) {
    measure_size();
  }
  return true;
}

bool BoundedState::apply_over_limit(std::size_t command, std::string_view fields,
                                    const Context& context, Answer& answer) {
  const i64 now = context.time.time_since_epoch().count();
  if (command < rejections_.size()) {
    const auto [size, until] = rejections_[command];
    if (now < until && fields.size() >= size) return reject_over_limit(answer);
  }
  if (dry_run_state_ == nullptr) dry_run_state_ = state_->clone();
  DiscardedAnswer discarded;
  if (!dry_run_state_->apply(command, fields, context, discarded)) return false;
  const u64 new_bytes = dry_run_state_->saved_size();
  if (new_bytes > measured_bytes_) {
    dry_run_state_.reset();
    if (saves_full_state_) {
      rejections_.resize(std::max(rejections_.size(), command + 1), {0, INT64_MIN});
      rejections_[command] = {fields.size(),
                              std::min(now, INT64_MAX - kRejectionCacheMs) + kRejectionCacheMs};
    }
    return reject_over_limit(answer);
  }
  measured_bytes_ = new_bytes;
  if (measured_bytes_ <= max_bytes_) {
    dry_run_state_.reset();
    rejections_.clear();
  }
  return state_->apply(command, fields, context, answer);
}

bool BoundedState::reject_over_limit(Answer& answer) const {
  answer.error("OOM the state of " + std::string{type_->name()} + " has " +
               std::to_string(measured_bytes_) + " bytes, and may have " +
               std::to_string(max_bytes_) + ": only commands that add nothing are done");
  return true;
}

void BoundedState::save(std::string& out) const {
  Encoder encoder{out};
  encoder.add(std::string{type_->shape()});
  encoder.add(std::tie(saves_full_state_, measured_bytes_, bytes_since_measured_, rejections_));
  state_->save_by_name(out);
}

machine::LoadResult BoundedState::load(std::string_view saved) {
  Decoder decoder{saved};
  std::string shape;
  std::tuple<bool, u64, u64, std::vector<CachedRejection>> counters;
  decoder.take(shape);
  decoder.take(counters);
  if (decoder.ok()) {
    if (auto mismatch = schema_mismatch(*type_, shape)) {
      return std::unexpected{*std::move(mismatch)};
    }
  }
  if (!decoder.ok() || !state_->load_by_name(decoder.rest())) {
    return std::unexpected{"the saved state cannot be decoded as " + std::string{type_->name()}};
  }
  dry_run_state_.reset();
  std::tie(saves_full_state_, measured_bytes_, bytes_since_measured_, rejections_) =
      std::move(counters);
  return {};
}

machine::LoadResult BoundedState::load_from_positional_format(std::string_view saved) {
  dry_run_state_.reset();
  if (state_->load(saved)) return {};
  std::string names;
  for (const FieldShape& field : type_->fields()) {
    names.append(names.empty() ? "" : ", ").append(field.name);
  }
  return std::unexpected{"the saved state predates snowflk 0.2 and has no field names, and its " +
                         std::string{type_->name()} + " does not match this program's fields (" +
                         names + "). Upgrade snowflk first, and change fields later"};
}

}  // namespace snowflk::typed
