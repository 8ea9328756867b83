#include "tools/plant/rules.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <sstream>
#include <utility>

#include "core/base/hash.hpp"

namespace snowflk::plant {
namespace {

using Text = std::string_view;
constexpr std::size_t kNotFound = Text::npos;

std::vector<std::string> split_into_lines(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream in{text};
  for (std::string line; std::getline(in, line);) lines.push_back(line);
  return lines;
}

/// The line without its indentation and its comment.
Text stripped_line(Text line) {
  line = line.substr(0, line.find("//"));
  line.remove_prefix(std::min(line.find_first_not_of(' '), line.size()));
  return line.substr(0, line.find_last_not_of(' ') + 1);
}

/// Finds the first `pattern` at or after `from` that is at the same bracket depth as `from`.
std::size_t find_at_same_depth(Text code, Text pattern, std::size_t from) {
  int depth = 0;
  for (std::size_t at = from; at < code.size() && depth >= 0; ++at) {
    if (depth == 0 && code.substr(at).starts_with(pattern)) return at;
    if (Text{"([{"}.contains(code[at])) depth += 1;
    if (Text{")]}"}.contains(code[at])) depth -= 1;
  }
  return kNotFound;
}

/// Whether `code` is a complete call, assignment, `if` or `for`. Declarations do not count.
bool is_whole_statement(Text code) {
  if (!code.ends_with(';') || find_at_same_depth(code, ";", 0) != code.size() - 1) return false;
  if (code.starts_with("if (") || code.starts_with("for (")) return true;
  const std::size_t space = find_at_same_depth(code, " ", 0);
  if (space == kNotFound) return code.ends_with(");") || code.contains("++") || code.contains("--");
  const Text rest = code.substr(space + 1);
  return rest.starts_with("= ") || (rest.size() > 2 && rest.substr(1).starts_with("= "));
}

class LineMutator {
 public:
  LineMutator(Text code, Change place, std::vector<Change>& changes)
      : code_(code), change_template_(std::move(place)), changes_(changes) {}

  void drop_statement() {
    if (is_whole_statement(code_)) add("a statement is dropped", 0, code_.size(), "{}");
  }

  void change_condition() {
    for (const Text keyword_prefix : {"if (", "} else if (", "while ("}) {
      if (!code_.starts_with(keyword_prefix)) continue;
      const std::size_t end = find_at_same_depth(code_, ")", keyword_prefix.size());
      const Text condition = code_.substr(keyword_prefix.size(), end - keyword_prefix.size());
      if (end == kNotFound || condition.contains(" = ")) return;
      add("a condition is negated", keyword_prefix.size(), end,
          "!(" + std::string{condition} + ")");
      drop_operand(keyword_prefix.size(), end);
    }
    if (!code_.ends_with(';')) return;
    if (code_.starts_with("return ")) drop_operand(Text{"return "}.size(), code_.size() - 1);
    if (code_.starts_with("const bool ")) drop_operand(code_.find('=') + 2, code_.size() - 1);
  }

  void shift_bounds() {
    constexpr std::array<std::pair<Text, Text>, 6> kOffByOneReplacements{{{" < ", " <= "},
                                                                          {" <= ", " < "},
                                                                          {" > ", " >= "},
                                                                          {" >= ", " > "},
                                                                          {" + 1", ""},
                                                                          {" - 1", ""}}};
    for (const auto& [from, to] : kOffByOneReplacements) {
      for (std::size_t at = 0; (at = code_.find(from, at)) != kNotFound; ++at) {
        const std::size_t end = at + from.size();
        const bool is_complete_token =
            !to.empty() || end == code_.size() || Text{" );,]"}.contains(code_[end]);
        if (is_complete_token) add("a bound is off by one", at, end, std::string{to});
      }
    }
  }

  /// Swaps a sync for a sync of something else, so the node still gets the completion it waits for.
  void leave_out_sync() {
    constexpr Text kMutationDescription = "a sync is left out";
    constexpr Text kDirectorySyncText = "SyncDirectory{}";
    if (const std::size_t at = code_.find("Sync{"); at != kNotFound) {
      add(kMutationDescription, at, find_at_same_depth(code_, "}", at + 5) + 1,
          std::string{kDirectorySyncText});
    }
    if (const std::size_t at = code_.find(kDirectorySyncText); at != kNotFound) {
      add(kMutationDescription, at, at + kDirectorySyncText.size(),
          "Sync{.file = {bitcask::FileKind::meta, 0}}");
    }
  }

 private:
  /// Splits a condition at its first top-level || (or else &&), and emits a mutation for each side.
  void drop_operand(std::size_t begin, std::size_t end) {
    if (find_at_same_depth(code_, " ? ", begin) < end) return;
    std::size_t at = find_at_same_depth(code_, " || ", begin);
    if (at >= end) at = find_at_same_depth(code_, " && ", begin);
    if (at >= end) return;
    add("a condition is halved", at, end, "");
    add("a condition is halved", begin, at + 4, "");
  }

  void add(Text rule, std::size_t begin, std::size_t end, const std::string& replacement) {
    Change change = change_template_;
    change.rule = rule;
    change.before = code_;
    change.after =
        std::string{code_.substr(0, begin)} + replacement + std::string{code_.substr(end)};
    changes_.push_back(std::move(change));
  }

  Text code_;
  Change change_template_;
  std::vector<Change>& changes_;
};

}  // namespace

std::vector<Change> possible_mutations_of(const File& file) {
  std::vector<Change> changes;
  const std::vector<std::string> lines = split_into_lines(file.text);
  bool starts_statement = true;  // a statement begins with this line
  bool is_exempt = false;        // the current statement is exempt from mutation
  for (std::size_t at = 0; at < lines.size(); ++at) {
    const Text code = stripped_line(lines[at]);
    if (code.empty() || code.starts_with('#')) continue;
    is_exempt = (is_exempt && !starts_statement) || code.contains("SNOWFLK_") ||
                code.contains("static_assert") || code.contains("constexpr");
    if (!is_exempt && lines[at].starts_with("  ")) {
      LineMutator mutator{code, {.path = file.path, .line = at + 1}, changes};
      if (starts_statement) mutator.drop_statement();
      if (starts_statement) mutator.change_condition();
      if (!code.contains('"')) mutator.shift_bounds();
      mutator.leave_out_sync();
    }
    starts_statement = Text{";{}:"}.contains(code.back());
  }
  return changes;
}

void shuffle(std::vector<Change>& changes, std::string_view seed) {
  const u64 key = hash64(as_bytes(seed), 0);
  std::map<u64, Change> changes_by_rank;
  for (Change& change : changes) {
    const std::string text = change.path + change.before + change.after;
    u64 rank = hash64(as_bytes(text), key);
    while (changes_by_rank.contains(rank)) {
      rank = mix64(rank + 1);  // Break ties between duplicate lines.
    }
    changes_by_rank.emplace(rank, std::move(change));
  }
  changes.clear();
  for (auto& [rank, change] : changes_by_rank) changes.push_back(std::move(change));
}

std::string mutant_file_text(const Change& change, const File& file, const Tree& tree) {
  constexpr std::size_t kContextLinesMax = 12;
  const std::vector<std::string> lines = split_into_lines(file.text);
  const std::size_t mutated_line = change.line - 1;
  for (std::size_t context_lines = 0; context_lines <= kContextLinesMax; ++context_lines) {
    std::string find;
    std::string replace;
    for (std::size_t at = mutated_line - std::min(mutated_line, context_lines);
         at <= mutated_line + context_lines && at < lines.size(); ++at) {
      find += "  " + std::string{stripped_line(lines[at])} + "\n";
      replace +=
          "  " + (at == mutated_line ? change.after : std::string{stripped_line(lines[at])}) + "\n";
    }
    std::ostringstream text;
    text << "rule: " << change.rule << "\nplace: " << change.path << ":" << change.line
         << "\n\nfind:\n"
         << find << "replace:\n"
         << replace;
    if (tree.with(text.str())) return text.str();
  }
  return {};
}

}  // namespace snowflk::plant
