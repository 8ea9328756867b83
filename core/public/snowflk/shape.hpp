// A text schema ("shape") of a state, used to check that a snapshot matches the program's type.
//
//   held.owner=text
//   held.since=whole number of 64 bits
//   held=table from (text) to (Held{owner, since})
//
// There is one line per field, including nested ones, sorted by name so that field order does not
// matter. Snapshots store this text, so its wording must never change.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "snowflk/text.hpp"

namespace snowflk {
namespace detail {

class ShapeWriter {
 public:
  /// Adds the lines of a struct's fields. Returns their names.
  template <class T>
  std::string add_fields(const std::string& prefix) {
    open_.emplace_back(pretty_type<T>());
    std::string names;
    [&]<std::size_t... rank>(std::index_sequence<rank...>) {
      (add_field<T, kPlacesByName<T>[rank]>(prefix, names), ...);
    }(std::make_index_sequence<field_count<T>()>{});
    open_.pop_back();
    return names;
  }
  [[nodiscard]] const std::string& lines() const { return lines_; }

 private:
  static void join(std::string& list, std::string_view item) {
    list.append(list.empty() ? "" : ", ").append(item);
  }

  template <class T, std::size_t at>
  void add_field(const std::string& prefix, std::string& names) {
    constexpr std::string_view kName = field_name<T, at>();
    join(names, kName);
    const std::string path = prefix + std::string{kName};
    const std::string its_kind = kind<FieldType<T, at>>(path);
    lines_ += path + "=" + its_kind + "\n";
  }

  /// Describes `T`. Unlike kind_of(), it distinguishes any two types with incompatible encodings.
  template <class T>
  std::string kind(const std::string& path) {
    if constexpr (std::is_enum_v<T>) {
      return enumerators<T>();
    } else if constexpr (std::is_arithmetic_v<T> || Text<T>) {
      return kind_of<T>();
    } else if constexpr (Span<T>) {
      return "units of " + std::to_string(T::period::num) + "/" + std::to_string(T::period::den) +
             " s in a " + kind_of<typename T::rep>();
    } else if constexpr (Moment<T>) {
      return kind<typename T::duration>(path) + " since 1970";
    } else if constexpr (Maybe<T>) {
      return "null or " + kinds<typename T::value_type>(path);
    } else if constexpr (OneOf<T>) {
      return [&]<class... Ts>(const std::variant<Ts...>*) {
        return "one of " + this->kinds<Ts...>(path);
      }(static_cast<const T*>(nullptr));
    } else if constexpr (Row<T>) {
      return row<T>(path);
    } else if constexpr (Several<T>) {
      return [&]<std::size_t... at>(std::index_sequence<at...>) {
        return "list " + this->kinds<std::remove_const_t<std::tuple_element_t<at, T>>...>(path);
      }(std::make_index_sequence<std::tuple_size_v<T>>{});
    } else {
      std::string text{type_name<T>()};
      const std::string_view own = pretty_type<T>();
      if (std::count(open_.begin(), open_.end(), own) > 0) return text;  // recursive type
      return text + "{" + add_fields<T>(path + ".") + "}";
    }
  }

  template <class... Ts>
  std::string kinds([[maybe_unused]] const std::string& path) {
    std::string list;
    (join(list, kind<Ts>(path)), ...);
    return "(" + list + ")";
  }

  template <class T>
  std::string row(const std::string& path) {
    if constexpr (!Growing<T>) {
      return "list of " + std::to_string(std::tuple_size_v<T>) + " " + kinds<Element<T>>(path);
    } else if constexpr (requires { typename T::key_type; }) {
      std::string text = Hashed<T> ? "hashed " : "";
      text += Unique<T> ? "" : "multi";
      text += Keyed<T> ? "table from " : "set of ";
      text += kinds<typename T::key_type>(path);
      if constexpr (Keyed<T>) text += " to " + kinds<typename T::mapped_type>(path);
      return text;
    } else {
      return "list of " + kinds<Element<T>>(path);
    }
  }

  template <class T>
  static std::string enumerators() {
    std::string list;
    for_each_enumerator<T>([&](T value, std::string_view name) {
      const auto number = static_cast<std::int64_t>(value);
      if (!name.empty()) join(list, std::string{name} + " " + std::to_string(number));
    });
    return "enum of " + std::to_string(sizeof(T) * 8) + " bits (" + list + ")";
  }

  std::string lines_;
  std::vector<std::string_view> open_;  // the enclosing structs, to detect recursion
};

}  // namespace detail

/// Returns the schema of `T`.
template <HasFields T>
std::string shape_of_state() {
  detail::ShapeWriter writer;
  writer.add_fields<T>({});
  return writer.lines();
}

}  // namespace snowflk
