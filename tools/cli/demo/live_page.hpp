// The page of `snowflk demo`: the live cluster, with buttons to break it.
//
// Asks each node for its state ten times a second, and keeps what changes as a run that the page
// can show (sim/page/page_data.hpp).
#pragma once

#include <chrono>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "real/os/fd.hpp"
#include "sim/page/page_data.hpp"
#include "tools/cli/demo/http_server.hpp"

namespace snowflk::tools {

class LivePage {
 public:
  /// `ports`: where clients reach the nodes, by id - 1.
  static real::Result<std::unique_ptr<LivePage>> start(const std::vector<u16>& ports);
  LivePage(const LivePage&) = delete;
  LivePage& operator=(const LivePage&) = delete;
  ~LivePage() = default;

  [[nodiscard]] std::string address() const { return server_->address(); }
  /// Is readable when the page has a command.
  [[nodiscard]] int wake_up() const { return wake_up_.get(); }
  /// The commands of the page so far, as one would type them: "kill 2".
  std::vector<std::string> take_commands();

  /// What the demo did to a node, or what it has seen of it.
  enum class Deed : u8 { started, ended, paused, resumed, cut_off, joined };
  void note(NodeId node, Deed deed, std::string text);
  /// Gives the demo a command, as the page does.
  void order(std::string command);
  /// What the page shows now, as a page for a file. `sentence`: what is wrong; empty: nothing.
  std::string as_file(std::string_view story, std::string_view repeat, std::string_view sentence);

 private:
  struct Seen {
    u16 port = 0;
    bool paused = false;
    bool ended = false;
    sim::page::NodeRow row;
  };

  LivePage(const std::vector<u16>& ports, real::Fd wake_up);
  HttpResponse answer(const HttpRequest& request);
  HttpResponse command(const HttpRequest& request);
  std::string packed(bool is_live, std::string_view story, std::string_view repeat,
                     std::string_view sentence);
  void look(const std::stop_token& stop);
  void look_at(std::size_t place);
  void add(std::size_t place, u8 kind, std::string text);

  real::Fd wake_up_;
  const std::chrono::steady_clock::time_point begun_ = std::chrono::steady_clock::now();
  std::mutex mutex_;  // of all below but the threads
  std::vector<Seen> nodes_;
  sim::page::PageData data_;
  std::vector<std::string> commands_;
  std::unique_ptr<HttpServer> server_;
  std::jthread looker_;  // the last member: it uses the others
};

}  // namespace snowflk::tools
