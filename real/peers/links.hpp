// The peer transport: connects to peers, performs the handshake, exchanges frames and reconnects.
//
// Each pair of nodes shares one TCP connection (a link). It carries both of the core's channels:
// datagrams, which are dropped if the peer falls behind, and the ordered stream, which breaks when
// the connection closes. This layer only splits bytes into frames and checks the sender; the core
// validates the rest. A misbehaving link is closed and the reason is logged.
//
// The node with the higher id dials. Once membership can change, it may not know the other's
// address, so the lower id also dials after a delay. If both succeed, the higher id's connection
// wins. Unlisted nodes may connect: they may be joining, or be members that this node has not
// learned of yet.
//
// With TLS, each side's certificate must match the cluster and node ids in its hello. If TLS is
// optional, a node dials with TLS and tries plaintext once after each failed handshake.
//
// The implementation is split over links.cpp (lifecycle and timeouts) and links_*.cpp.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <span>
#include <vector>

#include "core/kv/service.hpp"
#include "core/wire/frame.hpp"
#include "real/access/secrets.hpp"
#include "real/config/config.hpp"
#include "real/net/listening_port.hpp"
#include "real/net/poller.hpp"
#include "real/net/resolver.hpp"
#include "real/net/step_target.hpp"
#include "real/os/log_rate_limiter.hpp"
#include "real/peers/link.hpp"

namespace snowflk::real {

/// Redial interval for the sole initial member of a cluster. If that node loses its disk and
/// bootstraps again, it must hear from the other members before it serves any client.
inline constexpr Duration kSoleInitialMemberRedialInterval = milliseconds(100);

class Links {
 public:
  /// Binds the peer port. No peer is accepted or dialled until open(). All arguments must outlive
  /// the result.
  static Result<std::unique_ptr<Links>> start(const Config& config, const Secrets& secrets,
                                              Poller& poller, NodeInputSink& input_sink);

  void open();
  /// Sets the version of the user-defined type that later handshakes announce.
  void set_type_version(u32 version) { type_version_ = version; }
  /// Replaces the peer list. Existing links stay open, so that a removed member can learn of its
  /// removal. Without `dials`, the node only accepts connections.
  void update(std::span<const Member> listed, bool dials, Instant now);
  /// Call after reloading certificates. Closes links whose CA is no longer trusted.
  void on_secrets_reloaded();
  /// Starts or ends a simulated partition that isolates this node from all peers.
  void cut_off(bool isolated);
  [[nodiscard]] bool is_cut_off() const { return is_isolated_; }

  // ---- Reasons not to run -------------------------------------------------------------------
  /// Makes a member on another machine a refusal(). See `ResolvedListenAddresses::loopback_name`.
  void set_loopback_name(std::string name) { loopback_name_ = std::move(name); }
  /// While on, a member with stricter security settings is a refusal(). The core gets no frame from
  /// a new link before that is known, so it finds no leader and serves no client.
  void set_compares_security(bool compares) { compares_security_ = compares; }
  [[nodiscard]] bool compares_security() const { return compares_security_; }
  /// If not empty, the node must stop for this reason.
  [[nodiscard]] const std::string& refusal() const { return refusal_; }

  // ---- Events of the poller -----------------------------------------------------------------
  void on_listener_ready(Instant now);
  /// Handles completed DNS lookups.
  void on_resolved(Instant now);
  void on_ready(const PollEvent& ready, Instant now);
  /// Dials peers, pings silent ones, and closes links that were silent for too long.
  void on_timer(Instant now);
  /// When to call on_timer() at the latest.
  [[nodiscard]] Instant deadline() const;

  // ---- Effects of the core ------------------------------------------------------------------
  void send(const node::Send& send);
  /// Call when the core rejects a frame from `peer`. Depending on `wire::must_close_stream`, skips
  /// the frame or schedules the link to close.
  void on_frame_rejected(NodeId peer, wire::FrameFault fault);
  /// Closes the link to `peer` at the end of this event loop iteration.
  void reject_peer(NodeId peer, std::string_view why);

  // ---- End of an event loop iteration -------------------------------------------------------
  /// Sends queued frames and closes failed links, passing PeerDown to the core. That can queue more
  /// frames, so it returns true if it should be called again.
  bool process_pending(Instant now);

  // ---- Reports -------------------------------------------------------------------------------
  /// Sets the function that builds this node's status report when a peer requests it.
  void set_report_provider(std::function<StatusReport()> describe) {
    report_provider_ = std::move(describe);
  }
  void request_report(NodeId peer);
  void request_reports();
  /// The sorted ids of all connected peers, including non-members.
  [[nodiscard]] std::vector<NodeId> connected() const;
  /// Node ids that two nodes appear to be using at the same time.
  [[nodiscard]] std::vector<NodeId> duplicate_ids(Instant now) const;
  /// Returns null unless the link to `id` is up.
  [[nodiscard]] const Link* link_to(NodeId id) const;

  /// How many frames of unknown kinds were skipped. Newer versions send them.
  [[nodiscard]] u64 frames_skipped() const { return frames_skipped_; }
  /// The number of connections rejected for failed or missing TLS.
  [[nodiscard]] u64 handshakes_refused() const { return handshakes_refused_; }
  [[nodiscard]] bool is_exposed() const { return port_.is_exposed(); }
  [[nodiscard]] bool is_up(NodeId peer) const { return link_to(peer) != nullptr; }
  [[nodiscard]] std::string listen_addresses_text() const { return port_.text(); }

 private:
  struct Peer {
    NodeId id;
    Address address{};                // unset if unknown
    bool listed = false;              // unlisted peers are dropped when their link closes
    bool is_resolving = false;        // a DNS lookup is in progress
    std::size_t dial_attempts = 0;    // number of connection attempts
    u64 link = 0;                     // number of the established link, or 0
    u64 outgoing = 0;                 // number of the outgoing link that is not up yet, or 0
    u64 last_link_epoch = 0;          // epoch of the latest link
    Instant next_dial_at{0};          // time of the next connection attempt
    Duration backoff{0};              // current reconnect delay
    bool use_plaintext_next = false;  // TLS is optional and the last handshake failed
    std::string last_tls_error{};     // the last TLS error that was logged
    u64 failures_since_up = 0;        // failures since the link was last up
    u64 link_replacements = 0;  // times in quick succession that a new link replaced a live one
    Instant duplicate_id_until{0};

    [[nodiscard]] bool has_duplicate_id(Instant now) const {
      constexpr u64 kLinkReplacementsTolerated = 4;
      return link_replacements > kLinkReplacementsTolerated && now < duplicate_id_until;
    }
  };

  Links(const Config& config, const Secrets& secrets, Poller& poller, NodeInputSink& input_sink,
        ListeningPort port, Resolver resolver);
  Link* find_link(NodeId id) { return const_cast<Link*>(link_to(id)); }
  Peer* find_peer(NodeId id);
  Peer& find_or_add(NodeId id);
  void drop_unlisted_peers();
  [[nodiscard]] u64 count_unlisted_peers() const;
  [[nodiscard]] std::string_view rejection_reason(const Link& link, NodeId from) const;

  [[nodiscard]] bool should_resolve_address(const Peer& peer) const;
  void resolve_address(Peer& peer, Instant now);
  void dial(Peer& peer, const Endpoint& endpoint, Instant now);
  void log_failure(Peer& peer, std::string_view why, Instant now);
  void record_new_link(Peer& peer, const Link& link);
  void schedule_redial(Peer& peer, Instant now) const;
  Link* adopt(Fd fd, bool connecting, Instant now);
  bool evict_pending_handshake(Instant now);
  void check_tls(Link& link);
  void check_certificate(Link& link, NodeId from);
  void reject_tls_handshake(Link& link, std::string_view why);
  void on_connected(Link& link);
  void send_hello(Link& link, NodeId to);
  void read_frames(Link& link, Instant now);
  void on_frame(Link& link, Bytes frame, Instant now);
  void on_hello(Link& link, Bytes bytes);
  void on_type_announcement(Link& link, Bytes bytes);
  void on_ping(Link& link, Bytes bytes);
  void on_report(Link& link, Bytes bytes);
  void release_held_frames(Link& link);
  void establish_link(Link& link);
  void check_liveness(Link& link, Instant now);
  bool close(u64 number, Instant now);
  static void end(Link& link, std::string_view why);
  static std::string fault_text(wire::FrameFault fault);

  const Config& config_;
  const Secrets& secrets_;
  Poller& poller_;
  NodeInputSink& input_sink_;
  NodeId self_;
  wire::Sender sender_;
  u32 type_version_ = 1;
  ListeningPort port_;
  Resolver resolver_;
  bool is_open_ = false;
  bool compares_security_ = false;
  std::string loopback_name_;
  std::string refusal_;
  bool is_isolated_ = false;
  u64 frames_skipped_ = 0;
  u64 handshakes_refused_ = 0;
  RateLimitedLog rate_limited_log_;
  u64 last_link_number_ = 0;
  u64 dropped_epoch_max_ = 0;  // highest epoch of any dropped peer, so that epochs are not reused
  bool dials_ = true;
  std::function<StatusReport()> report_provider_;
  std::vector<Peer> peers_;  // sorted by id
  std::map<u64, Link> links_;
  std::vector<u64> links_to_close_;  // scratch list of links to close
};

}  // namespace snowflk::real
