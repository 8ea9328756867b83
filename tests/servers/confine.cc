// Runs a command on what looks like a more restricted kernel.
//
// usage: confine container|no-notification|no-ptrace COMMAND...
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <string_view>
#include <vector>

namespace {

class Filter {
 public:
  void refuse(std::uint32_t call, std::uint32_t error) {
    code_.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 1));
    code_.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | error));
  }

  /// Must be the last rule, because it loads an argument.
  void refuse_listeners() {
    code_.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_seccomp, 0, 3));
    code_.push_back(BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, args[1])));
    code_.push_back(BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, SECCOMP_FILTER_FLAG_NEW_LISTENER, 0, 1));
    code_.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EINVAL));
  }

  bool install() {
    code_.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
    const sock_fprog program{static_cast<std::uint16_t>(code_.size()), code_.data()};
    return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
           prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0;
  }

 private:
  std::vector<sock_filter> code_{BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr))};
};

}  // namespace

int main(int count, char** words) {
  const std::string_view kind = count > 2 ? words[1] : "";
  Filter filter;
  if (kind == "container") {  // what a container runtime denies to a process without capabilities
    for (const int call : {SYS_personality, SYS_unshare, SYS_setns, SYS_mount, SYS_chroot,
                           SYS_pidfd_getfd, SYS_kcmp, SYS_userfaultfd, SYS_perf_event_open}) {
      filter.refuse(static_cast<std::uint32_t>(call), EPERM);
    }
    filter.refuse(SYS_clone3, ENOSYS);
  } else if (kind == "no-notification") {
    filter.refuse_listeners();
  } else if (kind == "no-ptrace") {
    filter.refuse(SYS_ptrace, EPERM);
  } else {
    return 2;
  }
  if (filter.install()) execvp(words[2], words + 2);
  std::perror("confine");
  return 2;
}
