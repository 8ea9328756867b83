// Turns a plain struct into a replicated state machine.
//
//   struct Add { std::int32_t by = 0; };  // a command: its fields are its arguments
//   struct Get {};
//   struct Counter {
//     using commands = snowflk::Commands<Add, Get>;
//     std::int64_t total = 0;  // the state
//     std::int64_t apply(const Add& add) { return total += add.by; }  // changes the state
//     std::int64_t read(const Get&) const { return total; }           // answers from it
//   };
//   int main(int argc, char** argv) { return snowflk::main<Counter>(argc, argv); }
//
// The resulting program has all `snowflk` subcommands. See docs/build-on/YOUR_TYPE.md.
//
// apply() must be deterministic, so that all replicas reach the same state. It may depend only on
// the command, the state and the Context (any_machine.hpp), never on clocks, random numbers,
// addresses or hash table order. Use `apply(command, context)` to get the entry's timestamp. A node
// calls apply() and read() from one thread, so the state needs no locks.
//
// If a command throws a std::exception, its message becomes the error reply. Changes made before
// the throw are not rolled back, so validate first and modify afterwards. The simulator fails a
// type whose command changes the state and then throws.
//
// A type may assert its invariants in `check() const`, which throws or returns false on a
// violation. The simulator calls it after each entry; a server never does
// (docs/build-on/TESTING.md).
//
// To change a deployed type, give it a `version`, a `previous` struct and an `upgrade()`
// (docs/build-on/VERSIONS.md).
#pragma once

#include <concepts>
#include <exception>
#include <new>
#include <optional>
#include <tuple>

#include "snowflk/any_machine.hpp"
#include "snowflk/codec.hpp"
#include "snowflk/frameworks/hooks.hpp"
#include "snowflk/optional_members.hpp"
#include "snowflk/random.hpp"
#include "snowflk/shape.hpp"
#include "snowflk/text.hpp"

namespace snowflk {

/// The commands of a type. The log identifies them by position, so only append to this list.
template <class... Command>
struct Commands {};

template <class State>
const AnyType& type_of();

namespace detail {

template <class State, class Command>
concept AppliesInContext = requires(State& state, const Command& command, const Context& context) {
  state.apply(command, context);
};
template <class State, class Command>
concept Applies = AppliesInContext<State, Command> ||
                  requires(State& state, const Command& command) { state.apply(command); };
template <class State, class Command>
concept ReadsInContext = requires(const State& state, const Command& command,
                                  const Context& context) { state.read(command, context); };
template <class State, class Command>
concept Reads = ReadsInContext<State, Command> ||
                requires(const State& state, const Command& command) { state.read(command); };

// Matches only a static `Version` constant, so a type may have an unrelated member `version`.
template <class State>
concept HasVersion = requires {
  { &State::version } -> std::same_as<const Version*>;
};
template <class State>
concept HasPrevious = HasVersion<State> && requires { typename State::previous; };

template <class State>
constexpr Version version_of() {
  if constexpr (HasPrevious<State>) {
    constexpr Version kOwn = State::version;
    constexpr std::uint32_t kFirst = version_of<typename State::previous>().number + 1;
    static_assert(kOwn.number >= kFirst, "the version must be higher than that of `previous`");
    static_assert(kOwn.since == 0 || kOwn.since == kFirst,
                  "Version::since must be 0, or one more than the version of `previous`");
    return {.number = kOwn.number, .since = kFirst};
  } else if constexpr (HasVersion<State>) {
    constexpr Version kOwn = State::version;
    static_assert(kOwn.number >= 1 && kOwn.since <= kOwn.number,
                  "Version::number must be at least 1 and at least Version::since");
    return {.number = kOwn.number, .since = kOwn.since == 0 ? kOwn.number : kOwn.since};
  } else {
    static_assert(
        !requires(const typename State::previous& older) { State::upgrade(older); },
        "a type with `previous` and upgrade() needs `static constexpr snowflk::Version "
        "version{N}`");
    return {.number = 1, .since = 1};
  }
}

template <class State>
concept HasUnusableCheck = !Checks<State> && SNOWFLK_DECLARES_FUNCTION(State, check);

template <class Command, class State>
concept DrawsFor = requires(Random& random, const State& state) {
  { Command::draw(random, state) } -> std::convertible_to<Command>;
};
template <class Command>
concept Draws = requires(Random& random) { Command::draw(random); };
/// Several versions of a type may share a command whose draw() takes the state of only one.
struct StateOfAnyVersion {
  template <class State>
  operator const State&() const;  // NOLINT(google-explicit-constructor)
};
template <class Command, class State>
concept HasUnusableDraw = SNOWFLK_DECLARES_FUNCTION(Command, draw) && !DrawsFor<Command, State> &&
                          !Draws<Command> && !DrawsFor<Command, StateOfAnyVersion>;

/// Runs `call`. Returns the message of the exception that it throws, or nullopt.
template <class Call>
std::optional<std::string> text_thrown_by(const Call& call) {
  try {
    call();
    return std::nullopt;
  } catch (const std::bad_alloc&) {
    throw;
  } catch (const std::exception& error) {
    return error.what();
  } catch (const char* text) {
    return text;
  } catch (...) {
    return exception_translator()().value_or(
        "an exception that is not a std::exception was thrown");
  }
}

/// Writes a command's result as a reply.
template <class T>
void give(Answer& answer, const T& value) {
  const auto item = [&](const auto& one) {
    using One = std::remove_cvref_t<decltype(one)>;
    if constexpr (Whole<One> && (std::is_signed_v<One> || sizeof(One) < 8)) {
      answer.number(one);
    } else {
      answer.text(to_word(one));
    }
  };
  if constexpr (std::is_convertible_v<const T&, std::string_view>) {
    answer.text(value);
  } else if constexpr (Maybe<T>) {
    value ? give(answer, *value) : answer.nothing();
  } else if constexpr (Span<T>) {
    item(value.count());
  } else if constexpr (std::is_same_v<T, bool>) {
    answer.number(value ? 1 : 0);
  } else if constexpr (Row<T> && !Keyed<T> && !Hashed<T>) {
    answer.list(value.size());
    for (auto&& element : value) item(static_cast<const typename T::value_type&>(element));
  } else if constexpr (HasFields<T>) {
    answer.list(field_count<T>() * 2);
    visit_fields(value, [&](std::string_view name, const auto& field) {
      answer.text(name);
      item(field);
    });
  } else {
    item(value);
  }
}

/// Runs `call` and replies with its result, or with the message of the exception that it throws.
template <class Call>
void answer_with(Answer& answer, const Call& call) {
  try {
    if constexpr (std::is_void_v<decltype(call())>) {
      call();
      answer.done();
    } else {
      give(answer, call());
    }
  } catch (const std::bad_alloc&) {
    throw;  // Not deterministic: other replicas may succeed, so this one must stop.
  } catch (const std::exception& error) {
    answer.error(error.what());
  }
}

template <class T>
std::vector<FieldShape> shapes_of_fields() {
  static_assert(check_fields<T>());
  std::vector<FieldShape> shapes;
  [&]<std::size_t... at>(std::index_sequence<at...>) {
    (shapes.push_back({std::string{field_name<T, at>()}, kind_of<FieldType<T, at>>(),
                       full_kind_of<FieldType<T, at>>()}),
     ...);
  }(std::make_index_sequence<field_count<T>()>{});
  return shapes;
}

// These match only static members, so a command may have fields with the same names.
template <class Command>
concept HasName = requires {
  { &Command::command_name } -> std::convertible_to<const std::string_view*>;
};
template <class Command>
concept HasHelp = requires {
  { &Command::help } -> std::convertible_to<const std::string_view*>;
};
template <class Command>
concept HasSpan = requires {
  { &Command::begins_span } -> std::convertible_to<const bool*>;
};

/// The name that clients use: `Command::command_name` if defined, otherwise the struct's name in
/// lower case.
template <class Command>
std::string command_name() {
  if constexpr (HasName<Command>) {
    return std::string{Command::command_name};
  } else {
    std::string name{type_name<Command>()};
    for (char& c : name) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    return name;
  }
}

template <class State, class Command>
CommandShape shape_of() {
  constexpr bool kApplies = Applies<State, Command>;
  constexpr bool kReads = Reads<State, Command>;
  static_assert(
      kApplies || kReads,
      "the type must define apply(command) or read(command) const for each of its commands");
  static_assert(!kApplies || !kReads,
                "the type must not define both apply() and read() for the same command");
  static_assert(!HasUnusableDraw<Command, State>,
                "a command's draw() must be public and static, take (snowflk::Random&) or "
                "(snowflk::Random&, const State&), and return the command");
  CommandShape shape;
  shape.name = command_name<Command>();
  if constexpr (HasHelp<Command>) shape.help = Command::help;
  shape.begins_span = AppliesInContext<State, Command>;
  if constexpr (HasSpan<Command>) shape.begins_span = Command::begins_span;
  shape.reads = kReads;
  shape.reads_time = ReadsInContext<State, Command>;
  shape.fields = shapes_of_fields<Command>();
  return shape;
}

// These wrappers defer member lookup, so that a type without any apply() or read() compiles.
template <class State, class... Given>
decltype(auto) apply_to(State& state, const Given&... given) {
  return state.apply(given...);
}
template <class State, class Given>
decltype(auto) read_from(const State& state, const Given& given,
                         [[maybe_unused]] const Context& context) {
  if constexpr (ReadsInContext<State, Given>) {
    return state.read(given, context);
  } else {
    return state.read(given);
  }
}

template <class State, class List>
class TypedMachine;

template <class State, class... Command>
class TypedMachine<State, Commands<Command...>> final : public AnyMachine {
 public:
  TypedMachine() = default;
  explicit TypedMachine(State state) : state_(std::move(state)) {}

  [[nodiscard]] std::unique_ptr<AnyMachine> clone() const override {
    return std::make_unique<TypedMachine>(*this);
  }

  bool apply(std::size_t command, std::string_view fields, const Context& context,
             Answer& answer) override {
    return with(command, fields, [&]<class Given>(const Given& given) {
      if constexpr (AppliesInContext<State, Given>) {
        answer_with(answer, [&] { return apply_to(state_, given, context); });
      } else if constexpr (Applies<State, Given>) {
        answer_with(answer, [&] { return apply_to(state_, given); });
      } else {
        answer_with(answer, [&] { return read_from(state_, given, context); });
      }
    });
  }

  bool read(std::size_t command, std::string_view fields, Answer& answer) const override {
    return read_at(command, fields, {}, answer);
  }
  bool read_at(std::size_t command, std::string_view fields, const Context& context,
               Answer& answer) const override {
    return with(command, fields, [&]<class Given>(const Given& given) {
      if constexpr (Reads<State, Given>) {
        answer_with(answer, [&] { return read_from(state_, given, context); });
      } else {
        answer.error("ERR this command changes the state");
      }
    });
  }

  void save(std::string& out) const override { Encoder{out}.add_fields(state_); }
  [[nodiscard]] bool load(std::string_view saved) override { return take(Decoder{saved}); }
  void save_by_name(std::string& out) const override {
    Encoder{out, FieldOrder::by_name}.add_fields(state_);
  }
  [[nodiscard]] bool load_by_name(std::string_view saved) override {
    return take(Decoder{saved, FieldOrder::by_name});
  }
  [[nodiscard]] std::size_t saved_size() const override { return size_of_fields(state_); }
  void show(std::vector<std::string>& out) const override {
    visit_fields(state_, [&](std::string_view name, const auto& field) {
      out.emplace_back(name);
      out.push_back(to_word(field));
    });
  }
  [[nodiscard]] std::optional<std::string> broken_rule() const override {
    static_assert(!HasUnusableCheck<State>,
                  "check() must be public and take no arguments; if it is not meant for the "
                  "simulator, rename it");
    if constexpr (Checks<const State>) {
      return text_thrown_by([this] { enforce([this] { return state_.check(); }); });
    } else if constexpr (Checks<State>) {
      State copy = state_;  // A check() that is not const must not change the replica.
      return text_thrown_by([&] { enforce([&] { return copy.check(); }); });
    }
    return std::nullopt;
  }

 private:
  [[nodiscard]] const void* state_if(const char* tag) const override {
    return tag == &kTagOf<State> ? &state_ : nullptr;
  }

  bool take(Decoder decoder) {
    State state{};
    if (!decoder.take_fields(state)) return false;
    state_ = std::move(state);
    return true;
  }

  /// Decodes `fields` as a command and calls use(command). False if they do not decode.
  template <class Use>
  static bool with(std::size_t number, std::string_view fields, const Use& use) {
    bool good = false;
    const auto try_one = [&]<class Given, std::size_t own>() {
      if (own != number) return;
      Given given{};
      good = decode(fields, given);
      if (good) use(given);
    };
    [&]<std::size_t... at>(std::index_sequence<at...>) {
      (try_one.template operator()<Command, at>(), ...);
    }(std::index_sequence_for<Command...>{});
    return good;
  }

  State state_{};
};

template <class State, class List>
class StructType;

template <class State, class... Command>
class StructType<State, Commands<Command...>> final : public AnyType {
 public:
  /// All versions have the name of the oldest struct.
  [[nodiscard]] std::string_view name() const override {
    const AnyType* const older = previous();
    return older != nullptr ? older->name() : type_name<State>();
  }
  [[nodiscard]] const std::vector<CommandShape>& commands() const override { return commands_; }
  [[nodiscard]] const std::vector<FieldShape>& fields() const override { return fields_; }
  [[nodiscard]] std::string_view shape() const override { return shape_; }
  [[nodiscard]] std::unique_ptr<AnyMachine> make() const override {
    return std::make_unique<TypedMachine<State, Commands<Command...>>>();
  }

  [[nodiscard]] Version version() const override { return version_of<State>(); }
  [[nodiscard]] const AnyType* previous() const override {
    if constexpr (HasPrevious<State>) return &type_of<typename State::previous>();
    return nullptr;
  }
  [[nodiscard]] std::unique_ptr<AnyMachine> upgrade(
      [[maybe_unused]] const AnyMachine& older,
      [[maybe_unused]] std::string& error) const override {
    if constexpr (HasPrevious<State>) {
      using Older = typename State::previous;
      static_assert(
          requires(const Older& state) { State::upgrade(state); },
          "a type with `previous` needs `static T upgrade(const previous&)`");
      std::unique_ptr<AnyMachine> made;
      error = text_thrown_by([&] {
                made = std::make_unique<TypedMachine<State, Commands<Command...>>>(
                    State::upgrade(*older.as<Older>()));
              }).value_or("");
      return made;
    }
    return nullptr;
  }

  std::size_t encode(std::size_t command, std::span<const std::string_view> words,
                     std::string& fields) const override {
    std::size_t fitting = 0;
    with(command, [&](auto given) {
      bool good = true;
      visit_fields(given, [&](std::string_view, auto& field) {
        good = good && from_word(words[fitting], field);
        fitting += good ? 1 : 0;
      });
      if (good) Encoder{fields}.add_fields(given);
    });
    return fitting;
  }

  bool words_of(std::size_t command, std::string_view fields,
                std::vector<std::string>& words) const override {
    bool good = false;
    with(command, [&](auto given) {
      good = decode(fields, given);
      if (good) words = words_for(given);
    });
    return good;
  }

  void draw(std::size_t command, Random& random, std::vector<std::string>& words) const override {
    draw_for(*make(), command, random, words);
  }
  [[nodiscard]] bool has_check() const override { return Checks<State>; }
  void draw_for(const AnyMachine& seen, std::size_t command, Random& random,
                std::vector<std::string>& words) const override {
    const State* const state = seen.as<State>();
    if (state == nullptr) return draw(command, random, words);
    with(command, [&]<class Given>(Given given) {
      if constexpr (DrawsFor<Given, State>) {
        given = Given::draw(random, *state);
      } else if constexpr (Draws<Given>) {
        given = Given::draw(random);
      } else {
        random.draw(given);
      }
      for (std::string& word : words_for(given)) words.push_back(std::move(word));
    });
  }

  /// Converts a command to the text arguments that a client sends.
  template <class Given>
  static std::vector<std::string> words_for(const Given& given) {
    std::vector<std::string> words;
    visit_fields(given, [&](std::string_view, const auto& f) { words.push_back(to_word(f)); });
    return words;
  }

 private:
  /// Calls use() with a default-constructed command of index `number`.
  template <class Use>
  static void with(std::size_t number, const Use& use) {
    [&]<std::size_t... at>(std::index_sequence<at...>) {
      ((at == number ? use(Command{}) : void()), ...);
    }(std::index_sequence_for<Command...>{});
  }

  std::vector<CommandShape> commands_{shape_of<State, Command>()...};
  std::vector<FieldShape> fields_ = shapes_of_fields<State>();
  std::string shape_ = shape_of_state<State>();
};

/// Selects the `AnyType` implementation: an in-memory struct, unless specialized (map.hpp).
template <class State>
struct TypeFor {
  using type = StructType<State, typename State::commands>;
};

}  // namespace detail

/// Returns the type-erased description of `State`. Thread-safe.
template <class State>
const AnyType& type_of() {
  static const typename detail::TypeFor<State>::type kType;
  return kType;
}

/// Runs the `snowflk` command line (serve, demo, sim ...) for `State`. Returns the exit code.
template <class State>
int main(int argc, char** argv) {
  return run_program(type_of<State>(), argc, argv);
}

}  // namespace snowflk
