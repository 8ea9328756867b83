// Chain replication as a C++ class (docs/test/YOUR_SYSTEM.md). Try `chain sim hunt`.
//
// Writes flow from the head to the tail, and the tail serves reads. The protocol needs a perfect
// failure detector, so its fault model requires in-order, timely delivery. In return it survives
// the loss of all nodes but one.
//
// With MISTAKE=no_resend, a node does not resend pending writes to a new successor.
#include <array>
#include <cstdlib>
#include <iomanip>
#include <set>
#include <sstream>

#include "snowflk/store_node.hpp"

namespace {

using namespace std::chrono_literals;
using snowflk::stores::Host;
using snowflk::stores::Request;
using snowflk::stores::Result;

class Chain {
 public:
  static constexpr std::array messages{"alive", "write", "done"};
  static constexpr std::array states{"writes are repeated"};
  static constexpr snowflk::stores::Survives survives{.down_for_good = snowflk::stores::kAll,
                                                      .restarts = false,
                                                      .loss = false,
                                                      .reordering = false,
                                                      .clock_jumps = false,
                                                      .delay = 20ms};

  Chain(Host& host, const snowflk::stores::Start& start) : id_(start.id) {
    for (std::uint32_t node = 1; node <= start.nodes; ++node) {
      chain_.insert(node);
      host.set_timer(std::to_string(node), silence);
    }
    on_timer(host, "alive");
  }

  void on_request(Host& host, const Request& request) {
    const bool reads = request.operation == snowflk::stores::Operation::read;
    const std::uint32_t server = reads ? *chain_.rbegin() : *chain_.begin();
    if (server != id_) return host.not_done(request.id, server);
    if (reads) return host.reply(request.id, values_[request.key]);
    requests_[applied_ + 1] = request.id;
    std::ostringstream write;
    write << applied_ + 1 << ' ' << std::quoted(request.key) << ' ' << std::quoted(request.value);
    host.send(id_, "write", write.str());
  }

  void on_message(Host& host, std::uint32_t from, std::string_view name, std::string_view bytes) {
    if (name == "alive") return host.set_timer(std::to_string(from), silence);
    std::uint64_t number = 0;
    std::string key;
    std::string value;
    std::istringstream{std::string{bytes}} >> number >> std::quoted(key) >> std::quoted(value);
    if (name == "done") return finish(host, number);
    if (number <= applied_) return;
    applied_ = number;
    values_[key] = value;
    pass_on(host, unfinished_[number] = bytes);
  }

  /// A timer named after a node ID is the failure detector's timeout for that node.
  void on_timer(Host& host, std::string_view name) {
    if (name == "alive") {
      for (const std::uint32_t node : chain_) host.send(node, "alive", "");
      host.set_timer("alive", silence / 2);
    } else {
      chain_.erase(static_cast<std::uint32_t>(name[0] - '0'));
      if (!unfinished_.empty()) host.reached("writes are repeated");
      // NOLINTNEXTLINE(concurrency-mt-unsafe): the simulator has one thread.
      const char* const mistake = std::getenv("MISTAKE");
      if (mistake != nullptr && std::string_view{mistake} == "no_resend") unfinished_.clear();
      for (const auto& [number, write] : unfinished_) pass_on(host, write);
    }
    const char* const later = id_ == *chain_.rbegin() ? "tail" : "middle";
    host.show(id_ == *chain_.begin() ? "head" : later, {{"length", std::to_string(chain_.size())}});
  }

 private:
  static constexpr auto silence = 200ms;

  void pass_on(Host& host, const std::string& write) const {
    if (id_ != *chain_.rbegin()) return host.send(*chain_.upper_bound(id_), "write", write);
    for (const std::uint32_t node : chain_) host.send(node, "done", std::to_string(applied_));
  }

  void finish(Host& host, std::uint64_t number) {
    while (!unfinished_.empty() && unfinished_.begin()->first <= number) {
      const auto write = unfinished_.extract(unfinished_.begin());
      host.agree("write " + std::to_string(write.key()), write.mapped());
    }
    while (!requests_.empty() && requests_.begin()->first <= number) {
      host.reply(requests_.extract(requests_.begin()).mapped(), true);
    }
  }

  std::uint32_t id_;
  std::set<std::uint32_t> chain_;  // nodes believed to be up
  std::map<std::string, Result> values_;
  std::uint64_t applied_ = 0;
  std::map<std::uint64_t, std::string> unfinished_;  // writes the tail may lack, by write number
  std::map<std::uint64_t, std::uint64_t> requests_;  // local client requests, by write number
};

}  // namespace

int main(int argc, char** argv) { return snowflk::main<Chain>(argc, argv); }
