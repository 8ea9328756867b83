// TLS from OpenSSL. A session turns bytes into other bytes, and its owner does all I/O.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "real/access/peer_name.hpp"
#include "real/config/config.hpp"

struct bio_st;
struct ssl_ctx_st;
struct ssl_st;

namespace snowflk::real {

/// The first byte that a client of TLS sends. No frame and no command begins with it.
inline constexpr std::byte kTlsFirstByte{0x16};

/// A certificate with its key, and the trusted authorities. Copies share them, also among threads.
class TlsContext {
 public:
  /// Without `files.ca`, it trusts the authorities of the machine. A client needs no certificate.
  static Result<TlsContext> load(const TlsFiles& files);

  // These three require a certificate.
  [[nodiscard]] std::optional<PeerName> name() const;
  /// When its certificate ends, or one that has signed it, in seconds since 1970.
  [[nodiscard]] i64 ends() const;
  /// Why a peer with the same authorities would refuse its certificate now; empty: it would not.
  [[nodiscard]] std::string why_untrusted() const;

  friend bool operator==(const TlsContext&, const TlsContext&) = default;

 private:
  friend class TlsSession;
  TlsContext() = default;
  std::shared_ptr<ssl_ctx_st> context_;
};

struct TlsRole {
  bool is_client = false;
  bool needs_certificate = true;  // of the other end
  std::string host{};             // which that certificate must name; empty: any
};

class TlsSession {
 public:
  using Buffer = std::vector<std::byte>;

  TlsSession(const TlsContext& context, const TlsRole& role);
  TlsSession(const TlsSession&) = delete;
  TlsSession& operator=(const TlsSession&) = delete;
  ~TlsSession();

  // These append to `wire` what must be sent to the other end.
  /// Takes all of `received`, and appends the data in it to `data`. A client's first call begins
  /// the handshake. False: the other end has closed the session, or there is a failure().
  bool decrypt(Bytes received, Buffer& data, Buffer& wire);
  /// False: there is a failure(). REQUIRES: is_established(), and `data` is not empty.
  bool encrypt(Bytes data, Buffer& wire);
  void close(Buffer& wire);

  [[nodiscard]] bool is_established() const { return established_; }
  /// A sentence; empty: nothing has failed.
  [[nodiscard]] const std::string& failure() const { return failure_; }
  /// What the verified certificate of the other end names.
  [[nodiscard]] std::optional<PeerName> peer() const;
  /// Whether the other end has shown a certificate of an authority that `context` lacks.
  [[nodiscard]] bool is_distrusted_by(const TlsContext& context) const;

 private:
  bio_st* make_pipe();
  bool fail();

  ssl_st* ssl_;
  Bytes received_;          // only during a call
  Buffer* wire_ = nullptr;  // likewise
  bool established_ = false;
  std::string failure_;
};

}  // namespace snowflk::real
