#include "sim/world/effects_digest.hpp"

#include "core/trace/digest.hpp"
#include "sim/network/network.hpp"

namespace snowflk::sim {

void add_effects(Digest& digest, const node::Effects& effects) {
  for (const node::Send& send : effects.sends) {
    digest.add(u64{send.to.value} << 32 | static_cast<u64>(send.channel));
    digest.add(frame_hash(send.frame));
  }
  for (const node::Reply& reply : effects.replies) {
    digest.add(reply.client.value);
    digest.add(reply.request.value);
    digest.add(frame_hash(reply.reply));
  }
  for (const bitcask::DiskOp& op : effects.disk) {
    digest.add(op.sequence << 8 | static_cast<u64>(op.lane) << 4 | op.action.index());
    std::visit(Overloaded{[&](const bitcask::Write& write) {
                            trace::add_field(digest, write.file);
                            digest.add(write.offset);
                            digest.add(frame_hash(write.bytes));
                          },
                          [&](const auto& action) { trace::add_field(digest, action); }},
               op.action);
  }
  for (const bitcask::DiskRead& read : effects.reads) trace::add_field(digest, read);
  for (const node::Halt& halt : effects.halt) digest.add(static_cast<u64>(halt.kind));
  for (const node::Event& event : effects.events) trace::add(digest, event);
  digest.add(static_cast<u64>(effects.deadline.value));
}

}  // namespace snowflk::sim
