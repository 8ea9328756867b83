// A small HTTP server: one request on a connection, without a body (docs/adr/0014).
//
// Each connection has a thread, so an answer may block. If all places are taken, the oldest
// connection that has sent no request gives way.
#pragma once

#include <atomic>
#include <functional>
#include <list>
#include <memory>
#include <thread>

#include "real/http/http_message.hpp"
#include "real/net/listening_port.hpp"

namespace snowflk::real {

class HttpServer {
 public:
  static constexpr std::size_t kConnectionsMax = 16;
  static constexpr std::size_t kDescriptors = kConnectionsMax + 8;
  static constexpr std::size_t kHeadBytesMax = 8192;

  using Answer = std::function<HttpResponse(const HttpRequest&)>;
  /// `answer` is called from several threads. `timeout`: for a whole request, and again for sending
  /// its response.
  static Result<std::unique_ptr<HttpServer>> start(const Address& address, Answer answer,
                                                   Duration timeout = seconds(5));
  HttpServer(const HttpServer&) = delete;
  HttpServer& operator=(const HttpServer&) = delete;
  /// Waits for the calls of `answer` that are under way.
  ~HttpServer();

  [[nodiscard]] std::string listening_at() const { return port_->text(); }
  [[nodiscard]] bool is_exposed() const { return port_->is_exposed(); }

 private:
  enum class Stage : u8 { asking, answering, done };
  struct Connection {
    explicit Connection(Fd accepted) : fd(std::move(accepted)) {}
    Connection(const Connection&) = delete;
    Connection& operator=(const Connection&) = delete;
    ~Connection();

    Fd fd;
    std::atomic<Stage> stage = Stage::asking;
    std::jthread thread;
  };

  HttpServer(Poller poller, Answer answer, Duration timeout);
  void serve(const std::stop_token& stop);
  void adopt(Fd fd);
  void talk(Connection& connection) const;

  Poller poller_;
  Answer answer_;
  Duration timeout_;
  Fd wake_;
  std::unique_ptr<ListeningPort> port_;
  std::list<Connection> connections_;  // the oldest first
  std::jthread thread_;                // the last member: it uses the others
};

}  // namespace snowflk::real
