// Adapts a user's store node to AnyServer. Implements stores::Host (named timers, named values and
// requests) on top of UserHost.
#pragma once

#include <deque>

#include "sim/systems/user/user_host.hpp"
#include "sim/systems/user_store/store_observed_state.hpp"

namespace snowflk::sim {

class StoreServer final : public AnyServer, private stores::Host {
 public:
  StoreServer(UserHost& host, StoreObservedState& observed, const AnyStore& store,
              Duration time_scale, std::map<std::string, std::string> other_stored_values);

  void on_request(u64 id, std::string_view command);
  void on_message(protocol::Host&, u32 from, std::string_view name,
                  std::string_view bytes) override;
  /// Fires the timers that are due, the earliest first.
  void on_timeout(protocol::Host&) override;
  bool on_written(protocol::Host&, u64 number) override;
  [[nodiscard]] std::string_view printed() const override { return captured_output_; }
  [[nodiscard]] bool is_lost() const override { return node_->is_lost(); }
  [[nodiscard]] std::unique_ptr<AnyServer> copy() const override { return nullptr; }
  [[nodiscard]] AnyStoreNode& node() const { return *node_; }
  // Unused: a store exposes no Raft log.
  void on_proposal(protocol::Host&, std::string_view) override {}
  [[nodiscard]] protocol::Status status() const override { return {}; }
  void read_entry(u64, protocol::Entry&) const override {}

 private:
  [[nodiscard]] stores::Time now() const override { return host_.now(); }
  u64 random(u64 bound) override { return host_.random(bound); }
  void send(u32 to, std::string_view name, std::string_view bytes) override;
  void set_timer(std::string_view name, stores::Time delay) override;
  void cancel_timer(std::string_view name) override;
  u64 write(std::string_view name, std::string_view value) override;
  u64 remove(std::string_view name) override;
  void reply(u64 request, const stores::Result& result) override;
  void not_done(u64 request, u32 suggested_node) override;
  void agree(std::string_view name, std::string_view value) override;
  void fail(std::string_view text) override;
  void reached(std::string_view name) override;
  void show(std::string_view label, const stores::Fields& fields) override;
  void recovering(bool is_recovering) override;

  /// Records an action. Returns false if the call must be ignored.
  bool record_action(StoreAction::Kind kind, std::string_view name, std::string_view value = {});
  /// Returns nullopt if the request has been answered already.
  std::optional<stores::Request> close_request(u64 id, const std::string& answer);
  /// Runs after each callback: delivers the node's messages to itself and arms the earliest timer.
  void finish_callback();

  UserHost& host_;
  StoreObservedState& observed_state_;
  std::map<std::string, stores::Time, std::less<>> timers_;
  std::map<u64, stores::Request> requests_;
  std::map<u64, std::string> write_answers_;  // the first answer to each write and CAS
  std::deque<std::pair<std::string, std::string>> self_messages_;
  std::deque<std::string> pending_write_names_;  // names with a write in flight, oldest first
  std::string captured_output_;
  std::unique_ptr<AnyStoreNode> node_;  // Destroyed first, because it may refer to this host.
};

}  // namespace snowflk::sim
