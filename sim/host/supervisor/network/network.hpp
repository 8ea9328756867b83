// Carries TCP segments between machines, with delays, losses and partitions.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "sim/base/options.hpp"
#include "sim/host/supervisor/base/hardware.hpp"
#include "sim/host/supervisor/network/socket.hpp"

namespace snowflk::supervisor {

struct Segment {
  enum class Kind : u8 { syn, syn_ack, data, reset };
  Kind kind = Kind::data;
  u32 sender = 0;  // machines
  u32 receiver = 0;
  Endpoint source{};
  Endpoint destination{};
  u64 connection = 0;  // never reused; the two ends differ in the lowest bit
  u64 sequence = 0;    // counts from 0. As in TCP, the end of the stream takes one number.
  u64 acknowledged = 0;
  u64 window_end = 0;
  std::string bytes{};
  bool is_last = false;
  bool is_probe = false;  // It needs an answer although it has no data.
};

class Network {
 public:
  using Receiver = std::function<void(const Segment&)>;

  explicit Network(Timeline& timeline) : timeline_(timeline) {}

  void attach(Hardware& hardware, Receiver receiver) {
    ports_.resize(std::max<std::size_t>(ports_.size(), hardware.id + 1));
    ports_[hardware.id] = {&hardware, std::move(receiver)};
  }
  [[nodiscard]] bool has(u32 machine) const {
    return machine < ports_.size() && ports_[machine].hardware != nullptr;
  }

  /// The segment arrives no earlier than `last_arrival`, which is then updated.
  void send(Segment segment, VirtualTime& last_arrival) {
    Hardware& sender = *ports_[segment.sender].hardware;
    const u32 link = 1U << segment.receiver;
    Duration delay;
    if (segment.sender != segment.receiver) {
      if ((sender.conditions.dropped_links & link) != 0) return;
      if ((sender.conditions.jammed_links & link) != 0) {
        return jammed_.push_back(std::move(segment));
      }
      if (sim::chance_ppm(sender.network, conditions.loss_ppm)) return;
      delay = conditions.delay_min + sim::geometric(sender.network, conditions.delay_mean);
      if (sim::chance_ppm(sender.network, conditions.tail_ppm)) {
        delay = delay * sim::kTailLatencyFactor;
      }
    }
    last_arrival = std::max(last_arrival, timeline_.now + delay);
    deliver(std::move(segment), last_arrival);
  }

  /// Call when links may have changed.
  void release_jammed() {
    for (Segment& segment : std::exchange(jammed_, {})) {
      const u32 links = ports_[segment.sender].hardware->conditions.jammed_links;
      if ((links >> segment.receiver & 1) != 0) {
        jammed_.push_back(std::move(segment));
      } else {
        deliver(std::move(segment), timeline_.now);
      }
    }
  }

  sim::server::NetworkConditions conditions;

 private:
  struct Port {
    Hardware* hardware = nullptr;
    Receiver receive;
  };

  void deliver(Segment segment, VirtualTime at) {
    timeline_.at(at, [this, arriving = std::move(segment)] {
      const Port& port = ports_[arriving.receiver];
      if (port.hardware->has_power) port.receive(arriving);
    });
  }

  Timeline& timeline_;
  std::vector<Port> ports_;
  std::vector<Segment> jammed_;
};

}  // namespace snowflk::supervisor
