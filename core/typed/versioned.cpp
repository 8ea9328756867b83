#include "core/typed/versioned.hpp"

#include <tuple>

#include "core/typed/description.hpp"
#include "snowflk/codec.hpp"

namespace snowflk::typed {
namespace {

/// A saved state begins with this marker, which no schema can equal, and a `Head`. A state without
/// the marker has type version 1.
constexpr std::string_view kHeadMark = "#";
/// The type version, the last command's index and timestamp, and upgraded_at(). Version 0 denotes
/// the initial state, and nothing follows it.
using Head = std::tuple<u32, u64, i64, u64>;

}  // namespace

bool Versioned::apply(std::size_t command, std::string_view fields, Context context,
                      Answer& answer) {
  context.version = version();
  if (!state_.apply(command, fields, context, answer)) return false;
  if (state_.is_whole()) last_ = context;
  return true;
}

machine::Loaded Versioned::switch_to(const machine::TypeSwitch& wanted, const Context& context) {
  if (wanted.version <= version()) return {};
  if (!program_.has(wanted.version)) {
    return std::unexpected{"it switches to " + program_.lacks(wanted.version)};
  }
  if (!wanted.anew && !program_.has(version())) {
    return std::unexpected{"it upgrades the state of " + program_.lacks(version())};
  }
  const AnyType& type = program_.type(wanted.version);
  std::unique_ptr<AnyMachine> made = wanted.anew ? type.make() : nullptr;
  for (const AnyType* at = made ? &type : &program_.type(version()); at != &type;) {
    at = &program_.type(at->version().number + 1);
    std::string error;
    made = at->upgrade(made ? *made : state(), error);
    if (made != nullptr) continue;
    return std::unexpected{"upgrade() to version " + std::to_string(at->version().since) + " of " +
                           std::string{at->name()} + " has thrown: " + one_line(error)};
  }
  state_.replace(type, made ? std::move(made) : state().clone());
  last_ = context;
  last_.version = wanted.version;
  if (!wanted.anew) upgraded_at_ = context.index;
  return {};
}

void Versioned::save(std::string& out) const {
  const bool has_state = program_.has(version());
  Encoder encoder{out};
  encoder.add(std::string{kHeadMark});
  encoder.add(Head{has_state ? version() : 0, last_.index, last_.time.time_since_epoch().count(),
                   upgraded_at_});
  if (has_state) state_.save(out);
}

machine::Loaded Versioned::load(std::string_view saved) {
  Decoder decoder{saved};
  std::string mark;
  Head head{1, 0, 0, 0};
  decoder.take(mark);
  if (mark == kHeadMark) {
    decoder.take(head);
    saved = decoder.ok() ? decoder.rest() : std::string_view{};
  }
  const auto [version, index, time, upgraded_at] = head;
  const bool is_start = version == 0 && decoder.ok();
  if (!is_start && !program_.has(version)) {
    return std::unexpected{"it holds " + program_.lacks(version)};
  }
  state_.replace(program_.type(version), program_.type(version).make());
  upgraded_at_ = upgraded_at;
  last_ = Context::at(index, time);
  last_.version = is_start ? 1 : version;
  if (!is_start) return state_.load(saved);
  state_.begin_version(machine::kWholeStateSince);
  return {};
}

machine::Loaded Versioned::load_by_place(std::string_view saved) {
  if (!program_.has(1)) return std::unexpected{"it holds " + program_.lacks(1)};
  return state_.load_by_place(saved);
}

}  // namespace snowflk::typed
