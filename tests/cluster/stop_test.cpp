// A node exits when signalled, in every phase and even if its I/O hangs.
#include <fcntl.h>
#include <sys/stat.h>

#include "tests/cluster/lone_node.hpp"

namespace snowflk::real::test {
namespace {

/// A named pipe with both of its ends open.
Fd make_pipe_at(const std::string& path) {
  REQUIRE(::mkfifo(path.c_str(), 0600) == 0);
  return Fd{::open(path.c_str(), O_RDWR | O_NONBLOCK | O_CLOEXEC)};
}

TEST_CASE("a node whose log is a full pipe serves, and ends at the first signal") {
  StandaloneNode server;
  const std::string path = server.path() + "/pipe";
  const Fd pipe = make_pipe_at(path);
  while (::write(pipe.get(), "x", 1) == 1) {
  }
  const StandaloneNode::Words shell{"/bin/sh", "-c", "exec \"$@\" 2>" + path, "sh"};
  server.start({}, shell);
  CHECK(server.end() == "with exit code 1");  // It has no directory yet.
  server.start({"--bootstrap"}, shell);
  REQUIRE(server.serves());
  server.stop();
}

TEST_CASE("before a node has its configuration, only SIGTERM and SIGINT end it") {
  StandaloneNode server;
  const std::string& path = server.node().config;
  std::filesystem::remove(path);
  REQUIRE(make_pipe_at(path).open());
  server.start({"--bootstrap"});
  Fd writer;  // Opening succeeds once the node reads the pipe.
  REQUIRE(wait_until(kEnough, [&] {
    writer = Fd{::open(path.c_str(), O_WRONLY | O_NONBLOCK | O_CLOEXEC)};
    return writer.open();
  }));
  for (const int signal : {SIGHUP, SIGUSR1, SIGUSR2}) server.node().process->signal(signal);
  CHECK(!server.node().process->wait(200));
  server.stop();
}

}  // namespace
}  // namespace snowflk::real::test
