// Locks with expiring leases: `redis-cli lock backup ann 30` holds one for 30 seconds.
#include <map>

#include <snowflk/replicated.hpp>

struct Lock {
  static constexpr std::string_view help = "Takes or renews a lock. Returns who has it then.";
  std::string name, owner;
  std::chrono::duration<std::uint32_t> lease{};  // seconds
};
struct Unlock {
  static constexpr std::string_view help = "Gives a lock back. Returns whether the owner had it.";
  static constexpr bool begins_span =
      false;  // It starts no lease, so clock skew need not delay it.
  std::string name, owner;
};

struct Locks {
  using commands = snowflk::Commands<Lock, Unlock>;
  struct Held {
    std::string owner;
    std::chrono::sys_time<std::chrono::milliseconds> until;
  };
  std::map<std::string, Held> held;

  std::string apply(const Lock& lock, const snowflk::Context& context) {
    Held& now = held[lock.name];
    if (now.until <= context.time || now.owner == lock.owner) {
      now = {lock.owner, context.time + lock.lease};
    }
    return now.owner;
  }
  bool apply(const Unlock& unlock, const snowflk::Context& context) {
    const auto found = held.find(unlock.name);
    if (found == held.end() || found->second.owner != unlock.owner) return false;
    const bool had_it = found->second.until > context.time;
    held.erase(found);
    return had_it;
  }
};

int main(int argc, char** argv) { return snowflk::main<Locks>(argc, argv); }
