#include "real/client/resp_client.hpp"

#include <poll.h>

#include <array>

#include "real/os/clock.hpp"

namespace snowflk::real {

Result<RespClient> RespClient::connect(const Address& address, Duration timeout,
                                       const ClientAccess& access) {
  const auto endpoints = Endpoint::find(address);
  if (!endpoints) return std::unexpected{endpoints.error()};
  return dial_any(*endpoints, timeout, access);
}

Result<RespClient> RespClient::dial_any(std::span<const Endpoint> endpoints, Duration timeout,
                                        const ClientAccess& access) {
  const Instant deadline = monotonic_now() + timeout;
  Result<RespClient> client = fail("the host has no address");
  for (; !client && !endpoints.empty(); endpoints = endpoints.subspan(1)) {
    const Duration remaining = deadline - monotonic_now();
    client = dial(endpoints.front(), remaining / std::ssize(endpoints), access);
    if (!client && client.error().permanent) break;
  }
  return client;
}

Result<RespClient> RespClient::dial(const Endpoint& endpoint, Duration timeout,
                                    const ClientAccess& access) {
  auto fd = endpoint.dial();
  if (!fd) return std::unexpected{fd.error()};
  RespClient client{std::move(*fd)};
  const Instant deadline = monotonic_now() + timeout;
  const auto writable = wait_for(client.fd_.get(), POLLOUT, deadline);
  if (!writable) return std::unexpected{writable.error()};
  const int error = connect_error(client.fd_.get());
  if (error != 0) return fail_errno("connect", error);
  Result<void> setup_result;
  if (access.tls) setup_result = client.run_handshake(*access.tls, endpoint.host(), deadline);
  if (setup_result && !access.password.empty()) {
    setup_result = client.log_in(access, deadline - monotonic_now());
  }
  if (!setup_result) return std::unexpected{setup_result.error()};
  return client;
}

Result<void> RespClient::run_handshake(const TlsContext& context, const std::string& host,
                                       Instant deadline) {
  tls_ = std::make_unique<TlsSession>(context, TlsRole{.is_client = true, .host = host});
  Result<void> handshake_result = decrypt({}, deadline);
  while (handshake_result && !tls_->is_established()) handshake_result = receive(deadline);
  if (!handshake_result && !handshake_result.error().text.contains("certificate")) {
    handshake_result.error().text += "; does the node use TLS?";
  }
  return handshake_result;
}

Result<void> RespClient::log_in(const ClientAccess& access, Duration timeout) {
  const auto reply = call({"AUTH", access.user, access.password}, timeout);
  if (!reply) return std::unexpected{reply.error()};
  if (!reply->is_error()) return {};
  // Pass on only known errors: another kind of server might echo the password.
  if (reply->text.starts_with("WRONGPASS") || is_access_denied(reply->text)) {
    return permanent_failure(reply->text.substr(0, 200));
  }
  return fail("the server is not accepting logins now");
}

Result<wire::RespValue> RespClient::call(std::span<const std::string_view> command_args,
                                         Duration timeout) {
  const Instant deadline = monotonic_now() + timeout;
  std::vector<std::byte> request;
  wire::append_request(request, command_args);
  if (tls_ && !tls_->encrypt(std::exchange(request, {}), request)) return fail(tls_->failure());
  if (auto sent = send_all(fd_.get(), request, deadline); !sent) {
    return std::unexpected{sent.error()};
  }
  for (;;) {
    const auto status = parser_.parse(input_.unread());
    input_.consume(parser_.consumed());
    if (status == wire::ReplyParser::Status::reply) return parser_.take();
    if (status == wire::ReplyParser::Status::fault) return fail(std::string{parser_.fault()});
    if (auto receive_result = receive(deadline); !receive_result) {
      return std::unexpected{receive_result.error()};
    }
  }
}

Result<void> RespClient::receive(Instant deadline) {
  // Only the bytes that recv wrote are read.  NOLINTNEXTLINE(*-pro-type-member-init)
  std::array<std::byte, 16384> buffer;
  const auto chunk = receive_some(fd_.get(), buffer, deadline);
  if (!chunk) return std::unexpected{chunk.error()};
  if (chunk->empty()) return fail("the server closed the connection");
  if (tls_) return decrypt(*chunk, deadline);
  input_.append(*chunk);
  return {};
}

/// If the server has closed the TLS session, the next receive() detects it.
Result<void> RespClient::decrypt(Bytes received, Instant deadline) {
  std::vector<std::byte> records;
  tls_->decrypt(received, input_.back(), records);
  Result<void> sent = send_all(fd_.get(), records, deadline);
  if (!tls_->failure().empty()) return permanent_failure(tls_->failure());
  return sent;
}

}  // namespace snowflk::real
