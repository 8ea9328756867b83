// Converts values to and from text. The functions have no shared state.
//
// Each field of a command is one argument ("word"). Numbers, strings and enumerator names are
// written as they are, and everything else as JSON: [1,2], {"mail":"a@b"}, null. A map with
// non-string keys is a list of pairs, [[1,"a"]], and a variant is [index,value].
#pragma once

#include <algorithm>
#include <charconv>
#include <limits>
#include <optional>
#include <string>
#include <string_view>

#include "snowflk/kinds.hpp"

namespace snowflk {
namespace detail {

// Calls visit(value, name) for the values 0 to 63, the range in which names are looked up.
template <class T, class Visit>
constexpr void for_each_enumerator(Visit&& visit) {
  [&]<std::size_t... number>(std::index_sequence<number...>) {
    (visit(static_cast<T>(number), enumerator_name<static_cast<T>(number)>()), ...);
  }(std::make_index_sequence<64>{});
}

template <class Number>
void append_number(std::string& out, Number number) {
  char digits[64];
  if constexpr (std::is_same_v<Number, bool>) {
    out += number ? "true" : "false";
  } else {
    const auto end = std::to_chars(digits, digits + sizeof digits, number).ptr;
    out.append(digits, end);
  }
}

inline void append_quoted(std::string& out, std::string_view text) {
  constexpr char kDigits[] = "0123456789abcdef";
  out += '"';
  for (const char c : text) {
    const auto code = static_cast<unsigned char>(c);
    if (c == '"' || c == '\\') {
      out += '\\';
      out += c;
    } else if (code < 0x20 || code == 0x7f) {
      out += "\\u00";
      out += kDigits[code >> 4];
      out += kDigits[code & 15];
    } else {
      out += c;
    }
  }
  out += '"';
}

// The functions below have a branch for each kind of value.
// NOLINTBEGIN(readability-function-cognitive-complexity)

/// Appends a value as JSON.
template <class T>
void append_json(std::string& out, const T& value) {
  const auto row = [&](char open, char close, const std::vector<std::string>& elements) {
    out += open;
    for (const std::string& element : elements) {
      if (&element != elements.data()) out += ',';
      out += element;
    }
    out += close;
  };
  if constexpr (std::is_enum_v<T>) {
    bool named = false;
    for_each_enumerator<T>([&](T one, std::string_view name) {
      if (named || one != value || name.empty()) return;
      append_quoted(out, name);
      named = true;
    });
    if (!named) append_number(out, static_cast<std::underlying_type_t<T>>(value));
  } else if constexpr (std::is_arithmetic_v<T>) {
    append_number(out, value);
  } else if constexpr (Text<T>) {
    append_quoted(out, value);
  } else if constexpr (Span<T>) {
    append_number(out, value.count());
  } else if constexpr (Moment<T>) {
    append_number(out, value.time_since_epoch().count());
  } else if constexpr (Maybe<T>) {
    value ? append_json(out, *value) : void(out += "null");
  } else if constexpr (OneOf<T>) {
    out += '[';
    append_number(out, value.index());
    out += ',';
    std::visit([&](const auto& held) { append_json(out, held); }, value);
    out += ']';
  } else if constexpr (Row<T>) {
    std::vector<std::string> elements;
    for (auto&& element : value) {
      std::string& text = elements.emplace_back();
      if constexpr (KeyedByText<T>) {
        append_quoted(text, element.first);
        text += ':';
        append_json(text, element.second);
      } else {
        append_json<typename T::value_type>(text, element);
      }
    }
    if constexpr (Hashed<T>) std::sort(elements.begin(), elements.end());
    row(KeyedByText<T> ? '{' : '[', KeyedByText<T> ? '}' : ']', elements);
  } else if constexpr (Several<T>) {
    out += '[';
    bool first = true;
    const auto append = [&](const auto& part) {
      if (!std::exchange(first, false)) out += ',';
      append_json(out, part);
    };
    std::apply([&](const auto&... parts) { (append(parts), ...); }, value);
    out += ']';
  } else {
    out += '{';
    bool first = true;
    visit_fields(value, [&](std::string_view name, const auto& field) {
      if (!std::exchange(first, false)) out += ',';
      append_quoted(out, name);
      out += ':';
      append_json(out, field);
    });
    out += '}';
  }
}

/// Reads a value from JSON.
class JsonReader {
 public:
  explicit JsonReader(std::string_view rest) : rest_(rest) {}

  /// Parses `value`. Returns false on an error or on trailing input.
  template <class T>
  bool read_all(T& value) {
    return read(value) && (skip_spaces(), rest_.empty());
  }

 private:
  static constexpr int kDepthMax = 100;

  template <class T>
  bool read(T& value) {
    if (depth_ > kDepthMax) return false;
    if constexpr (std::is_enum_v<T>) {
      std::string name;
      if (!read_text(name)) return read_enum_number(value);
      bool found = false;
      for_each_enumerator<T>([&](T one, std::string_view known) {
        if (known.empty() || known != name) return;
        value = one;
        found = true;
      });
      return found;
    } else if constexpr (std::is_same_v<T, bool>) {
      value = takes("true");
      return value || takes("false");
    } else if constexpr (std::is_arithmetic_v<T>) {
      skip_spaces();
      const auto [end, error] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), value);
      if (error != std::errc{}) return false;
      rest_.remove_prefix(static_cast<std::size_t>(end - rest_.data()));
      return true;
    } else if constexpr (Text<T>) {
      return read_text(value);
    } else if constexpr (Span<T>) {
      typename T::rep count{};
      const bool done = read(count);
      value = T{count};
      return done;
    } else if constexpr (Moment<T>) {
      typename T::duration since{};
      const bool done = read(since);
      value = T{since};
      return done;
    } else if constexpr (Maybe<T>) {
      value.reset();
      return takes("null") || read(value.emplace());
    } else if constexpr (OneOf<T>) {
      std::size_t index = 0;
      return takes("[") && read(index) && takes(",") && read_one_of(value, index) && takes("]");
    } else if constexpr (Row<T>) {
      return read_row(value);
    } else if constexpr (Several<T>) {
      bool good = takes("[");
      bool first = true;
      const auto part = [&](auto& one) {
        good = good && (std::exchange(first, false) || takes(",")) && read(one);
      };
      std::apply([&](auto&... parts) { (part(parts), ...); }, value);
      return good && takes("]");
    } else {
      return read_struct(value);
    }
  }

  template <class T>
  bool read_enum_number(T& value) {
    std::underlying_type_t<T> number{};
    if (!read(number)) return false;
    value = static_cast<T>(number);
    // Only 0 to 63 can have a name, so other numbers are accepted unchecked.
    bool known = number < 0 || number > 63;
    bool names = false;
    for_each_enumerator<T>([&](T one, std::string_view name) {
      names = names || !name.empty();
      known = known || (one == value && !name.empty());
    });
    return known || !names;
  }

  template <class... Ts>
  bool read_one_of(std::variant<Ts...>& value, std::size_t index) {
    bool done = false;
    const auto read_if = [&]<std::size_t own>() {
      if (own == index) done = read(value.template emplace<own>());
    };
    [&]<std::size_t... at>(std::index_sequence<at...>) {
      (read_if.template operator()<at>(), ...);
    }(std::index_sequence_for<Ts...>{});
    return done;
  }

  template <class T>
  bool read_row(T& value) {
    const char* const close = KeyedByText<T> ? "}" : "]";
    if (!takes(KeyedByText<T> ? "{" : "[")) return false;
    depth_ += 1;
    bool good = true;
    if constexpr (Growing<T>) {
      value.clear();
      for (bool first = true; good && !takes(close); first = false) {
        good = (first || takes(",")) && read_element(value);
      }
    } else {
      for (auto& element : value) {
        good = good && (&element == value.data() || takes(",")) && read(element);
      }
      good = good && takes(close);
    }
    depth_ -= 1;
    return good;
  }

  template <class T>
  bool read_element(T& row) {
    Element<T> element{};
    if constexpr (KeyedByText<T>) {
      if (!read(element.first) || !takes(":") || !read(element.second)) return false;
    } else {
      if (!read(element)) return false;
    }
    add_element(row, std::move(element));
    return true;
  }

  /// Fields may be reordered or omitted. An unknown field is an error.
  template <class T>
  bool read_struct(T& value) {
    if (!takes("{")) return false;
    depth_ += 1;
    bool first = true;
    while (!takes("}")) {
      std::string name;
      if (!std::exchange(first, false) && !takes(",")) return false;
      if (!read_text(name) || !takes(":")) return false;
      bool done = false;
      visit_fields(value, [&](std::string_view known, auto& field) {
        if (!done && known == name) done = read(field);
      });
      if (!done) return false;
    }
    depth_ -= 1;
    return true;
  }

  bool read_text(std::string& text) {
    if (!takes("\"")) return false;
    text.clear();
    while (!rest_.empty() && rest_[0] != '"') {
      if (rest_[0] != '\\') {
        text += rest_[0];
        rest_.remove_prefix(1);
      } else if (!read_escape(text)) {
        return false;
      }
    }
    return takes("\"");
  }

  bool read_escape(std::string& text) {
    if (rest_.size() < 2) return false;
    constexpr std::string_view kLetters = "\"\\/bfnrt";
    constexpr std::string_view kMeanings = "\"\\/\b\f\n\r\t";
    const char letter = rest_[1];
    rest_.remove_prefix(2);
    if (const std::size_t at = kLetters.find(letter); at != kLetters.npos) {
      text += kMeanings[at];
      return true;
    }
    unsigned code = 0;
    if (letter != 'u' || rest_.size() < 4) return false;
    const char* const digits = &rest_[0];
    const auto [end, error] = std::from_chars(digits, digits + 4, code, 16);
    if (error != std::errc{} || end != digits + 4) return false;
    rest_.remove_prefix(4);
    if (code < 0x80) {
      text += static_cast<char>(code);
    } else if (code < 0x800) {
      text += static_cast<char>(0xc0 | (code >> 6));
      text += static_cast<char>(0x80 | (code & 63));
    } else {
      text += static_cast<char>(0xe0 | (code >> 12));
      text += static_cast<char>(0x80 | ((code >> 6) & 63));
      text += static_cast<char>(0x80 | (code & 63));
    }
    return true;
  }

  void skip_spaces() {
    const std::size_t text = rest_.find_first_not_of(" \t\r\n");
    rest_.remove_prefix(text == rest_.npos ? rest_.size() : text);
  }
  bool takes(std::string_view token) {
    skip_spaces();
    if (!rest_.starts_with(token)) return false;
    rest_.remove_prefix(token.size());
    return true;
  }

  std::string_view rest_;
  int depth_ = 0;
};

/// The stack of enclosing structs, to detect recursion. If null, structs are not expanded.
using Structs = std::vector<std::string_view>*;

template <class T>
std::string kind_text(Structs around);

template <class... Ts>
std::string alternatives(const std::variant<Ts...>*, Structs around) {
  std::string text;
  ((text += (text.empty() ? "" : " or ") + kind_text<Ts>(around)), ...);
  return text;
}

}  // namespace detail

/// A human-readable description of a type, such as "list of text".
template <class T>
std::string kind_of() {
  return detail::kind_text<T>(nullptr);
}
/// Like kind_of(), but expands structs: "Point{x=whole number of 32 bits}".
template <class T>
std::string full_kind_of() {
  std::vector<std::string_view> around;
  return detail::kind_text<T>(&around);
}

template <class T>
std::string detail::kind_text(Structs around) {
  if constexpr (std::is_enum_v<T>) {
    std::string names;
    for_each_enumerator<T>([&](T, std::string_view name) {
      if (!name.empty()) names += (names.empty() ? "" : "|") + std::string{name};
    });
    return names;
  } else if constexpr (std::is_same_v<T, bool>) {
    return "true|false";
  } else if constexpr (std::is_arithmetic_v<T>) {
    const std::string bits = std::to_string(sizeof(T) * 8);
    if constexpr (std::is_floating_point_v<T>) return "number of " + bits + " bits";
    return (std::is_signed_v<T> ? "whole number of " : "positive whole number of ") + bits +
           " bits";
  } else if constexpr (Text<T>) {
    return "text";
  } else if constexpr (Span<T>) {
    using Period = typename T::period;
    if constexpr (Period::num == 1 && Period::den == 1) return "seconds";
    if constexpr (Period::den == 1000) return "milliseconds";
    if constexpr (Period::den == 1'000'000) return "microseconds";
    if constexpr (Period::den == 1'000'000'000) return "nanoseconds";
    return "units of " + std::to_string(Period::num) + "/" + std::to_string(Period::den) + " s";
  } else if constexpr (Moment<T>) {
    return kind_text<typename T::duration>(around) + " since 1970";
  } else if constexpr (Maybe<T>) {
    return kind_text<typename T::value_type>(around) + " or null";
  } else if constexpr (OneOf<T>) {
    return alternatives(static_cast<const T*>(nullptr), around);
  } else if constexpr (Keyed<T>) {
    return "table from " + kind_text<typename T::key_type>(around) + " to " +
           kind_text<typename T::mapped_type>(around);
  } else if constexpr (Row<T>) {
    return "list of " + kind_text<Element<T>>(around);
  } else if constexpr (Several<T>) {
    std::string parts;
    [&]<std::size_t... at>(std::index_sequence<at...>) {
      ((parts += (parts.empty() ? "" : ", ") +
                 kind_text<std::remove_const_t<std::tuple_element_t<at, T>>>(around)),
       ...);
    }(std::make_index_sequence<std::tuple_size_v<T>>{});
    return "list (" + parts + ")";
  } else {
    std::string text{type_name<T>()};
    const bool is_open = around != nullptr && std::count(around->begin(), around->end(), text) > 0;
    if (around == nullptr || is_open) return text;
    around->push_back(type_name<T>());
    text += '{';
    [&]<std::size_t... at>(std::index_sequence<at...>) {
      ((text += (at == 0 ? "" : ", ") + std::string{field_name<T, at>()} + "=" +
                kind_text<FieldType<T, at>>(around)),
       ...);
    }(std::make_index_sequence<field_count<T>()>{});
    around->pop_back();
    return text + "}";
  }
}

// NOLINTEND(readability-function-cognitive-complexity)

/// Formats a value as one command argument.
template <class T>
std::string to_word(const T& value) {
  if constexpr (Text<T>) return value;
  if constexpr (Maybe<T>) {
    std::string word = value ? to_word(*value) : "null";
    if constexpr (Text<typename T::value_type>) {
      if (value && (word == "null" || word.starts_with('"'))) {  // Ambiguous unless quoted.
        word.clear();
        detail::append_quoted(word, *value);
      }
    }
    return word;
  }
  std::string word;
  detail::append_json(word, value);
  if constexpr (std::is_enum_v<T>) {
    if (word.starts_with('"')) return word.substr(1, word.size() - 2);
  }
  return word;
}

/// The inverse of to_word(). Returns false if `word` is invalid, in which case `value` may be
/// partly overwritten.
template <class T>
[[nodiscard]] bool from_word(std::string_view word, T& value) {
  if constexpr (Text<T>) {
    value = word;
    return true;
  } else if constexpr (Maybe<T>) {
    if (word == "null") {
      value.reset();
      return true;
    }
    if constexpr (Text<typename T::value_type>) {
      if (word.starts_with('"') && detail::JsonReader{word}.read_all(value.emplace())) return true;
    }
    return from_word(word, value.emplace());
  } else if constexpr (std::is_same_v<T, bool>) {
    value = word == "true" || word == "1";
    return value || word == "false" || word == "0";
  } else if constexpr (std::is_enum_v<T>) {
    std::string quoted;
    detail::append_quoted(quoted, word);
    return detail::JsonReader{quoted}.read_all(value) || detail::JsonReader{word}.read_all(value);
  } else {
    return detail::JsonReader{word}.read_all(value);
  }
}

}  // namespace snowflk
