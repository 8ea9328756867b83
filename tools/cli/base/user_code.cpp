// The handlers allocate memory, which could wait for ever if the user's code was interrupted in the
// allocator. The program would have ended, or hung, without them too.
#include "tools/cli/base/user_code.hpp"

#include <sys/time.h>
#include <unistd.h>

#include <csignal>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "core/kv/service.hpp"
#include "core/typed/typed_service.hpp"
#include "tools/cli/base/current_run.hpp"
#include "tools/cli/base/output.hpp"

namespace snowflk::tools {
namespace {

constexpr int kSecondsMax = 10;

/// What the signal handlers read.
struct Served {
  const kv::Service* service = &kv::key_value_type();
  typed::Running running;
};

Served& the_served() {
  static Served served;
  return served;
}

/// "add 5"
std::string phrase(const typed::Call& call) { return typed::phrase(*served().type(), call); }

void tell_how_to_repeat() {
  const std::string& command = CurrentRun::command();
  if (!command.empty()) complain(fmt::format("to repeat it: {}", command));
}

/// Says at which command the program ends. Then the signal takes its default action.
void on_crash(int signal) {
  if (const typed::Call* const call = the_served().running.call) {
    complain(
        fmt::format("{} ended the program at the command: {}", served().name(), phrase(*call)));
    tell_how_to_repeat();
  }
  std::signal(signal, SIG_DFL);
  std::raise(signal);
}

/// Comes after each second of processor time.
void on_second(int) {
  static u64 number = 0;
  static int seconds = 0;
  const typed::Call* const call = the_served().running.call;
  const bool same = call != nullptr && number == the_served().running.begun;
  seconds = same ? seconds + 1 : 0;
  number = the_served().running.begun;
  if (seconds != kSecondsMax) return;
  complain(fmt::format("{} has been at the command for {} seconds of processor time: {}",
                       served().name(), kSecondsMax, phrase(*call)));
  if (CurrentRun::command().empty()) return;
  tell_how_to_repeat();
  ::_exit(static_cast<int>(Exit::assertion));
}

}  // namespace

const kv::Service& served() { return *the_served().service; }

ServedType::ServedType(const AnyType& type)
    : service_(typed::make_service(type, &the_served().running)),
      before_(std::exchange(the_served().service, service_.get())) {
  for (const int signal : {SIGABRT, SIGFPE, SIGSEGV}) std::signal(signal, on_crash);
}

ServedType::~ServedType() { the_served().service = before_; }

void time_user_code() {
  if (served().type() == nullptr) return;
  std::signal(SIGVTALRM, on_second);
  constexpr timeval kSecond{.tv_sec = 1, .tv_usec = 0};
  const itimerval every{.it_interval = kSecond, .it_value = kSecond};
  ::setitimer(ITIMER_VIRTUAL, &every, nullptr);
}

}  // namespace snowflk::tools
