// Raft alone, for a program with a transport and a store of its own. It links snowflk::raft, which
// needs no other library.
//
//   snowflk::raft::Output out;
//   raft.on(now, from, message, {entries}, out);  // or on_deadline(), or propose()
//   // Store what has changed, send out.messages, apply what is committed.
//
// snowflk::raft::Raft does no I/O, reads no clock and starts no thread. The caller keeps one rule:
// a message with Gate::durable leaves only when everything that was stored before it is durable.
// docs/build-on/BARE_RAFT.md explains the loop, and examples/bare_raft.cpp is a whole program.
#pragma once

#include "snowflk/compiler.hpp"

#include "core/raft/raft.hpp"
