// What the live page of `snowflk demo` can ask for. docs/try/DEMO.md lists the requests.
#pragma once

#include "tools/cli/demo/key_box.hpp"
#include "tools/cli/demo/order_queue.hpp"
#include "tools/cli/demo/page_server.hpp"

namespace snowflk::host::cli {

class LivePage {
 public:
  /// The references must outlive it.
  LivePage(Recording& recording, Witness& witness, OrderQueue& orders)
      : recording_(recording), witness_(witness), orders_(orders), box_(recording, witness) {}

  /// For a PageServer, which has checked who asks. Any thread may call it.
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
