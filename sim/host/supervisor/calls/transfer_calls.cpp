// All forms of read and write.
#include <sys/uio.h>
#include <sys/un.h>

#include <algorithm>

#include "sim/host/supervisor/calls/disk_io.hpp"
#include "sim/host/supervisor/calls/unix_addresses.hpp"
#include "sim/host/supervisor/processes/signals.hpp"

namespace snowflk::supervisor {
namespace {

/// More than any socket or pipe takes at once.
constexpr u64 kStreamChunkBytes = 1 << 20;

bool may_block(const File& file, int flags) {
  return (file.flags & O_NONBLOCK) == 0 && (flags & MSG_DONTWAIT) == 0;
}

/// A call that fails after it has transferred some bytes returns their number.
Result with_progress(const Thread& thread, Result result) {
  return result == kBlocked || thread.call.progress == 0
             ? result
             : static_cast<Result>(thread.call.progress);
}

bool is_byte_stream(const File& file) {
  const auto* const socket = dynamic_cast<const Socket*>(&file);
  return socket == nullptr || socket->kind == SOCK_STREAM;
}

/// After some progress, an error is left for the next call.
bool keeps_error(const Thread& thread, File& file) {
  return thread.call.progress != 0 && S_ISSOCK(file.type) && (file.events() & POLLERR) != 0;
}

/// The result may exceed the buffers' size if a datagram was cut.
Result receive(Thread& thread, File& file, const UserBuffers& buffers, Transfer& transfer) {
  u64& progress = thread.call.progress;
  const bool peeks = (transfer.flags & MSG_PEEK) != 0;
  const bool wants_all =
      ((transfer.flags & MSG_WAITALL) != 0 && is_byte_stream(file)) || S_ISCHR(file.type);
  const auto wait = [&] { return with_progress(thread, wait_for_file(thread, file.read_timeout)); };
  if (peeks) progress = 0;
  while (!keeps_error(thread, file) || file.readable_bytes() > 0) {
    transfer.bytes.clear();
    const Result result =
        file.read(transfer, std::min(buffers.size() - progress, kStreamChunkBytes));
    if (result == -EAGAIN && may_block(file, transfer.flags)) return wait();
    if (result <= 0) return with_progress(thread, result);
    buffers.write(progress, transfer.bytes);
    progress += static_cast<u64>(result);
    if (!wants_all || progress >= buffers.size() || !transfer.files.empty()) break;
    if (!peeks) continue;
    const bool may_grow =
        dynamic_cast<TcpSocket*>(&file) != nullptr && (file.events() & POLLRDHUP) == 0;
    return may_grow && may_block(file, transfer.flags) ? wait() : result;
  }
  return static_cast<Result>(progress);
}

/// Lets the engine crash a server right after it has sent something to a client.
void report_reply(Thread& thread, const File& file) {
  Hardware& hardware = thread.machine().hardware;
  if (!hardware.conditions.reports_effects) return;
  const auto* const socket = dynamic_cast<const TcpSocket*>(&file);
  if (socket == nullptr || socket->peer_address().empty()) return;
  if (machine_with(Endpoint::from(socket->peer_address()).ip) != sim::server::kClientMachine) {
    return;
  }
  hardware.report_effect(Report::Kind::after_effect, "reply");
}

/// `read_from(offset)` returns a chunk of the `size` bytes to send.
Result send_chunks(Thread& thread, File& file, u64 size, const auto& read_from, Transfer transfer) {
  u64& progress = thread.call.progress;
  while (!keeps_error(thread, file)) {
    transfer.bytes = read_from(progress);
    if (progress != 0) transfer.files.clear();
    const Result result = file.write(transfer);
    if (result == -EAGAIN && may_block(file, transfer.flags)) {
      return with_progress(thread, wait_for_file(thread, file.write_timeout));
    }
    if (result == -EPIPE && (transfer.flags & MSG_NOSIGNAL) == 0 && is_byte_stream(file)) {
      send_signal(thread, make_signal(SIGPIPE, SI_USER, thread.process->id));
    }
    if (result <= 0) return with_progress(thread, result);
    transfer.bytes.resize(static_cast<std::size_t>(result));
    thread.machine().hardware.timeline.digest.add(hash64(as_bytes(transfer.bytes), 0));
    report_reply(thread, file);
    progress += transfer.bytes.size();
    if (progress == size || file.type == 0) break;
  }
  return static_cast<Result>(progress);
}

Result send(Thread& thread, File& file, const UserBuffers& buffers, Transfer transfer) {
  const auto read_from = [&](u64 offset) { return buffers.read(offset, kStreamChunkBytes); };
  return send_chunks(thread, file, buffers.size(), read_from, std::move(transfer));
}

// ---- Any file -------------------------------------------------------------------------------

enum class Direction : u8 { in, out };

Result transfer_bytes(Thread& thread, Direction direction, int descriptor,
                      const UserBuffers& buffers, std::optional<i64> offset = {},
                      bool syncs = false) {
  require(offset.value_or(0) >= 0, EINVAL);
  File& file = held_file(thread, descriptor);
  auto* const on_disk = file.is_pollable ? nullptr : dynamic_cast<DiskFile*>(&file);
  require(!offset || !file.is_pollable, ESPIPE);
  require(direction == Direction::in ? file.is_readable() : file.is_writable(), EBADF);
  if (on_disk != nullptr) {
    return direction == Direction::in ? read_disk_file(thread, *on_disk, buffers, offset)
                                      : write_disk_file(thread, *on_disk, buffers, offset, syncs);
  }
  if (direction == Direction::out) return send(thread, file, buffers, {});
  Transfer transfer;
  return std::min(receive(thread, file, buffers, transfer), static_cast<Result>(buffers.size()));
}

template <Direction kDirection>
Result sys_plain(Thread& thread, int descriptor, Address buffer, u64 size) {
  return transfer_bytes(thread, kDirection, descriptor, {thread, buffer, size});
}

template <Direction kDirection>
Result sys_positioned(Thread& thread, int descriptor, Address buffer, u64 size, i64 offset) {
  return transfer_bytes(thread, kDirection, descriptor, {thread, buffer, size}, offset);
}

template <Direction kDirection>
Result sys_vector(Thread& thread, int descriptor, Address array, u64 count) {
  return transfer_bytes(thread, kDirection, descriptor,
                        UserBuffers::from_vector(thread, array, count));
}

template <Direction kDirection>
Result sys_positioned_vector(Thread& thread, int descriptor, Address array, u64 count, i64 offset) {
  return transfer_bytes(thread, kDirection, descriptor,
                        UserBuffers::from_vector(thread, array, count), offset);
}

template <Direction kDirection>
Result sys_vector_with_flags(Thread& thread, int descriptor, Address array, u64 count, i64 offset) {
  constexpr u64 kSyncFlags = RWF_DSYNC | RWF_SYNC;
  const u64 flags = static_cast<u32>(sixth_argument(thread));
  const bool reads_file =
      kDirection == Direction::in && S_ISREG(held_file(thread, descriptor).type);
  require((flags & ~(kSyncFlags | RWF_HIPRI | (reads_file ? RWF_NOWAIT : 0U))) == 0, EOPNOTSUPP);
  const bool is_evicted =
      (flags & RWF_NOWAIT) != 0 && thread.machine().hardware.disk_latency.chance({1, 8});
  if (is_evicted) return -EAGAIN;
  return transfer_bytes(
      thread, kDirection, descriptor, UserBuffers::from_vector(thread, array, count),
      offset == -1 ? std::nullopt : std::optional{offset}, (flags & kSyncFlags) != 0);
}

/// Between two regular files it fails as it did before Linux 2.6.33, and libraries copy instead.
Result sys_sendfile(Thread& thread, int target, int source, Address offset_address, u64 count) {
  File& output = held_file(thread, target);
  const auto input = std::dynamic_pointer_cast<DiskFile>(file_of(thread, source));
  require(output.is_writable() && (!input || input->is_readable()), EBADF);
  require(input && S_ISREG(input->type) && output.is_pollable, EINVAL);
  const u64 offset = offset_address != 0 ? thread.load<u64>(offset_address) : input->position;
  const RealFile& contents = thread.machine().files.contents_of(*input->inode);
  const auto read_from = [&](u64 done) {
    return contents.read(offset + done, std::min(count - done, kStreamChunkBytes));
  };
  const Result result = send_chunks(thread, output, count, read_from, {});
  const u64 end = offset + static_cast<u64>(std::max<Result>(result, 0));
  thread.store_unless_null(offset_address, end);
  if (offset_address == 0) input->position = end;
  return result;
}

// ---- Sockets --------------------------------------------------------------------------------

Socket& socket_for_transfer(Thread& thread, int descriptor, int flags) {
  if ((flags & MSG_OOB) != 0) throw Limit{"urgent TCP data is not simulated"};
  File& file = held_file(thread, descriptor);
  require(S_ISSOCK(file.type), ENOTSOCK);
  return static_cast<Socket&>(file);
}

Transfer outgoing_transfer(const Thread& thread, const Socket& socket, int flags, Address address,
                           u32 size) {
  Transfer transfer{.flags = flags};
  if (address == 0 || size == 0 || socket.kind != SOCK_DGRAM) return transfer;
  transfer.address = load_socket_address(thread, address, size);
  if (socket.domain == AF_UNIX) transfer.receiver = find_unix_socket(thread, transfer.address);
  return transfer;
}

Result received_size(Result result, const UserBuffers& buffers, int flags) {
  return (flags & MSG_TRUNC) != 0 ? result : std::min(result, static_cast<Result>(buffers.size()));
}

Result sys_sendto(Thread& thread, int descriptor, Address buffer, u64 size, int flags,
                  Address address) {
  Socket& socket = socket_for_transfer(thread, descriptor, flags);
  const auto address_size = static_cast<u32>(sixth_argument(thread));
  return send(thread, socket, {thread, buffer, size},
              outgoing_transfer(thread, socket, flags, address, address_size));
}

Result sys_recvfrom(Thread& thread, int descriptor, Address buffer, u64 size, int flags,
                    Address address) {
  Socket& socket = socket_for_transfer(thread, descriptor, flags);
  const UserBuffers buffers{thread, buffer, size};
  Transfer transfer{.flags = flags};
  const Result result = receive(thread, socket, buffers, transfer);
  if (result >= 0) store_sized(thread, address, sixth_argument(thread), transfer.address);
  return received_size(result, buffers, flags);
}

Address address_of(const void* pointer) { return std::bit_cast<Address>(pointer); }

std::vector<FilePtr> load_passed_files(const Thread& thread, const msghdr& message) {
  require(message.msg_controllen <= kPageBytes, ENOBUFS);
  const std::string control =
      thread.tracee.read(address_of(message.msg_control), message.msg_controllen);
  std::vector<FilePtr> files;
  for (std::string_view rest = control; rest.size() >= sizeof(cmsghdr);) {
    const auto header = value_from<cmsghdr>(rest);
    require(header.cmsg_len >= sizeof header && header.cmsg_len <= rest.size(), EINVAL);
    for (std::size_t at = sizeof header; header.cmsg_type == SCM_RIGHTS && at < header.cmsg_len;
         at += sizeof(int)) {
      files.push_back(file_of(thread, value_from<int>(rest.substr(at))));
    }
    rest.remove_prefix(std::min(rest.size(), align_up(header.cmsg_len, sizeof(u64))));
  }
  return files;
}

void store_passed_files(const Thread& thread, const Transfer& transfer, msghdr& message) {
  const std::size_t capacity = std::exchange(message.msg_controllen, 0);
  std::string descriptors;
  for (const FilePtr& file : transfer.files) {
    if (sizeof(cmsghdr) + descriptors.size() + sizeof(int) > capacity) {
      message.msg_flags |= MSG_CTRUNC;
      break;
    }
    descriptors += bytes_of(add_descriptor(
        *thread.process, file, (transfer.flags & MSG_CMSG_CLOEXEC) != 0 ? O_CLOEXEC : 0));
  }
  if (descriptors.empty()) return;
  cmsghdr header{};
  header.cmsg_len = sizeof header + descriptors.size();
  header.cmsg_level = SOL_SOCKET;
  header.cmsg_type = SCM_RIGHTS;
  thread.tracee.write(address_of(message.msg_control), std::string{bytes_of(header)} + descriptors);
  message.msg_controllen = std::min(capacity, align_up(header.cmsg_len, sizeof(u64)));
}

Result sys_sendmsg(Thread& thread, int descriptor, Address address, int flags) {
  Socket& socket = socket_for_transfer(thread, descriptor, flags);
  const auto message = thread.load<msghdr>(address);
  Transfer transfer =
      outgoing_transfer(thread, socket, flags, address_of(message.msg_name), message.msg_namelen);
  if (socket.domain == AF_UNIX) transfer.files = load_passed_files(thread, message);
  return send(thread, socket,
              UserBuffers::from_vector(thread, address_of(message.msg_iov), message.msg_iovlen),
              std::move(transfer));
}

/// Sends only the first message, as Linux may.
Result sys_sendmmsg(Thread& thread, int descriptor, Address array, u32 count, int flags) {
  if (count == 0) return 0;
  const Result result = sys_sendmsg(thread, descriptor, array, flags);
  if (result < 0) return result;
  thread.store(array + offsetof(mmsghdr, msg_len), static_cast<u32>(result));
  return 1;
}

Result sys_recvmsg(Thread& thread, int descriptor, Address address, int flags) {
  Socket& socket = socket_for_transfer(thread, descriptor, flags);
  if ((flags & MSG_ERRQUEUE) != 0) return -EAGAIN;
  auto message = thread.load<msghdr>(address);
  const auto buffers =
      UserBuffers::from_vector(thread, address_of(message.msg_iov), message.msg_iovlen);
  Transfer transfer{.flags = flags};
  const Result result = receive(thread, socket, buffers, transfer);
  if (result < 0) return result;
  if (message.msg_name != nullptr) {
    thread.tracee.write(address_of(message.msg_name),
                        transfer.address.substr(0, message.msg_namelen));
    message.msg_namelen = static_cast<socklen_t>(transfer.address.size());
  }
  message.msg_flags =
      (flags & MSG_CMSG_CLOEXEC) | (static_cast<u64>(result) > buffers.size() ? MSG_TRUNC : 0);
  store_passed_files(thread, transfer, message);
  thread.store(address, message);
  return received_size(result, buffers, flags);
}

}  // namespace

std::span<const CallSpec> transfer_calls() {
  using enum Direction;
  static constexpr std::array kCalls{
      handled_by<sys_plain<in>>(SYS_read, "read"), handled_by<sys_plain<out>>(SYS_write, "write"),
      handled_by<sys_positioned<in>>(SYS_pread64, "pread"),
      handled_by<sys_positioned<out>>(SYS_pwrite64, "pwrite"),
      handled_by<sys_vector<in>>(SYS_readv, "readv"),
      handled_by<sys_vector<out>>(SYS_writev, "writev"),
      handled_by<sys_positioned_vector<in>>(SYS_preadv, "preadv"),
      handled_by<sys_positioned_vector<out>>(SYS_pwritev, "pwritev"),
      handled_by<sys_vector_with_flags<in>>(SYS_preadv2, "preadv2"),
      handled_by<sys_vector_with_flags<out>>(SYS_pwritev2, "pwritev2"),
      handled_by<sys_sendfile>(SYS_sendfile, "sendfile"),
      handled_by<sys_sendto>(SYS_sendto, "send"), handled_by<sys_recvfrom>(SYS_recvfrom, "recv"),
      handled_by<sys_sendmsg>(SYS_sendmsg, "sendmsg"),
      handled_by<sys_sendmmsg>(SYS_sendmmsg, "sendmmsg"),
      handled_by<sys_recvmsg>(SYS_recvmsg, "recvmsg"),
      // After these errors, libraries copy the bytes themselves.
      answered_with<-EINVAL>(SYS_splice, "splice"),
      answered_with<-ENOSYS>(SYS_copy_file_range, "copy_file_range")};
  return kCalls;
}

}  // namespace snowflk::supervisor
