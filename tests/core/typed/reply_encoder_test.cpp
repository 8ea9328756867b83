// The prefix of an error tells a client whether its command may have changed the state.
#include "core/typed/reply_encoder.hpp"

#include <stdexcept>
#include <string>

#include "core/typed/typed_service.hpp"
#include "snowflk/replicated.hpp"
#include "tests/catch.hpp"

namespace snowflk::typed {
namespace {

struct Raise {
  std::string message;
};
struct Thrower {
  using commands = Commands<Raise>;
  std::int64_t calls = 0;
  void apply(const Raise& raise) const { throw std::runtime_error{raise.message}; }
};

std::string error_for_exception(const std::string& message, u16 protocol_version) {
  VersionedState state{SupportedVersions{type_of<Thrower>()}};
  std::string fields;
  Encoder{fields}.add_fields(Raise{message});
  std::vector<std::byte> reply;
  REQUIRE(apply(state, {.command = 0, .fields = fields, .min_type_version = 1}, Context{},
                protocol_version, reply, nullptr));
  return std::string{as_text(machine::decode_reply(reply).value().head().bytes)};
}

TEST_CASE("the error of a command that has run never says that it was not executed") {
  CHECK(error_for_exception("no funds", 7) == "FAILED no funds");
  CHECK(error_for_exception("NOFUNDS 5 short", 7) == "NOFUNDS 5 short");
  for (const std::string message : {"ERR no", "BUSY now", "NOPERM x", "NOSESSION x", "TIMEOUT x"}) {
    CHECK(error_for_exception(message, 7) == "FAILED " + message);
  }
}

TEST_CASE("entries from before protocol version 7 keep their replies") {
  CHECK(error_for_exception("no funds", 6) == "ERR no funds");
  CHECK(error_for_exception("BUSY now", 6) == "BUSY now");
}

}  // namespace
}  // namespace snowflk::typed
