// Raft for a single server, in a class that cannot be copied. The variable ODD says what goes wrong
// at a proposal.
#undef NDEBUG
#include <array>
#include <cassert>
#include <csignal>
#include <cstdlib>

#include <snowflk/protocol.hpp>

namespace {

using snowflk::protocol::Entry;
using snowflk::protocol::Host;
using snowflk::protocol::Role;
using snowflk::protocol::Status;
using snowflk::protocol::Stored;
using snowflk::protocol::Time;

class Odd {
 public:
  static constexpr std::array messages{"hello"};

  Odd(Host& host, const Stored& stored)
      : host_(host),
        status_{.term = stored.term, .last_index = stored.log.size()},
        log_(stored.log) {
    host_.wake_at(host_.now() + host_.election_timeout());
  }
  static void on_message(Host&, std::uint32_t, std::string_view, std::string_view) {}
  void on_timeout(Host&) {
    status_.role = Role::leader;
    host_.store_vote(++status_.term, status_.vote = 1);
    inherited_ = log_.size();
  }
  void on_proposal(Host&, std::string_view command) {
    // NOLINTBEGIN: these are the mistakes.
    const std::string_view odd = std::getenv("ODD");
    assert(odd != "assert");
    if (odd == "crash") std::raise(SIGSEGV);
    for (volatile bool loops = odd == "loop"; loops;) {
    }
    if (odd == "rand") host_.wake_at(host_.now() + std::chrono::hours{1} + Time{std::rand()});
    // NOLINTEND
    log_.push_back({status_.term, std::string{command}});
    host_.write_entries(++status_.last_index, {&log_.back(), 1});
  }
  void on_written(Host&, std::uint64_t number) { status_.commit_index = inherited_ + number; }
  [[nodiscard]] Status status() const { return status_; }
  [[nodiscard]] Entry entry(std::uint64_t index) const { return log_.at(index - 1); }

 private:
  Host& host_;
  Status status_;
  std::vector<Entry> log_;
  std::uint64_t inherited_ = 0;
};

}  // namespace

int main(int argc, char** argv) { return snowflk::main<Odd>(argc, argv); }
