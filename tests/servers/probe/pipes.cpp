// Anonymous and named pipes.
#include "tests/servers/probe/probe.hpp"

namespace probe {
namespace {

void pipe_basics() {
  const auto [reader, writer] = make_pipe(O_NONBLOCK);
  SNOWFLK_SHOW(events(reader));
  SNOWFLK_SHOW(events(writer));
  SNOWFLK_SHOW(take(reader));
  SNOWFLK_SHOW(take(reader, 0));
  SNOWFLK_SHOW(put(writer, "abc"));
  SNOWFLK_SHOW(put(writer, "def"));
  SNOWFLK_SHOW(queued(reader));
  SNOWFLK_SHOW(take(reader, 4));
  SNOWFLK_SHOW(put(reader, "x"));
  SNOWFLK_SHOW(take(writer));
  SNOWFLK_SHOW(lseek(reader, 0, SEEK_SET));
  SNOWFLK_SHOW(contents(reader));
  SNOWFLK_SHOW(S_ISFIFO(status_of(reader).st_mode));
  SNOWFLK_SHOW(fcntl(writer, F_GETFL));
  SNOWFLK_SHOW(receive(reader, 1, 0));
  SNOWFLK_SHOW(status_of(reader).st_ino == status_of(writer).st_ino);
  SNOWFLK_SHOW(status_of(reader).st_ino == status_of(make_pipe()[0]).st_ino);
  SNOWFLK_SHOW(close(writer));
  SNOWFLK_SHOW(events(reader));
  SNOWFLK_SHOW(take(reader));
  SNOWFLK_SHOW(events(reader));
  SNOWFLK_SHOW(take(reader));
  SNOWFLK_SHOW(call(SYS_pipe2, nullptr, O_APPEND));
  SNOWFLK_SHOW(call(SYS_pipe, nullptr));
}

void pipe_atomic_write() {
  const auto [reader, writer] = make_pipe(O_NONBLOCK);
  SNOWFLK_SHOW(fcntl(writer, F_SETPIPE_SZ, 5000));
  SNOWFLK_SHOW(fcntl(reader, F_GETPIPE_SZ));
  SNOWFLK_SHOW(put_bytes(writer, 9000));
  SNOWFLK_SHOW(events(writer));
  SNOWFLK_SHOW(drain(reader, 100));
  SNOWFLK_SHOW(put_bytes(writer, 4096));
  SNOWFLK_SHOW(drain(reader, 3996));
  SNOWFLK_SHOW(events(writer));
  SNOWFLK_SHOW(put_bytes(writer, 4000));
  SNOWFLK_SHOW(put_bytes(writer, 97));
  SNOWFLK_SHOW(put_bytes(writer, 96));
  SNOWFLK_SHOW(fcntl(writer, F_SETPIPE_SZ, 4096));
}

void pipe_blocking() {
  const auto [reader, writer] = make_pipe();
  SNOWFLK_INTERRUPT(0, take(reader));
  SNOWFLK_RESTART(take(reader), put(writer, "abc"));
  SNOWFLK_WAKE(put_bytes(writer, 300'000), drain(reader, 300'000));
  SNOWFLK_SHOW(fcntl(writer, F_SETPIPE_SZ, 4096));
  SNOWFLK_INTERRUPT(SA_RESTART, put_bytes(writer, 5000));
  SNOWFLK_INTERRUPT(0, put(writer, "x"));
  SNOWFLK_RESTART(put(writer, "x"), drain(reader, 4096));
  SNOWFLK_SHOW(take(reader));
  SNOWFLK_WAKE(take(reader), close(writer));
}

void pipe_broken() {
  const auto [reader, writer] = make_pipe();
  SNOWFLK_SHOW(close(reader));
  SNOWFLK_SHOW(events(writer));
  SNOWFLK_SHOW(put(writer, ""));
  in_child([&] { put(writer, "x"); });
  catch_signal(SIGPIPE);
  SNOWFLK_SHOW(put(writer, "x"));
  SNOWFLK_SHOW(caught());
  std::signal(SIGPIPE, SIG_IGN);
  SNOWFLK_SHOW(put(writer, "x"));
}

void pipe_with_name() {
  SNOWFLK_SHOW(mkfifo("p", 0666));
  SNOWFLK_SHOW(summary("p"));
  SNOWFLK_SHOW(open("p", O_WRONLY | O_NONBLOCK));
  SNOWFLK_INTERRUPT(0, open("p", O_RDONLY));
  const int reader = open("p", O_RDONLY | O_NONBLOCK);
  SNOWFLK_SHOW(events(reader));
  SNOWFLK_SHOW(take(reader));
  const int writer = open("p", O_WRONLY);
  SNOWFLK_SHOW(take(reader));
  SNOWFLK_SHOW(put(writer, "abc"));
  SNOWFLK_SHOW(close(writer));
  SNOWFLK_SHOW(events(reader));
  const int late_reader = open("p", O_RDONLY | O_NONBLOCK);
  SNOWFLK_SHOW(take(late_reader));
  SNOWFLK_SHOW(events(late_reader));
  SNOWFLK_SHOW(close(reader));
  SNOWFLK_SHOW(close(late_reader));
  const pid_t child = start_child([] { put(open("p", O_WRONLY), "hello"); });
  SNOWFLK_SHOW(take(open("p", O_RDONLY)));
  SNOWFLK_SHOW(reap(child));
  SNOWFLK_SHOW(mkfifo("q", 0666));
  SNOWFLK_RESTART(open("q", O_WRONLY) > 0, open("q", O_RDWR));
}

}  // namespace

Cases pipe_cases() {
  return {SNOWFLK_CASE(pipe_basics), SNOWFLK_CASE(pipe_atomic_write), SNOWFLK_CASE(pipe_blocking),
          SNOWFLK_CASE(pipe_broken), SNOWFLK_CASE(pipe_with_name)};
}

}  // namespace probe
