#include "core/machine/error_codes.hpp"

namespace snowflk::machine {

std::optional<NodeError> node_error_of(const ReplyValue& reply) {
  if (reply.kind != ReplyKind::error) return std::nullopt;
  const auto found = std::ranges::find(kNodeErrorTexts, as_text(reply.bytes));
  if (found == kNodeErrorTexts.end() || reply.error != error_kind_from_text(*found)) {
    return std::nullopt;
  }
  return static_cast<NodeError>(found - kNodeErrorTexts.begin());
}

}  // namespace snowflk::machine
