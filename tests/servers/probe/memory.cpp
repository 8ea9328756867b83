// Mappings of files and of shared memory, and the heap.
#include <linux/magic.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/statfs.h>

#include <fstream>

#include "tests/servers/probe/probe.hpp"

namespace probe {
namespace {

char* map_pages(int fd, int flags, std::size_t pages = 1, off_t offset = 0) {
  return static_cast<char*>(
      mmap(nullptr, pages * kPage, PROT_READ | PROT_WRITE, flags, fd, offset));
}

int try_map(int fd, int flags, std::size_t pages = 1, off_t offset = 0) {
  return map_pages(fd, flags, pages, offset) == MAP_FAILED ? -1 : 0;
}

void memory_of_files() {
  const int fd = make_file("a", "abcdef");
  char* const shared = map_pages(fd, MAP_SHARED, 2);
  char* const copy = map_pages(fd, MAP_PRIVATE);
  shared[0] = 'S';
  copy[1] = 'P';
  SNOWFLK_SHOW(contents(fd));
  SNOWFLK_SHOW(pwrite(fd, "W", 1, 2));
  SNOWFLK_SHOW(quote(shared, 8));
  SNOWFLK_SHOW(quote(copy, 8));
  SNOWFLK_SHOW(msync(shared, kPage, MS_SYNC));
  SNOWFLK_SHOW(msync(shared, kPage, MS_ASYNC));
  SNOWFLK_SHOW(msync(shared + 1, 1, MS_SYNC));
  SNOWFLK_SHOW(msync(shared, kPage, MS_SYNC | MS_ASYNC));
  SNOWFLK_SHOW(pwrite(fd, "far", 3, kPage));
  SNOWFLK_SHOW(quote(shared + kPage, 4));
  SNOWFLK_SHOW(quote(map_pages(fd, MAP_SHARED, 1, kPage), 4));
  SNOWFLK_SHOW(ftruncate(fd, 2));
  SNOWFLK_SHOW(quote(shared, 4));
  SNOWFLK_SHOW(close(fd));
  shared[1] = 'C';
  SNOWFLK_SHOW(munmap(shared, 2 * kPage));
  SNOWFLK_SHOW(msync(shared, kPage, MS_SYNC));
  SNOWFLK_SHOW(contents(open("a", O_RDONLY)));
}

void memory_errors() {
  const int fd = make_file("a", "abc");
  const int reader = open("a", O_RDONLY);
  SNOWFLK_SHOW(try_map(reader, MAP_SHARED));
  SNOWFLK_SHOW(try_map(reader, MAP_PRIVATE));
  SNOWFLK_SHOW(try_map(open("a", O_WRONLY), MAP_PRIVATE));
  SNOWFLK_SHOW(try_map(kClosed, MAP_SHARED));
  SNOWFLK_SHOW(try_map(fd, MAP_SHARED, 0));
  SNOWFLK_SHOW(try_map(fd, MAP_SHARED, 1, 1));
  SNOWFLK_SHOW(try_map(fd, 0));
  SNOWFLK_SHOW(try_map(make_pipe()[0], MAP_PRIVATE));
  SNOWFLK_SHOW(try_map(open(".", O_RDONLY), MAP_PRIVATE));
  SNOWFLK_SHOW(try_map(open("/dev/zero", O_RDWR), MAP_SHARED));
  void* const read_only = mmap(nullptr, kPage, PROT_READ, MAP_SHARED, reader, 0);
  SNOWFLK_SHOW(mprotect(read_only, kPage, PROT_WRITE));
  char* const pages = map_pages(fd, MAP_SHARED, 2);
  struct sigaction action = {};
  action.sa_handler = _exit;
  sigaction(SIGBUS, &action, nullptr);
  in_child([&] { pages[kPage] = 'x'; });
}

void memory_across_fork() {
  char* const shared = map_pages(-1, MAP_SHARED | MAP_ANONYMOUS);
  char* const own = map_pages(-1, MAP_PRIVATE | MAP_ANONYMOUS);
  in_child([&] { *shared = *own = 'c'; });
  SNOWFLK_SHOW(quote(shared, 1));
  SNOWFLK_SHOW(quote(own, 1));
  SNOWFLK_SHOW(mlock(own, kPage));
  SNOWFLK_SHOW(mlock2(own, kPage, MLOCK_ONFAULT));
  SNOWFLK_SHOW(munlock(own, kPage));
  SNOWFLK_SHOW(mlockall(MCL_FUTURE));
  SNOWFLK_SHOW(munlockall());
}

void memory_segments() {
  const key_t key = 0x736e'0000 ^ getpid();
  SNOWFLK_SHOW(shmget(key, 56, 0600));
  SNOWFLK_SHOW(shmget(key, 0, IPC_CREAT | 0600));
  const int id = shmget(key, 56, IPC_CREAT | IPC_EXCL | 0600);
  SNOWFLK_SHOW(shmget(key, 56, IPC_CREAT | IPC_EXCL | 0600));
  SNOWFLK_SHOW(shmget(key, 57, 0));
  SNOWFLK_SHOW(shmget(key, 0, 0) == id);
  const auto status = [id] {
    shmid_ds it{};
    if (shmctl(id, IPC_STAT, &it) != 0) return error_name(errno);
    return std::to_string(it.shm_nattch) + " attached, " + std::to_string(it.shm_segsz) +
           " bytes, mode " + std::to_string(it.shm_perm.mode);
  };
  SNOWFLK_SHOW(status());
  char* const bytes = static_cast<char*>(shmat(id, nullptr, 0));
  in_child([&] {
    *bytes = 'c';
    SNOWFLK_SHOW(status());
  });
  char* const second = static_cast<char*>(shmat(id, nullptr, SHM_RDONLY));
  SNOWFLK_SHOW(quote(second, 2));
  SNOWFLK_SHOW(syscall(SYS_shmat, id, bytes, 0));
  SNOWFLK_SHOW(syscall(SYS_shmat, id, bytes + 1, 0));
  SNOWFLK_SHOW(shmdt(second));
  SNOWFLK_SHOW(shmdt(second));
  SNOWFLK_SHOW(shmctl(id, IPC_RMID, nullptr));
  SNOWFLK_SHOW(status());
  SNOWFLK_SHOW(shmget(key, 0, 0));
  SNOWFLK_SHOW(shmdt(bytes));
  SNOWFLK_SHOW(status());
}

void memory_file_system() {
  const auto device_of = [](const char* path) {
    struct stat status = {};
    stat(path, &status);
    return status.st_dev;
  };
  make_file("a", "");
  SNOWFLK_SHOW(device_of("a") == device_of("."));
  SNOWFLK_SHOW(device_of("/") == device_of("/dev/shm"));
  SNOWFLK_SHOW(device_of("a") == device_of("/proc"));
  struct statfs status = {};
  SNOWFLK_SHOW(statfs("/dev/shm", &status) == 0 && status.f_type == TMPFS_MAGIC);
  SNOWFLK_SHOW(statfs("/proc/self", &status) == 0 && status.f_type == PROC_SUPER_MAGIC);
}

// Node.js reads its memory usage there.
void memory_usage() {
  constexpr int kResidentField = 24;
  std::ifstream stat{"/proc/self/stat"};
  std::string field;
  for (int number = 1; number <= kResidentField; ++number) stat >> field;
  SNOWFLK_SHOW(std::stol(field) > 0);
  long size = 0;
  long resident = 0;
  std::ifstream{"/proc/self/statm"} >> size >> resident;
  SNOWFLK_SHOW(size >= resident && resident > 0);
}

void memory_heap() {
  // Nothing may allocate while the heap has another size than the C library thinks.
  const long start = syscall(SYS_brk, 0L);
  const long grown = syscall(SYS_brk, start + 100'000) - start;
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the kernel returns the address as a number.
  reinterpret_cast<char*>(start)[99'999] = 'x';
  const long shrunk = syscall(SYS_brk, start) - start;
  const long refused = syscall(SYS_brk, 1L << 60) - start;
  SNOWFLK_SHOW(grown);
  SNOWFLK_SHOW(shrunk);
  SNOWFLK_SHOW(refused);
}

}  // namespace

Cases memory_cases() {
  return {SNOWFLK_CASE(memory_of_files),    SNOWFLK_CASE(memory_errors),
          SNOWFLK_CASE(memory_across_fork), SNOWFLK_CASE(memory_segments),
          SNOWFLK_CASE(memory_file_system), SNOWFLK_CASE(memory_usage),
          SNOWFLK_CASE(memory_heap)};
}

}  // namespace probe
