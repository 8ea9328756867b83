// Names: directories, links, renaming and listing.
#include <dirent.h>

#include <set>

#include "tests/servers/probe/probe.hpp"

namespace probe {
namespace {

std::string link_target(const char* path, int size = 64) {
  std::array<char, 64> bytes{};
  return quote(bytes.data(), call(SYS_readlink, path, bytes.data(), size));
}

/// The remaining names with their types, sorted.
std::string listing(int fd) {
  std::set<std::string> names;
  alignas(dirent64) std::array<char, 2 * sizeof(dirent64)> bytes{};
  long size = 0;
  while ((size = getdents64(fd, bytes.data(), 64)) > 0) {
    for (long at = 0; at < size;) {
      const auto* const entry = reinterpret_cast<const dirent64*>(bytes.data() + at);
      names.insert(entry->d_name + (':' + std::to_string(entry->d_type)));
      at += entry->d_reclen;
    }
  }
  std::string text = describe(size);
  for (const std::string& name : names) text += ' ' + name;
  return text;
}

void directory_creation() {
  SNOWFLK_SHOW(call(SYS_mkdir, "d", 0777));
  SNOWFLK_SHOW(summary("d"));
  SNOWFLK_SHOW(mkdir("d", 0777));
  SNOWFLK_SHOW(mkdir("x/y", 0777));
  SNOWFLK_SHOW(mkdirat(AT_FDCWD, "d/e/", 0700));
  SNOWFLK_SHOW(call(SYS_mknod, "d/f", S_IFREG | 0666, 0));
  SNOWFLK_SHOW(summary("d/e/../f"));
  SNOWFLK_SHOW(mkdir("d/f/g", 0777));
  SNOWFLK_SHOW(take(open("d", O_RDONLY)));
  SNOWFLK_SHOW(call(SYS_rmdir, "d"));
  SNOWFLK_SHOW(rmdir("d/f"));
  SNOWFLK_SHOW(rmdir("d/e/."));
  SNOWFLK_SHOW(rmdir("d/e/.."));
  SNOWFLK_SHOW(rmdir("x"));
  SNOWFLK_SHOW(call(SYS_unlink, "d/e"));
  SNOWFLK_SHOW(unlink("d/f/"));
  SNOWFLK_SHOW(unlinkat(AT_FDCWD, "d/f", 1));
  SNOWFLK_SHOW(unlinkat(3, "f", 0));
  SNOWFLK_SHOW(unlinkat(3, "e", AT_REMOVEDIR));
  SNOWFLK_SHOW(rmdir("d/"));
  SNOWFLK_SHOW(openat(3, "f", O_CREAT, 0644));
}

void directory_links() {
  make_file("a", "abc");
  mkdir("d", 0777);
  SNOWFLK_SHOW(call(SYS_link, "a", "b"));
  SNOWFLK_SHOW(summary("a"));
  SNOWFLK_SHOW(link("a", "b"));
  SNOWFLK_SHOW(link("d", "e"));
  SNOWFLK_SHOW(link("x", "y"));
  SNOWFLK_SHOW(call(SYS_symlink, "a", "s"));
  SNOWFLK_SHOW(symlink("a", "s"));
  SNOWFLK_SHOW(symlink("", "t"));
  SNOWFLK_SHOW(summary("s"));
  SNOWFLK_SHOW(summary("s", SYS_stat));
  SNOWFLK_SHOW(link_target("s"));
  SNOWFLK_SHOW(link_target("a"));
  SNOWFLK_SHOW(link_target("s", 0));
  SNOWFLK_SHOW(open("s", O_NOFOLLOW));
  SNOWFLK_SHOW(linkat(AT_FDCWD, "s", AT_FDCWD, "hard", AT_SYMLINK_FOLLOW));
  SNOWFLK_SHOW(summary("hard"));
  SNOWFLK_SHOW(link("s", "soft"));
  SNOWFLK_SHOW(summary("soft"));
  SNOWFLK_SHOW(symlinkat("loop", AT_FDCWD, "loop"));
  SNOWFLK_SHOW(open("loop", O_RDONLY));
  SNOWFLK_SHOW(link_target("loop", 2));
  std::array<char, 8> target{};
  SNOWFLK_SHOW(quote(target.data(), readlinkat(AT_FDCWD, "loop", target.data(), target.size())));
  SNOWFLK_SHOW(symlink("../new", "d/dangling"));
  SNOWFLK_SHOW(open("d/dangling", O_CREAT | O_EXCL, 0644));
  SNOWFLK_SHOW(open("d/dangling", O_CREAT, 0644));
  SNOWFLK_SHOW(summary("new"));
  SNOWFLK_SHOW(symlink("d", "to_d"));
  SNOWFLK_SHOW(summary("to_d/"));
  SNOWFLK_SHOW(rmdir("to_d"));
  SNOWFLK_SHOW(unlink("to_d"));
  SNOWFLK_SHOW(link("a", "c/"));
  SNOWFLK_SHOW(summary("d"));
}

void directory_renames() {
  make_file("a", "a");
  const int replaced = make_file("b", "bb");
  for (const char* name : {"d", "d/inner", "e", "f"}) mkdir(name, 0777);
  SNOWFLK_SHOW(renameat2(AT_FDCWD, "a", AT_FDCWD, "b", RENAME_NOREPLACE));
  SNOWFLK_SHOW(renameat2(AT_FDCWD, "a", AT_FDCWD, "x", RENAME_EXCHANGE));
  SNOWFLK_SHOW(renameat2(AT_FDCWD, "a", AT_FDCWD, "b", RENAME_NOREPLACE | RENAME_EXCHANGE));
  SNOWFLK_SHOW(call(SYS_rename, "a", "b"));
  SNOWFLK_SHOW(summary("a"));
  SNOWFLK_SHOW(summary("b"));
  SNOWFLK_SHOW(contents(replaced));
  SNOWFLK_SHOW(status_of(replaced).st_nlink);
  SNOWFLK_SHOW(rename("a", "c"));
  SNOWFLK_SHOW(rename("b", "d"));
  SNOWFLK_SHOW(rename("d", "b"));
  SNOWFLK_SHOW(rename("e", "d"));
  SNOWFLK_SHOW(rename("d", "d/inner/x"));
  SNOWFLK_SHOW(rename("d/inner", "d"));
  SNOWFLK_SHOW(rename(".", "x"));
  SNOWFLK_SHOW(rename("b", "x/y"));
  SNOWFLK_SHOW(rename("b", "c/"));
  SNOWFLK_SHOW(call(SYS_renameat, AT_FDCWD, "d", AT_FDCWD, "e"));
  SNOWFLK_SHOW(summary("e/inner"));
  make_file("g", "g");
  SNOWFLK_SHOW(link("g", "same"));
  SNOWFLK_SHOW(rename("g", "same"));
  SNOWFLK_SHOW(summary("g"));
  SNOWFLK_SHOW(renameat2(AT_FDCWD, "g", AT_FDCWD, "f", RENAME_EXCHANGE));
  SNOWFLK_SHOW(summary("g"));
  SNOWFLK_SHOW(summary("f"));
}

void directory_listing() {
  const int file = make_file("file");
  SNOWFLK_SHOW(mkdir("directory", 0777));
  SNOWFLK_SHOW(symlink("file", "link"));
  SNOWFLK_SHOW(mkfifo("pipe", 0644));
  const int fd = open(".", O_RDONLY);
  std::array<char, 8> small{};
  SNOWFLK_SHOW(getdents64(fd, small.data(), small.size()));
  SNOWFLK_SHOW(listing(fd));
  SNOWFLK_SHOW(listing(fd));
  SNOWFLK_SHOW(unlink("link"));
  SNOWFLK_SHOW(lseek(fd, 0, SEEK_SET));
  SNOWFLK_SHOW(listing(fd));
  SNOWFLK_SHOW(listing(file));
  const int removed = open("directory", O_RDONLY);
  SNOWFLK_SHOW(rmdir("directory"));
  SNOWFLK_SHOW(listing(removed));
}

void directory_of_process() {
  std::array<char, kPage> path{};
  const int home = open(".", O_RDONLY);
  const auto is_in = [&](std::string_view end) {
    return call(SYS_getcwd, path.data(), path.size()) > 0 &&
           std::string_view{path.data()}.ends_with(end);
  };
  SNOWFLK_SHOW(mkdir("d", 0777));
  SNOWFLK_SHOW(chdir("d"));
  SNOWFLK_SHOW(is_in("/d"));
  SNOWFLK_SHOW(call(SYS_getcwd, path.data(), 2L));
  SNOWFLK_SHOW(rename("../d", "../e"));
  SNOWFLK_SHOW(is_in("/e"));
  SNOWFLK_SHOW(rmdir("../e"));
  SNOWFLK_SHOW(call(SYS_getcwd, path.data(), path.size()));
  SNOWFLK_SHOW(mkdir("x", 0777));
  SNOWFLK_SHOW(fchdir(home));
  SNOWFLK_SHOW(fchdir(make_file("a")));
  SNOWFLK_SHOW(chdir("a"));
  SNOWFLK_SHOW(chdir("x"));
  SNOWFLK_SHOW(fchdir(kClosed));
}

}  // namespace

Cases directory_cases() {
  return {SNOWFLK_CASE(directory_creation), SNOWFLK_CASE(directory_links),
          SNOWFLK_CASE(directory_renames), SNOWFLK_CASE(directory_listing),
          SNOWFLK_CASE(directory_of_process)};
}

}  // namespace probe
