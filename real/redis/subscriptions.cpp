#include "real/redis/subscriptions.hpp"

#include <fnmatch.h>

#include <fmt/format.h>

namespace snowflk::real {
namespace {

constexpr std::size_t kSubscriptionsMax = 32;  // for channels and patterns separately
constexpr std::size_t kChannelBytesMax = 128;

void begin_push(std::vector<std::byte>& out, u64 count, wire::Protocol protocol) {
  const std::size_t start = out.size();
  wire::append_array(out, count);
  if (protocol == wire::Protocol::resp3) out[start] = std::byte{'>'};
}

std::set<std::string>& subscriptions_of(Call& call) {
  return lower_case(call.args[0]).starts_with('p') ? call.session.patterns : call.session.channels;
}

void confirm_subscription(Call& call, std::optional<std::string_view> name) {
  begin_push(call.out, 3, call.session.protocol);
  wire::append_bulk(call.out, lower_case(call.args[0]));
  name ? wire::append_bulk(call.out, *name) : wire::append_null(call.out, call.session.protocol);
  wire::append_integer(call.out, static_cast<i64>(call.session.subscriptions()));
}

/// Replies with an error and returns false if `names` plus the call's arguments exceed the limits.
bool fits_limits(Call& call, std::set<std::string> names) {
  bool fits = call.args.size() <= 1 + kSubscriptionsMax;
  for (const Bytes name : call.args.subspan(1)) {
    fits = fits && name.size() <= kChannelBytesMax;
    if (fits) names.emplace(as_text(name));
  }
  if (fits && names.size() <= kSubscriptionsMax) return true;
  reply_with_error(call, fmt::format("ERR a connection may subscribe to at most {0} channels and "
                                     "{0} patterns, of up to {1} bytes",
                                     kSubscriptionsMax, kChannelBytesMax));
  return false;
}

}  // namespace

void execute_subscribe(Call& call) {
  std::set<std::string>& names = subscriptions_of(call);
  if (!fits_limits(call, names)) return;
  call.session.close_if_leaderless = true;
  for (const Bytes name : call.args.subspan(1)) {
    confirm_subscription(call, *names.emplace(as_text(name)).first);
  }
}

void execute_unsubscribe(Call& call) {
  std::set<std::string>& names = subscriptions_of(call);
  if (!fits_limits(call, {})) return;
  for (const Bytes name : call.args.subspan(1)) {
    names.erase(std::string{as_text(name)});
    confirm_subscription(call, as_text(name));
  }
  if (call.args.size() > 1) return;
  if (names.empty()) confirm_subscription(call, std::nullopt);
  while (!names.empty()) confirm_subscription(call, names.extract(names.begin()).value());
}

std::optional<std::string> subscriber_mode_error(const Session& session,
                                                 const kv::CommandSpec& spec) {
  if (!session.is_resp2_subscriber() || spec.group == "pubsub") return std::nullopt;
  if (spec.name == "ping" || spec.name == "quit" || spec.name == "reset") return std::nullopt;
  return fmt::format(
      "ERR Can't execute '{}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are "
      "allowed in this context",
      spec.name);
}

void append_messages(const Session& session, const Notification& notification,
                     std::vector<std::byte>& out) {
  const auto push = [&](std::initializer_list<std::string_view> words) {
    begin_push(out, words.size(), session.protocol);
    for (const std::string_view word : words) wire::append_bulk(out, word);
  };
  const std::string channel{notification.channel};
  if (session.channels.contains(channel)) push({"message", channel, notification.text});
  for (const std::string& pattern : session.patterns) {
    if (::fnmatch(pattern.c_str(), channel.c_str(), 0) != 0) continue;
    push({"pmessage", pattern, channel, notification.text});
  }
}

}  // namespace snowflk::real
