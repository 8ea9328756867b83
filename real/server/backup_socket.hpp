// A Unix socket in the data directory, through which `backup` learns that the directory is current.
//
// Whoever may read the directory may connect, so a backup needs no address, login or certificate.
// The node reads nothing from a connection. It runs a linearizable read, sends either its applied
// index in decimal or an error message, and closes the connection.
#pragma once

#include <map>

#include "core/io/boundary.hpp"
#include "real/disk/directory.hpp"
#include "real/net/poller.hpp"
#include "real/net/step_target.hpp"

namespace snowflk::real {

class BackupSocket {
 public:
  /// Both arguments must outlive this object.
  BackupSocket(const Directory& directory, Poller& poller)
      : directory_(directory), poller_(poller) {}
  BackupSocket(const BackupSocket&) = delete;
  BackupSocket& operator=(const BackupSocket&) = delete;
  ~BackupSocket();

  /// Creates the socket, replacing that of an earlier process. A failure is only logged.
  void listen();
  void on_listener_ready(NodeInputSink& input_sink);
  /// Call after every step of the node.
  void after_step(const node::Effects& effects, LogIndex applied);

 private:
  const Directory& directory_;
  Poller& poller_;
  Fd listener_;
  std::map<node::RequestId, Fd> waiting_;
  node::RequestId last_request_;
};

/// Asks the node that runs on the directory `path`. Returns an index at or above that of every
/// write acknowledged before the call. The directory holds all entries up to it.
Result<LogIndex> ask_for_read_index(const std::string& path, Duration timeout);

}  // namespace snowflk::real
