// Opening, reading, writing, resizing and describing regular files.
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/statfs.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <utime.h>

#include "tests/servers/probe/probe.hpp"

// NOLINTBEGIN(clang-analyzer-unix.StdCLibraryFunctions): a failed call shows in the output.
namespace probe {
namespace {

void file_opening() {
  SNOWFLK_SHOW(call(SYS_open, "a", O_RDONLY));
  SNOWFLK_SHOW(call(SYS_creat, "a", 0666));
  SNOWFLK_SHOW(put(3, "abc"));
  SNOWFLK_SHOW(take(3));
  SNOWFLK_SHOW(summary("a"));
  SNOWFLK_SHOW(open("a", O_CREAT | O_EXCL, 0644));
  SNOWFLK_SHOW(open("a", O_DIRECTORY));
  SNOWFLK_SHOW(open("a/", O_RDONLY));
  SNOWFLK_SHOW(open("a/b", O_RDONLY));
  SNOWFLK_SHOW(open("b/c", O_CREAT, 0644));
  SNOWFLK_SHOW(open("b/", O_CREAT, 0644));
  SNOWFLK_SHOW(open("", O_RDONLY));
  SNOWFLK_SHOW(open(".", O_WRONLY));
  SNOWFLK_SHOW(open(std::string(256, 'n').c_str(), O_CREAT, 0644));
  SNOWFLK_SHOW(open(std::string(5000, '/').c_str(), O_RDONLY));
  SNOWFLK_SHOW(call(SYS_open, 8L, O_RDONLY));
  SNOWFLK_SHOW(openat(kClosed, "a", O_RDONLY));
  SNOWFLK_SHOW(openat(3, "a", O_RDONLY));
  SNOWFLK_SHOW(open("a", O_RDONLY | O_CLOEXEC));
  SNOWFLK_SHOW(put(4, "x"));
  SNOWFLK_SHOW(fcntl(4, F_GETFD));
  SNOWFLK_SHOW(open("a", O_WRONLY | O_TRUNC | O_DSYNC));
  SNOWFLK_SHOW(take(4));
  SNOWFLK_SHOW(put(5, "new"));
  SNOWFLK_SHOW(take(4));
  SNOWFLK_SHOW(unlink("a"));
  SNOWFLK_SHOW(contents(4));
  SNOWFLK_SHOW(status_of(4).st_nlink);
  SNOWFLK_SHOW(put(make_file("read_only", "", 0444), "abc"));
}

void file_path_descriptors() {
  make_file("a", "abc");
  const int fd = open("a", O_PATH);
  SNOWFLK_SHOW(status_of(fd).st_size);
  SNOWFLK_SHOW(take(fd));
  SNOWFLK_SHOW(lseek(fd, 0, SEEK_SET));
  SNOWFLK_SHOW(fsync(fd));
  SNOWFLK_SHOW(fchmod(fd, 0600));
  SNOWFLK_SHOW(events(fd));
  SNOWFLK_SHOW(take(openat(open(".", O_PATH | O_DIRECTORY), "a", O_RDONLY)));
  const int memory = memfd_create("name", MFD_CLOEXEC);
  SNOWFLK_SHOW(put(memory, "abc"));
  SNOWFLK_SHOW(contents(memory));
  SNOWFLK_SHOW(fcntl(memory, F_GETFD));
  SNOWFLK_SHOW(status_of(memory).st_nlink);
  SNOWFLK_SHOW(memfd_create("name", 0x100));
  SNOWFLK_SHOW(syncfs(memory));
  SNOWFLK_SHOW(syncfs(kClosed));
  SNOWFLK_SHOW(open("b", O_PATH | O_CREAT, 0644));
}

void file_positions() {
  const int fd = make_file("a", "abcdef");
  SNOWFLK_SHOW(lseek(fd, -2, SEEK_END));
  SNOWFLK_SHOW(take(fd));
  SNOWFLK_SHOW(take(fd));
  SNOWFLK_SHOW(lseek(fd, -7, SEEK_CUR));
  SNOWFLK_SHOW(lseek(fd, 0, 9));
  SNOWFLK_SHOW(lseek(fd, 2, SEEK_CUR));
  SNOWFLK_SHOW(put(fd, ""));
  SNOWFLK_SHOW(summary("a"));
  SNOWFLK_SHOW(put(fd, "g"));
  SNOWFLK_SHOW(contents(fd));
  SNOWFLK_SHOW(lseek(fd, 1, SEEK_DATA));
  SNOWFLK_SHOW(lseek(fd, 1, SEEK_HOLE));
  SNOWFLK_SHOW(lseek(fd, 9, SEEK_DATA));
  SNOWFLK_SHOW(pwrite(fd, "XY", 2, 1));
  SNOWFLK_SHOW(lseek(fd, 0, SEEK_CUR));
  SNOWFLK_SHOW(pwrite(fd, "x", 1, -1));
  SNOWFLK_SHOW(contents(fd, -1));
  SNOWFLK_SHOW(contents(fd, 99));
  const int appender = open("a", O_WRONLY | O_APPEND);
  SNOWFLK_SHOW(put(appender, "h"));
  SNOWFLK_SHOW(lseek(appender, 0, SEEK_CUR));
  SNOWFLK_SHOW(pwrite(appender, "i", 1, 0));
  SNOWFLK_SHOW(contents(fd));
  SNOWFLK_SHOW(call(SYS_write, fd, 8L, 1L));
  SNOWFLK_SHOW(call(SYS_pread64, fd, 8L, 1L, 0L));
  SNOWFLK_SHOW(put_bytes(fd, 3 << 20));
  SNOWFLK_SHOW(drain(open("a", O_RDONLY)));
}

void file_vectors() {
  const int fd = make_file("a");
  std::string text = "abcdef";
  const std::array<iovec, 3> parts{{{&text[4], 2}, {nullptr, 0}, {text.data(), 3}}};
  const std::vector<iovec> too_many(1025);
  SNOWFLK_SHOW(writev(fd, parts.data(), 3));
  SNOWFLK_SHOW(pwritev(fd, parts.data(), 3, 6));
  SNOWFLK_SHOW(pwritev2(fd, parts.data(), 1, -1, RWF_DSYNC));
  SNOWFLK_SHOW(contents(fd));
  SNOWFLK_SHOW(readv(fd, parts.data(), 3));
  SNOWFLK_SHOW(text);
  SNOWFLK_SHOW(preadv(fd, parts.data(), 3, 1));
  SNOWFLK_SHOW(text);
  SNOWFLK_SHOW(preadv2(fd, parts.data(), 3, 9, 0));
  SNOWFLK_SHOW(text);
  SNOWFLK_SHOW(preadv2(fd, parts.data(), 3, -1, 0));
  SNOWFLK_SHOW(preadv2(fd, parts.data(), 3, 0, 1 << 30));
  SNOWFLK_SHOW(preadv(fd, parts.data(), 3, -1));
  SNOWFLK_SHOW(writev(fd, parts.data(), 0));
  SNOWFLK_SHOW(writev(fd, too_many.data(), 1025));
}

void file_sizes() {
  const int fd = make_file("a", "abcdef");
  const int reader = open("a", O_RDONLY);
  SNOWFLK_SHOW(ftruncate(fd, 2));
  SNOWFLK_SHOW(truncate("a", 4));
  SNOWFLK_SHOW(contents(fd));
  SNOWFLK_SHOW(ftruncate(fd, -1));
  SNOWFLK_SHOW(ftruncate(reader, 0));
  SNOWFLK_SHOW(truncate(".", 0));
  SNOWFLK_SHOW(truncate("b", 0));
  SNOWFLK_SHOW(fallocate(fd, 0, 2, 6));
  SNOWFLK_SHOW(contents(fd));
  SNOWFLK_SHOW(fallocate(fd, FALLOC_FL_KEEP_SIZE, 0, 65536));
  SNOWFLK_SHOW(summary("a"));
  SNOWFLK_SHOW(status_of(fd).st_blocks >= 128);
  SNOWFLK_SHOW(fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, 1));
  SNOWFLK_SHOW(contents(fd));
  SNOWFLK_SHOW(fallocate(fd, FALLOC_FL_PUNCH_HOLE, 0, 1));
  SNOWFLK_SHOW(fallocate(fd, 0, 0, 0));
  SNOWFLK_SHOW(fallocate(reader, 0, 0, 1));
  SNOWFLK_SHOW(fallocate(make_pipe()[1], 0, 0, 1));
  SNOWFLK_SHOW(pwrite(fd, "z", 1, 5L << 30));
  SNOWFLK_SHOW(contents(fd, (5L << 30) - 2));
  SNOWFLK_SHOW(summary("a"));
}

void file_syncs() {
  const int fd = make_file("a", "abc");
  const int pipe_end = make_pipe()[0];
  SNOWFLK_SHOW(fsync(fd));
  SNOWFLK_SHOW(fdatasync(open("a", O_RDONLY)));
  SNOWFLK_SHOW(fsync(open(".", O_RDONLY)));
  SNOWFLK_SHOW(fsync(pipe_end));
  SNOWFLK_SHOW(fdatasync(kClosed));
  SNOWFLK_SHOW(sync_file_range(fd, 0, 0, SYNC_FILE_RANGE_WRITE));
  SNOWFLK_SHOW(sync_file_range(pipe_end, 0, 0, 0));
  SNOWFLK_SHOW(call(SYS_fadvise64, fd, 0L, 0L, POSIX_FADV_DONTNEED));
  SNOWFLK_SHOW(call(SYS_fadvise64, pipe_end, 0L, 0L, 0));
  SNOWFLK_SHOW(readahead(fd, 0, 3));
  SNOWFLK_SHOW(readahead(kClosed, 0, 3));
}

void file_attributes() {
  SNOWFLK_SHOW(umask(027));
  const int fd = make_file("a", "abc", 0666);
  struct stat status = {};
  struct statfs disk = {};
  SNOWFLK_SHOW(summary("a", SYS_stat));
  SNOWFLK_SHOW(call(SYS_access, "a", R_OK | W_OK));
  SNOWFLK_SHOW(call(SYS_access, "a", X_OK));
  SNOWFLK_SHOW(call(SYS_access, "a", 8));
  SNOWFLK_SHOW(call(SYS_chmod, "a", 0700));
  SNOWFLK_SHOW(call(SYS_faccessat, AT_FDCWD, "a", X_OK));
  SNOWFLK_SHOW(call(SYS_faccessat2, AT_FDCWD, "b", F_OK, AT_EACCESS));
  SNOWFLK_SHOW(fchmod(fd, 0604));
  SNOWFLK_SHOW(summary("a"));
  SNOWFLK_SHOW(call(SYS_fchmodat, AT_FDCWD, "b", 0600));
  SNOWFLK_SHOW(fchmod(kClosed, 0600));
  SNOWFLK_SHOW(call(SYS_chown, "a", geteuid(), getegid()));
  SNOWFLK_SHOW(call(SYS_lchown, "b", -1, -1));
  SNOWFLK_SHOW(call(SYS_fchown, fd, -1, -1));
  SNOWFLK_SHOW(call(SYS_fchownat, AT_FDCWD, "a", -1, -1, 0));
  SNOWFLK_SHOW(fstatat(fd, "", &status, AT_EMPTY_PATH));
  SNOWFLK_SHOW(status.st_uid == geteuid());
  SNOWFLK_SHOW(fstatat(fd, "", &status, 0));
  SNOWFLK_SHOW(fstatat(AT_FDCWD, "a", &status, 1));
  SNOWFLK_SHOW(call(SYS_fstat, kClosed, &status));
  SNOWFLK_SHOW(statfs(".", &disk));
  SNOWFLK_SHOW(disk.f_bsize > 0 && disk.f_bavail <= disk.f_blocks);
  SNOWFLK_SHOW(statfs("b", &disk));
  SNOWFLK_SHOW(fstatfs(fd, &disk));
  SNOWFLK_SHOW(fstatfs(kClosed, &disk));
}

void file_times() {
  const int fd = make_file("a");
  const auto times = [&] {
    const struct stat status = status_of(fd);
    return describe(status.st_atime) + ' ' + describe(status.st_mtime) + '.' +
           describe(status.st_mtim.tv_nsec);
  };
  constexpr utimbuf kCoarse{1, 2};
  constexpr std::array<timeval, 2> kFine{{{3, 0}, {4, 5}}};
  constexpr std::array<timespec, 2> kOnlyModified{{{0, UTIME_OMIT}, {6, 7}}};
  constexpr std::array kInvalid{kInvalidTime, kInvalidTime};
  SNOWFLK_SHOW(call(SYS_utime, "a", &kCoarse));
  SNOWFLK_SHOW(times());
  SNOWFLK_SHOW(call(SYS_utimes, "a", kFine.data()));
  SNOWFLK_SHOW(times());
  SNOWFLK_SHOW(futimens(fd, kOnlyModified.data()));
  SNOWFLK_SHOW(times());
  SNOWFLK_SHOW(utimensat(AT_FDCWD, "a", kInvalid.data(), 0));
  SNOWFLK_SHOW(utimensat(AT_FDCWD, "b", nullptr, 0));
  SNOWFLK_SHOW(put(fd, "x"));
  SNOWFLK_SHOW(status_of(fd).st_mtime > 6);
  SNOWFLK_SHOW(call(SYS_futimesat, AT_FDCWD, ".", kFine.data()));
  SNOWFLK_SHOW(close(make_file("b")));
  SNOWFLK_SHOW(status_of(open(".", O_RDONLY)).st_mtime > 6);
}

}  // namespace

Cases file_cases() {
  return {SNOWFLK_CASE(file_opening),    SNOWFLK_CASE(file_path_descriptors),
          SNOWFLK_CASE(file_positions),  SNOWFLK_CASE(file_vectors),
          SNOWFLK_CASE(file_sizes),      SNOWFLK_CASE(file_syncs),
          SNOWFLK_CASE(file_attributes), SNOWFLK_CASE(file_times)};
}

}  // namespace probe
// NOLINTEND(clang-analyzer-unix.StdCLibraryFunctions)
