// Does not compile: the simulator could not call these members, or would drop their results.
#include "snowflk/testing.hpp"

struct Add {
  Add draw(snowflk::Random&);
};
struct Counter {
  using commands = snowflk::Commands<Add>;
  void apply(const Add&);
  void check(int) const;
};

struct Store {
  static constexpr std::array messages{"hello"};
  Store(snowflk::stores::Host&, const snowflk::stores::Start&);
  void on_message(snowflk::stores::Host&, std::uint32_t, std::string_view, std::string_view);
  void on_request(snowflk::stores::Host&, const snowflk::stores::Request&);
};
class PrivateCasFlag : public Store {
  using Store::Store;
  static constexpr bool has_cas = true;
};
class PrivateFaultModel : public Store {
  using Store::Store;
  static constexpr snowflk::stores::Survives survives{};
};
class PrivateOnWritten : public Store {
  using Store::Store;
  void on_written(snowflk::stores::Host&, std::uint64_t);
};

struct Raft {
  static constexpr std::array messages{"hello"};
  Raft(snowflk::protocol::Host&, const snowflk::protocol::Stored&);
  void on_message(snowflk::protocol::Host&, std::uint32_t, std::string_view, std::string_view);
  void on_timeout(snowflk::protocol::Host&);
  void on_proposal(snowflk::protocol::Host&, std::string_view);
  snowflk::protocol::Status status() const;
  snowflk::protocol::Entry entry(std::uint64_t) const;
};
struct MutableProgress : Raft {
  using Raft::Raft;
  snowflk::protocol::Progress progress(std::uint32_t);
};
struct NonStaticDescribe : Raft {
  using Raft::Raft;
  std::string describe(std::string_view, std::string_view);
};
struct MutableCheck : Raft {
  using Raft::Raft;
  void check();
};

int main() {
  using snowflk::simulate;
  const auto property = [](const snowflk::RunView&) { return std::string{"an error"}; };
  return snowflk::watch<Counter>({}, property) && simulate<PrivateCasFlag>() &&
         simulate<PrivateFaultModel>() && simulate<PrivateOnWritten>() &&
         simulate<MutableProgress>() && simulate<NonStaticDescribe>() && simulate<MutableCheck>();
}
