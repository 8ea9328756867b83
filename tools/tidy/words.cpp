// Finds identifiers that are banned in a folder.
#include <algorithm>
#include <array>
#include <cstdint>

#include "tools/tidy/tidy.hpp"

namespace snowflk::tidy {
namespace {

// Where a match needs a word boundary: `left` finds "mutex" in "mutexes", not in "xmutex".
enum class WordBoundary : std::uint8_t { both, left, right, none };

struct BannedWord {
  std::string_view text;
  WordBoundary boundary;
  std::string_view advice;
};

constexpr std::string_view kRandomAdvice = "use base/prng.hpp, which is portable and deterministic";
constexpr std::string_view kOrderAdvice =
    "iteration order differs between libraries: use a sorted vector, or the keydir";
constexpr std::string_view kTimeAdvice = "pass the time as an argument (Instant)";
constexpr std::string_view kThreadAdvice = "this code must be single-threaded";
constexpr std::string_view kFloatAdvice =
    "floating-point rounding differs between platforms: use Ratio, or integer nanoseconds";
constexpr std::string_view kCallbackAdvice =
    "core must not use callbacks: return the request in Effects";
constexpr std::string_view kPrintAdvice = "core prints nothing: emit an event (trace)";
constexpr std::string_view kMemoryAdvice = "use a container, and reserve its memory";

// Banned so that a seed produces the same run on every platform.
constexpr std::array kBannedInCoreAndSim{
    BannedWord{"unordered_", WordBoundary::left, kOrderAdvice},
    BannedWord{"_distribution", WordBoundary::none, kRandomAdvice},
    BannedWord{"std::shuffle", WordBoundary::both, kRandomAdvice},
    BannedWord{"random_device", WordBoundary::both, kRandomAdvice},
    BannedWord{"mt19937", WordBoundary::left, kRandomAdvice},
    BannedWord{"rand(", WordBoundary::left, kRandomAdvice},
    BannedWord{"std::hash", WordBoundary::both,
               "use base/hash.hpp, which is the same on every platform"},
    BannedWord{"std::chrono", WordBoundary::both, kTimeAdvice},
    BannedWord{"::time(", WordBoundary::none, kTimeAdvice},
    BannedWord{"clock_gettime", WordBoundary::both, kTimeAdvice},
    BannedWord{"gettimeofday", WordBoundary::both, kTimeAdvice},
    BannedWord{"std::thread", WordBoundary::both, kThreadAdvice},
    BannedWord{"std::jthread", WordBoundary::both, kThreadAdvice},
    BannedWord{"mutex", WordBoundary::both, kThreadAdvice},
    BannedWord{"atomic", WordBoundary::both, kThreadAdvice},
    BannedWord{"thread_local", WordBoundary::both, kThreadAdvice},
    BannedWord{"float", WordBoundary::both, kFloatAdvice},
    BannedWord{"double", WordBoundary::both, kFloatAdvice},
    BannedWord{"<unistd.h>", WordBoundary::none, "system calls belong in sim/host or real"},
    BannedWord{"getenv", WordBoundary::both, "pass settings as arguments"},
    BannedWord{"__DATE__", WordBoundary::both, "builds must be reproducible"},
    BannedWord{"__TIME__", WordBoundary::both, "builds must be reproducible"},
    BannedWord{"assert(", WordBoundary::left,
               "use SNOWFLK_ASSERT, which stays on in release builds"},
};
constexpr std::array kBannedInCore{
    BannedWord{"std::function", WordBoundary::both, kCallbackAdvice},
    BannedWord{"iostream", WordBoundary::both, kPrintAdvice},
    BannedWord{"fstream", WordBoundary::both, kPrintAdvice},
    BannedWord{"printf", WordBoundary::none, kPrintAdvice},
    BannedWord{"std::cout", WordBoundary::both, kPrintAdvice},
    BannedWord{"std::cerr", WordBoundary::both, kPrintAdvice},
    BannedWord{"new ", WordBoundary::left, kMemoryAdvice},
    BannedWord{"malloc", WordBoundary::right, kMemoryAdvice},
    BannedWord{"default:", WordBoundary::left,
               "name every case, so that a new one breaks the build"},
    BannedWord{"throw", WordBoundary::both,
               "use std::expected for bad input, SNOWFLK_ASSERT for bugs"},
};
// Only state machines, including user types, may use virtual calls (docs/adr/0013).
constexpr std::array kBannedOutsideStateMachines{
    BannedWord{"virtual", WordBoundary::both, kCallbackAdvice}};
constexpr std::array<std::string_view, 3> kStateMachineFolders{"core/machine/", "core/kv/",
                                                               "core/typed/"};
// Banned in every kind of file, including comments. The literals are split so that this table does
// not match itself.
constexpr std::array kBannedEverywhere{
    BannedWord{"TO"
               "DO",
               WordBoundary::both, "finish the work, or document the limitation for users"},
    BannedWord{"FIX"
               "ME",
               WordBoundary::both, "fix it before merging"},
    BannedWord{"X"
               "XX",
               WordBoundary::both, "describe the problem, or fix it"},
};

bool contains_word(std::string_view line, const BannedWord& word) {
  for (std::size_t at = line.find(word.text); at != std::string_view::npos;
       at = line.find(word.text, at + 1)) {
    const std::size_t end = at + word.text.size();
    const bool has_left_boundary = at == 0 || !is_word_char(line[at - 1]);
    const bool has_right_boundary = end == line.size() || !is_word_char(line[end]);
    const bool needs_left_boundary =
        word.boundary == WordBoundary::both || word.boundary == WordBoundary::left;
    const bool needs_right_boundary =
        word.boundary == WordBoundary::both || word.boundary == WordBoundary::right;
    if ((has_left_boundary || !needs_left_boundary) &&
        (has_right_boundary || !needs_right_boundary)) {
      return true;
    }
  }
  return false;
}

void find_banned_words(const Source& source, std::string_view text,
                       std::span<const BannedWord> words, std::vector<Finding>& findings) {
  int line_number = 0;
  for (const std::string_view line : lines_of(text)) {
    ++line_number;
    for (const BannedWord& word : words) {
      if (!contains_word(line, word)) continue;
      findings.push_back({source.path, line_number,
                          "\"" + std::string{word.text} + "\": " + std::string{word.advice}});
    }
  }
}

/// Code in the first column is at file scope, because namespaces are not indented.
void check_file_scope_code(const Source& source, std::string_view code,
                           std::vector<Finding>& findings) {
  int line_number = 0;
  for (const std::string_view line : lines_of(code)) {
    ++line_number;
    if (!line.starts_with("using namespace")) continue;
    findings.push_back(
        {source.path, line_number, "\"using namespace\" at file scope: use using-declarations"});
  }
}

}  // namespace

std::vector<Finding> check_banned_words(const Source& source) {
  std::vector<Finding> findings;
  find_banned_words(source, source.text, kBannedEverywhere, findings);
  if (!source.path.ends_with(".cpp") && !source.path.ends_with(".hpp")) return findings;
  const std::string code = blank_comments_and_literals(source.text);
  // Public headers are compiled into user programs, so the core's bans do not apply.
  const bool is_core = source.path.starts_with("core/") && !source.path.starts_with("core/public/");
  const auto is_in_folder = [&](std::string_view folder) {
    return source.path.starts_with(folder);
  };
  check_file_scope_code(source, code, findings);
  const bool is_simulator = is_in_folder("sim/") && !is_in_folder("sim/host/");
  if (is_core || is_simulator) find_banned_words(source, code, kBannedInCoreAndSim, findings);
  if (is_core) find_banned_words(source, code, kBannedInCore, findings);
  if (is_core && std::ranges::none_of(kStateMachineFolders, is_in_folder)) {
    find_banned_words(source, code, kBannedOutsideStateMachines, findings);
  }
  return findings;
}

}  // namespace snowflk::tidy
