// Executes the nodes' effects in a fixed order, and advances time in 1 ms steps.
#include "tests/core/node/bench_cluster.hpp"

#include <stdexcept>

#include "core/bitcask/format/directory_ids.hpp"
#include "core/kv/service.hpp"
#include "core/machine/reply.hpp"

namespace snowflk::test {

u64 (*count_allocations)() = +[]() -> u64 { return 0; };

u64 MemoryDisk::used() const {
  u64 bytes = 0;
  for (const auto& [file, content] : contents_) bytes += content.size();
  return bytes;
}

bool MemoryDisk::perform(const bitcask::DiskAction& action) {
  const auto* create = std::get_if<bitcask::Create>(&action);
  if (create != nullptr && create->size > 0 && used() + create->size > capacity_) return false;
  std::visit(
      Overloaded{
          [&](const bitcask::Create& op) { contents_[op.file].assign(op.size, std::byte{0}); },
          [&](const bitcask::Write& op) {
            auto& file = contents_[op.file];
            if (file.size() < op.offset + op.bytes.size()) {
              file.resize(op.offset + op.bytes.size());
            }
            std::ranges::copy(op.bytes, file.begin() + static_cast<std::ptrdiff_t>(op.offset));
          },
          [&](const bitcask::Sync&) { syncs_ += 1; },
          [&](const bitcask::SyncDirectory&) { syncs_ += 1; },
          [&](const bitcask::Rename& op) {
            contents_[op.to] = std::move(contents_[op.from]);
            contents_.erase(op.from);
          },
          [&](const bitcask::Unlink& op) { contents_.erase(op.file); },
      },
      action);
  return true;
}

std::expected<Bytes, bitcask::DiskError> MemoryDisk::read(const bitcask::DiskRead& read) const {
  const auto found = contents_.find(read.file);
  if (found == contents_.end()) return std::unexpected{bitcask::DiskError::io};
  const Bytes file{found->second};
  if (read.offset >= file.size()) return Bytes{};
  return file.subspan(read.offset, std::min<u64>(read.length, file.size() - read.offset));
}

std::vector<bitcask::FoundFile> MemoryDisk::files() const {
  std::vector<bitcask::FoundFile> found;
  for (const auto& [file, bytes] : contents_) {
    found.push_back(bitcask::FoundFile{.file = file, .size = bytes.size()});
  }
  return found;
}

/// A driver needs a perform() for each kind of effect. If one is missing, this does not compile.
struct HostDriver {
  BenchCluster& cluster;
  u32 self;
  std::vector<bitcask::DiskRead>& reads;

  void perform(const node::Send& send) {
    cluster.host(self).sent[name_of(*wire::frame_kind(send.frame))] += send.frame.size();
    cluster.flying_.push_back(BenchCluster::Flying{
        .from = self, .to = send.to.value, .frame = {send.frame.begin(), send.frame.end()}});
  }
  void perform(const node::Reply& reply) {
    std::vector<std::byte> text;
    if (!machine::write_resp(reply.reply, wire::Protocol::resp2, text)) {
      throw std::runtime_error("a reply that is none");
    }
    std::string line;
    for (const char c : as_text(text)) {
      if (c != '\r' && c != '\n') line += c;
    }
    cluster.replies_[reply.request.value] = line;
  }
  void perform(const bitcask::DiskOp& op) {
    Host& host = cluster.host(self);
    host.operations.push_back(op);
    host.written.emplace_back();
    if (auto* write = std::get_if<bitcask::Write>(&host.operations.back().action)) {
      host.written.back().assign(write->bytes.begin(), write->bytes.end());
      host.bytes_written += write->bytes.size();
    }
  }
  void perform(const bitcask::DiskRead& read) { reads.push_back(read); }
  void perform(const node::Halt& halt) { cluster.host(self).halts.push_back(halt); }
  void wake_at(Instant) {}
  void record(std::span<const node::Event> events) {
    Host& host = cluster.host(self);
    host.events.insert(host.events.end(), events.begin(), events.end());
  }
};

BenchCluster::BenchCluster(u32 count, u64 segment_bytes, const std::function<void(Host&)>& prepare)
    : hosts_(count) {
  for (u32 node = 1; node <= count; ++node) {
    node::Options& options = host(node).options;
    options.type = &kv::key_value_type();
    options.cluster = ClusterId{7};
    options.self = NodeId{node};
    for (u32 voter = 1; voter <= count; ++voter) options.voters.push_back(NodeId{voter});
    options.bootstrap = true;
    options.always_sends_handshake = false;
    options.segment_bytes = segment_bytes;
    options.batch_bytes_max = std::min<u64>(64ULL << 10, segment_bytes / 4);
    options.value_cache_bytes = 1ULL << 20;
    options.check_expensive_invariants = true;
    options.reserves = false;  // The reserve file is slow to fill. Hints get no copies either.
    if (prepare) prepare(host(node));
    boot(node);
  }
  for (u32 a = 1; a <= count; ++a) {
    for (u32 b = 1; b <= count; ++b) {
      if (a != b) step(a, node::PeerUp{.peer = NodeId{b}, .epoch = 1});
    }
  }
  settle();
}

void BenchCluster::boot(u32 node) {
  Host& booting = host(node);
  booting.operations.clear();
  booting.written.clear();
  booting.halts.clear();
  booting.node.emplace(booting.options);
  boots_ += 1;
  const auto files = booting.disk.files();
  std::vector<std::byte> ids(bitcask::kIdsFileBytes);
  encode_directory_ids(
      bitcask::bootstrapped_ids({.cluster = booting.options.cluster, .node = booting.options.self},
                                booting.options.voters),
      ids);
  // Directory IDs start out agreed, and are not written to a file until they change.
  std::vector<std::byte> stored;
  for (const auto& [file, bytes] : booting.disk.contents()) {
    if (file.kind == bitcask::FileKind::ids) {
      stored.resize(file.number * bitcask::kIdsFileBytes);  // The first file may be missing.
      stored.insert(stored.end(), bytes.begin(), bytes.end());
    }
  }
  if (!stored.empty() || booting.options.joins || !booting.has_preassigned_ids) ids = stored;
  step(node, node::Booted{.entropy = boots_ * 977, .files = files, .ids = ids});
}

void BenchCluster::restart(u32 node) {
  boot(node);
  for (u32 other = 1; other <= hosts_.size(); ++other) {
    if (other == node) continue;
    step(node, node::PeerUp{.peer = NodeId{other}, .epoch = boots_});
    step(other, node::PeerUp{.peer = NodeId{node}, .epoch = boots_});
  }
}

void BenchCluster::forget() {
  replies_.clear();
  for (Host& each : hosts_) each.events.clear();
}

void BenchCluster::step(u32 node, const node::Input& input) {
  Host& stepped = host(node);
  if (stepped.node->phase() == node::Phase::stopped) return;
  std::vector<bitcask::DiskRead> reads;
  const u64 before = count_allocations();
  stepped.node->step({now_.monotonic, {now_.wall.value + stepped.wall_offset_ms}}, input,
                     stepped.effects);
  stepped.allocations += count_allocations() - before;
  stepped.largest_step = std::max(stepped.largest_step, stepped.effects.arena.size());
  stepped.most_replies = std::max(stepped.most_replies, stepped.effects.replies.size());
  stepped.most_reads = std::max(stepped.most_reads, stepped.effects.reads.size());
  HostDriver driver{.cluster = *this, .self = node, .reads = reads};
  node::perform(stepped.effects, driver);
  if (stepped.after_step) stepped.after_step();
  for (const bitcask::DiskRead& read : reads) {
    step(node, node::ReadDone{.id = read.id, .bytes = stepped.disk.read(read)});
  }
}

bool BenchCluster::complete_disk(u32 node) {
  Host& served = host(node);
  if (served.disk_stopped || served.operations.empty()) return false;
  std::vector<bitcask::DiskOp> operations;
  std::vector<std::vector<std::byte>> written;
  std::swap(operations, served.operations);
  std::swap(written, served.written);
  std::vector<node::Input> results;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    if (auto* write = std::get_if<bitcask::Write>(&operations[i].action)) {
      write->bytes = written[i];
    }
    const bitcask::DiskOp& op = operations[i];
    if (served.fails_before && served.fails_before(op.action)) {
      served.disk_stopped = true;
      break;
    }
    if (served.disk.perform(op.action)) {
      results.emplace_back(node::DiskDone{.lane = op.lane, .up_to = op.sequence});
    } else {
      results.emplace_back(node::DiskOpFailed{op.lane, op.sequence, bitcask::DiskError::no_space});
    }
  }
  for (const node::Input& result : results) step(node, result);
  return true;
}

bool BenchCluster::deliver() {
  for (Host& each : hosts_) {
    if (each.bytes_written < each.cut_off_at_written) continue;
    each.cut_off = true;
    each.cut_off_at_written = UINT64_MAX;
  }
  if (flying_.empty()) return false;
  std::vector<Flying> arriving;
  std::swap(arriving, flying_);
  for (const Flying& frame : arriving) {
    if (host(frame.from).cut_off || host(frame.to).cut_off) continue;
    if (wire::frame_kind(frame.frame) == host(frame.to).loses) continue;
    step(frame.to, node::FrameReceived{.from = NodeId{frame.from}, .frame = frame.frame});
  }
  return true;
}

void BenchCluster::settle() {
  for (bool moved = true; moved;) {
    moved = deliver();
    for (u32 node = 1; node <= hosts_.size(); ++node) moved = complete_disk(node) || moved;
  }
}

void BenchCluster::run(Duration time) {
  for (Duration passed{0}; passed < time; passed = passed + milliseconds(1)) {
    now_.monotonic = now_.monotonic + milliseconds(1);
    now_.wall.value += 1;
    for (u32 node = 1; node <= hosts_.size(); ++node) {
      if (host(node).effects.deadline <= now_.monotonic) step(node, node::DeadlinePassed{});
    }
    settle();
  }
}

u32 BenchCluster::elect() {
  for (u32 tries = 0; tries < 10'000; ++tries) {
    for (u32 leader = 1; leader <= hosts_.size(); ++leader) {
      const raft::Raft* raft = node(leader).raft();
      if (host(leader).cut_off || raft == nullptr || raft->role() != raft::Role::leader) continue;
      bool followed = true;
      for (u32 other = 1; other <= hosts_.size(); ++other) {
        const raft::Raft* follower = node(other).raft();
        if (host(other).cut_off || follower == nullptr) continue;
        followed = followed && follower->leader() == NodeId{leader};
      }
      if (followed) return leader;
    }
    run(milliseconds(1));
  }
  throw std::runtime_error("no leader within 10 s");
}

node::RequestId BenchCluster::request(u32 node, std::vector<std::string_view> words) {
  std::vector<std::byte> command;
  std::vector<Bytes> args;
  for (const std::string_view word : words) args.push_back(as_bytes(word));
  const auto encoded = kv::key_value_type().encode(args, command);
  if (!encoded) throw std::runtime_error(encoded.error().text);
  requests_ += 1;
  const node::RequestId id{requests_};
  step(node, node::ClientRequest{.client = node::ClientId{1}, .request = id, .command = command});
  return id;
}

std::string BenchCluster::reply(node::RequestId request) const {
  const auto found = replies_.find(request.value);
  return found == replies_.end() ? std::string{} : found->second;
}

std::string BenchCluster::ask(u32 node, std::vector<std::string_view> words) {
  const node::RequestId id = request(node, std::move(words));
  settle();
  for (u32 waited = 0; reply(id).empty() && waited < 10'000; ++waited) run(milliseconds(1));
  return reply(id);
}

}  // namespace snowflk::test
