// Finds identifiers that are banned in a folder.
#include <algorithm>
#include <array>
#include <cstdint>

#include "tools/tidy/tidy.hpp"

namespace snowflk::tidy {
namespace {

// Where a match needs a word boundary: `left` finds "mutex" in "mutexes", not in "xmutex".
enum class Edges : std::uint8_t { both, left, right, none };

struct Word {
  std::string_view text;
  Edges edges;
  std::string_view instead;
};

constexpr std::string_view kDraw = "use base/prng.hpp, which is portable and deterministic";
constexpr std::string_view kOrder =
    "its order differs between libraries: use a sorted vector, or the keydir";
constexpr std::string_view kTime = "pass the time as an argument (Instant)";
constexpr std::string_view kThread = "this code must be single-threaded";
constexpr std::string_view kExact = "floats round differently: use Ratio, or integer nanoseconds";
constexpr std::string_view kEffect = "core must not call out: return the request in Effects";
constexpr std::string_view kText = "core prints nothing: emit an event (trace)";
constexpr std::string_view kMemory = "use a container, and reserve its memory";

// Banned so that a seed produces the same run on every platform.
constexpr std::array kCoreAndSim{
    Word{"unordered_", Edges::left, kOrder},
    Word{"_distribution", Edges::none, kDraw},
    Word{"std::shuffle", Edges::both, kDraw},
    Word{"random_device", Edges::both, kDraw},
    Word{"mt19937", Edges::left, kDraw},
    Word{"rand(", Edges::left, kDraw},
    Word{"std::hash", Edges::both, "use base/hash.hpp, which is the same on every platform"},
    Word{"std::chrono", Edges::both, kTime},
    Word{"::time(", Edges::none, kTime},
    Word{"clock_gettime", Edges::both, kTime},
    Word{"gettimeofday", Edges::both, kTime},
    Word{"std::thread", Edges::both, kThread},
    Word{"std::jthread", Edges::both, kThread},
    Word{"mutex", Edges::both, kThread},
    Word{"atomic", Edges::both, kThread},
    Word{"thread_local", Edges::both, kThread},
    Word{"float", Edges::both, kExact},
    Word{"double", Edges::both, kExact},
    Word{"<unistd.h>", Edges::none, "system calls belong in sim/host or real"},
    Word{"getenv", Edges::both, "pass settings as arguments"},
    Word{"__DATE__", Edges::both, "builds must be reproducible"},
    Word{"__TIME__", Edges::both, "builds must be reproducible"},
    Word{"assert(", Edges::left, "use SNOWFLK_ASSERT, which stays on in release builds"},
};
constexpr std::array kCore{
    Word{"std::function", Edges::both, kEffect},
    Word{"iostream", Edges::both, kText},
    Word{"fstream", Edges::both, kText},
    Word{"printf", Edges::none, kText},
    Word{"std::cout", Edges::both, kText},
    Word{"std::cerr", Edges::both, kText},
    Word{"new ", Edges::left, kMemory},
    Word{"malloc", Edges::right, kMemory},
    Word{"default:", Edges::left, "name every case, so that a new one breaks the build"},
    Word{"throw", Edges::both, "use std::expected for bad input, SNOWFLK_ASSERT for bugs"},
};
// Only state machines, including user types, may use virtual calls (docs/adr/0013).
constexpr std::array kCoreWithoutMachines{Word{"virtual", Edges::both, kEffect}};
constexpr std::array<std::string_view, 3> kMachines{"core/machine/", "core/kv/", "core/typed/"};
// Banned in every kind of file, including comments. The literals are split so that this table does
// not match itself.
constexpr std::array kAnywhere{
    Word{"TO"
         "DO",
         Edges::both, "do it, or write down what is missing where users read it"},
    Word{"FIX"
         "ME",
         Edges::both, "fix it before merging"},
    Word{"X"
         "XX",
         Edges::both, "describe the problem, or fix it"},
};

bool stands_in(std::string_view line, const Word& word) {
  for (std::size_t at = line.find(word.text); at != std::string_view::npos;
       at = line.find(word.text, at + 1)) {
    const std::size_t end = at + word.text.size();
    const bool left_free = at == 0 || !is_word_char(line[at - 1]);
    const bool right_free = end == line.size() || !is_word_char(line[end]);
    const bool left_counts = word.edges == Edges::both || word.edges == Edges::left;
    const bool right_counts = word.edges == Edges::both || word.edges == Edges::right;
    if ((left_free || !left_counts) && (right_free || !right_counts)) return true;
  }
  return false;
}

void search(const Source& source, std::string_view text, std::span<const Word> words,
            std::vector<Finding>& findings) {
  int number = 0;
  for (const std::string_view line : lines_of(text)) {
    ++number;
    for (const Word& word : words) {
      if (!stands_in(line, word)) continue;
      findings.push_back({source.path, number,
                          "\"" + std::string{word.text} + "\": " + std::string{word.instead}});
    }
  }
}

/// Code in the first column is at file scope, because namespaces are not indented.
void search_file_scope(const Source& source, std::string_view code,
                       std::vector<Finding>& findings) {
  int number = 0;
  for (const std::string_view line : lines_of(code)) {
    ++number;
    if (!line.starts_with("using namespace")) continue;
    findings.push_back(
        {source.path, number, "\"using namespace\" at file scope: use using-declarations"});
  }
}

}  // namespace

std::vector<Finding> check_words(const Source& source) {
  std::vector<Finding> findings;
  search(source, source.text, kAnywhere, findings);
  if (!source.path.ends_with(".cpp") && !source.path.ends_with(".hpp")) return findings;
  const std::string code = code_of(source.text);
  // Public headers are compiled into user programs, so the core's bans do not apply.
  const bool core = source.path.starts_with("core/") && !source.path.starts_with("core/public/");
  const auto holds = [&](std::string_view folder) { return source.path.starts_with(folder); };
  search_file_scope(source, code, findings);
  const bool simulator = holds("sim/") && !holds("sim/host/");
  if (core || simulator) search(source, code, kCoreAndSim, findings);
  if (core) search(source, code, kCore, findings);
  if (core && std::ranges::none_of(kMachines, holds)) {
    search(source, code, kCoreWithoutMachines, findings);
  }
  return findings;
}

}  // namespace snowflk::tidy
