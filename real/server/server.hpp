// A server: one node, its disk, its peers and its clients, driven by one thread.
//
// Owns the loop: waits, steps the core for all that is ready, hands the disk its work, and sends.
// Each part has a file of its own.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "core/node/node.hpp"
#include "real/config/config.hpp"
#include "real/disk/type_file.hpp"
#include "real/net/poller.hpp"
#include "real/os/refusals.hpp"
#include "real/server/descriptors.hpp"
#include "real/server/effects_driver.hpp"
#include "real/server/join_retry.hpp"
#include "real/server/resident.hpp"
#include "real/server/roster.hpp"
#include "real/server/step_watcher.hpp"
#include "real/watch/monitor.hpp"
#include "real/watch/read_probe.hpp"

namespace snowflk::real {

class Server;

/// What the process gives to one of its servers. A server changes nothing that is the process's:
/// no signal, no limit and no logger.
struct Surroundings {
  DescriptorShares descriptors;
  /// Whenever this descriptor can be read, the server's thread calls on_control().
  int control = -1;
  std::function<void(Server&)> on_control;
  std::unique_ptr<StepWatcher> watcher;  // may be null
  Resident* resident = nullptr;          // may be null; it outlives the server
  std::function<void()> on_loaded{};     // may be null; called once, when the directory is read
};

class Server final : private StepTarget, public StatusSource {
 public:
  /// Opens the directory and the ports, or leaves all as it was. REQUIRES: settle(config) has
  /// succeeded.
  static Result<std::unique_ptr<Server>> start(Config config, Surroundings around);

  /// Serves until it is asked to stop, or cannot go on.
  node::Halt run();

  // The rest is for Surroundings::on_control.
  /// The node answers what it has accepted, and run() returns. A second call ends it at once.
  void stop();
  /// Reads the users and the certificates again, and logs the outcome.
  Result<void> reload();
  /// Cuts the node off from its peers, or joins it again.
  void cut_off(bool cut) { links_->cut_off(cut); }

  // ---- What it says of itself (server_status.cpp) --------------------------------------------
  [[nodiscard]] NodeStatus status() const override;
  [[nodiscard]] Report report() const;
  std::vector<Report> survey(bool offers_number) override;

 private:
  Server(Config config, Surroundings around, Poller poller);
  void step(const node::Input& input) override;
  [[nodiscard]] u64 stored_bytes(Bytes key) const override;
  [[nodiscard]] Report report_of(NodeId id) const;
  [[nodiscard]] Readings readings() const;

  Result<void> open_all();
  Result<void> open_ports();
  void undo_start();
  void boot();
  void join_once_judged();
  void hold_clients(Duration span);
  void log_membership();
  void log_divergence();
  void log_damage();
  void log_lease();
  void log_time();
  void log_open_ports();
  void turn();
  void dispatch(const Ready& ready);
  void on_disk();
  void on_read(const ReadResult& read);
  void step_after_failure(const node::Input& input, const Failure& failure, bool is_usual);
  void look_at_directory();
  void retry_join();
  void give_memory_back();
  void halt_for_disk(std::string reason);
  void finish_turn();
  [[nodiscard]] Instant wakes_at() const;

  Config config_;
  Secrets secrets_;
  Poller poller_;
  node::Now now_;
  node::Node node_;
  node::Effects effects_;
  Roster roster_{config_};
  JoinRetry join_retry_{config_.join_query};
  std::optional<Directory> directory_;
  BootFiles boot_files_;  // until the node has taken them
  Surroundings around_;
  std::unique_ptr<FileDisk> disk_;  // must end before node_: its thread reads node_'s bytes
  std::unique_ptr<Links> links_;
  std::unique_ptr<Clients> clients_;
  std::unique_ptr<Monitor> monitor_;  // may be null
  ReadProbe read_probe_;
  std::optional<EffectsDriver> driver_;
  std::vector<DiskResult> disk_results_;
  bool unfinished_ = false;   // the last turn left work
  u64 peak_rows_ = 0;         // of the keydir and its changes, since memory was last given back
  bool gathers_ = false;      // The last input has told the core that more requests follow.
  bool joined_ = false;       // the directory was checked, and links are open
  Instant look_at_ = kNever;  // when to look whether the directory is still there
  std::map<int, Refusals> refusals_;  // by errno, so that one cause does not hide another
  TypeRenewal type_renewal_;
  NodeId offered_;  // the last number that was offered to a newcomer
  Instant offered_until_ = kLongAgo;
  std::string membership_note_;  // as it was logged last
  std::string divergence_note_;  // likewise
  std::string damage_;           // likewise
  std::string_view lease_note_;  // likewise
  bool has_logged_time_ = false;
  std::set<std::string> warned_;  // of open ports
  bool reload_failed_ = false;
  u64 stops_ = 0;  // how often it was asked to stop
};

}  // namespace snowflk::real
