// The sans-IO Raft library, for programs with their own transport and storage. Link with
// snowflk::raft, which has no dependencies.
//
//   snowflk::raft::Output out;
//   raft.on(now, from, message, {entries}, out);  // or on_deadline(), or propose()
//   // Store what has changed, send out.messages, apply what is committed.
//
// snowflk::raft::Raft does no I/O, reads no clock and starts no thread. It is not thread-safe. The
// caller must hold back each message marked Gate::durable until everything stored before it is
// durable. See docs/build-on/BARE_RAFT.md, and examples/bare_raft.cpp for a complete program.
#pragma once

#include "snowflk/compiler.hpp"

#include "core/raft/raft.hpp"
