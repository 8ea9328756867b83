// What the clients ask for. A system creates its workload (System::make_workload), which is copied
// with the world. A command is a list of words, as the history stores it.
#pragma once

#include <expected>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/types.hpp"
#include "sim/base/cloned.hpp"
#include "sim/base/history.hpp"
#include "sim/base/random.hpp"

namespace snowflk {
class AnyMachine;
}

namespace snowflk::sim {

namespace state {
class Visitor;
}

class Workload : public Polymorphic {
 public:
  [[nodiscard]] virtual std::unique_ptr<Workload> clone() const = 0;
  /// Shows the visitor all state, so that worlds can be hashed and compared.
  virtual void walk(state::Visitor& visitor) const = 0;

  /// Replaces `words` with the next command of `client`. `values` is a second random stream, for
  /// arguments. `user_state` is the newest state of a user-defined state machine, or null.
  virtual void draw(u32 client, Prng& prng, Prng& values, std::vector<std::string>& words,
                    const AnyMachine* user_state) = 0;
  /// The number of reads at the end of a run.
  [[nodiscard]] virtual std::size_t final_reads() const = 0;
  /// Generates final read `number`, possibly batched with later ones. Returns the next number.
  virtual std::size_t draw_final_read(std::size_t number, std::vector<std::string>& words,
                                      const AnyMachine* user_state) const = 0;
  /// Called when an operation of `client` has ended, with any outcome.
  virtual void answered(u32 /*client*/, const History& /*history*/,
                        const Operation& /*operation*/) {}

  /// Appends the request that a node receives for a command. An error becomes the command's reply.
  virtual std::expected<void, std::string> encode(std::span<const std::string_view> words,
                                                  std::vector<std::byte>& request) const = 0;
  /// REQUIRES: draw() can generate a command of this name.
  [[nodiscard]] virtual bool is_read(std::string_view name) const = 0;
  /// Whether a node that rejects a request may name another node to ask.
  [[nodiscard]] virtual bool follows_redirects() const { return false; }
};

// The NOTDONE error with which a user's store rejects a request, optionally with a redirect.

inline constexpr std::string_view kNotDoneErrorPrefix = "NOTDONE ask ";

inline std::string not_done_error_text(NodeId other) {
  return std::string{kNotDoneErrorPrefix} +
         (other.nobody() ? "again" : "n" + std::to_string(other.value));
}

/// The redirect target in `reply`, or an unset id.
inline NodeId redirect_target(std::string_view reply) {
  const std::size_t at = reply.find(std::string{kNotDoneErrorPrefix} + 'n');
  if (at == std::string_view::npos) return {};
  return NodeId{static_cast<u32>(reply[at + kNotDoneErrorPrefix.size() + 1] - '0')};
}

}  // namespace snowflk::sim
