// The HTTP handlers for the web page of `snowflk demo`. docs/try/DEMO.md lists the endpoints.
#pragma once

#include "tools/cli/demo/command_queue.hpp"
#include "tools/cli/demo/key_panel.hpp"
#include "tools/cli/demo/page_server.hpp"

namespace snowflk::host::cli {

class LivePage {
 public:
  /// The arguments must outlive this object.
  LivePage(ClusterRecorder& recorder, MonitorClient& monitor, CommandQueue& command_queue)
      : recorder_(recorder),
        monitor_(monitor),
        command_queue_(command_queue),
        panel_(recorder, monitor) {}

  /// Handles a request that PageServer has already authorized. Thread-safe.
  HttpResponse answer(const HttpRequest& request);

 private:
  HttpResponse state();
  HttpResponse command(const HttpRequest& request);
  HttpResponse handle_key_request(const HttpRequest& request);
  [[nodiscard]] std::optional<NodeView> requested_node(const HttpRequest& request) const;

  ClusterRecorder& recorder_;
  MonitorClient& monitor_;
  CommandQueue& command_queue_;
  KeyPanel panel_;
};

}  // namespace snowflk::host::cli
