// Sends puts to etcd over gRPC, with the keys and the value size of `redis-benchmark -r KEYS -d
// 64`. Prints the puts per second and the p99 latency in ms.
//
// usage: etcd_load HOST PORT CLIENTS PIPELINE COUNT KEYS random|sequential
//
// Each client has one connection, and keeps PIPELINE requests in flight.
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <nghttp2/nghttp2.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <deque>
#include <map>
#include <random>
#include <string>
#include <vector>

#include <fmt/format.h>

namespace {

using Clock = std::chrono::steady_clock;

void require(bool holds, const char* error) {
  if (holds) return;
  fmt::print(stderr, "etcd_load: {}\n", error);
  std::_Exit(2);
}

nghttp2_nv header(std::string_view name, std::string_view value) {
  const auto bytes = [](std::string_view text) {
    return reinterpret_cast<std::uint8_t*>(const_cast<char*>(&text.front()));
  };
  return {bytes(name), bytes(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

class Client {
 public:
  Client(const sockaddr_in& server, std::vector<double>& latencies_ms)
      : socket_(::socket(AF_INET, SOCK_STREAM, 0)), latencies_ms_(&latencies_ms) {
    require(socket_ >= 0, "cannot create a socket");
    require(::connect(socket_, reinterpret_cast<const sockaddr*>(&server), sizeof server) == 0,
            "cannot connect");
    const int on = 1;
    ::setsockopt(socket_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    nghttp2_session_callbacks* callbacks = nullptr;
    nghttp2_session_callbacks_new(&callbacks);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_reply);
    nghttp2_session_client_new(&session_, callbacks, this);
    nghttp2_session_callbacks_del(callbacks);
    nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, nullptr, 0);
  }
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;
  ~Client() {
    nghttp2_session_del(session_);
    ::close(socket_);
  }

  [[nodiscard]] int socket() const { return socket_; }
  [[nodiscard]] std::size_t in_flight() const { return requests_.size(); }

  void put(std::size_t key) {
    const std::array headers{header(":method", "POST"),
                             header(":scheme", "http"),
                             header(":authority", "etcd"),
                             header(":path", "/etcdserverpb.KV/Put"),
                             header("content-type", "application/grpc"),
                             header("te", "trailers")};
    Request& request = requests_[nghttp2_session_get_next_stream_id(session_)];
    // A PutRequest of 84 bytes in its gRPC frame.
    request.unsent =
        std::string(4, '\0') + fmt::format("\x54\x0a\x10key:{:012}\x12\x40{:064}", key, 0);
    const auto read = [](auto, auto, std::uint8_t* out, std::size_t capacity, std::uint32_t* flags,
                         nghttp2_data_source* source, auto) {
      std::string& unsent = *static_cast<std::string*>(source->ptr);
      const std::size_t size = unsent.copy(reinterpret_cast<char*>(out), capacity);
      if (unsent.erase(0, size).empty()) *flags |= NGHTTP2_DATA_FLAG_EOF;
      return static_cast<ssize_t>(size);
    };
    const nghttp2_data_provider body{.source = {.ptr = &request.unsent}, .read_callback = read};
    require(nghttp2_submit_request(session_, nullptr, headers.data(), headers.size(), &body,
                                   nullptr) > 0,
            "cannot submit a request");
  }

  void flush() {
    std::vector<std::uint8_t> out;
    const std::uint8_t* frame = nullptr;
    for (ssize_t size = 0; (size = nghttp2_session_mem_send(session_, &frame)) > 0;) {
      out.insert(out.end(), frame, frame + size);
    }
    require(out.empty() || ::send(socket_, out.data(), out.size(), MSG_NOSIGNAL) == std::ssize(out),
            "cannot send");
  }

  void receive() {
    const ssize_t size = ::read(socket_, input_.data(), input_.size());
    require(size > 0, "the connection was closed");
    require(
        nghttp2_session_mem_recv(session_, input_.data(), static_cast<std::size_t>(size)) == size,
        "the reply is not HTTP/2");
  }

 private:
  struct Request {
    Clock::time_point start = Clock::now();
    std::string unsent;
  };

  // server.sh checks in etcd's metrics that every put was applied.
  static int on_reply(nghttp2_session*, std::int32_t stream, std::uint32_t error, void* self) {
    require(error == NGHTTP2_NO_ERROR, "a request was reset");
    Client& client = *static_cast<Client*>(self);
    const auto request = client.requests_.extract(static_cast<std::uint32_t>(stream));
    const std::chrono::duration<double, std::milli> latency = Clock::now() - request.mapped().start;
    client.latencies_ms_->push_back(latency.count());
    return 0;
  }

  int socket_;
  std::vector<double>* latencies_ms_;
  nghttp2_session* session_ = nullptr;
  std::map<std::uint32_t, Request> requests_;  // by stream
  std::array<std::uint8_t, 16384> input_{};
};

std::size_t positive(const char* text) {
  const long number = std::atol(text);
  require(number > 0, "expected a positive number");
  return static_cast<std::size_t>(number);
}

}  // namespace

int main(int argc, char** argv) {  // NOLINT(bugprone-exception-escape)
  require(argc == 8, "expected HOST PORT CLIENTS PIPELINE COUNT KEYS random|sequential");
  sockaddr_in server{};
  server.sin_family = AF_INET;
  server.sin_port = htons(static_cast<std::uint16_t>(positive(argv[2])));
  require(::inet_pton(AF_INET, argv[1], &server.sin_addr) == 1, "expected an IPv4 address");
  const std::size_t pipeline = positive(argv[4]);
  const std::size_t count = positive(argv[5]);
  const std::size_t keys = positive(argv[6]);
  const bool sequential = std::string_view{argv[7]} == "sequential";

  std::vector<double> latencies_ms;
  std::deque<Client> clients;
  std::vector<pollfd> sockets(positive(argv[3]));
  for (pollfd& each : sockets) {
    each = {clients.emplace_back(server, latencies_ms).socket(), POLLIN, 0};
  }

  std::mt19937_64 random{std::random_device{}()};
  std::size_t sent = 0;
  const auto refill = [&](Client& client) {
    for (; sent < count && client.in_flight() < pipeline; ++sent) {
      client.put((sequential ? sent : random()) % keys);
    }
    client.flush();
  };
  const Clock::time_point start = Clock::now();
  for (Client& client : clients) refill(client);
  while (latencies_ms.size() < count) {
    require(::poll(sockets.data(), sockets.size(), 30'000) > 0, "no reply for 30 seconds");
    for (std::size_t at = 0; at < clients.size(); ++at) {
      if (sockets[at].revents == 0) continue;
      clients[at].receive();
      refill(clients[at]);
    }
  }
  const std::chrono::duration<double> elapsed = Clock::now() - start;
  std::ranges::sort(latencies_ms);
  fmt::print("{:.0f} {:.3f}\n", static_cast<double>(count) / elapsed.count(),
             latencies_ms[count * 99 / 100]);
}
