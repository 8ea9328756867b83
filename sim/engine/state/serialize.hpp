// Binary serialization of a value's full state, driven by its SNOWFLK_STATE member list
// (core/base/state.hpp).
//
// One traversal, `serialize()`, both saves and loads, so the two cannot disagree. Members marked
// SNOWFLK_NOT_STATE keep the value they were constructed with, unless the archive has a
// serialize_option() for their type. The layout follows the member lists, so only the build that
// wrote the bytes can read them.
#pragma once

#include <algorithm>
#include <array>
#include <cstring>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/hash.hpp"
#include "core/base/ring.hpp"
#include "core/base/state.hpp"
#include "sim/engine/state/walk.hpp"

namespace snowflk::sim::state {

class Saver {
 public:
  static constexpr bool kIsLoading = false;
  explicit Saver(std::vector<std::byte>& out) : out_(out) {}
  void raw(const void* at, std::size_t size) {
    const auto* bytes = static_cast<const std::byte*>(at);
    out_.insert(out_.end(), bytes, bytes + size);
  }
  u64 size(u64 count) {
    raw(&count, sizeof count);
    return count;
  }

 private:
  std::vector<std::byte>& out_;
};

/// Never reads past the end of its input. If failed(), the loaded value is valid but unspecified.
class Loader {
 public:
  static constexpr bool kIsLoading = true;
  /// `from` must outlive the loaded value, whose string views and byte spans point into it.
  explicit Loader(Bytes from) : remaining_(from) {}
  void raw(void* at, std::size_t size) {
    const Bytes bytes = borrow(size);
    if (bytes.size() == size && size > 0) std::memcpy(at, bytes.data(), size);
  }
  Bytes borrow(u64 size) {
    if (size > remaining_.size()) failed_ = true;
    if (failed_) return {};
    const Bytes borrowed = remaining_.first(size);
    remaining_ = remaining_.subspan(size);
    return borrowed;
  }
  /// Reads an element count. Every element takes at least one byte, so a count above the remaining
  /// size is an error.
  u64 size(u64 /*count*/ = 0) {
    u64 count = 0;
    raw(&count, sizeof count);
    if (count > remaining_.size()) failed_ = true;
    return failed_ ? 0 : count;
  }
  void fail() { failed_ = true; }
  [[nodiscard]] bool failed() const { return failed_; }
  [[nodiscard]] bool at_end() const { return remaining_.empty(); }

  /// A derived archive can construct types that have no default constructor.
  template <class T>
  [[nodiscard]] T make_default() const {
    return T{};
  }

 private:
  Bytes remaining_;
  bool failed_ = false;
};

template <class Archive, class T>
void serialize(Archive& archive, T& value);

template <class Archive, class T>
void serialize_container(Archive& archive, std::vector<T>& elements) {
  const u64 count = archive.size(elements.size());
  if constexpr (Archive::kIsLoading) {
    elements.clear();
    elements.resize(count);
  }
  if constexpr (std::is_arithmetic_v<T> || std::is_enum_v<T>) {
    archive.raw(elements.data(), elements.size() * sizeof(T));
  } else {
    for (T& each : elements) serialize(archive, each);
  }
}

template <class Archive>
void serialize_container(Archive& archive, std::string& text) {
  const u64 count = archive.size(text.size());
  if constexpr (Archive::kIsLoading) text.resize(count);
  archive.raw(text.data(), text.size());
}
template <class Archive>
void serialize_container(Archive& archive, Digest& digest) {
  auto& [high, low] = digest;
  serialize(archive, high);
  serialize(archive, low);
}
template <class Archive, class T>
void serialize_container(Archive& archive, Ring<T>& ring) {
  const u64 count = archive.size(ring.size());
  if constexpr (Archive::kIsLoading) {
    ring.clear();
    for (u64 at = 0; at < count; ++at) ring.push_back(T{});
  }
  for (u64 at = 0; at < count; ++at) serialize(archive, ring[at]);
}
template <class Archive, class T, std::size_t kSize>
void serialize_container(Archive& archive, std::array<T, kSize>& elements) {
  for (T& each : elements) serialize(archive, each);
}
template <class Archive, class Key, class T>
void serialize_container(Archive& archive, std::map<Key, T>& map) {
  const u64 count = archive.size(map.size());
  if constexpr (Archive::kIsLoading) {
    map.clear();
    for (u64 at = 0; at < count; ++at) {
      Key key{};
      serialize(archive, key);
      serialize(archive, map[key]);
    }
  } else {
    for (auto& [key, contents] : map) {
      serialize(archive, const_cast<Key&>(key));
      serialize(archive, contents);
    }
  }
}
template <class Archive, class T>
void serialize_container(Archive& archive, std::optional<T>& value) {
  const bool is_present = archive.size(value.has_value() ? 1 : 0) != 0;
  if constexpr (Archive::kIsLoading) {
    value.reset();
    if (is_present) value.emplace(archive.template make_default<T>());
  }
  if (value) serialize(archive, *value);
}
template <class Archive, class... Ts>
void serialize_container(Archive& archive, std::variant<Ts...>& value) {
  const u64 index = archive.size(value.index());
  if constexpr (Archive::kIsLoading) {
    u64 at = 0;
    ((at++ == index ? void(value.template emplace<Ts>()) : void()), ...);
  }
  std::visit([&](auto& contents) { serialize(archive, contents); }, value);
}

/// The state machine saves and loads itself: only it knows its members.
template <class Archive>
void serialize_machine(Archive& archive, auto& contents) {
  if constexpr (Archive::kIsLoading) {
    const Bytes saved = archive.borrow(archive.size());
    if (!contents->load(saved)) archive.fail();
  } else {
    std::vector<std::byte> saved;
    contents->save(saved);
    serialize_container(archive, saved);
  }
}

/// Serializes a string view or byte span. A loaded view points into the input.
template <class Archive, class T>
void serialize_view(Archive& archive, T& view) {
  const u64 count = archive.size(view.size());
  if constexpr (Archive::kIsLoading) {
    const Bytes bytes = archive.borrow(count);
    if constexpr (std::is_same_v<T, std::string_view>) {
      view = as_text(bytes);
    } else {
      view = bytes;
    }
  } else {
    archive.raw(view.data(), view.size());
  }
}

template <class Archive, class T>
void serialize_members(Archive& archive, T& value) {
  StateAccess::visit(value, [&]<class... Members>(const Members&... members) {
    static constexpr const auto& kList = StateAccess::kList<T, sizeof...(Members)>;
    [&]<std::size_t... kAt>(std::index_sequence<kAt...>) {
      const auto each = [&]<bool kIsState, class Member>(std::bool_constant<kIsState>,
                                                         const Member& member) {
        // The cast is safe: `value` is not const, so neither are its members.
        if constexpr (kIsState) serialize(archive, const_cast<Member&>(member));
        if constexpr (requires { archive.serialize_option(member); }) {
          archive.serialize_option(member);
        }
      };
      (each(std::bool_constant<kList[kAt].is_state>{}, members), ...);
    }(std::index_sequence_for<Members...>{});
  });
}

template <class Archive, class T>
void serialize(Archive& archive, T& value) {
  if constexpr (std::is_arithmetic_v<T> || std::is_enum_v<T>) {
    archive.raw(&value, sizeof value);
  } else if constexpr (Scalar<T>) {
    archive.raw(&value.value, sizeof value.value);
  } else if constexpr (std::is_same_v<T, machine::MachineHolder>) {
    serialize_machine(archive, value);
  } else if constexpr (std::is_same_v<T, Bytes> || std::is_same_v<T, std::string_view>) {
    serialize_view(archive, value);
  } else if constexpr (std::is_array_v<T>) {
    for (auto& each : value) serialize(archive, each);
  } else if constexpr (StateAccess::kHasMemberList<T>) {
    serialize_members(archive, value);
  } else if constexpr (Described<T>) {
    for_each_field(value, [&]<class Member>(std::string_view, const Member& member) {
      serialize(archive, const_cast<Member&>(member));
    });
  } else {
    serialize_container(archive, value);
  }
}

}  // namespace snowflk::sim::state
