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
  if (state_.saves_full_state()) last_context_ = context;
  return true;
}

machine::LoadResult VersionedState::switch_to(const machine::TypeSwitch& type_switch,
                                              const Context& context) {
  if (type_switch.version <= version()) return {};
  if (!versions_.has(type_switch.version)) {
    return std::unexpected{"the entry switches to " +
                           versions_.unsupported_version_text(type_switch.version)};
  }
  if (!type_switch.starts_from_empty_state && !versions_.has(version())) {
    return std::unexpected{"the entry upgrades the state of " +
                           versions_.unsupported_version_text(version())};
  }
  const AnyType& type = versions_.type(type_switch.version);
  std::unique_ptr<AnyMachine> new_state =
      type_switch.starts_from_empty_state ? type.make() : nullptr;
  for (const AnyType* step_type = new_state ? &type : &versions_.type(version());
       step_type != &type;) {
    step_type = &versions_.type(step_type->version().number + 1);
    std::string error;
    new_state = step_type->upgrade(new_state ? *new_state : state(), error);
    if (new_state != nullptr) continue;
    return std::unexpected{"upgrade() to version " + std::to_string(step_type->version().since) +
                           " of " + std::string{step_type->name()} +
                           " has thrown: " + sanitize_to_one_line(error)};
  }
  state_.replace(type, new_state ? std::move(new_state) : state().clone());
  last_context_ = context;
  last_context_.version = type_switch.version;
  if (!type_switch.starts_from_empty_state) upgraded_at_ = context.index;
  return {};
}

void VersionedState::save(std::string& out) const {
  const bool has_state = versions_.has(version());
  Encoder encoder{out};
  encoder.add(std::string{kHeaderMarker});
  encoder.add(StateHeader{has_state ? version() : 0, last_context_.index,
                          last_context_.time.time_since_epoch().count(), upgraded_at_});
  if (has_state) state_.save(out);
}

machine::LoadResult VersionedState::load(std::string_view saved) {
  Decoder decoder{saved};
  std::string marker;
  StateHeader header{1, 0, 0, 0};
  decoder.take(marker);
  if (marker == kHeaderMarker) {
    decoder.take(header);
    saved = decoder.ok() ? decoder.rest() : std::string_view{};
  }
  const auto [version, index, time, upgraded_at] = header;
  const bool is_initial_state = version == 0 && decoder.ok();
  if (!is_initial_state && !versions_.has(version)) {
    return std::unexpected{"the saved state has " + versions_.unsupported_version_text(version)};
  }
  state_.replace(versions_.type(version), versions_.type(version).make());
  upgraded_at_ = upgraded_at;
  last_context_ = Context::at(index, time);
  last_context_.version = is_initial_state ? 1 : version;
  if (!is_initial_state) return state_.load(saved);
  state_.on_protocol_version_activated(machine::kFullStateMinVersion);
  return {};
}

machine::LoadResult VersionedState::load_from_positional_format(std::string_view saved) {
  if (!versions_.has(1)) {
    return std::unexpected{"the saved state has " + versions_.unsupported_version_text(1)};
  }
  return state_.load_from_positional_format(saved);
}

}  // namespace snowflk::typed
