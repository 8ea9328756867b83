#include "sim/systems/server/resp_client.hpp"

#include <algorithm>
#include <charconv>
#include <expected>

#include <fmt/format.h>

#include "core/machine/reply.hpp"
#include "sim/base/text/printable.hpp"

namespace snowflk::sim::server {
namespace {

using machine::ErrorKind;

/// After any other error, a write may still take effect.
ErrorKind kind_of_write_error(std::string_view text) {
  constexpr auto kRefusals = std::to_array<std::string_view>(
      {"READONLY", "LOADING", "MOVED", "ASK", "CLUSTERDOWN", "MASTERDOWN", "NOREPLICAS", "NOAUTH",
       "NOPERM", "DENIED", "BUSY", "MISCONF", "OOM", "ABORTED"});
  return std::ranges::count(kRefusals, text.substr(0, text.find(' '))) != 0 ? ErrorKind::refused
                                                                            : ErrorKind::unknown;
}

/// Translates the reply to a GET or SET. Returns its length, which is 0 while it is incomplete.
std::expected<std::size_t, std::monostate> translate_reply(std::string_view bytes, bool is_read,
                                                           machine::ReplyWriter reply) {
  if (!std::string_view{"+-$_"}.contains(bytes[0])) return std::unexpected(std::monostate{});
  const std::size_t line_end = bytes.find("\r\n");
  if (line_end == std::string_view::npos) return 0;
  const std::string_view line = bytes.substr(1, line_end - 1);
  if (bytes[0] == '-') {
    reply.error(is_read ? ErrorKind::refused : kind_of_write_error(line), printable(line, 200));
  } else if (bytes[0] == '+') {
    line == "OK" ? reply.ok() : reply.simple(printable(line));
  } else if (bytes[0] == '_' || line == "-1") {
    reply.nil();
  } else {
    u32 size = 0;
    const auto [end, error] = std::from_chars(line.begin(), line.end(), size);
    if (error != std::errc{} || end != line.end()) return std::unexpected(std::monostate{});
    const std::string_view rest = bytes.substr(line_end + 2);
    if (rest.size() < u64{size} + 2) return 0;
    if (rest.substr(size, 2) != "\r\n") return std::unexpected(std::monostate{});
    reply.bulk(as_bytes(rest.substr(0, size)));
    return line_end + size + 4;
  }
  return line_end + 2;
}

void answer(World& world, u64 connection, u64 request, Bytes reply) {
  world.clients().answer({node::ClientId{connection}, node::RequestId{request}, reply},
                         world.schedule(), {});
}

}  // namespace

std::string RespClient::encode(const World& world, const RequestArrived& request) {
  std::vector<std::string_view> words;
  world.history().words(world.history().operation(request.operation), words);
  connections_[request.connection].requests.push_back({request.request, words[0] == "GET"});
  std::string bytes = fmt::format("*{}\r\n", words.size());
  for (const std::string_view word : words) {
    bytes += fmt::format("${}\r\n{}\r\n", word.size(), word);
  }
  return bytes;
}

std::optional<std::string> RespClient::receive(World& world, u64 connection,
                                               std::string_view bytes) {
  const auto found = connections_.find(connection);
  if (found == connections_.end()) return std::nullopt;
  auto& [requests, unparsed] = found->second;
  for (unparsed += bytes; !unparsed.empty(); requests.pop_front()) {
    if (requests.empty()) {
      return fmt::format("sends \"{}\", although no request awaits a reply",
                         printable(unparsed, 80));
    }
    std::vector<std::byte> reply;
    const auto length =
        translate_reply(unparsed, requests.front().is_read, machine::ReplyWriter{reply});
    if (!length) {
      return fmt::format("sends \"{}\", which is no RESP reply to a GET or SET",
                         printable(unparsed, 80));
    }
    if (*length == 0) break;
    if (unparsed[0] == '-') last_error_ = printable(unparsed.substr(1, *length - 3), 300);
    answer(world, connection, requests.front().number, reply);
    unparsed.erase(0, *length);
  }
  return std::nullopt;
}

void RespClient::on_closed(World& world, u64 connection, bool was_open) {
  const auto closed = connections_.extract(connection);
  if (!closed) return;
  std::vector<std::byte> refusal;
  machine::ReplyWriter{refusal}.error(ErrorKind::refused, "the connection is refused");
  for (const PendingRequest& request : closed.mapped().requests) {
    if (!was_open) answer(world, connection, request.number, refusal);
  }
  world.clients().reset(connection, world.schedule(), {});
}

}  // namespace snowflk::sim::server
