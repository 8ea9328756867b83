// Type-erased interfaces to a user-defined state machine. They let the library be compiled once for
// all types. replicated.hpp implements them for a plain struct, so users rarely need to.
//
// Throughout, `command` is an index into the type's `Commands` list, `fields` is a command's binary
// encoding (codec.hpp), and `words` are its arguments as text (text.hpp).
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

/// Metadata of the log entry being applied. It is identical on all replicas.
struct Context {
  std::uint64_t index = 0;                                     // the entry's log index
  std::chrono::sys_time<std::chrono::milliseconds> time = {};  // entry timestamp; never decreases
  std::uint32_t version = 1;  // the type version that the cluster uses at this entry

  static Context at(std::uint64_t index, std::int64_t milliseconds_since_1970) {
    const std::chrono::milliseconds since{milliseconds_since_1970};
    return {.index = index, .time = std::chrono::sys_time<std::chrono::milliseconds>{since}};
  }
};

/// The range of type versions that a struct implements. Declare it as `static constexpr
/// snowflk::Version version{2};`
struct Version {
  std::uint32_t number = 1;
  /// The oldest version that the struct implements. If 0, it is one more than the version of the
  /// struct's `previous`, or `number` if there is no `previous`.
  std::uint32_t since = 0;
};

/// Receives a command's reply: one call, or list() followed by one call per element. done() is
/// Redis's OK, and nothing() is nil.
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
/// The address of this variable identifies a type without RTTI.
template <class State>
inline constexpr char kTagOf = 0;
}  // namespace detail

/// The state of one replica. Not thread-safe.
class AnyMachine {
 public:
  AnyMachine() = default;
  AnyMachine& operator=(const AnyMachine&) = delete;
  virtual ~AnyMachine() = default;
  [[nodiscard]] virtual std::unique_ptr<AnyMachine> clone() const = 0;
  /// Applies a command. Returns false, and changes nothing, if `fields` does not decode. An error
  /// of the command itself goes to `answer`.
  virtual bool apply(std::size_t command, std::string_view fields, const Context& context,
                     Answer& answer) = 0;
  /// Executes a read-only command. Returns false if `fields` does not decode.
  virtual bool read(std::size_t command, std::string_view fields, Answer& answer) const = 0;
  /// Like read(), but also passes a `Context`: that of the last applied command, with the current
  /// time.
  virtual bool read_at(std::size_t command, std::string_view fields, const Context& /*context*/,
                       Answer& answer) const {
    return read(command, fields, answer);
  }
  /// Appends the serialized state to `out`. Equal states serialize to the same bytes.
  virtual void save(std::string& out) const = 0;
  /// Restores the output of save(). Returns false if `saved` is malformed.
  [[nodiscard]] virtual bool load(std::string_view saved) = 0;
  /// Like save() and load(), but with fields ordered by name, so that reordering them keeps
  /// snapshots valid. Only a type with the same shape() can read the result.
  virtual void save_by_name(std::string& out) const { save(out); }
  [[nodiscard]] virtual bool load_by_name(std::string_view saved) { return load(saved); }
  /// How many bytes save() appends.
  [[nodiscard]] virtual std::size_t saved_size() const {
    std::string saved;
    save(saved);
    return saved.size();
  }
  /// Appends the state's fields as text, alternating names and values.
  virtual void show(std::vector<std::string>& out) const = 0;
  /// The simulator's model of the key-value pairs of a disk-backed type (`StoredAs`), or null.
  [[nodiscard]] virtual const std::map<std::string, std::string>* records() const {
    return nullptr;
  }
  /// Runs the type's invariant check, `check()`, if it has one. Returns a message if it fails.
  [[nodiscard]] virtual std::optional<std::string> broken_rule() const { return std::nullopt; }
  /// Returns the underlying state, or null if its type is not `State`.
  template <class State>
  [[nodiscard]] const State* as() const {
    return static_cast<const State*>(state_if(&detail::kTagOf<State>));
  }

 protected:
  AnyMachine(const AnyMachine&) = default;  // for clone()
  [[nodiscard]] virtual const void* state_if(const char* /*tag*/) const { return nullptr; }
};

/// The storage operation that a command of a disk-backed type (snowflk/map.hpp) performs. Such a
/// type keeps its values in the log, and has no other state.
enum class StoredAs : std::uint8_t {
  nothing,  // an ordinary command, executed by AnyMachine::apply() or read()
  put,      // sets a key
  get,      // returns the value of a key
  erase,    // deletes a key, and returns how many it deleted
  exists,   // returns 1 if the key exists, otherwise 0
  size,     // returns the number of keys
};

/// The schema of a field.
struct FieldShape {
  std::string name;
  std::string kind;  // type description, such as "text" or "Point"
  std::string full;  // like `kind`, with structs expanded: "Point{label=text}"
};

/// The schema of a command.
struct CommandShape {
  std::string name;  // lower case
  std::string help;  // a one-sentence description
  bool reads = false;
  std::vector<FieldShape> fields;
  StoredAs stored = StoredAs::nothing;
  bool begins_span = false;  // starts a timeout, such as a lease, measured from Context::time
  bool reads_time = false;   // a read that takes a Context
};

/// The schema and factory of a state machine type. Immutable, so threads may share it. Must live as
/// long as the program.
class AnyType {
 public:
  AnyType() = default;
  AnyType(const AnyType&) = delete;
  AnyType& operator=(const AnyType&) = delete;
  virtual ~AnyType() = default;
  /// The name of the type, such as "Counter".
  [[nodiscard]] virtual std::string_view name() const = 0;
  [[nodiscard]] virtual const std::vector<CommandShape>& commands() const = 0;
  /// The fields of the state.
  [[nodiscard]] virtual const std::vector<FieldShape>& fields() const = 0;
  /// The full schema of the state, independent of field order (shape.hpp).
  [[nodiscard]] virtual std::string_view shape() const { return {}; }
  /// Creates a machine in its initial state.
  [[nodiscard]] virtual std::unique_ptr<AnyMachine> make() const = 0;

  /// The range of versions that this type implements. `since` is never 0 here.
  [[nodiscard]] virtual Version version() const { return {.number = 1, .since = 1}; }
  /// The type that implements the preceding version, or null if this program has none.
  [[nodiscard]] virtual const AnyType* previous() const { return nullptr; }
  /// Converts a state of previous() to this type. On failure, returns null and sets `error`.
  [[nodiscard]] virtual std::unique_ptr<AnyMachine> upgrade(const AnyMachine& /*older*/,
                                                            std::string& /*error*/) const {
    return nullptr;
  }

  /// Parses one word per field and appends the encoded command to `fields`. Returns words.size() on
  /// success, or else the index of the first invalid word. REQUIRES: as many words as fields.
  virtual std::size_t encode(std::size_t command, std::span<const std::string_view> words,
                             std::string& fields) const = 0;
  /// For a disk-backed type, the length of the key at the start of `fields`. Otherwise 0.
  [[nodiscard]] virtual std::size_t key_bytes(std::size_t /*command*/,
                                              std::string_view /*fields*/) const {
    return 0;
  }
  /// Decodes a stored value and writes it to `answer`. Returns false if it does not decode.
  virtual bool answer_value(std::string_view /*value*/, Answer& /*answer*/) const { return false; }
  /// The inverse of encode(); `words` should be empty. Returns false if `fields` does not decode.
  virtual bool words_of(std::size_t command, std::string_view fields,
                        std::vector<std::string>& words) const = 0;
  /// Appends randomly generated arguments for a command.
  virtual void draw(std::size_t command, Random& random, std::vector<std::string>& words) const = 0;
  /// Like draw(), but the generator may inspect the state `seen`.
  virtual void draw_for(const AnyMachine& /*seen*/, std::size_t command, Random& random,
                        std::vector<std::string>& words) const {
    draw(command, random, words);
  }
  /// Whether the type has a `check()`.
  [[nodiscard]] virtual bool has_check() const { return false; }
};

/// Runs the `snowflk` command line (serve, demo, sim ...) for this type. Returns the exit code.
int run_program(const AnyType& type, int argc, char** argv);

}  // namespace snowflk
