// No descriptor of ours takes the number of a standard stream.
#include "real/os/fd.hpp"

#include <sys/eventfd.h>

#include "tests/catch.hpp"

namespace snowflk::real {
namespace {

TEST_CASE("a descriptor never takes the place of a closed standard stream") {
  const Fd input{::dup(STDIN_FILENO)};
  ::close(STDIN_FILENO);

  const Fd moved{::eventfd(0, 0)};
  CHECK(moved.get() > STDERR_FILENO);
  CHECK(::eventfd_write(moved.get(), 1) == 0);
  CHECK(::fcntl(STDIN_FILENO, F_GETFD) < 0);
  {
    const StandardFdGuard guard;
    const int fd = ::eventfd(0, 0);
    CHECK(fd > STDERR_FILENO);
    ::close(fd);
    CHECK(::write(STDIN_FILENO, "x", 1) < 0);
  }
  CHECK(::fcntl(STDIN_FILENO, F_GETFD) < 0);

  ::dup2(input.get(), STDIN_FILENO);
}

}  // namespace
}  // namespace snowflk::real
