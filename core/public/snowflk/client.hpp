// A client for a cluster that replicates a type of yours.
//
//   snowflk::Client<Counter> counter{{"127.0.0.1:7001", "127.0.0.1:7002", "127.0.0.1:7003"}};
//   std::int64_t total = counter(Add{5});
//
// It asks one node at a time, and another if that one is silent or refuses. A write runs at most
// once: it is sent again only in a session, which gives the first reply. For one thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "snowflk/replicated.hpp"

namespace snowflk {

/// The command was answered with an error: apply() has thrown, the cluster has another type, or
/// the credentials are refused.
struct CommandError : std::runtime_error {
  using std::runtime_error::runtime_error;
};
/// Nothing has happened, and no node could answer in time.
struct Unavailable : std::runtime_error {
  using std::runtime_error::runtime_error;
};
/// The answer is lost: the command may have been carried out, or may be later.
struct OutcomeUnknown : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// For a cluster with users or TLS (docs/run/SECURITY.md). The files are read once.
struct Credentials {
  std::string user = "default";
  std::string password{};  // empty: the client does not log in
  bool tls = false;        // Each of the files turns it on too.
  std::string tls_ca{};    // empty: it trusts the authorities of the machine
  std::string tls_cert{};  // These two are for `tls_clients: mutual`.
  std::string tls_key{};
};

/// An answer as it came over the wire.
struct Received {
  enum class Kind : std::uint8_t { nothing, done, number, text, list };
  Kind kind = Kind::nothing;
  std::int64_t number = 0;
  std::string text;
  std::vector<Received> items;
};

/// The connections of a client, for any type.
class AnyClient {
 public:
  /// `addresses`: HOST:PORT, the nodes' ports for clients. Throws std::invalid_argument for one
  /// that is none, and for a file of `credentials` that cannot be used.
  AnyClient(const AnyType& type, const std::vector<std::string>& addresses,
            std::chrono::milliseconds patience, const Credentials& credentials = {});
  ~AnyClient();
  AnyClient(const AnyClient&) = delete;
  AnyClient& operator=(const AnyClient&) = delete;
  AnyClient(AnyClient&&) noexcept;
  AnyClient& operator=(AnyClient&&) noexcept;

  /// Throws one of the errors above.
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

/// Reads what give() in replicated.hpp has answered.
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

/// How a command of a type is sent, and how its answer is read.
template <class State, class Command>
struct CallOf {
  static constexpr const typename State::commands* kAll = nullptr;
  static constexpr std::size_t kPlace = place_of<Command>(kAll);
  static_assert(kPlace < count_of(kAll), "this is no command of the type");

  using Given = std::remove_cvref_t<typename decltype(result_of<State, Command>())::type>;
  // A view of text would point into the state of a replica.
  using Result =
      std::conditional_t<std::is_convertible_v<Given, std::string_view>, std::string, Given>;

  static std::vector<std::string> words(const Command& command) {
    return TypeFor<State>::type::words_for(command);
  }
  static Result result([[maybe_unused]] const Received& received) {
    if constexpr (!std::is_void_v<Result>) {
      Result value{};
      if (!receive(received, value)) throw CommandError{"the answer has another type"};
      return value;
    }
  }
};

}  // namespace detail

template <class State>
class Client {
 public:
  /// `patience`: how long a call may take.
  explicit Client(const std::vector<std::string>& addresses,
                  std::chrono::milliseconds patience = std::chrono::seconds{5},
                  const Credentials& credentials = {})
      : client_(type_of<State>(), addresses, patience, credentials) {}

  /// Sends a command and returns what apply() or read() has returned. Throws one of the errors
  /// above.
  template <class Command>
  auto operator()(const Command& command) {
    using Call = detail::CallOf<State, Command>;
    return Call::result(client_.call(Call::kPlace, Call::words(command)));
  }

 private:
  AnyClient client_;
};

}  // namespace snowflk
