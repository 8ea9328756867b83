#include "core/node/forwards.hpp"

namespace snowflk::node {

void Forwards::remove(ForwardId id) {
  waiting_.remove_if([&](const Forwarded& one) { return one.id == id; });
}

}  // namespace snowflk::node
