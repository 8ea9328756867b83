#include "tools/cli/server/password_prompt.hpp"

#include <termios.h>
#include <unistd.h>

#include "real/access/password.hpp"
#include "sim/host/base/files.hpp"

namespace snowflk::host::cli {

real::Result<std::string> prompt_for_password(std::string_view prompt) {
  termios saved_mode{};
  const bool is_terminal = ::tcgetattr(STDIN_FILENO, &saved_mode) == 0;
  if (is_terminal) {
    // Ctrl-C ends the line instead of the process, so that the terminal is always restored.
    termios no_echo_mode = saved_mode;
    no_echo_mode.c_lflag &= ~static_cast<tcflag_t>(ECHO | ISIG);
    no_echo_mode.c_cc[VEOL] = saved_mode.c_cc[VINTR];
    ::tcsetattr(STDIN_FILENO, TCSANOW, &no_echo_mode);
    write_all(STDERR_FILENO, prompt);
  }
  std::string line;
  bool is_interrupted = false;
  for (char next = 0; next != '\n' && !is_interrupted; line += next) {
    if (line.size() > 8 * real::kPasswordBytesMax || ::read(STDIN_FILENO, &next, 1) != 1) break;
    is_interrupted = is_terminal && static_cast<cc_t>(next) == saved_mode.c_cc[VINTR];
  }
  if (is_terminal) {
    ::tcsetattr(STDIN_FILENO, TCSANOW, &saved_mode);
    write_all(STDERR_FILENO, "\n");
  }
  if (is_interrupted) return real::permanent_failure("no password was given");
  return real::parse_password(line, "standard input");
}

}  // namespace snowflk::host::cli
