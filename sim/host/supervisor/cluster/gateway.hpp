// The TCP connections of the engine's built-in clients. They begin on the clients' machine.
#pragma once

#include <map>
#include <string>

#include "sim/host/supervisor/network/tcp_socket.hpp"

namespace snowflk::supervisor {

class Gateway {
 public:
  explicit Gateway(TcpStack& stack) : stack_(stack) {}

  /// Opens the connection `number` if it is new.
  void send(u64 number, Endpoint server, const std::string& bytes) {
    Link& link = links_[number];
    link.unsent += bytes;
    if (!link.connection) {
      link.connection =
          stack_.connect({stack_.source_for(server.ip), stack_.next_port()}, server, {});
      link.connection->is_reported = false;
      link.connection->on_change = [this, number](u32) {
        stack_.hardware().timeline.after({}, [this, number] { pump(number); });
      };
    }
    pump(number);
  }

  void disconnect(u64 number) {
    if (const auto link = links_.extract(number)) link.mapped().connection->orphan();
  }

 private:
  struct Link {
    ConnectionPtr connection;
    std::string unsent;
  };

  void pump(u64 number) {
    const auto found = links_.find(number);
    if (found == links_.end()) return;
    auto& [connection, unsent] = found->second;
    Transfer transfer;
    Result result = 0;
    while ((result = connection->read(transfer, SIZE_MAX)) > 0) {
      stack_.hardware().report(Report::Kind::received, transfer.bytes, number);
    }
    if (result != -EAGAIN) {
      stack_.hardware().report(
          connection->was_established() ? Report::Kind::disconnected : Report::Kind::refused,
          connection->route().destination.text(), number);
      return disconnect(number);
    }
    if (!unsent.empty()) {
      unsent.erase(0, static_cast<std::size_t>(std::max<Result>(connection->write(unsent), 0)));
    }
  }

  TcpStack& stack_;
  std::map<u64, Link> links_;
};

}  // namespace snowflk::supervisor
