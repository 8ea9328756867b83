// Sends commands to a real node, with retries.
#pragma once

#include "tests/cluster/support.hpp"

namespace snowflk::real::test {

inline constexpr Duration kEnough = seconds(20);

/// Returns the reply of `node` as text, or an empty string if there was none.
inline std::string ask(const LocalNode& node, std::initializer_list<std::string_view> words) {
  auto client = RespClient::connect({"127.0.0.1", node.port}, seconds(1), node.access);
  if (!client) return {};
  const auto answer = client->call(words, seconds(5));
  return answer ? answer->text : std::string{};
}

inline bool answers(const LocalNode& node, std::initializer_list<std::string_view> words,
                    std::string_view text) {
  return wait_until(kEnough, [&] { return ask(node, words) == text; });
}

inline bool tells(const LocalNode& node, std::string_view part) {
  return wait_until(kEnough,
                    [&] { return ask(node, {"INFO", "raft"}).find(part) != std::string::npos; });
}

}  // namespace snowflk::real::test
