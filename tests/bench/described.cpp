// Compares the codec for user types (snowflk/codec.hpp) with MessagePack for C++, and with the
// key-value store's encoding of a SET of the same size.
//
// The log of a user type adds a header and a checksum to the codec's bytes; `entry` includes
// them, as the store's own path does.
#include <cstdio>
#include <cstdlib>
#include <map>
#include <msgpack.hpp>
#include <string>

#include "core/kv/command.hpp"
#include "core/typed/typed_service.hpp"
#include "snowflk/replicated.hpp"
#include "tests/bench/bench.hpp"

namespace snowflk::bench {
namespace {

struct Put {
  std::string key = "user:1234";
  std::string value = std::string(100, 'v');
  std::int64_t version = 17;
  MSGPACK_DEFINE(key, value, version)
};
struct Order {
  std::uint64_t id = 1'234'567;
  std::vector<std::int32_t> items = std::vector<std::int32_t>(50, 1000);
  std::map<std::string, double> prices = {{"a", 1.5}, {"b", 2.5}, {"c", 3.5}};
  MSGPACK_DEFINE(id, items, prices)
};

struct Taker {
  using commands = Commands<Put, Order>;
  std::uint64_t seen = 0;
  void apply(const Put& put) { seen += put.value.size(); }
  void apply(const Order& order) { seen += order.items.size(); }
};

template <class T>
void compare(const char* name) {
  const T value;
  T into;
  std::string bytes;
  msgpack::sbuffer packed;
  const auto times = cpu_nanoseconds_each({
      [&] {
        bytes.clear();
        Encoder{bytes}.add_fields(value);
        keep(bytes.data());
      },
      [&] {
        if (!decode(bytes, into)) std::abort();
        keep(&into);
      },
      [&] {
        packed.clear();
        msgpack::pack(packed, value);
        keep(packed.data());
      },
      [&] {
        msgpack::unpack(packed.data(), packed.size()).get().convert(into);
        keep(&into);
      },
  });
  std::printf(
      "  %-6s bytes=%zu encode_ns=%.0f decode_ns=%.0f msgpack_bytes=%zu msgpack_ns=%.0f+%.0f "
      "ratio(encode/decode)=%.1f/%.1f\n",
      name, bytes.size(), times[0], times[1], packed.size(), times[2], times[3],
      times[2] / times[0], times[3] / times[1]);
}

/// Measures encoding a client's arguments into a log entry, and decoding that entry.
void compare_entries() {
  const auto service = typed::make_service(type_of<Taker>());
  const Put put;
  const std::string version = std::to_string(put.version);
  const std::vector<Bytes> ours{as_bytes("put"), as_bytes(put.key), as_bytes(put.value),
                                as_bytes(version)};
  const std::vector<Bytes> theirs{as_bytes("set"), as_bytes(put.key), as_bytes(put.value)};
  std::vector<std::byte> entry;
  std::vector<std::byte> set;
  const auto times = cpu_nanoseconds_each({
      [&] {
        entry.clear();
        if (!service->encode(ours, entry)) std::abort();
      },
      [&] {
        const auto call = typed::decode_call(type_of<Taker>(), entry);
        Put into;
        if (!call || !decode(call->fields, into)) std::abort();
        keep(&into);
      },
      [&] {
        set.clear();
        if (!kv::encode_command(theirs, set)) std::abort();
      },
      [&] {
        if (!kv::decode_command(set)) std::abort();
      },
  });
  std::printf("  entry  encode_ns=%.0f decode_ns=%.0f store_ns=%.0f+%.0f\n", times[0], times[1],
              times[2], times[3]);
}

}  // namespace

void bench_described() {
  compare<Put>("put");
  compare<Order>("order");
  compare_entries();
}

}  // namespace snowflk::bench
