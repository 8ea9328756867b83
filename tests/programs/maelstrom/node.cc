// A thread for each request, and blocking reads inside stdio. The argument selects a bug.
#include <sys/timerfd.h>
#include <unistd.h>

#include <chrono>
#include <condition_variable>
#include <cstdlib>
#include <iostream>
#include <map>
#include <mutex>
#include <random>
#include <thread>

#include <nlohmann/json.hpp>

namespace {

using Json = nlohmann::json;

class Node {
 public:
  explicit Node(std::string mistake) : mistake_(std::move(mistake)) {}

  void serve() {
    for (std::string line; std::getline(std::cin, line);) {
      const Json message = Json::parse(line);
      if (message["body"]["type"] == "init") {
        name_ = message["dest"];
        reply(message, {{"type", "init_ok"}});
        std::thread{&Node::gossip, this}.detach();
      } else if (message["body"]["type"] != "gossip") {
        std::thread{&Node::handle, this, message}.detach();
      }
    }
  }

 private:
  void send(const Json& source, const Json& destination, const Json& body) {
    const std::scoped_lock lock{output_mutex_};
    std::cout << Json{{"src", source}, {"dest", destination}, {"body", body}} << '\n' << std::flush;
  }

  void reply(const Json& request, Json body) {
    body["in_reply_to"] = request["body"]["msg_id"];
    send(name_, request["src"], body);
  }

  void gossip() {
    std::mt19937 random{std::random_device{}()};
    std::condition_variable never;
    const int timer = ::timerfd_create(CLOCK_MONOTONIC, 0);
    for (std::uint64_t expiries = 0;;) {
      const itimerspec setting{.it_interval = {}, .it_value = {0, 20'000'000}};
      ::timerfd_settime(timer, 0, &setting, nullptr);
      if (::read(timer, &expiries, sizeof expiries) < 0 || expiries != 1) std::abort();
      std::unique_lock lock{data_mutex_};
      never.wait_for(lock, std::chrono::milliseconds{20 + random() % 50});
      const auto now = std::chrono::system_clock::now().time_since_epoch().count();
      send(name_, "n1", {{"type", "gossip"}, {"now", now}, {"random", random()}});
    }
  }

  void handle(const Json& message) {
    const Json& body = message["body"];
    if (name_ != "n1") return send(message["src"], "n1", body);
    if (mistake_ == "deadlock" && body["type"] == "write") {
      const std::scoped_lock outer{output_mutex_};  // gossip() takes these in the other order.
      const std::scoped_lock inner{data_mutex_};
    }
    reply(message, execute(body));
  }

  Json execute(const Json& body) {
    std::unique_lock lock{data_mutex_};
    if (mistake_ == "data_race") lock.unlock();
    const auto found = data_.find(body["key"]);
    if (body["type"] == "write") {
      data_[body["key"]] = body["value"];
      return {{"type", "write_ok"}};
    }
    if (found == data_.end()) return {{"type", "error"}, {"code", 20}};
    if (body["type"] == "read") return {{"type", "read_ok"}, {"value", found->second}};
    if (found->second != body["from"]) return {{"type", "error"}, {"code", 22}};
    if (mistake_ == "race") {  // Check, then act.
      lock.unlock();
      lock.lock();
    }
    found->second = body["to"];
    return {{"type", "cas_ok"}};
  }

  std::string mistake_;
  std::string name_;
  std::mutex output_mutex_;
  std::mutex data_mutex_;
  std::map<Json, Json> data_;
};

}  // namespace

int main(int count, char** arguments) {
  try {
    Node{count > 1 ? arguments[1] : ""}.serve();
  } catch (const std::exception& error) {
    std::cerr << error.what() << '\n';
  }
}
