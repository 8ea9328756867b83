// The links to all peers: opens them, exchanges hellos and frames, and replaces those that break.
//
// Two nodes share one connection. It carries both channels of the core: datagrams, which are
// dropped if the peer does not read, and the stream, which breaks when the connection ends. This
// part only cuts the bytes into frames and checks the sender; the core checks the rest. A link that
// misbehaves is closed, with the reason in the log.
//
// The node with the higher id dials. Where members can change, it may not know the other's address,
// so the lower one dials too, a little later. If both succeed, the link of the higher one stays. A
// node that is not listed may connect: it may be a newcomer, or a member that this node does not
// know yet.
//
// With TLS, the certificate of each end must name the cluster and the node of its hello. Where TLS
// is optional, a node dials with it, and once without after each handshake that has failed.
//
// links.cpp makes, watches and closes links. links_dialling.cpp, links_greeting.cpp and
// links_frames.cpp have the rest.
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
#include "real/os/refusals.hpp"
#include "real/peers/link.hpp"

namespace snowflk::real {

/// The members of a cluster that began with one node dial that node at least so often. If it has
/// lost its disk and begins anew, it must hear of them before it serves a client.
inline constexpr Duration kFounderDial = milliseconds(100);

/// Which of the listed peers a node dials.
enum class Dialling : u8 { lower_ids, all, none };

class Links {
 public:
  /// Takes the port. No peer is accepted or dialled until open().
  /// All arguments outlive the value.
  static Result<std::unique_ptr<Links>> start(const Config& config, const Secrets& secrets,
                                              Poller& poller, StepTarget& target);

  void open();
  /// Later connections name this version of a user's type.
  void set_type_version(u32 version) { type_version_ = version; }
  /// From now on these are the listed peers, instead of those in `config`. No link is closed: a
  /// member that was removed learns that on its link.
  void follow(std::span<const Member> listed, Dialling dialling, Instant now);
  /// The secrets were read again. Closes the links that they no longer allow.
  void follow_secrets();
  /// As if the network around this node were cut: no peer reaches it, and it reaches none.
  void cut_off(bool cut);
  [[nodiscard]] bool is_cut_off() const { return cut_off_; }

  // ---- Events of the poller -----------------------------------------------------------------
  void on_listener(Instant now);
  /// Takes the addresses of peers that were found.
  void on_names(Instant now);
  void on_ready(const Ready& ready, Instant now);
  /// Dials peers, pings silent ones, and closes links that were silent for too long.
  void on_time(Instant now);
  /// When to call on_time() at the latest.
  [[nodiscard]] Instant deadline() const;

  // ---- Effects of the core ------------------------------------------------------------------
  void send(const node::Send& send);
  /// The core has refused a frame of `peer`. Skips the frame, or closes the link at the end of the
  /// turn: wire::ends_stream() decides.
  void refuse_frame(NodeId peer, wire::FrameFault fault);
  /// Closes the link to `peer` at the end of the turn.
  void refuse(NodeId peer, std::string_view why);

  // ---- The end of a turn --------------------------------------------------------------------
  /// Sends the waiting frames and closes links. Steps the core with PeerDown; frames that come of
  /// it wait for the next call. True if there is work for another call.
  bool settle(Instant now);

  // ---- Reports -------------------------------------------------------------------------------
  /// `describe` makes this node's report, whenever a peer asks for it.
  void answer_with(std::function<Report()> describe) { describe_ = std::move(describe); }
  void ask_for_report(NodeId peer);
  void ask_for_reports();
  /// The peers whose links are up, listed or not, ascending.
  [[nodiscard]] std::vector<NodeId> connected() const;
  /// The numbers that two nodes use at once.
  [[nodiscard]] std::vector<NodeId> contested(Instant now) const;
  /// Null unless it is up.
  [[nodiscard]] const Link* link_to(NodeId id) const;

  /// How many frames of unknown kinds were skipped. Newer versions send them.
  [[nodiscard]] u64 frames_passed_over() const { return frames_passed_over_; }
  /// How many connections were refused for their TLS, or for the lack of it.
  [[nodiscard]] u64 handshakes_refused() const { return handshakes_refused_; }
  [[nodiscard]] bool is_exposed() const { return port_.is_exposed(); }
  [[nodiscard]] bool is_up(NodeId peer) const { return link_to(peer) != nullptr; }
  [[nodiscard]] std::string listening_at() const { return port_.text(); }
  /// Whether the node's own name leads to the loopback, but another member's does not. The port is
  /// then open at all addresses of the machine.
  [[nodiscard]] bool is_widened() const { return widened_; }

 private:
  struct Peer {
    NodeId id;
    Address address{};         // not given: it is not known
    bool listed = false;       // if not, it is forgotten when its link ends
    bool asked = false;        // its address is being looked up
    std::size_t tries = 0;     // how often it was dialled
    u64 link = 0;              // the number of its link that is up; 0: it has none
    u64 dialled = 0;           // the same for the link that we have dialled, until that is up
    u64 epochs = 0;            // that of its last link
    Instant dial_at{0};        // only if we dial it
    Duration backoff{0};       // before the next dial
    bool tries_plain = false;  // Its last handshake has failed, and TLS is optional.
    std::string refusal{};     // what was last logged about its TLS
    u64 failures = 0;          // since it was last up
    u64 takeovers = 0;         // how often in a row a new link has soon replaced a live one
    Instant contested_until{0};

    [[nodiscard]] bool is_contested(Instant now) const {
      return takeovers > 4 && now < contested_until;
    }
  };

  Links(const Config& config, const Secrets& secrets, Poller& poller, StepTarget& target,
        ListeningPort port, Resolver resolver);
  Link* find_link(NodeId id) { return const_cast<Link*>(link_to(id)); }
  Peer* find_peer(NodeId id);
  Peer& find_or_add(NodeId id);
  void forget_unlisted();
  [[nodiscard]] bool dials(const Peer& peer) const {
    return dialling_ == Dialling::all || (dialling_ == Dialling::lower_ids && peer.id < self_);
  }
  [[nodiscard]] u64 count_unlisted() const;
  [[nodiscard]] std::string_view why_unwanted(const Link& link, NodeId from) const;

  [[nodiscard]] bool needs_address(const Peer& peer) const;
  void look_up(Peer& peer, Instant now);
  void dial(Peer& peer, const Endpoint& endpoint, Instant now);
  void log_failure(Peer& peer, std::string_view why, Instant now);
  void note_new_link(Peer& peer, const Link& link);
  void widen(const Peer& peer, const Endpoint& endpoint);
  void dial_later(Peer& peer, Instant now) const;
  Link* adopt(Fd fd, bool connecting, Instant now);
  bool make_room_for_stranger(Instant now);
  void check_tls(Link& link);
  void check_certificate(Link& link, NodeId from);
  void refuse_tls(Link& link, std::string_view why);
  void on_connected(Link& link);
  void say_hello(Link& link, NodeId to);
  void read_frames(Link& link, Instant now);
  void on_frame(Link& link, Bytes frame, Instant now);
  void on_hello(Link& link, Bytes bytes);
  void on_type(Link& link, Bytes bytes);
  void on_ping(Link& link, Bytes bytes);
  void on_report(Link& link, Bytes bytes);
  void come_up(Link& link);
  void watch_silence(Link& link, Instant now);
  bool close(u64 number, Instant now);
  static void end(Link& link, std::string_view why);
  static std::string fault_text(wire::FrameFault fault);

  const Config& config_;
  const Secrets& secrets_;
  Poller& poller_;
  StepTarget& target_;
  NodeId self_;
  wire::Sender sender_;
  u32 type_version_ = 1;
  ListeningPort port_;
  Resolver resolver_;
  bool open_ = false;
  bool widened_ = false;
  bool cut_off_ = false;
  u64 frames_passed_over_ = 0;
  u64 handshakes_refused_ = 0;
  RepeatedLines refusals_;
  u64 last_number_ = 0;
  u64 forgotten_epochs_ = 0;  // the highest of a forgotten peer, because the core may remember it
  Dialling dialling_ = Dialling::lower_ids;
  std::function<Report()> describe_;
  std::vector<Peer> peers_;  // ascending
  std::map<u64, Link> links_;
  std::vector<u64> ending_;  // scratch of settle()
};

}  // namespace snowflk::real
