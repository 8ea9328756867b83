// A state machine of any type, without its type: what snowflk's library needs of it.
// replicated.hpp makes one from a struct.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace snowflk {

class Random;

/// What a command may know besides its fields and the state. It is the same on all replicas.
struct Context {
  std::uint64_t index = 0;                                     // the entry's place in the log
  std::chrono::sys_time<std::chrono::milliseconds> time = {};  // the log's: it never goes back
  std::uint32_t version = 1;  // of the type: the one that the cluster uses at this entry

  static Context at(std::uint64_t index, std::int64_t milliseconds_since_1970) {
    const std::chrono::milliseconds since{milliseconds_since_1970};
    return {.index = index, .time = std::chrono::sys_time<std::chrono::milliseconds>{since}};
  }
};

/// Which versions of a type a struct stands for: `static constexpr snowflk::Version version{2};`
struct Version {
  std::uint32_t number = 1;
  /// The first one. 0: the one after those of the struct's `previous`, or else `number`.
  std::uint32_t since = 0;
};

/// Where a command puts its answer: one call, or list() and then a call for each element.
class Answer {
 public:
  Answer() = default;
  Answer(const Answer&) = delete;
  Answer& operator=(const Answer&) = delete;
  virtual ~Answer() = default;
  virtual void done() = 0;
  virtual void nothing() = 0;
  virtual void number(std::int64_t number) = 0;
  virtual void text(std::string_view text) = 0;
  virtual void list(std::size_t elements) = 0;
  virtual void error(std::string_view text) = 0;
};

namespace detail {
/// Its address stands for the type.
template <class State>
inline constexpr char kTagOf = 0;
}  // namespace detail

/// The state of one replica.
class AnyMachine {
 public:
  AnyMachine() = default;
  AnyMachine& operator=(const AnyMachine&) = delete;
  virtual ~AnyMachine() = default;
  [[nodiscard]] virtual std::unique_ptr<AnyMachine> clone() const = 0;
  /// Carries out the command with this number. False if `fields` are not its fields; then nothing
  /// has changed.
  virtual bool apply(std::size_t command, std::string_view fields, const Context& context,
                     Answer& answer) = 0;
  virtual bool read(std::size_t command, std::string_view fields, Answer& answer) const = 0;
  /// The same with the Context of the last command that was applied.
  virtual bool read_at(std::size_t command, std::string_view fields, const Context& /*context*/,
                       Answer& answer) const {
    return read(command, fields, answer);
  }
  /// Appends the state as bytes. Equal states have equal bytes.
  virtual void save(std::string& out) const = 0;
  [[nodiscard]] virtual bool load(std::string_view saved) = 0;
  /// The same for snapshots, in bytes that stay the same when fields change places. Only a type of
  /// the same shape() can read them.
  virtual void save_by_name(std::string& out) const { save(out); }
  [[nodiscard]] virtual bool load_by_name(std::string_view saved) { return load(saved); }
  /// How many bytes save() appends.
  [[nodiscard]] virtual std::size_t saved_size() const {
    std::string saved;
    save(saved);
    return saved.size();
  }
  /// Appends the fields of the state: names and values, in turn.
  virtual void show(std::vector<std::string>& out) const = 0;
  /// The records of a type that keeps them in the log (StoredAs); null: it keeps none.
  [[nodiscard]] virtual const std::map<std::string, std::string>* records() const {
    return nullptr;
  }
  /// Calls the `void check() const` of the type, if it has one. Returns the text of what that
  /// throws.
  [[nodiscard]] virtual std::optional<std::string> broken_rule() const { return std::nullopt; }
  /// The state itself; null if it is no `State`.
  template <class State>
  [[nodiscard]] const State* as() const {
    return static_cast<const State*>(state_if(&detail::kTagOf<State>));
  }

 protected:
  AnyMachine(const AnyMachine&) = default;  // for clone()
  [[nodiscard]] virtual const void* state_if(const char* /*tag*/) const { return nullptr; }
};

/// What a command does with the records of the log, for types whose state need not fit in memory
/// (snowflk/map.hpp). A replica then keeps no other state.
enum class StoredAs : std::uint8_t {
  nothing,  // it is an ordinary command: AnyMachine::apply() or read() carries it out
  put,      // sets a key
  get,      // returns the value of a key
  erase,    // deletes a key, and returns how many it deleted
  exists,   // returns how many keys there are of this one
  size,     // returns how many keys there are
};

struct FieldShape {
  std::string name;
  std::string kind;  // "whole number of 64 bits", "Point"
  std::string full;  // with the fields of structs: "Point{x=whole number of 32 bits}"
};

struct CommandShape {
  std::string name;  // lower case
  std::string help;  // a sentence
  bool reads = false;
  std::vector<FieldShape> fields;
  StoredAs stored = StoredAs::nothing;
  bool begins_span = false;  // It counts a span from Context::time, such as a lease.
};

/// A type of state machines. Lives as long as the program.
class AnyType {
 public:
  AnyType() = default;
  AnyType(const AnyType&) = delete;
  AnyType& operator=(const AnyType&) = delete;
  virtual ~AnyType() = default;
  /// "Counter"
  [[nodiscard]] virtual std::string_view name() const = 0;
  [[nodiscard]] virtual const std::vector<CommandShape>& commands() const = 0;
  /// The fields of the state.
  [[nodiscard]] virtual const std::vector<FieldShape>& fields() const = 0;
  /// The same in all detail, whatever their places are (shape.hpp).
  [[nodiscard]] virtual std::string_view shape() const { return {}; }
  [[nodiscard]] virtual std::unique_ptr<AnyMachine> make() const = 0;

  /// The versions that it stands for; `since` is not 0.
  [[nodiscard]] virtual Version version() const { return {.number = 1, .since = 1}; }
  /// The type of the versions before those; null: the program lacks them.
  [[nodiscard]] virtual const AnyType* previous() const { return nullptr; }
  /// Makes a state from one of previous(). Null if that fails; then `error` says why.
  [[nodiscard]] virtual std::unique_ptr<AnyMachine> upgrade(const AnyMachine& /*older*/,
                                                            std::string& /*error*/) const {
    return nullptr;
  }

  /// Appends the fields that `words` name, one word each. Returns the number of words that fit: if
  /// it is not that of all, the next one does not. REQUIRES: as many words as fields.
  virtual std::size_t encode(std::size_t command, std::span<const std::string_view> words,
                             std::string& fields) const = 0;
  /// How many bytes at the start of `fields` are the key of a record. 0: it is no such command.
  [[nodiscard]] virtual std::size_t key_bytes(std::size_t /*command*/,
                                              std::string_view /*fields*/) const {
    return 0;
  }
  /// Answers with the value of a record. False if these are not its bytes.
  virtual bool answer_value(std::string_view /*value*/, Answer& /*answer*/) const { return false; }
  /// Appends the words for `fields`. False if they are not the command's.
  virtual bool words_of(std::size_t command, std::string_view fields,
                        std::vector<std::string>& words) const = 0;
  /// Appends random words for a command.
  virtual void draw(std::size_t command, Random& random, std::vector<std::string>& words) const = 0;
  /// The same, for a client that sees the state of `seen`.
  virtual void draw_for(const AnyMachine& /*seen*/, std::size_t command, Random& random,
                        std::vector<std::string>& words) const {
    draw(command, random, words);
  }
  /// Whether the type has a `void check() const`.
  [[nodiscard]] virtual bool has_check() const { return false; }
};

/// Runs the whole `snowflk` command for this type: serve, demo, sim ... Returns the exit code.
int run_program(const AnyType& type, int argc, char** argv);

}  // namespace snowflk
