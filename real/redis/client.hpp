// One client connection. Replies are sent in request order.
//
// Holds the queue of unanswered requests; clients.hpp decides when each goes to the core.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "core/io/boundary.hpp"
#include "core/wire/resp.hpp"
#include "real/net/stream.hpp"
#include "real/redis/session.hpp"

namespace snowflk::real {

/// A request either reads or writes data. A connection never has both kinds in flight in the core,
/// so a read sees the connection's earlier writes, and not its later ones.
enum class RequestKind : u8 { read, write };
inline constexpr std::size_t kRequestKinds = 2;

/// Memory charged to requests in flight in the core: their own size, plus space reserved for
/// replies.
struct RequestMemory {
  u64 request_bytes = 0;  // includes estimated work (work_estimate.hpp)
  u64 reply_bytes = 0;
  u64 predicted_bytes = 0;  // the part of reply_bytes predicted for these specific commands
};

/// The memory of one client, or of all clients, in bytes.
struct MemoryUse {
  u64 input = 0;               // received and not yet parsed
  u64 unsent_reply_bytes = 0;  // replies not yet sent
  u64 reserved = 0;            // reserved for requests in flight and their replies
  u64 predicted = 0;           // sum of `RequestMemory::predicted_bytes`
};

class Client {
 public:
  static constexpr u64 kReplyEstimateMin = 4 << 10;
  static constexpr u64 kInitialReadReplyEstimate = 512 << 10;

  Client(Session& client_session, Stream connection, Instant now)
      : session(client_session), stream(std::move(connection)), last_progress(now) {}

  /// Adds a request to the end of the queue and returns the id that the core will use for it.
  /// `suppress_reply`: its reply is dropped. `reply_size`, if not null, receives the size of the
  /// reply.
  node::RequestId enqueue_request(bool suppress_reply, RequestMemory request_memory,
                                  u64* reply_size, Instant now);
  /// When `request` entered the queue. REQUIRES: is_pending(request).
  [[nodiscard]] Instant started_at(node::RequestId request) const {
    return queue_[front_ + (request.value - first_request_)].started_at;
  }
  /// Stores the RESP reply to `request`, and outputs it once all earlier requests are answered.
  void answer(node::RequestId request, Bytes resp);
  /// Queues a locally generated reply behind those of all pending requests.
  void enqueue_local_reply(Bytes resp, bool suppress_reply);
  /// The number of requests in the queue.
  [[nodiscard]] std::size_t unanswered_count() const { return queue_.size() - front_; }
  /// Whether `request` is still unanswered.
  [[nodiscard]] bool is_pending(node::RequestId request) const;
  /// The memory charged to this client's requests in flight.
  [[nodiscard]] RequestMemory in_flight_memory() const { return in_flight_memory_; }
  /// Bytes of unsent replies, including those queued behind an unanswered request.
  [[nodiscard]] u64 unsent_reply_bytes() const {
    return stream.output.size() + queued_reply_bytes_;
  }

  /// Estimates the length of a reply to a request of `kind`. A longer reply raises the estimate at
  /// once; a shorter one at most halves it. The estimate for reads starts high, because any read
  /// may return the longest value. So a new connection has at most two reads in flight.
  [[nodiscard]] u64 expected_reply_bytes(RequestKind kind) const {
    return expected_reply_bytes_[static_cast<std::size_t>(kind)];
  }

  /// Marks the connection to be closed later in this loop iteration. Only the first reason is
  /// logged.
  void end(std::string_view why) {
    if (close_reason.empty()) close_reason = why;
  }

  /// Whether the TLS handshake or the login is still pending (clients_access.cpp).
  [[nodiscard]] bool is_unauthenticated() const { return unauthenticated_since != kNever; }

  Session& session;
  Stream stream;
  wire::RequestParser parser;
  RequestKind in_flight_kind = RequestKind::read;  // kind of the requests in flight
  u32 in_flight = 0;                               // number of requests in flight
  u64 longest_value_bytes = 0;                     // largest value that those requests may create
  bool blocked = false;           // a parsed request is blocked (Clients::must_block_request)
  bool is_throttled = false;      // The client is at a limit, so its input is not parsed for now.
  bool is_draining = false;       // read no more; close when all replies are sent
  bool input_ended = false;       // EOF was received
  bool broken = false;            // the connection is dead in both directions
  bool is_scheduled = false;      // queued in `Clients::scheduled_clients_`
  bool memory_blocked = false;    // blocked until other clients use less memory
  bool awaits_handshake = false;  // TLS handshake input is waiting to be processed
  bool awaits_login = false;      // a password check is in progress
  std::optional<SharedUser> login_result;  // result of the password check; null if it failed
  u64 memory_needed_bytes = 0;             // bytes that the blocked request needs, or 0
  u64 memory_priority = 0;                 // priority while blocked on memory; lower goes first
  Instant unauthenticated_since = kNever;
  Instant stalled_since = kNever;  // when sending replies last made progress; kNever if none wait
  Instant last_progress;           // time of the last request or successful send
  MemoryUse accounted_memory;      // this client's share of the total in `Clients`
  std::string close_reason;        // why the connection will be closed; empty otherwise

 private:
  struct QueueEntry {
    bool answered = false;
    bool suppress_reply = false;
    RequestKind kind = RequestKind::read;
    RequestMemory request_memory{};
    u64* reply_size = nullptr;
    Instant started_at{};
    std::vector<std::byte> resp{};
  };
  void flush_ready_replies();

  std::vector<QueueEntry> queue_;
  std::size_t front_ = 0;
  u64 first_request_ = 1;       // the id of queue_[front_]
  u64 queued_reply_bytes_ = 0;  // bytes of replies buffered in `queue_`
  RequestMemory in_flight_memory_;
  std::array<u64, kRequestKinds> expected_reply_bytes_{kInitialReadReplyEstimate,
                                                       kReplyEstimateMin};
};

}  // namespace snowflk::real
