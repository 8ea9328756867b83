// A blocking RESP client for the CLI and tests: one request at a time, each with a timeout.
#pragma once

#include <initializer_list>
#include <memory>
#include <span>
#include <string_view>

#include "core/wire/resp_reply.hpp"
#include "real/client/access.hpp"
#include "real/config/config.hpp"
#include "real/net/socket.hpp"
#include "real/net/stream.hpp"
#include "real/os/fd.hpp"

namespace snowflk::real {

class RespClient {
 public:
  /// Connects to the first address of the host that accepts, and logs in. A rejected certificate or
  /// password is a permanent failure.
  static Result<RespClient> connect(const Address& address, Duration timeout,
                                    const ClientAccess& access = {});
  /// Tries `endpoints` in their order, each with an equal share of the time that is left.
  static Result<RespClient> dial_any(std::span<const Endpoint> endpoints, Duration timeout,
                                     const ClientAccess& access = {});
  static Result<RespClient> dial(const Endpoint& endpoint, Duration timeout,
                                 const ClientAccess& access = {});

  /// Sends a request and waits for its reply. After a failure, the outcome of the request is
  /// unknown and the connection can no longer be used.
  Result<wire::RespValue> call(std::span<const std::string_view> command_args, Duration timeout);
  Result<wire::RespValue> call(std::initializer_list<std::string_view> command_args,
                               Duration timeout) {
    return call(std::span{command_args.begin(), command_args.size()}, timeout);
  }

 private:
  explicit RespClient(Fd fd) : fd_(std::move(fd)) {}
  Result<void> run_handshake(const TlsContext& context, const std::string& host, Instant deadline);
  Result<void> log_in(const ClientAccess& access, Duration timeout);
  Result<void> receive(Instant deadline);
  Result<void> decrypt(Bytes received, Instant deadline);

  Fd fd_;
  std::unique_ptr<TlsSession> tls_;  // may be null
  wire::ReplyParser parser_;
  ByteQueue input_;
};

}  // namespace snowflk::real
