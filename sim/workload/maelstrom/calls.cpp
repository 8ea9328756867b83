#include "sim/workload/maelstrom/calls.hpp"

#include <fmt/format.h>

#include "sim/base/step_view.hpp"
#include "sim/base/text/exact_json.hpp"
#include "sim/base/text/printable.hpp"

namespace snowflk::sim::maelstrom {
namespace {

constexpr std::size_t kJsonBytesShown = 120;

std::string_view round_of_word(std::string_view word) {
  if (word.starts_with(kFinalRound)) return kFinalRound;
  return word.starts_with(kEarlyRound) ? kEarlyRound : "";
}

Json parsed(std::string_view text) {
  auto value = parse_exact_json(text);
  return value ? *std::move(value) : Json(Json::value_t::discarded);
}

}  // namespace

std::vector<std::string> words_of(const Request& request, std::string_view mark) {
  std::vector<std::string> words{request.function};
  if (!request.argument.is_null()) words.push_back(dump_exact_json(request.argument));
  if (!mark.empty()) words.emplace_back(mark);
  return words;
}

Request request_of(std::span<const std::string_view> words) {
  if (words.size() > 1 && !round_of_word(words.back()).empty()) {
    words = words.first(words.size() - 1);
  }
  Request request{.function = std::string{words[0]}};
  if (words.size() > 1) request.argument = parsed(words.size() == 2 ? words[1] : "");
  return request;
}

std::string reply_of(const Json& result) {
  return result.is_null() ? "+OK\r\n" : '+' + dump_exact_json(result) + "\r\n";
}

Json Call::argument() const {
  std::vector<std::string_view> words;
  history_->words(**this, words);
  return request_of(words).argument;
}

Json Call::result() const {
  const std::string_view reply = history_->reply(**this);
  return reply == "+OK\r\n" ? Json{} : parsed(reply.substr(1));
}

std::string_view Call::round() const {
  return round_of_word(history_->word(**this, (*this)->word_count - 1));
}

std::string Call::reader() const {
  const std::string_view mark = history_->word(**this, (*this)->word_count - 1);
  if (!round().empty() && mark != round()) return printable(mark.substr(round().size()));
  return fmt::format("client {}", (*this)->process);
}

std::string Call::text() const {
  const Json sent = argument();
  const Json received = is_ok() ? result() : Json{};
  std::string text = fmt::format("{}: {}", reader(), function());
  if (!sent.is_null() && (function() != "txn" || !is_ok())) text += ' ' + shown(sent);
  if (!received.is_null()) text += (function() == "txn" ? " " : " -> ") + shown(received);
  if (has_failed()) text += " -> failed";
  const std::string begin = text_of((*this)->invoked_at);
  if ((*this)->returned_event == kNoEvent) {
    return fmt::format("{} -> no answer (from {} on)", text, begin);
  }
  return fmt::format("{} ({} to {})", text, begin, text_of((*this)->returned_at));
}

std::vector<Call> calls_of(const History& history, std::string_view function) {
  std::vector<Call> calls;
  for (OperationId id; id.value < history.operations().size(); ++id.value) {
    const Call call{history, id};
    if (function.empty() || call.function() == function) calls.push_back(call);
  }
  return calls;
}

std::vector<Call> final_calls_of(const History& history, std::string_view function) {
  std::vector<Call> calls = calls_of(history);
  std::string_view last_round;
  for (const Call& call : calls) {
    if (!call.round().empty()) last_round = call.round();
  }
  std::erase_if(calls, [&](const Call& call) {
    return last_round.empty() || call.round() != last_round || !call.is_ok() ||
           call.function() != function;
  });
  return calls;
}

std::string shown(const Json& value) { return printable(dump_exact_json(value), kJsonBytesShown); }

}  // namespace snowflk::sim::maelstrom
