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
  const Instant end = monotonic_now() + timeout;
  Result<RespClient> client = fail("the host has no address");
  for (; !client && !endpoints.empty(); endpoints = endpoints.subspan(1)) {
    const Duration left = end - monotonic_now();
    client = dial(endpoints.front(), left / std::ssize(endpoints), access);
    if (!client && client.error().permanent) break;
  }
  return client;
}

Result<RespClient> RespClient::dial(const Endpoint& endpoint, Duration timeout,
                                    const ClientAccess& access) {
  auto fd = endpoint.dial();
  if (!fd) return std::unexpected{fd.error()};
  RespClient client{std::move(*fd)};
  const Instant end = monotonic_now() + timeout;
  const auto writable = wait_for(client.fd_.get(), POLLOUT, end);
  if (!writable) return std::unexpected{writable.error()};
  const int error = connect_error(client.fd_.get());
  if (error != 0) return fail_errno("connect", error);
  Result<void> admitted;
  if (access.tls) admitted = client.run_handshake(*access.tls, endpoint.host(), end);
  if (admitted && !access.password.empty()) admitted = client.log_in(access, end - monotonic_now());
  if (!admitted) return std::unexpected{admitted.error()};
  return client;
}

Result<void> RespClient::run_handshake(const TlsContext& context, const std::string& host,
                                       Instant end) {
  tls_ = std::make_unique<TlsSession>(context, TlsRole{.is_client = true, .host = host});
  Result<void> step = decrypt({}, end);
  while (step && !tls_->is_established()) step = receive(end);
  if (!step && !step.error().text.contains("certificate")) {
    step.error().text += "; does the node use TLS?";
  }
  return step;
}

Result<void> RespClient::log_in(const ClientAccess& access, Duration timeout) {
  const auto answer = call({"AUTH", access.user, access.password}, timeout);
  if (!answer) return std::unexpected{answer.error()};
  if (!answer->is_error()) return {};
  // Pass on only known errors: another kind of server might echo the password.
  if (answer->text.starts_with("WRONGPASS") || is_access_denied(answer->text)) {
    return permanent_failure(answer->text.substr(0, 200));
  }
  return fail("the server is not accepting logins now");
}

Result<wire::RespValue> RespClient::call(std::span<const std::string_view> words,
                                         Duration timeout) {
  const Instant end = monotonic_now() + timeout;
  std::vector<std::byte> request;
  wire::append_request(request, words);
  if (tls_ && !tls_->encrypt(std::exchange(request, {}), request)) return fail(tls_->failure());
  if (auto sent = send_all(fd_.get(), request, end); !sent) return std::unexpected{sent.error()};
  for (;;) {
    const auto status = parser_.parse(input_.unread());
    input_.consume(parser_.consumed());
    if (status == wire::ReplyParser::Status::reply) return parser_.take();
    if (status == wire::ReplyParser::Status::fault) return fail(std::string{parser_.fault()});
    if (auto receive_result = receive(end); !receive_result) {
      return std::unexpected{receive_result.error()};
    }
  }
}

Result<void> RespClient::receive(Instant end) {
  // Only the bytes that recv wrote are read.  NOLINTNEXTLINE(*-pro-type-member-init)
  std::array<std::byte, 16384> buffer;
  const auto got = receive_some(fd_.get(), buffer, end);
  if (!got) return std::unexpected{got.error()};
  if (got->empty()) return fail("the server closed the connection");
  if (tls_) return decrypt(*got, end);
  input_.append(*got);
  return {};
}

/// If the server has closed the TLS session, the next receive() detects it.
Result<void> RespClient::decrypt(Bytes received, Instant end) {
  std::vector<std::byte> records;
  tls_->decrypt(received, input_.back(), records);
  Result<void> sent = send_all(fd_.get(), records, end);
  if (!tls_->failure().empty()) return permanent_failure(tls_->failure());
  return sent;
}

}  // namespace snowflk::real
