#include "core/node/outbox/context.hpp"

namespace snowflk::node {

bool Context::has_entry(LogIndex index, Term of_term) const {
  return index <= raft->commit_index() || raft->log().contains(index, of_term);
}

}  // namespace snowflk::node
