// A replicated, disk-backed map. Keys are held in memory; values stay in the log.
//
//   struct Profile { std::string mail; int age = 0; };
//   int main(int argc, char** argv) {
//     return snowflk::main<snowflk::Map<std::string, Profile>>(argc, argv);
//   }
//
//   redis-cli put ann ann@example.org 33
//   redis-cli get ann
#pragma once

#include <map>

#include "snowflk/replicated.hpp"

namespace snowflk {

// The public API spells a command's constants (`help`, `stored`) in lower case.
// NOLINTBEGIN(readability-identifier-naming)

/// Pass this type to main(), Client or Node. Its apply() and read() are never defined; they only
/// declare the result types. An encoded key may take 64 KiB, and key and value together 1 MiB.
template <class Key, class Value>
struct Map {
  struct Put {
    static constexpr std::string_view help = "Sets the value of a key.";
    static constexpr StoredAs stored = StoredAs::put;
    Key key{};
    Value value{};
  };
  struct Get {
    static constexpr std::string_view help = "Returns the value of a key.";
    static constexpr StoredAs stored = StoredAs::get;
    Key key{};
  };
  struct Del {
    static constexpr std::string_view help = "Deletes a key, and returns whether it existed.";
    static constexpr StoredAs stored = StoredAs::erase;
    Key key{};
  };
  struct Exists {
    static constexpr std::string_view help = "Returns whether a key exists.";
    static constexpr StoredAs stored = StoredAs::exists;
    Key key{};
  };
  struct Size {
    static constexpr std::string_view help = "Returns the number of keys.";
    static constexpr StoredAs stored = StoredAs::size;
  };
  using commands = Commands<Put, Get, Del, Exists, Size>;

  void apply(const Put& put);
  std::int64_t apply(const Del& del);
  std::optional<Value> read(const Get& get) const;
  std::int64_t read(const Exists& exists) const;
  std::int64_t read(const Size& size) const;
};
// NOLINTEND(readability-identifier-naming)

namespace detail {

template <class T>
void show_kinds(std::vector<FieldShape>& shapes, std::string name) {
  if constexpr (HasFields<T>) {
    for (FieldShape& field : shapes_of_fields<T>()) shapes.push_back(std::move(field));
  } else {
    shapes.push_back({std::move(name), kind_of<T>(), full_kind_of<T>()});
  }
}

/// The number of command arguments that a value takes: one per field for a struct, otherwise one.
template <class T>
constexpr std::size_t words_of_value() {
  if constexpr (HasFields<T>) {
    return field_count<T>();
  } else {
    return 1;
  }
}

/// Parses a value from the leading arguments. Returns how many were parsed successfully.
template <class T>
std::size_t read_value(std::span<const std::string_view> words, T& value) {
  if constexpr (HasFields<T>) {
    std::size_t fitting = 0;
    bool good = true;
    visit_fields(value, [&](std::string_view, auto& field) {
      good = good && from_word(words[fitting], field);
      fitting += good ? 1 : 0;
    });
    return fitting;
  } else {
    return from_word(words[0], value) ? 1 : 0;
  }
}

template <class T>
void append_value(const T& value, std::vector<std::string>& words) {
  if constexpr (HasFields<T>) {
    visit_fields(value, [&](std::string_view, const auto& f) { words.push_back(to_word(f)); });
  } else {
    words.push_back(to_word(value));
  }
}

/// The model that the simulator checks against: a std::map of bytes. Replicas do not use it.
template <class Key, class Value>
class MapModel final : public AnyMachine {
 public:
  explicit MapModel(const AnyType& type) : type_(type) {}

  [[nodiscard]] std::unique_ptr<AnyMachine> clone() const override {
    return std::make_unique<MapModel>(*this);
  }
  bool apply(std::size_t command, std::string_view fields, const Context&,
             Answer& answer) override {
    const std::string key{fields.substr(0, type_.key_bytes(command, fields))};
    switch (type_.commands()[command].stored) {
      case StoredAs::put: records_[key] = fields.substr(key.size()); return answer.done(), true;
      case StoredAs::erase:
        return answer.number(static_cast<std::int64_t>(records_.erase(key))), true;
      case StoredAs::nothing:
      case StoredAs::get:
      case StoredAs::exists:
      case StoredAs::size: break;
    }
    return read(command, fields, answer);
  }
  bool read(std::size_t command, std::string_view fields, Answer& answer) const override {
    const auto found = records_.find(std::string{fields});
    switch (type_.commands()[command].stored) {
      case StoredAs::get:
        if (found != records_.end()) return type_.answer_value(found->second, answer);
        return answer.nothing(), true;
      case StoredAs::exists: return answer.number(found != records_.end() ? 1 : 0), true;
      case StoredAs::size: return answer.number(static_cast<std::int64_t>(records_.size())), true;
      case StoredAs::nothing:
      case StoredAs::put:
      case StoredAs::erase: break;
    }
    return false;
  }
  void save(std::string& out) const override { Encoder{out}.add(records_); }
  [[nodiscard]] bool load(std::string_view saved) override {
    Decoder decoder{saved};
    decoder.take(records_);
    return decoder.ok() && decoder.rest().empty();
  }
  void show(std::vector<std::string>& out) const override {
    for (const auto& [key, value] : records_) {
      out.push_back(key);
      out.push_back(value);
    }
  }
  [[nodiscard]] const std::map<std::string, std::string>* records() const override {
    return &records_;
  }

 private:
  const AnyType& type_;
  std::map<std::string, std::string> records_;
};

template <class Key, class Value>
class MapType final : public AnyType {
 public:
  [[nodiscard]] std::string_view name() const override { return name_; }
  [[nodiscard]] const std::vector<CommandShape>& commands() const override { return commands_; }
  [[nodiscard]] const std::vector<FieldShape>& fields() const override { return fields_; }
  [[nodiscard]] std::unique_ptr<AnyMachine> make() const override {
    return std::make_unique<MapModel<Key, Value>>(*this);
  }

  std::size_t encode(std::size_t command, std::span<const std::string_view> words,
                     std::string& fields) const override {
    if (words.empty()) return 0;
    Key key{};
    if (!from_word(words[0], key)) return 0;
    std::string bytes;
    Encoder{bytes}.add(key);
    if (commands_[command].stored == StoredAs::put) {
      Value value{};
      const std::size_t fitting = read_value(words.subspan(1), value);
      if (fitting < words.size() - 1) return 1 + fitting;
      Encoder{bytes}.add(value);
    }
    fields += bytes;
    return words.size();
  }
  [[nodiscard]] std::size_t key_bytes(std::size_t, std::string_view fields) const override {
    Key key{};
    Decoder decoder{fields};
    decoder.take(key);
    return decoder.ok() ? fields.size() - decoder.rest().size() : 0;
  }
  bool answer_value(std::string_view value, Answer& answer) const override {
    Value held{};
    Decoder decoder{value};
    decoder.take(held);
    if (decoder.ok() && decoder.rest().empty()) give(answer, held);
    return decoder.ok() && decoder.rest().empty();
  }
  bool words_of(std::size_t command, std::string_view fields,
                std::vector<std::string>& words) const override {
    if (commands_[command].fields.empty()) return fields.empty();
    Key key{};
    Decoder decoder{fields};
    decoder.take(key);
    words.push_back(to_word(key));
    if (commands_[command].stored == StoredAs::put) {
      Value value{};
      decoder.take(value);
      append_value(value, words);
    }
    return decoder.ok() && decoder.rest().empty();
  }
  /// Converts a command to the text arguments that a client sends.
  template <class Given>
  static std::vector<std::string> words_for(const Given& given) {
    std::vector<std::string> words;
    if constexpr (requires { given.key; }) words.push_back(to_word(given.key));
    if constexpr (requires { given.value; }) append_value(given.value, words);
    return words;
  }
  void draw(std::size_t command, Random& random, std::vector<std::string>& words) const override {
    if (commands_[command].fields.empty()) return;
    Key key{};
    random.draw(key);
    words.push_back(to_word(key));
    if (commands_[command].stored != StoredAs::put) return;
    Value value{};
    random.draw(value);
    append_value(value, words);
  }

 private:
  template <class Command>
  static CommandShape stored_shape() {
    CommandShape shape;
    shape.name = command_name<Command>();
    shape.help = Command::help;
    shape.stored = Command::stored;
    shape.reads = shape.stored != StoredAs::put && shape.stored != StoredAs::erase;
    if (shape.stored != StoredAs::size) {
      shape.fields.push_back({"key", kind_of<Key>(), full_kind_of<Key>()});
    }
    if (shape.stored == StoredAs::put) show_kinds<Value>(shape.fields, "value");
    return shape;
  }

  using M = Map<Key, Value>;
  std::string name_ = "Map from " + kind_of<Key>() + " to " + kind_of<Value>();
  std::vector<CommandShape> commands_{
      stored_shape<typename M::Put>(), stored_shape<typename M::Get>(),
      stored_shape<typename M::Del>(), stored_shape<typename M::Exists>(),
      stored_shape<typename M::Size>()};
  std::vector<FieldShape> fields_;
};

template <class Key, class Value>
struct TypeFor<Map<Key, Value>> {
  using type = MapType<Key, Value>;
};

}  // namespace detail
}  // namespace snowflk
