#include "sim/host/supervisor/processes/system_files.hpp"

#include <sys/sysmacros.h>

#include <cstdlib>
#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/host/supervisor/streams/devices.hpp"

namespace snowflk::supervisor {
namespace {

using sim::server::ip_of;
using sim::server::ip_text;
using sim::server::machine_name;

constexpr u64 kMemoryKib = kMemoryBytes >> 10;
constexpr u64 kResidentPages = 4096;  // what every process is said to use

InodePtr generated_file(std::function<std::string()> generate) {
  InodePtr inode = FileSystem::make_generated(S_IFREG | 0444);
  inode->generate_text = std::move(generate);
  return inode;
}

InodePtr text_file(std::string text) {
  return generated_file([fixed = std::move(text)] { return fixed; });
}

InodePtr link_to(std::string target) {
  InodePtr inode = FileSystem::make_generated(S_IFLNK | 0777);
  inode->link_target = std::move(target);
  return inode;
}

InodePtr directory_of(std::function<Entries(std::string_view)> generate = {}) {
  InodePtr inode = FileSystem::make_generated(S_IFDIR | 0777);
  inode->generate_entries = std::move(generate);
  return inode;
}

std::string null_terminated(const std::vector<std::string>& words) {
  std::string text;
  for (const std::string& word : words) text.append(word).push_back('\0');
  return text;
}

std::string maps_text(const Process& process) {
  std::string text;
  for (const Mapping& mapping : visible_mappings(process)) {
    const std::string line = fmt::format("{:08x}-{:08x} {} {:08x} 00:00 0 ", mapping.begin,
                                         mapping.end, mapping.permissions, mapping.offset);
    text += mapping.name.empty() ? line + '\n' : fmt::format("{:73}{}\n", line, mapping.name);
  }
  return text;
}

std::string stat_text(const Process& process) {
  const ProcessPtr parent = process.parent.lock();
  std::array<u64, 49> fields{};  // from the fourth on
  fields[0] = static_cast<u64>(parent ? parent->id : 1);
  fields[1] = static_cast<u64>(process.group);
  fields[2] = static_cast<u64>(process.session);
  fields[10] = static_cast<u64>(process.cpu_time.value / milliseconds(10).value);
  fields[16] = process.threads.size();
  fields[19] = kResidentPages * kPageBytes;
  fields[20] = kResidentPages;
  fields[24] = cpu::kCeiling - kPageBytes;  // the start of the stack
  return fmt::format("{} ({}) S {}\n", process.id, process.threads[0]->name,
                     fmt::join(fields, " "));
}

Entries descriptor_entries(const Process& process) {
  Entries entries;
  for (std::size_t index = 0; index < process.descriptors.size(); ++index) {
    const FilePtr& file = process.descriptors[index].file;
    if (!file) continue;
    const auto* const on_disk = dynamic_cast<const DiskFile*>(file.get());
    const InodePtr link =
        link_to(on_disk != nullptr ? on_disk->inode->path() : fmt::format("pipe:[{}]", index));
    if (on_disk == nullptr) link->open_device = [file](int /*flags*/) { return file; };
    entries[std::to_string(index)] = link;
  }
  return entries;
}

std::string status_text(const Process& process) {
  return fmt::format(
      "Name:\t{0}\nState:\tS (sleeping)\nTgid:\t{1}\nPid:\t{1}\n"
      "VmSize:\t{2} kB\nVmRSS:\t{2} kB\nThreads:\t{3}\n",
      process.threads[0]->name, process.id, kResidentPages * 4, process.threads.size());
}

Entries thread_entries(const Process& process) {
  Entries entries;
  for (const ThreadPtr& thread : process.threads) {
    entries[std::to_string(thread->id)] = link_to(fmt::format("/proc/{}", process.id));
  }
  return entries;
}

// Some servers read their own statistics ten times a second, so only the wanted entry is made.
Entries process_entries(const ProcessPtr& process, std::string_view wanted) {
  Entries entries;
  const auto add = [&](const char* name, const auto& make) {
    if (!process->wait_status && (wanted.empty() || wanted == name)) entries[name] = make();
  };
  const auto add_file = [&](const char* name, std::string (*describe)(const Process&)) {
    add(name, [&] { return generated_file([=] { return describe(*process); }); });
  };
  const auto add_directory = [&](const char* name, Entries (*list)(const Process&)) {
    add(name, [&] { return directory_of([=](std::string_view) { return list(*process); }); });
  };
  add("exe", [&] { return link_to(process->executable); });
  add("cwd", [&] { return link_to(process->directory->path()); });
  add("root", [] { return link_to("/"); });
  add("mounts", [] { return link_to("/proc/mounts"); });
  add("comm", [&] { return text_file(process->threads[0]->name + '\n'); });
  add("statm", [] { return text_file(fmt::format("{0} {0} 0 0 0 0 0\n", kResidentPages)); });
  add("auxv", [&] {
    const auto bytes = std::as_bytes(std::span{process->memory->auxiliary_vector});
    return text_file(std::string{as_text(bytes)});
  });
  add_file("cmdline", [](const Process& it) { return null_terminated(it.arguments); });
  add_file("environ", [](const Process& it) { return null_terminated(it.environment); });
  add_file("maps", maps_text);
  add_file("stat", stat_text);
  add_file("status", status_text);
  add_directory("fd", descriptor_entries);
  add_directory("task", thread_entries);
  return entries;
}

Entries proc_entries(const Machine& machine, std::string_view wanted) {
  Entries entries;
  if (machine.current) {
    entries["self"] = entries["thread-self"] =
        link_to(std::to_string(machine.current->process->id));
  }
  for (const auto& [id, process] : machine.processes) {
    if (!wanted.empty() && wanted != std::to_string(id)) continue;
    entries[std::to_string(id)] = directory_of(std::bind_front(process_entries, process));
  }
  return entries;
}

std::string random_uuid(Hardware& hardware) {
  const u64 high = hardware.entropy.next();
  const u64 low = hardware.entropy.next();
  return fmt::format("{:08x}-{:04x}-4{:03x}-8{:03x}-{:012x}\n", high >> 32, high >> 16 & 0xffff,
                     high & 0xfff, low >> 52, low & 0xffff'ffff'ffff);
}

void install_proc(Machine& machine) {
  FileSystem& files = machine.files;
  files.install("/proc", directory_of(std::bind_front(proc_entries, std::cref(machine))))->mount =
      Mount::proc;
  std::string cpu_info;
  std::string cpu_times = "cpu  0 0 0 0 0 0 0 0 0 0\n";
  for (u32 core = 0; core < kCoreCount; ++core) {
    cpu_info +=
        fmt::format("processor\t: {}\nmodel name\t: snowflk\ncpu MHz\t\t: 1000.000\n\n", core);
    cpu_times += fmt::format("cpu{} 0 0 0 0 0 0 0 0 0 0\n", core);
  }
  files.install("/proc/cpuinfo", text_file(cpu_info));
  files.install("/proc/stat",
                text_file(fmt::format("{}btime {}\n", cpu_times, sim::kWorldEpochMs / 1000)));
  files.install("/proc/meminfo",
                text_file(fmt::format("MemTotal: {0} kB\nMemFree: {1} kB\nMemAvailable: {1} kB\n",
                                      kMemoryKib, kMemoryKib / 2)));
  files.install("/proc/loadavg", text_file("0.00 0.00 0.00 1/1 1\n"));
  files.install(
      "/proc/mounts",
      text_file("/dev/sda1 / ext4 rw 0 0\ntmpfs /dev/shm tmpfs rw 0 0\ntmpfs /run tmpfs rw 0 0\n"));
  files.install("/proc/sys/net/core/somaxconn", text_file("4096\n"));
  files.install("/proc/sys/vm/overcommit_memory", text_file("1\n"));
  files.install("/proc/sys/kernel/hostname", text_file(machine_name(machine.hardware.id) + '\n'));
  files.install("/proc/sys/kernel/random/uuid",
                generated_file([&machine] { return random_uuid(machine.hardware); }));
  files.install("/sys", directory_of());
  for (const char* name : {"online", "possible", "present"}) {
    files.install(fmt::format("/sys/devices/system/cpu/{}", name),
                  text_file(fmt::format("0-{}\n", kCoreCount - 1)));
  }
}

void install_devices(Machine& machine) {
  FileSystem& files = machine.files;
  const auto install_device = [&](const char* path, u32 minor, const Device::Source& source) {
    Inode& inode = *files.install(path, FileSystem::make_generated(S_IFCHR | 0666));
    inode.device = makedev(1, minor);
    inode.open_device = [path, source, device = inode.device](int flags) {
      const auto file = std::make_shared<Device>(path, source, flags);
      file->device = device;
      return file;
    };
  };
  files.install("/dev", directory_of())->mount = Mount::devices;
  install_device("/dev/null", 3, [](std::size_t) { return std::string{}; });
  install_device("/dev/zero", 5, [](std::size_t size) { return std::string(size, '\0'); });
  const auto random_bytes = [&machine](std::size_t size) {
    return machine.hardware.random_bytes(size);
  };
  install_device("/dev/random", 8, random_bytes);
  install_device("/dev/urandom", 9, random_bytes);
  files.install("/dev/shm", directory_of())->mount = Mount::shared_memory;
  files.install("/dev/fd", link_to("/proc/self/fd"));
  for (int descriptor = 0; const char* path : {"/dev/stdin", "/dev/stdout", "/dev/stderr"}) {
    files.install(path, link_to(fmt::format("/proc/self/fd/{}", descriptor++)));
  }
}

void install_settings(Machine& machine, const SystemImage& image) {
  FileSystem& files = machine.files;
  std::string hosts = "127.0.0.1 localhost\n";
  for (u32 id = 0; id <= image.nodes; ++id) {
    hosts += fmt::format("{} {}\n", ip_text(ip_of(id)), machine_name(id));
  }
  files.install("/etc/hosts", text_file(hosts));
  files.install("/etc/hostname", text_file(machine_name(machine.hardware.id) + '\n'));
  files.install("/etc/resolv.conf", text_file(""));
  files.install(
      "/etc/nsswitch.conf",
      text_file("passwd: files\ngroup: files\nhosts: files\nservices: files\nprotocols: files\n"));
  files.install("/etc/passwd",
                text_file(fmt::format("root:x:0:0::/root:/bin/sh\nsnowflk:x:{0}:{0}::{1}:/bin/sh\n",
                                      kUserId, image.home)));
  files.install("/etc/group", text_file(fmt::format("root:x:0:\nsnowflk:x:{}:\n", kUserId)));
  files.install("/etc/machine-id", text_file(fmt::format("{:032x}\n", machine.hardware.id + 1)));
  std::string libraries;
  for (const auto& [path, bytes] : {std::pair{"/snowflk/guest.so", image.guest_library},
                                    std::pair{"/snowflk/locks.so", image.lock_library}}) {
    if (bytes.empty()) continue;
    files.install(path, generated_file([library = bytes] { return std::string{library}; }));
    libraries.append(path).push_back('\n');
  }
  files.install("/etc/ld.so.preload", text_file(libraries));
}

}  // namespace

SystemImage system_image(u32 nodes) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): the process has one thread.
  const char* const home = std::getenv("HOME");
  return {nodes, std::filesystem::current_path(), home == nullptr ? "/" : home,
          host::guest_library()};
}

void install_system_files(Machine& machine, const SystemImage& image) {
  FileSystem& files = machine.files;
  install_proc(machine);
  install_devices(machine);
  files.install("/snowflk", directory_of())->borrowed_path =
      std::filesystem::path{image.start_directory}.parent_path();
  install_settings(machine, image);
  files.install(kDataDirectory, directory_of())->borrowed_path = image.start_directory;
  // The user's files may be in these, but what else they hold must not matter.
  for (const char* path : {"/tmp", "/var/tmp", "/run"}) {
    const InodePtr directory = files.resolve(files.root(), path).inode;
    if (!directory) files.install(path, directory_of());
    if (directory) directory->lists_outside_entries = path == image.start_directory;
  }
  files.resolve(files.root(), "/run").inode->mount = Mount::run;
}

std::vector<Mapping> visible_mappings(const Process& process) {
  constexpr std::string_view kMemoryFilePrefix = "/memfd:";
  const auto live = std::ranges::find(process.threads, false, &Thread::has_exited);
  if (live == process.threads.end()) return {};
  std::vector<Mapping> mappings = mappings_of((*live)->tracee);
  std::erase_if(mappings, [](const Mapping& mapping) { return mapping.begin >= cpu::kCeiling; });
  for (Mapping& mapping : mappings) {
    if (mapping.end == cpu::kCeiling) mapping.name = "[stack]";
    if (!mapping.name.starts_with(kMemoryFilePrefix)) continue;
    mapping.name = mapping.name.substr(kMemoryFilePrefix.size(),
                                       mapping.name.rfind(" (deleted)") - kMemoryFilePrefix.size());
  }
  return mappings;
}

}  // namespace snowflk::supervisor
