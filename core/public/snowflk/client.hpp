// A client for a cluster that replicates a user-defined type.
//
//   snowflk::Client<Counter> counter{{"127.0.0.1:7001", "127.0.0.1:7002", "127.0.0.1:7003"}};
//   std::int64_t total = counter(Add{5});
//
// The client talks to one node at a time, and fails over if that node times out or is unavailable.
// A write executes at most once: it is retried only within a session, which deduplicates it.
//
// Not thread-safe: use one client per thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "snowflk/replicated.hpp"

namespace snowflk {

/// The cluster replied with an error: apply() threw, the cluster replicates a different type, or
/// the credentials were rejected.
struct CommandError : std::runtime_error {
  using std::runtime_error::runtime_error;
};
/// No node could serve the request in time. The command had no effect, so a retry is safe.
struct Unavailable : std::runtime_error {
  using std::runtime_error::runtime_error;
};
/// No reply arrived. The command may have been executed, or may still execute later.
struct OutcomeUnknown : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// For a cluster with users or TLS (docs/run/SECURITY.md). The files are read once.
struct Credentials {
  std::string user = "default";
  std::string password{};  // empty: the client does not log in
  bool tls = false;        // implied if any of the files below is set
  std::string tls_ca{};    // CA certificate file; if empty, the system's CAs are trusted
  std::string tls_cert{};  // client certificate file, for `tls_clients: mutual`
  std::string tls_key{};
};

/// A reply before conversion to the command's result type. `nothing` is nil, and `done` is OK.
struct Received {
  enum class Kind : std::uint8_t { nothing, done, number, text, list };
  Kind kind = Kind::nothing;
  std::int64_t number = 0;
  std::string text;
  std::vector<Received> items;
};

/// The type-erased implementation of `Client`.
class AnyClient {
 public:
  /// `addresses` are the nodes' client addresses, as HOST:PORT. Throws std::invalid_argument if one
  /// is malformed or a file in `credentials` is unusable.
  AnyClient(const AnyType& type, const std::vector<std::string>& addresses,
            std::chrono::milliseconds patience, const Credentials& credentials = {});
  ~AnyClient();
  AnyClient(const AnyClient&) = delete;
  AnyClient& operator=(const AnyClient&) = delete;
  AnyClient(AnyClient&&) noexcept;
  AnyClient& operator=(AnyClient&&) noexcept;

  /// Sends the command with index `command` and the arguments `words`, and waits for the reply.
  /// Throws CommandError, Unavailable or OutcomeUnknown.
  Received call(std::size_t command, const std::vector<std::string>& words);

 private:
  struct State;
  std::unique_ptr<State> state_;
};

namespace detail {

template <class T>
bool receive_item(const Received& from, T& value) {
  if (from.kind == Received::Kind::number) return from_word(std::to_string(from.number), value);
  return from.kind == Received::Kind::text && from_word(from.text, value);
}

template <class T>
bool receive_row(const Received& from, T& value) {
  if (from.kind != Received::Kind::list) return false;
  if constexpr (Growing<T>) {
    value.clear();
    for (const Received& item : from.items) {
      Element<T> element{};
      if (!receive_item(item, element)) return false;
      add_element(value, std::move(element));
    }
    return true;
  } else {
    bool good = from.items.size() == value.size();
    for (std::size_t at = 0; good && at < value.size(); ++at) {
      good = receive_item(from.items[at], value[at]);
    }
    return good;
  }
}

template <class T>
bool receive_fields(const Received& from, T& value) {
  bool good = from.kind == Received::Kind::list && from.items.size() == field_count<T>() * 2;
  std::size_t at = 0;
  visit_fields(value, [&](std::string_view name, auto& field) {
    good = good && from.items[at].text == name && receive_item(from.items[at + 1], field);
    at += 2;
  });
  return good;
}

/// Converts a reply to `T`; the inverse of `give()` in replicated.hpp. False on a type mismatch.
template <class T>
bool receive(const Received& from, T& value) {
  if constexpr (Maybe<T>) {
    value.reset();
    return from.kind == Received::Kind::nothing || receive(from, value.emplace());
  } else if constexpr (Row<T> && !Keyed<T> && !Hashed<T>) {
    return receive_row(from, value);
  } else if constexpr (HasFields<T>) {
    return receive_fields(from, value);
  } else {
    return receive_item(from, value);
  }
}

template <class State, class Command>
auto result_of() {
  if constexpr (AppliesInContext<State, Command>) {
    using Result =
        decltype(std::declval<State&>().apply(std::declval<Command>(), std::declval<Context>()));
    return std::type_identity<Result>{};
  } else if constexpr (Applies<State, Command>) {
    return std::type_identity<decltype(std::declval<State&>().apply(std::declval<Command>()))>{};
  } else if constexpr (ReadsInContext<State, Command>) {
    using Result = decltype(std::declval<const State&>().read(std::declval<Command>(),
                                                              std::declval<Context>()));
    return std::type_identity<Result>{};
  } else {
    return std::type_identity<decltype(std::declval<const State&>().read(
        std::declval<Command>()))>{};
  }
}

template <class Command, class... All>
consteval std::size_t place_of(const Commands<All...>*) {
  std::size_t at = 0;
  static_cast<void>(((std::is_same_v<Command, All> || (++at, false)) || ...));
  return at;
}

template <class... All>
consteval std::size_t count_of(const Commands<All...>*) {
  return sizeof...(All);
}

/// Converts a typed command to request arguments, and the reply to its result type.
template <class State, class Command>
struct CallOf {
  static constexpr const typename State::commands* kAll = nullptr;
  static constexpr std::size_t kPlace = place_of<Command>(kAll);
  static_assert(kPlace < count_of(kAll), "this command is not in the type's list of commands");

  using Given = std::remove_cvref_t<typename decltype(result_of<State, Command>())::type>;
  // A string view would point into a replica's state, so return an owning string.
  using Result =
      std::conditional_t<std::is_convertible_v<Given, std::string_view>, std::string, Given>;

  static std::vector<std::string> words(const Command& command) {
    return TypeFor<State>::type::words_for(command);
  }
  static Result result([[maybe_unused]] const Received& received) {
    if constexpr (!std::is_void_v<Result>) {
      Result value{};
      if (!receive(received, value)) {
        throw CommandError{"the reply does not match the command's result type"};
      }
      return value;
    }
  }
};

}  // namespace detail

template <class State>
class Client {
 public:
  /// `patience` is the timeout of each call, including retries. Throws std::invalid_argument if an
  /// address is not HOST:PORT or a file in `credentials` is unusable.
  explicit Client(const std::vector<std::string>& addresses,
                  std::chrono::milliseconds patience = std::chrono::seconds{5},
                  const Credentials& credentials = {})
      : client_(type_of<State>(), addresses, patience, credentials) {}

  /// Sends a command, blocks, and returns the result of the type's apply() or read(). Throws
  /// CommandError, Unavailable or OutcomeUnknown.
  template <class Command>
  auto operator()(const Command& command) {
    using Call = detail::CallOf<State, Command>;
    return Call::result(client_.call(Call::kPlace, Call::words(command)));
  }

 private:
  AnyClient client_;
};

}  // namespace snowflk
