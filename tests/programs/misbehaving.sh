#!/usr/bin/env bash
# Each way an external program can misbehave produces a specific error and leaks no process.
# shellcheck source=tests/programs/common.sh
. "$(dirname "$0")/common.sh"

greets() { exits 1 snowflk sim run calm.json --node "$1" "${@:3}"; says "$2"; }
greets ./absent 'was not found'
greets ./calm.json 'cannot be executed'
greets 'echo sorry >&2; exit 3' 'exited with code 3'
says sorry
greets 'sleep 60' 'writes no complete line for 100ms' --node-timeout 100ms
greets 'echo hello' hello
greets "echo '{\"protocol\": 2}'" 'must be 1'
greets "echo '{\"protocol\": 1, \"kind\": \"queue\"}'" 'must be "raft"'
greets "echo '{\"protocol\": 1, \"messages\": [\"a b\"]}'" 'letters, digits or underscores'

ends() {  # ends CODE PYTHON MESSAGE [OPTION...]
  # shellcheck disable=SC2016  # The shell of --node expands it.
  ODD="print('last words'); $2" exits "$1" snowflk sim run calm.json --failures none \
    --page run.html --node 'python3 odd_node.py "$ODD"' "${@:4}"
  says "$3"
  says 'is elected'
  says 'its last lines on standard error:'
  grep -q '<html' run.html
}
ends 7 'os._exit(5)' 'exited with code 5, in its answer to a proposal'
says 'prints: last words'
ends 7 'os.kill(os.getpid(), 9)' 'was killed by SIGKILL'
ends 7 'assert 1 == 2, "never"' "AssertionError('never')"
ends 7 'time.sleep(60)' 'writes no complete line for 3s' --node-timeout 3s
ends 3 'raw("debug \x1b[2J")' 'debug \x1b[2J'
ends 3 'raw("{}\n{}")' 'as a second line'
ends 3 'raw("{\"step\": 1}")' 'does not echo the "step" of its input'
ends 3 'raw("{STEP}")' 'without "role"'
ends 3 'raw("{STEP, \"rolle\": 1}")' 'writes "rolle" as a key'
ends 3 'raw("{\"do\":" + "[" * 100000 + "]" * 100000 + "}")' 'more than 64 levels'
ends 3 'raw("{STEP, \"log\": [9, []]}")' 'from 0 to 1'
ends 3 'raw("x" * (17 << 20))' 'more than 16 MiB to standard output'
ends 3 'print("x" * (17 << 20))' 'more than 16 MiB to standard error'
ends 3 'self.wake_in(0.5)' 'must be an integer'
ends 3 'self.call("send", 1)' '["send", TO, NAME, BODY]'
ends 3 'self.call("sleep")' 'writes "sleep" as the name of a call'
ends 3 'self.send(self.peers[0], "hello", 1)' 'not in its greeting'
ends 3 'self.log.append((self.term, "mine"))' 'writes "mine" as a command'

# Python randomizes string hashes per process.
for number in 'time.time_ns()' 'random.getrandbits(30)' 'hash(self.role)'; do
  PYTHONHASHSEED=random exits 6 snowflk sim run calm.json --seeds 1 --twice 100% \
    --node "python3 odd_node.py 'self.wake_in($number % 49999)'"
  says 'different outputs for the same input. The usual causes are a real clock'
  says 'input: proposal'
  [ "$(grep -cE '^  (first|second): .* timer at' out)" = 2 ] || fail "it lacks an answer"
  never_says bisect
done

MISTAKE=truncate exits 6 snowflk sim hunt --runs 20 \
  --node "python3 odd_node.py 'self.wake_in(time.time_ns() % 49999)'"

# The lock is free only when the program and its own child are both gone.
for signal in INT KILL; do
  rm -f waits
  snowflk sim swarm --seeds 1..9 --jobs 2 --node-timeout 1m --node \
    "flock -s lock python3 odd_node.py 'os.system(\"touch waits; sleep 100\")'" >out 2>&1 &
  timeout 30 sh -c 'until [ -e waits ]; do sleep 0.1; done'
  ! flock -n lock true || fail "no program runs"
  kill -$signal $!
  wait $! || true
  flock -w 10 lock true || fail "a child has outlived SIG$signal"
done
