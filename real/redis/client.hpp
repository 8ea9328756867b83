// One client. Its replies leave in the order of its requests.
//
// Keeps the queue of requests that have no reply yet; clients.hpp decides when each goes to the
// core.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "core/node/api/boundary.hpp"
#include "core/wire/resp.hpp"
#include "real/net/stream.hpp"
#include "real/redis/session.hpp"

namespace snowflk::real {

/// A request either reads or writes data. A connection never has both kinds in flight in the core,
/// so a read sees the connection's earlier writes, and not its later ones.
enum class RequestKind : u8 { read, write };
inline constexpr std::size_t kRequestKinds = 2;

/// The memory of requests that wait for the core: their own bytes, and those reserved for replies.
struct Weight {
  u64 request_bytes = 0;  // with their estimated work
  u64 reply_bytes = 0;
  u64 predicted_bytes = 0;  // the part of reply_bytes that is more than a precaution
};

/// The memory of one client, or of all clients, in bytes.
struct MemoryUse {
  u64 input = 0;      // received and not yet parsed
  u64 unsent = 0;     // replies that have not been read
  u64 promised = 0;   // reserved for pending replies
  u64 predicted = 0;  // see Weight
};

class Client {
 public:
  static constexpr u64 kExpectedBytesMin = 4 << 10;
  static constexpr u64 kFirstReadBytes = 512 << 10;

  Client(Session& of_whom, Stream through, Instant now)
      : session(of_whom), stream(std::move(through)), moved(now) {}

  /// Adds a request to the end of the queue and returns the id that the core will use for it.
  /// `muted`: its reply is dropped. `reply_size`, if not null, receives the size of the reply.
  node::RequestId enter_line(bool muted, Weight weight, u64* reply_size, Instant now);
  /// When `request` entered the queue. REQUIRES: awaits(request).
  [[nodiscard]] Instant begun(node::RequestId request) const {
    return line_[front_ + (request.value - first_request_)].begun;
  }
  /// Takes the reply to `request`, as RESP. Sends it at once if it is at the front of the queue.
  void answer(node::RequestId request, Bytes resp);
  /// Takes a reply that did not need the core. It leaves after those of all requests in the queue.
  void answer_in_turn(Bytes resp, bool muted);
  /// The number of requests in the queue.
  [[nodiscard]] std::size_t unanswered() const { return line_.size() - front_; }
  /// Whether `request` still waits.
  [[nodiscard]] bool awaits(node::RequestId request) const;
  /// The memory of all requests that wait for the core.
  [[nodiscard]] Weight waiting_weight() const { return weight_; }
  /// Bytes of replies that the client has not read, including those that must still wait their
  /// turn.
  [[nodiscard]] u64 unsent() const { return stream.output.size() + bytes_in_line_; }

  /// Estimates the length of a reply to a request of `kind`. A longer reply raises the estimate at
  /// once; a shorter one at most halves it. The estimate for reads starts high, because any read
  /// may return the longest value. So a new connection has at most two reads in flight.
  [[nodiscard]] u64 expected_reply_bytes(RequestKind kind) const {
    return expected_[static_cast<std::size_t>(kind)];
  }

  /// Marks the connection for Clients::settle() to close. Only the first reason is logged.
  void end(std::string_view why) {
    if (ending.empty()) ending = why;
  }

  /// Whether its handshake or its login is still to come (clients_access.cpp).
  [[nodiscard]] bool is_stranger() const { return stranger_since != kNever; }

  Session& session;
  Stream stream;
  wire::RequestParser parser;
  RequestKind waiting_kind = RequestKind::read;  // of the requests that wait for the core
  u32 waiting = 0;                               // how many they are
  u64 longest_value = 0;                         // that they may make
  bool held = false;                             // a parsed request waits (Clients::must_wait)
  bool starved = false;           // The client is at a limit, so its input is not parsed for now.
  bool leaving = false;           // read no more; close when all replies are sent
  bool input_ended = false;       // the client sends no more
  bool broken = false;            // the connection is dead in both directions
  bool touched = false;           // it is in the list of clients with work to do
  bool crowded_out = false;       // it waits until other clients use less memory
  bool awaits_handshake = false;  // It has bytes of a handshake, which wait for their turn.
  bool awaits_verdict = false;    // The password in its held request is being checked.
  std::optional<SharedUser> verdict;  // on that password; null: it is wrong
  u64 demand = 0;  // the memory that its held request waits for; 0: it waits for none
  u64 rank = 0;    // While it is crowded out, lower ranks go first.
  Instant stranger_since = kNever;
  Instant stalled = kNever;  // The client has read none of its pending replies since then.
  Instant moved;             // when it last read some of a reply, or its last request began
  MemoryUse counted;         // its share of the total in Clients
  std::string ending;        // This is the reason given to end(). It is empty until then.

 private:
  struct Place {
    bool answered = false;
    bool muted = false;
    RequestKind kind = RequestKind::read;
    Weight weight{};
    u64* reply_size = nullptr;
    Instant begun{};
    std::vector<std::byte> resp{};
  };
  void move_on();

  std::vector<Place> line_;
  std::size_t front_ = 0;
  u64 first_request_ = 1;  // the id of line_[front_]
  u64 bytes_in_line_ = 0;  // of replies
  Weight weight_;
  std::array<u64, kRequestKinds> expected_{kFirstReadBytes, kExpectedBytesMin};
};

}  // namespace snowflk::real
