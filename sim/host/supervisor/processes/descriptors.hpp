// A process's table of descriptors.
#pragma once

#include "sim/host/supervisor/processes/machine.hpp"

namespace snowflk::supervisor {

/// Returns null if the descriptor is not open.
inline FilePtr find_file(const Process& process, int descriptor) {
  const auto index = static_cast<std::size_t>(descriptor);
  return index < process.descriptors.size() ? process.descriptors[index].file : nullptr;
}

/// Throws EBADF, also for an O_PATH descriptor.
inline FilePtr file_of(const Thread& thread, int descriptor) {
  FilePtr file = find_file(*thread.process, descriptor);
  require(file && !file->is_path(), EBADF);
  return file;
}

/// For a call that may block: returns the same file in each attempt.
inline File& held_file(Thread& thread, int descriptor) {
  if (!thread.call.file) thread.call.file = file_of(thread, descriptor);
  return *thread.call.file;
}

/// Throws `error` if the file is of another kind.
template <class Kind>
Kind& held_file(Thread& thread, int descriptor, int error) {
  auto* const file = dynamic_cast<Kind*>(&held_file(thread, descriptor));
  require(file != nullptr, error);
  return *file;
}

/// Closing any descriptor of a file releases the process's fcntl() locks on it.
inline void close_descriptor(Process& process, std::size_t index) {
  const FilePtr file = std::exchange(process.descriptors[index], {}).file;
  if (const auto* const on_disk = dynamic_cast<DiskFile*>(file.get())) {
    release_locks(*on_disk->inode, &process);
  }
}

inline void set_descriptor(Process& process, std::size_t index, Descriptor descriptor) {
  if (index >= process.descriptors.size()) process.descriptors.resize(index + 1);
  close_descriptor(process, index);
  process.descriptors[index] = std::move(descriptor);
}

/// Call before an effect that a later EMFILE could not undo.
inline void require_free_descriptors(const Process& process, int count) {
  const rlim_t limit = process.limits[RLIMIT_NOFILE].rlim_cur;
  for (int descriptor = 0; count > 0; ++descriptor) {
    require(static_cast<rlim_t>(descriptor) < limit, EMFILE);
    if (static_cast<std::size_t>(descriptor) >= process.descriptors.size() ||
        !process.descriptors[static_cast<std::size_t>(descriptor)].file) {
      count -= 1;
    }
  }
}

/// Gives the file the lowest free descriptor. `flags` may have O_CLOEXEC and O_NONBLOCK.
inline int add_descriptor(Process& process, FilePtr file, int flags, int lowest = 0) {
  int descriptor = lowest;
  while (find_file(process, descriptor)) ++descriptor;
  require(static_cast<rlim_t>(descriptor) < process.limits[RLIMIT_NOFILE].rlim_cur, EMFILE);
  if (file->number == 0) file->number = ++process.machine->last_file_number;
  file->flags |= flags & O_NONBLOCK;
  set_descriptor(process, static_cast<std::size_t>(descriptor),
                 {std::move(file), (flags & O_CLOEXEC) != 0});
  return descriptor;
}

}  // namespace snowflk::supervisor
