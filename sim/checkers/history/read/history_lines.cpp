// Reads the line formats of Jepsen and Maelstrom: history.txt, jepsen.log and console output.
//
// An event has the columns process, type, f and value, which are EDN, and optionally an error,
// which is free text and may span lines. In a log, each event has a logger prefix, and other
// messages appear between events.
#include <algorithm>

#include "sim/checkers/history/read/history_events.hpp"

namespace snowflk::sim {
namespace {

constexpr std::string_view kColumnSeparators = " \t,";

/// Removes the first word from `text`, and returns it.
std::string_view take_word(std::string_view& text) {
  text.remove_prefix(std::min(text.find_first_not_of(kColumnSeparators), text.size()));
  const std::string_view word = text.substr(0, text.find_first_of(kColumnSeparators));
  text.remove_prefix(word.size());
  return word;
}

std::string_view take_text_line(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find('\n'));
  text.remove_prefix(std::min(line.size() + 1, text.size()));
  return line;
}

bool is_process_number(std::string_view word) {
  if (word.starts_with('-')) word.remove_prefix(1);
  return !word.empty() && word.find_first_not_of("0123456789") == std::string_view::npos;
}

bool is_process_name(std::string_view word) {
  return word.starts_with(':') || word.starts_with('"');
}

bool is_type_keyword(std::string_view word) {
  return word.starts_with(':') && parse_event_type(word.substr(1));
}

/// Returns true if the text starts like an event, even a truncated or misspelt one.
bool begins_like_event(std::string_view text) {
  const std::string_view process = take_word(text);
  const std::string_view type = take_word(text);
  if (is_type_keyword(type)) return true;
  return is_process_number(process) &&
         (type.empty() || type.starts_with(':') || parse_event_type(type));
}

/// Returns the event in `line` without any prefix, or "" if there is none.
std::string_view find_event_in_line(std::string_view line) {
  while (true) {
    std::string_view rest = line;
    const std::string_view process = take_word(rest);
    const std::string_view type = take_word(rest);
    if (type.empty()) return {};
    if (is_type_keyword(type)) {
      const std::string_view f = take_word(rest);
      if (!f.starts_with(':')) return {};
      const bool has_process = is_process_number(process) || process == ":nemesis" ||
                               (is_process_name(process) && is_client_function(f.substr(1)));
      return has_process ? line : std::string_view{};
    }
    take_word(line);
  }
}

/// Returns the message if the line comes from one of Jepsen's event loggers, else "".
std::string_view jepsen_log_message(std::string_view line) {
  for (std::string_view word = take_word(line); !word.empty(); word = take_word(line)) {
    if (word.ends_with(':')) word.remove_suffix(1);
    if (word != "jepsen.util" && word != "jepsen.print") continue;
    std::string_view after_dash = line;
    return take_word(after_dash) == "-" ? after_dash : line;
  }
  return {};
}

/// Extracts the event from a log line. A malformed event is also returned if it appears where only
/// events do, so that it gets reported.
std::string_view extract_logged_event(std::string_view line) {
  if (const std::string_view event = find_event_in_line(line); !event.empty()) return event;
  if (const std::string_view message = jepsen_log_message(line); begins_like_event(message)) {
    return message;
  }
  std::string_view rest = line;
  return is_process_number(take_word(rest)) && rest.starts_with("\t:") ? line : std::string_view{};
}

/// The first line that is neither blank nor a comment.
std::string_view first_line_of(std::string_view text) {
  text = skip_leading_comments(text);
  return take_text_line(text);
}

class LineReader {
 public:
  LineReader(bool is_log, ReadDiagnostics& diagnostics) : is_log_(is_log), events_(diagnostics) {}

  ParseStatus add(std::string_view line, u64 line_number) {
    if (line.find_first_not_of(kColumnSeparators) == std::string_view::npos) return {};
    const bool is_comment = skip_leading_comments(line).empty();
    if (!is_comment && !is_log_ && !in_error_text_ && begins_like_event(line)) {
      return parse_event_line(line, line_number);
    }
    const std::string_view event = is_comment ? std::string_view{} : extract_logged_event(line);
    if (!event.empty()) return parse_event_line(event, line_number);
    if (!is_comment && !is_log_ && !in_error_text_) {
      return std::unexpected("expected an event, such as 0 :invoke :write 1");
    }
    events_.diagnostics().skipped.add(line_number);
    return {};
  }
  History take() { return events_.take(); }

 private:
  static void put(Edn& map, std::string_view name, Edn value) {
    map.items.push_back({.kind = Edn::Kind::keyword, .text = std::string{name}, .items = {}});
    map.items.push_back(std::move(value));
  }

  /// Turns the columns into the map that history.edn has for the same event.
  ParseStatus parse_event_line(std::string_view text, u64 line_number) {
    const std::string_view process = take_word(text);
    const std::string_view type = take_word(text);
    const std::string_view f = take_word(text);
    const bool is_client = f.starts_with(':') && is_client_function(f.substr(1));
    if (process == ":nemesis" || (process.starts_with(':') && !is_client)) {
      events_.skip_named_process(process.substr(1), type == ":info", line_number);
      in_error_text_ = std::ranges::count(text, '\t') > 1;  // a value and an error
      return {};
    }
    if (parse_event_type(type)) {
      return std::unexpected("expected a colon before the type of the event");
    }
    if (!is_process_number(process) && !is_process_name(process)) {
      return std::unexpected("expected a process number");
    }
    if (!is_type_keyword(type)) return std::unexpected("expected :invoke, :ok, :fail or :info");
    if (f.empty()) {
      return std::unexpected("expected an operation such as :read or :write after the event type");
    }

    Edn event{.kind = Edn::Kind::map, .text = {}, .items = {}, .line = line_number};
    for (const auto& [name, word] : {std::pair{"process", process}, {"type", type}, {"f", f}}) {
      EdnReader reader{word};
      auto column = reader.has_more() ? reader.next() : Edn{};
      if (!column) return std::unexpected(column.error().what);
      put(event, name, std::move(*column));
    }
    return finish_event_line(std::move(event), type, text);
  }

  /// Adds the value and the error in `text`, which is the rest of the line, to the event.
  ParseStatus finish_event_line(Edn event, std::string_view type, std::string_view text) {
    const bool needs_value = type == ":invoke" || type == ":ok";
    if (EdnReader reader{text}; reader.has_more()) {
      auto value = reader.next();
      if (!value && needs_value) return std::unexpected(value.error().what);
      if (value) put(event, "value", std::move(*value));
      if (value) text = reader.rest();
    }
    if (EdnReader reader{text}; type == ":fail" && reader.has_more()) {
      if (auto error = reader.next()) put(event, "error", std::move(*error));
    }
    // Detect a second event on the line. Jepsen separates columns with tabs; without them, a match
    // may just be error text.
    const std::string_view second_event = find_event_in_line(text);
    if (!second_event.empty() && (needs_value || second_event.contains("\t:"))) {
      return std::unexpected("expected one event in a line, found two");
    }
    check_trailing_text(type, text, event.line);
    in_error_text_ = !text.empty();
    return add_edn_event(event, events_);
  }

  /// Text after a value is the error column, or else the rest of a value that lacks its quotes.
  void check_trailing_text(std::string_view type, std::string_view text, u64 line_number) {
    EdnReader reader{text};
    if ((type != ":invoke" && type != ":ok") || !reader.has_more()) return;
    const bool is_error = text.contains('\t') || text.starts_with("  ") ||
                          std::string_view{":[{"}.contains(reader.rest().front());
    if (type == ":ok" && is_error) return;
    events_.diagnostics().warn(
        InputWarning::Kind::ignored_text, line_number,
        "the text after the value is ignored: " + std::string{reader.rest().substr(0, 40)});
  }

  bool is_log_;
  /// The last event has error text, which may continue on the next line.
  bool in_error_text_ = false;
  HistoryEvents events_;
};

}  // namespace

std::string_view skip_leading_comments(std::string_view text) {
  while (true) {
    text.remove_prefix(std::min(text.find_first_not_of(" \t\n,"), text.size()));
    if (!text.starts_with(';') && !text.starts_with("# ")) return text;
    take_text_line(text);
  }
}

bool has_jepsen_lines(std::string_view text) {
  if (begins_like_event(first_line_of(text))) return true;
  while (!text.empty()) {
    if (!extract_logged_event(take_text_line(text)).empty()) return true;
  }
  return false;
}

std::expected<History, InputError> read_jepsen_lines(std::string_view text,
                                                     ReadDiagnostics& diagnostics) {
  LineReader reader{!begins_like_event(first_line_of(text)), diagnostics};
  for (u64 line_number = 1; !text.empty(); ++line_number) {
    const ParseStatus parse_status = reader.add(take_text_line(text), line_number);
    if (!parse_status) {
      return std::unexpected(InputError{.line = line_number, .what = parse_status.error()});
    }
  }
  return reader.take();
}

}  // namespace snowflk::sim
