// The HTTP handlers for the web page of `snowflk demo`. docs/try/DEMO.md lists the endpoints.
#pragma once

#include "tools/cli/demo/key_box.hpp"
#include "tools/cli/demo/order_queue.hpp"
#include "tools/cli/demo/page_server.hpp"

namespace snowflk::host::cli {

class LivePage {
 public:
  /// The arguments must outlive this object.
  LivePage(Recording& recording, Witness& witness, OrderQueue& orders)
      : recording_(recording), witness_(witness), orders_(orders), box_(recording, witness) {}

  /// Handles a request that PageServer has already authorized. Thread-safe.
  HttpResponse answer(const HttpRequest& request);

 private:
  HttpResponse state();
  HttpResponse command(const HttpRequest& request);
  HttpResponse use_key(const HttpRequest& request);
  [[nodiscard]] std::optional<NodeView> node_in(const HttpRequest& request) const;

  Recording& recording_;
  Witness& witness_;
  OrderQueue& orders_;
  KeyBox box_;
};

}  // namespace snowflk::host::cli
