// An optional member of a user's class either takes effect or is rejected at compile time.
#include "snowflk/optional_members.hpp"

#include "tests/catch.hpp"
#include "tests/testing/types.hpp"

namespace snowflk::testing::members {

struct Count {};
struct ChangesInCheck {
  using commands = Commands<Count>;
  int checks = 0;
  static void apply(const Count&) {}
  void check() { throw std::logic_error{"check " + std::to_string(++checks)}; }
};
template <bool kHolds>
struct ReturnsBool {
  using commands = Commands<Count>;
  static void apply(const Count&) {}
  static bool check() { return kHolds; }
};

TEST_CASE("a check() that is not const runs on a copy of the state") {
  const auto machine = type_of<ChangesInCheck>().make();
  CHECK(type_of<ChangesInCheck>().has_check());
  CHECK(machine->broken_rule() == "check 1");
  CHECK(machine->broken_rule() == "check 1");
}

TEST_CASE("a check() that returns false is violated") {
  CHECK(type_of<ReturnsBool<false>>().make()->broken_rule() == "it returned false");
  CHECK_FALSE(type_of<ReturnsBool<true>>().make()->broken_rule());
}

struct CheckedStore {
  static constexpr std::array messages{"hello"};
  bool has_request = false;
  CheckedStore(stores::Host&, const stores::Start&) {}
  static void on_message(stores::Host&, std::uint32_t, std::string_view, std::string_view) {}
  void on_request(stores::Host&, const stores::Request&) { has_request = true; }
  [[nodiscard]] bool check() const { return !has_request; }
};

TEST_CASE("the check() of a store is called after its callbacks") {
  CHECK_THAT(simulate<CheckedStore>({.scenario = kSmallWorld, .shrink_runs = 0}).sentence,
             Catch::Contains("on_request()") && Catch::Contains("it returned false"));
}

// NOLINTBEGIN(readability-identifier-naming): the names are those of the public interface.
struct Overloaded {
  void check(int) const;
  void check() const noexcept;
  static Overloaded draw(Random&);
  static Overloaded draw(Random&, int);
  void on_written(stores::Host&, std::uint64_t);
  void on_written();
  [[nodiscard]] std::optional<protocol::Progress> progress(std::uint32_t) const;
};
struct Fields {
  bool check, draw;
  int progress;
  [[nodiscard]] std::string describe() const;
};
struct Types {
  struct check {};
  enum Outcome : std::uint8_t { win, draw };
};
struct DrawsForOlderVersion {
  static DrawsForOlderVersion draw(Random&, const Fields&);
};
struct Final final {};

template <class T>
constexpr bool kIsAccepted = !detail::HasUnusableCheck<T> && !detail::HasUnusableDraw<T, Count> &&
                             !detail::HasUnusableProgress<T> && !detail::HasUnusableDescribe<T> &&
                             !detail::HasUnusableFaultModel<T> &&
                             !detail::HasUnusableOnWritten<T> && !detail::HasUnusableCasFlag<T>;
static_assert(kIsAccepted<Overloaded> && kIsAccepted<Fields> && kIsAccepted<Types>);
static_assert(kIsAccepted<DrawsForOlderVersion> && kIsAccepted<Final>);

class Private {
  void check() const;
  static Private draw(Random&);
  void on_written(stores::Host&, std::uint64_t);
  [[maybe_unused]] static constexpr bool has_cas = true;
  [[maybe_unused]] static constexpr stores::Survives survives{};
};
struct WrongSignatures final {
  static void check(const WrongSignatures&);
  void draw(Random&);
  void on_written(std::uint64_t);
  protocol::Progress progress(std::uint32_t);
  std::string describe(std::string_view, std::string_view);
  stores::Survives survives;
};
struct Templates {
  template <class T>
  void check(T) const;
  template <class T>
  static Templates draw(Random&);
};
struct DrawsFromMutableState {
  static DrawsFromMutableState draw(Random&, Count&);
};
// NOLINTEND(readability-identifier-naming)

template <class... T>
constexpr bool kRejectsCheckAndDraw =
    ((detail::HasUnusableCheck<T> && detail::HasUnusableDraw<T, Count>) && ...);
static_assert(kRejectsCheckAndDraw<Private, WrongSignatures, Templates>);
static_assert(detail::HasUnusableDraw<DrawsFromMutableState, Count>);
static_assert(detail::HasUnusableOnWritten<Private> && detail::HasUnusableCasFlag<Private>);
static_assert(detail::HasUnusableFaultModel<Private>);
static_assert(detail::HasUnusableOnWritten<WrongSignatures>);
static_assert(detail::HasUnusableProgress<WrongSignatures>);
static_assert(detail::HasUnusableDescribe<WrongSignatures>);
static_assert(detail::HasUnusableFaultModel<WrongSignatures>);

}  // namespace snowflk::testing::members
