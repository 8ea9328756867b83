#include "core/node/outbox/context.hpp"

#include "core/base/assert.hpp"

namespace snowflk::node {

bool Context::has_entry(LogIndex index, Term entry_term) const {
  SNOWFLK_ASSERT(raft.has_value());
  return index <= raft->commit_index() || raft->log().contains(index, entry_term);
}

}  // namespace snowflk::node
