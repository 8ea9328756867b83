#include "core/typed/versioned.hpp"

#include <tuple>

#include "core/typed/description.hpp"
#include "snowflk/codec.hpp"

namespace snowflk::typed {
namespace {

/// A saved state begins with this marker, which no schema can equal, and a `StateHeader`. A state
/// without the marker has type version 1.
constexpr std::string_view kHeaderMarker = "#";
/// The type version, the last command's index and timestamp, and upgraded_at(). Version 0 denotes
/// the initial state, and nothing follows it.
using StateHeader = std::tuple<u32, u64, i64, u64>;

}  // namespace

bool VersionedState::apply(std::size_t command, std::string_view fields, Context context,
                           Answer& answer) {
  context.version = version();
  if (!state_.apply(command, fields, context, answer)) return false;
  if (state_.saves_full_state()) last_ = context;
  return true;
}

machine::LoadedScenario VersionedState::switch_to(const machine::TypeSwitch& wanted,
                                                  const Context& context) {
  if (wanted.version <= version()) return {};
  if (!program_.has(wanted.version)) {
    return std::unexpected{"it switches to " + program_.unsupported_version_text(wanted.version)};
  }
  if (!wanted.from_scratch && !program_.has(version())) {
    return std::unexpected{"it upgrades the state of " +
                           program_.unsupported_version_text(version())};
  }
  const AnyType& type = program_.type(wanted.version);
  std::unique_ptr<AnyMachine> new_state = wanted.from_scratch ? type.make() : nullptr;
  for (const AnyType* at = new_state ? &type : &program_.type(version()); at != &type;) {
    at = &program_.type(at->version().number + 1);
    std::string error;
    new_state = at->upgrade(new_state ? *new_state : state(), error);
    if (new_state != nullptr) continue;
    return std::unexpected{"upgrade() to version " + std::to_string(at->version().since) + " of " +
                           std::string{at->name()} + " has thrown: " + one_line(error)};
  }
  state_.replace(type, new_state ? std::move(new_state) : state().clone());
  last_ = context;
  last_.version = wanted.version;
  if (!wanted.from_scratch) upgraded_at_ = context.index;
  return {};
}

void VersionedState::save(std::string& out) const {
  const bool has_state = program_.has(version());
  Encoder encoder{out};
  encoder.add(std::string{kHeaderMarker});
  encoder.add(StateHeader{has_state ? version() : 0, last_.index,
                          last_.time.time_since_epoch().count(), upgraded_at_});
  if (has_state) state_.save(out);
}

machine::LoadedScenario VersionedState::load(std::string_view saved) {
  Decoder decoder{saved};
  std::string marker;
  StateHeader head{1, 0, 0, 0};
  decoder.take(marker);
  if (marker == kHeaderMarker) {
    decoder.take(head);
    saved = decoder.ok() ? decoder.rest() : std::string_view{};
  }
  const auto [version, index, time, upgraded_at] = head;
  const bool is_start = version == 0 && decoder.ok();
  if (!is_start && !program_.has(version)) {
    return std::unexpected{"it holds " + program_.unsupported_version_text(version)};
  }
  state_.replace(program_.type(version), program_.type(version).make());
  upgraded_at_ = upgraded_at;
  last_ = Context::at(index, time);
  last_.version = is_start ? 1 : version;
  if (!is_start) return state_.load(saved);
  state_.begin_version(machine::kFullStateMinVersion);
  return {};
}

machine::LoadedScenario VersionedState::load_positional(std::string_view saved) {
  if (!program_.has(1)) return std::unexpected{"it holds " + program_.unsupported_version_text(1)};
  return state_.load_positional(saved);
}

}  // namespace snowflk::typed
