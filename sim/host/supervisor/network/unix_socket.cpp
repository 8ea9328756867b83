#include "sim/host/supervisor/network/unix_socket.hpp"

#include <algorithm>

namespace snowflk::supervisor {

UnixSocket::~UnixSocket() {
  wake_senders();
  for (const auto& unaccepted : accepted_) {
    if (const auto caller = unaccepted->peer()) caller->error_ = ECONNRESET;
  }
  const auto other = peer();
  if (!other || kind == SOCK_DGRAM) return;
  if (!input_.empty()) other->error_ = ECONNRESET;
  other->is_input_shut_ = other->is_output_shut_ = true;
  other->waiters().notify();
}

void UnixSocket::set_peer(UnixSocket& other) {
  peer_ = other.weak_from_this();
  peer_address_ = other.address_;
  peer_process_ = other.process_;
}

void UnixSocket::join(UnixSocket& first, UnixSocket& second) {
  first.set_peer(second);
  second.set_peer(first);
}

void UnixSocket::remember_sender(UnixSocket& sender) {
  const auto is_sender = [&](const auto& entry) { return entry.lock().get() == &sender; };
  if (std::ranges::none_of(waiting_senders_, is_sender)) {
    waiting_senders_.push_back(sender.weak_from_this());
  }
}

void UnixSocket::wake_senders() {
  for (const auto& entry : std::exchange(waiting_senders_, {})) {
    if (const FilePtr sender = entry.lock()) sender->waiters().notify(kWritable);
  }
}

std::size_t UnixSocket::space_at(const UnixSocket& receiver) const {
  const std::size_t capacity = options.buffer_bytes(SO_SNDBUF);
  return capacity - std::min(capacity, receiver.input_bytes_);
}

/// A read ends after the bytes that carry files.
void UnixSocket::read_stream(Transfer& into, std::size_t size_max) {
  const bool consumes = (into.flags & MSG_PEEK) == 0;
  for (auto part = input_.begin();
       part != input_.end() && into.bytes.size() < size_max && into.files.empty();) {
    const std::size_t size = std::min(part->bytes.size(), size_max - into.bytes.size());
    into.bytes.append(part->bytes, 0, size);
    into.files = consumes ? std::exchange(part->files, {}) : part->files;
    if (consumes) part->bytes.erase(0, size);
    if (consumes) input_bytes_ -= size;
    part = part->bytes.empty() ? input_.erase(part) : std::next(part);
  }
}

Result UnixSocket::read(Transfer& into, std::size_t size_max) {
  if (kind != SOCK_DGRAM && peer_address_.empty()) return kind == SOCK_STREAM ? -EINVAL : -ENOTCONN;
  if (input_.empty()) {
    if (error_ != 0) return -take_error();
    return is_input_shut_ || size_max == 0 ? 0 : -EAGAIN;
  }
  Result size = std::ssize(input_.front().bytes);
  if (kind == SOCK_STREAM) {
    read_stream(into, size_max);
    size = std::ssize(into.bytes);
  } else {
    into.bytes = input_.front().bytes.substr(0, size_max);
    into.address = input_.front().address;
    into.files = input_.front().files;
    if ((into.flags & MSG_PEEK) != 0) return size;
    input_bytes_ -= input_.front().bytes.size();
    input_.pop_front();
  }
  wake_senders();
  return size;
}

Result UnixSocket::write(const Transfer& from) {
  if (is_output_shut_) return -EPIPE;
  const auto receiver = from.receiver && kind == SOCK_DGRAM
                            ? std::static_pointer_cast<UnixSocket>(from.receiver)
                            : peer();
  if (!receiver) return peer_address_.empty() ? -ENOTCONN : -ECONNREFUSED;
  if (receiver->kind != kind) return -EPROTOTYPE;
  if (receiver->is_input_shut_) return -EPIPE;
  if (kind == SOCK_STREAM && from.bytes.empty()) return 0;
  if (kind != SOCK_STREAM && from.bytes.size() > options.buffer_bytes(SO_SNDBUF)) return -EMSGSIZE;
  const std::size_t space = space_at(*receiver);
  const std::size_t size =
      kind == SOCK_STREAM ? std::min(space, from.bytes.size()) : from.bytes.size();
  if (space <= size) receiver->remember_sender(*this);
  if (space == 0) return -EAGAIN;
  receiver->input_.push_back({.bytes = from.bytes.substr(0, size),
                              .address = is_bound() ? address_ : "",
                              .files = from.files});
  receiver->input_bytes_ += size;
  receiver->waiters().notify(kReadable);
  return static_cast<Result>(size);
}

u32 UnixSocket::events() {
  if (is_listening && !is_input_shut_) return accepted_.empty() ? 0 : kReadable;
  const auto other = peer();
  u32 events = error_ != 0 ? POLLERR : 0;
  if (!input_.empty()) events |= kReadable;
  if (is_input_shut_) events |= kReadable | POLLRDHUP;
  if ((is_input_shut_ && is_output_shut_) || (kind != SOCK_DGRAM && peer_address_.empty())) {
    events |= POLLHUP;
  }
  if (is_listening) return events;
  if (!other || space_at(*other) != 0) return events | kWritable;
  other->remember_sender(*this);
  return events;
}

Result UnixSocket::readable_bytes() {
  if (is_listening) return -EINVAL;
  return kind == SOCK_DGRAM && !input_.empty() ? std::ssize(input_.front().bytes)
                                               : static_cast<Result>(input_bytes_);
}

void UnixSocket::listen(int backlog) {
  require(kind != SOCK_DGRAM, EOPNOTSUPP);
  require(is_bound() && peer_address_.empty(), EINVAL);
  backlog_ = std::min<std::size_t>(static_cast<u32>(backlog), 4096);
  is_listening = true;
}

std::shared_ptr<Socket> UnixSocket::accept() {
  require(kind != SOCK_DGRAM, EOPNOTSUPP);
  require(is_listening, EINVAL);
  require(!accepted_.empty() || !is_input_shut_ || (flags & O_NONBLOCK) != 0, EINVAL);
  if (accepted_.empty()) return nullptr;
  std::shared_ptr<Socket> socket = accepted_.front();
  accepted_.pop_front();
  wake_senders();
  return socket;
}

Result UnixSocket::connect(std::string_view /*address*/, const FilePtr& target) {
  auto& listener = static_cast<UnixSocket&>(*target);
  if (listener.kind != kind) return -EPROTOTYPE;
  if (kind == SOCK_DGRAM) {
    set_peer(listener);
    return 0;
  }
  if (!listener.is_listening || listener.is_input_shut_) return -ECONNREFUSED;
  if (!peer_address_.empty()) return -EISCONN;
  if (listener.accepted_.size() > listener.backlog_) {
    listener.remember_sender(*this);
    return -EAGAIN;
  }
  const auto other = std::make_shared<UnixSocket>(kind, listener.process_);
  other->address_ = listener.address_;
  join(*this, *other);
  listener.accepted_.push_back(other);
  listener.waiters().notify(kReadable);
  return 0;
}

void UnixSocket::shutdown(bool input, bool output) {
  is_input_shut_ = is_input_shut_ || input;
  is_output_shut_ = is_output_shut_ || output;
  waiters().notify();
  const auto other = peer();
  if (!other || kind == SOCK_DGRAM) return;
  other->is_input_shut_ = other->is_input_shut_ || output;
  other->is_output_shut_ = other->is_output_shut_ || input;
  other->waiters().notify();
}

}  // namespace snowflk::supervisor
