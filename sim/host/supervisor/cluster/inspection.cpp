#include "sim/host/supervisor/cluster/inspection.hpp"

#include <sys/procfs.h>

#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/host/supervisor/calls/dispatch.hpp"
#include "sim/host/supervisor/processes/futexes.hpp"
#include "sim/host/supervisor/processes/system_files.hpp"
#include "sim/host/supervisor/tracing/symbols.hpp"

namespace snowflk::supervisor {
namespace {

namespace fs = std::filesystem;

std::string describe_wait(Thread& thread) {
  constexpr std::size_t kFilesShown = 6;
  if (thread.is_spinning) {
    const std::vector<std::string> stack = guess_stack(thread.tracee);
    if (stack.empty()) return std::string{sim::server::kSpinningThreadText};
    return fmt::format("{}, in {}{}{}", sim::server::kSpinningThreadText, stack[0],
                       stack.size() > 1 ? "; its stack has return addresses in " : "",
                       fmt::join(std::span{stack}.subspan(1), ", "));
  }
  if (thread.process->is_stopped) return "is stopped by SIGSTOP";
  if (!thread.is_blocked || thread.call.attempts == 0) return "runs";
  std::vector<std::string> objects;
  for (const FilePtr& file : thread.call.polled_files) {
    if (objects.size() < kFilesShown) objects.push_back(file->describe());
  }
  if (objects.empty() && thread.call.file) objects.push_back(thread.call.file->describe());
  if (const Thread* const owner = owner_of_wanted_mutex(thread)) {
    objects.push_back(fmt::format("a mutex that thread {} holds", owner->id));
  } else if (thread.call.futex) {
    objects.emplace_back("a lock or a condition");
  }
  std::string text = fmt::format("waits in {}()", current_call_name(thread));
  if (!objects.empty()) text += fmt::format(" for {}", fmt::join(objects, ", "));
  if (!thread.call.deadline || thread.call.deadline->reading == kNever) return text;
  return fmt::format("{}, for at most {} ms more", text,
                     thread.machine().hardware.time_until(*thread.call.deadline).value / 1'000'000);
}

RealFile create_real_file(const fs::path& path, mode_t mode) {
  fs::create_directories(path.parent_path());
  return RealFile{checked(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode),
                          ("create " + path.string()).c_str())};
}

// ---- Core files -----------------------------------------------------------------------------

void add_note(std::string& notes, u32 type, std::string_view contents) {
  using namespace std::string_view_literals;
  notes += bytes_of(Elf64_Nhdr{5, static_cast<u32>(contents.size()), type});
  notes.append("CORE\0\0\0\0"sv).append(contents).resize(align_up(notes.size(), 4));
}

std::string core_notes(const Process& process, const std::vector<Mapping>& mappings) {
  std::string notes;
  for (const ThreadPtr& thread : process.threads) {
    if (thread->has_exited) continue;
    thread->tracee.undo_call();
    elf_prstatus status{};
    status.pr_pid = thread->id;
    bytes_of(thread->tracee.registers())
        .copy(reinterpret_cast<char*>(&status.pr_reg), sizeof status.pr_reg);
    add_note(notes, NT_PRSTATUS, bytes_of(status));
    add_note(notes, NT_FPREGSET, bytes_of(thread->tracee.float_registers()));
  }
  add_note(notes, NT_AUXV, as_text(std::as_bytes(std::span{process.memory->auxiliary_vector})));
  std::vector<u64> files{0, kPageBytes};
  std::string names;
  for (const Mapping& mapping : mappings) {
    if (!mapping.name.starts_with('/') || mapping.name.starts_with("/snowflk")) continue;
    files[0] += 1;
    files.insert(files.end(), {mapping.begin, mapping.end, mapping.offset / kPageBytes});
    names.append(mapping.name).push_back('\0');
  }
  add_note(notes, NT_FILE, std::string{as_text(std::as_bytes(std::span{files}))} + names);
  return notes;
}

/// Leaves holes for pages that are zero.
void copy_memory(const Tracee& tracee, const Mapping& mapping, const RealFile& file, u64 offset) {
  constexpr u64 kCopyBytes = 64 << 10;
  for (Address address = mapping.begin; address < mapping.end; address += kCopyBytes) {
    const std::string bytes = tracee.try_read(address, std::min(kCopyBytes, mapping.end - address));
    if (!all_zero(as_bytes(bytes))) file.write(offset + address - mapping.begin, bytes);
  }
}

void write_core(const Process& process, const RealFile& file) {
  constexpr u64 kMappingBytesMax =
      kMemoryBytes;  // Larger ones are reservations, such as a sanitizer's.
  std::vector<Mapping> mappings = visible_mappings(process);
  std::erase_if(mappings, [](const Mapping& mapping) {
    return mapping.permissions[0] != 'r' || mapping.end - mapping.begin > kMappingBytesMax;
  });
  const std::string notes = core_notes(process, mappings);
  const Elf64_Ehdr header{{ELFMAG0, ELFMAG1, ELFMAG2, ELFMAG3, ELFCLASS64, ELFDATA2LSB, EV_CURRENT},
                          ET_CORE,
                          cpu::kElfMachine,
                          EV_CURRENT,
                          0,
                          sizeof(Elf64_Ehdr),
                          0,
                          0,
                          sizeof(Elf64_Ehdr),
                          sizeof(Elf64_Phdr),
                          static_cast<u16>(mappings.size() + 1),
                          0,
                          0,
                          0};
  std::string head{bytes_of(header)};
  u64 offset = sizeof header + header.e_phnum * sizeof(Elf64_Phdr);
  head += bytes_of(Elf64_Phdr{PT_NOTE, 0, offset, 0, 0, notes.size(), 0, 4});
  offset = align_up(offset + notes.size(), kPageBytes);
  const Tracee& tracee = (*std::ranges::find(process.threads, false, &Thread::has_exited))->tracee;
  for (const Mapping& mapping : mappings) {
    const u64 size = mapping.end - mapping.begin;
    const u32 flags = PF_R | (mapping.permissions[1] == 'w' ? PF_W : 0U) |
                      (mapping.permissions[2] == 'x' ? PF_X : 0U);
    head += bytes_of(Elf64_Phdr{PT_LOAD, flags, offset, mapping.begin, 0, size, size, kPageBytes});
    copy_memory(tracee, mapping, file, std::exchange(offset, offset + size));
  }
  file.write(0, head + notes);
  checked(::ftruncate(file.descriptor(), static_cast<off_t>(offset)), "write a core file");
}

}  // namespace

std::string describe_threads(const Machine& machine) {
  std::string text;
  for (const auto& [id, process] : machine.processes) {
    std::map<std::pair<std::string, std::string>, std::vector<int>> groups;  // by name and wait
    for (const ThreadPtr& thread : process->threads) {
      if (!thread->has_exited) groups[{thread->name, describe_wait(*thread)}].push_back(thread->id);
    }
    for (const auto& [key, ids] : groups) {
      text += fmt::format("{} ({} {}) {}\n", key.first,
                          ids.size() == 1 ? "thread" : "each of the threads", fmt::join(ids, ", "),
                          key.second);
    }
  }
  return text;
}

std::string save_files(Machine& machine, const std::string& directory) {
  const fs::path data = fs::path{directory} / sim::server::machine_name(machine.hardware.id);
  fs::create_directories(data);
  machine.files.for_each_private_file([&](const std::string& path, const InodePtr& inode) {
    const std::string name = short_path(path);
    const fs::path target =
        name.starts_with('/') ? fs::path{data.string() + ".root" + name} : data / name;
    if (inode->is_directory()) fs::create_directories(target);
    if (S_ISLNK(inode->mode)) {
      fs::create_directories(target.parent_path());
      fs::create_symlink(inode->link_target, target);
    }
    if (!inode->data) return;
    constexpr u64 kCopyBytes = 1 << 20;
    const RealFile file = create_real_file(target, inode->mode & 0777);
    for (const ByteRange extent : inode->data->extents()) {
      for (u64 at = extent.begin; at < extent.end; at += kCopyBytes) {
        file.write(at, inode->data->cache().read(at, std::min(kCopyBytes, extent.end - at)));
      }
    }
    checked(::ftruncate(file.descriptor(), static_cast<off_t>(inode->size())), "save a file");
  });
  const std::string others = data.string() + ".root";
  return fmt::format("its data directory is in {}{}\n", data.string(),
                     fs::exists(others) ? ", and its other files are in " + others : "");
}

std::string dump_cores(Machine& machine, const std::string& directory) {
  std::string text;
  for (const auto& [id, process] : machine.processes) {
    if (process->wait_status) continue;
    const fs::path path =
        fs::path{directory} /
        fmt::format("{}.core.{}", sim::server::machine_name(machine.hardware.id), id);
    write_core(*process, create_real_file(path, 0600));
    text += fmt::format("{} is a core file of {}\n", path.string(), process->executable);
  }
  return text;
}

}  // namespace snowflk::supervisor
