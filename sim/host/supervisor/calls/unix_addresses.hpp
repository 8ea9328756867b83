// The names of Unix sockets: paths, or abstract names that begin with a null byte.
#pragma once

#include <sys/un.h>

#include "sim/host/supervisor/calls/call_table.hpp"
#include "sim/host/supervisor/network/unix_socket.hpp"

namespace snowflk::supervisor {

inline std::string load_socket_address(const Thread& thread, Address address, u32 size) {
  require(size <= sizeof(sockaddr_storage), EINVAL);
  return thread.tracee.read(address, size);
}

inline std::string unix_socket_name(std::string_view address) {
  require(address.size() > sizeof(sa_family_t) && address.size() <= sizeof(sockaddr_un) &&
              value_from<sa_family_t>(address) == AF_UNIX,
          EINVAL);
  const std::string_view name = address.substr(sizeof(sa_family_t));
  return std::string{name[0] == '\0' ? name : name.substr(0, name.find('\0'))};
}

inline FilePtr find_unix_socket(const Thread& thread, std::string_view address) {
  const std::string name = unix_socket_name(address);
  Machine& machine = thread.machine();
  FilePtr socket =
      name[0] == '\0'
          ? machine.abstract_sockets[name].lock()
          : machine.files.resolve(thread.process->directory, name).existing()->bound_socket.lock();
  require(socket != nullptr, ECONNREFUSED);
  return socket;
}

inline void bind_unix_socket(const Thread& thread, UnixSocket& socket, std::string_view address) {
  const std::string name = unix_socket_name(address);
  Machine& machine = thread.machine();
  require(!socket.is_bound(), EINVAL);
  if (name[0] == '\0') {
    require(machine.abstract_sockets[name].expired(), EADDRINUSE);
    machine.abstract_sockets[name] = socket.weak_from_this();
    return socket.bind(address);
  }
  const Location location = machine.files.resolve(thread.process->directory, name,
                                                  {.follows_last_link = false, .creates = true});
  require(!location.inode, EADDRINUSE);
  const InodePtr inode = machine.files.make_inode(S_IFSOCK | (0777 & ~thread.process->umask));
  inode->bound_socket = socket.weak_from_this();
  machine.files.link(location, inode);
  socket.bind(std::string{address.substr(0, sizeof(sa_family_t))} + name + '\0');
}

}  // namespace snowflk::supervisor
