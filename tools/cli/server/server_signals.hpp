// What signals mean to `snowflk serve`, and what it tells systemd.
#pragma once

#include "real/os/fd.hpp"

namespace snowflk::real {
class Server;
}

namespace snowflk::tools {

/// Blocks the signals that a server takes, and returns a descriptor to read them from. It must be
/// called before the first thread starts, because all threads must inherit that.
real::Result<real::Fd> take_server_signals();

/// Reads a signal from that descriptor, and acts on it. `may_cut`: the setting cut_signals.
void on_server_signal(int signals, bool may_cut, real::Server& server);

/// Sends `state` to the socket in NOTIFY_SOCKET, if that is set.
void notify_systemd(std::string_view state);

}  // namespace snowflk::tools
