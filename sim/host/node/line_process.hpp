// A child process that answers each line with a line. It ends with this process, however that ends.
#pragma once

#include <sys/types.h>

#include <expected>
#include <string>
#include <string_view>

#include "core/base/types.hpp"

namespace snowflk::tools::program {

inline constexpr std::size_t kLineBytesMax = 16 << 20;
/// So many of the last bytes that it has printed on standard error are kept for one answer.
inline constexpr std::size_t kPrintedBytesMax = 8 << 10;

struct NoAnswer {
  enum class Why : u8 { ended, hangs, too_much };
  Why why = Why::ended;
  std::string phrase;  // It follows "the program".
};

class LineProcess {
 public:
  /// Runs `command` in a shell. Throws std::system_error if no process can be made.
  explicit LineProcess(const std::string& command);
  ~LineProcess() { end(); }
  LineProcess(const LineProcess&) = delete;
  LineProcess& operator=(const LineProcess&) = delete;

  /// False after end(), and in a fork of the process that has started it.
  [[nodiscard]] bool is_usable() const;
  /// The next exchange() sends this.
  std::string& input() { return input_; }
  /// Returns all that it has written when a line is complete, without the last line break. The
  /// result is valid until the next call. After an error the process has ended.
  std::expected<std::string_view, NoAnswer> exchange(Duration timeout);
  /// What it has printed on standard error during the last exchange().
  [[nodiscard]] const std::string& printed() const { return printed_; }
  /// Kills it, and all that it has started. Returns its exit code, or 128 plus a signal.
  int end();

 private:
  void send_input();
  void take_printed();
  std::unexpected<NoAnswer> give_up(NoAnswer::Why why, std::string phrase);
  std::string phrase_end();

  pid_t owner_;
  pid_t keeper_ = -1;
  int to_ = -1;
  int from_ = -1;
  int errors_ = -1;
  std::string input_;
  std::size_t sent_ = 0;
  std::string output_;
  std::string printed_;
  std::size_t printed_bytes_ = 0;
};

}  // namespace snowflk::tools::program
