#include "core/typed/bounded.hpp"

#include <algorithm>
#include <tuple>

#include "core/typed/description.hpp"
#include "snowflk/codec.hpp"

namespace snowflk::typed {
namespace {

/// At least `bound_` / `kMeasuringsMax` bytes of commands are applied between two measurements.
constexpr u64 kMeasuringsMax = 256;
constexpr u64 kLeastCommandBytes = 64;  // charged per command, in addition to its fields
constexpr i64 kRefusalStandsMs = 1000;

/// Discards the reply of a dry run.
class NoAnswer final : public Answer {
 public:
  void done() override {}
  void nothing() override {}
  void number(std::int64_t) override {}
  void text(std::string_view) override {}
  void list(std::size_t) override {}
  void error(std::string_view) override {}
};

}  // namespace

Bounded::Bounded(const AnyType& type) : type_(&type), state_(type.make()) {}

Bounded::Bounded(const Bounded& other)
    : type_(other.type_),
      state_(other.state_->clone()),
      bound_(other.bound_),
      is_whole_(other.is_whole_),
      bytes_(other.bytes_),
      since_(other.since_),
      refusals_(other.refusals_) {}

/// Older snapshots lack the counters, so replicas may disagree on them. Measuring at this entry
/// brings them back in sync.
void Bounded::begin_version(u16 version) {
  if (is_whole_ || version < machine::kWholeStateSince) return;
  is_whole_ = true;
  measure();
}

void Bounded::replace(const AnyType& type, std::unique_ptr<AnyMachine> state) {
  type_ = &type;
  state_ = std::move(state);
  refusals_.clear();
  measure();
}

void Bounded::measure() {
  trial_.reset();
  bytes_ = state_->records() == nullptr ? state_->saved_size() : 0;
  since_ = 0;
}

bool Bounded::apply(std::size_t command, std::string_view fields, const Context& context,
                    Answer& answer) {
  if (bytes_ > bound_) return apply_past_bound(command, fields, context, answer);
  if (!state_->apply(command, fields, context, answer)) return false;
  since_ += kLeastCommandBytes + fields.size();
  if (since_ >= std::max(bound_ / kMeasuringsMax, bytes_ / 4)) measure();
  return true;
}

bool Bounded::apply_past_bound(std::size_t command, std::string_view fields, const Context& context,
                               Answer& answer) {
  const i64 now = context.time.time_since_epoch().count();
  if (command < refusals_.size()) {
    const auto [size, until] = refusals_[command];
    if (now < until && fields.size() >= size) return refuse(answer);
  }
  if (trial_ == nullptr) trial_ = state_->clone();
  NoAnswer unheard;
  if (!trial_->apply(command, fields, context, unheard)) return false;
  const u64 after = trial_->saved_size();
  if (after > bytes_) {
    trial_.reset();
    if (is_whole_) {
      refusals_.resize(std::max(refusals_.size(), command + 1), {0, INT64_MIN});
      refusals_[command] = {fields.size(),
                            std::min(now, INT64_MAX - kRefusalStandsMs) + kRefusalStandsMs};
    }
    return refuse(answer);
  }
  bytes_ = after;
  if (bytes_ <= bound_) {
    trial_.reset();
    refusals_.clear();
  }
  return state_->apply(command, fields, context, answer);
}

bool Bounded::refuse(Answer& answer) const {
  answer.error("OOM the state of " + std::string{type_->name()} + " has " + std::to_string(bytes_) +
               " bytes, and may have " + std::to_string(bound_) +
               ": only commands that add nothing are done");
  return true;
}

void Bounded::save(std::string& out) const {
  Encoder encoder{out};
  encoder.add(std::string{type_->shape()});
  encoder.add(std::tie(is_whole_, bytes_, since_, refusals_));
  state_->save_by_name(out);
}

machine::Loaded Bounded::load(std::string_view saved) {
  Decoder decoder{saved};
  std::string shape;
  std::tuple<bool, u64, u64, std::vector<Refusal>> counts;
  decoder.take(shape);
  decoder.take(counts);
  if (decoder.ok()) {
    if (auto why = shape_difference(*type_, shape)) return std::unexpected{*std::move(why)};
  }
  if (!decoder.ok() || !state_->load_by_name(decoder.rest())) {
    return std::unexpected{"it holds no valid state of " + std::string{type_->name()}};
  }
  trial_.reset();
  std::tie(is_whole_, bytes_, since_, refusals_) = std::move(counts);
  return {};
}

machine::Loaded Bounded::load_by_place(std::string_view saved) {
  trial_.reset();
  if (state_->load(saved)) return {};
  std::string names;
  for (const FieldShape& field : type_->fields()) {
    names.append(names.empty() ? "" : ", ").append(field.name);
  }
  return std::unexpected{"it is from before snowflk 0.2, so it is read by position, and its " +
                         std::string{type_->name()} + " does not match this program's fields (" +
                         names + "). Upgrade snowflk first, and change fields later"};
}

}  // namespace snowflk::typed
