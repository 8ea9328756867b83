// Serialization of libraft's messages and entries.
#pragma once

extern "C" {
#include <raft.h>
}

#include <array>
#include <cstdint>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "snowflk/codec.hpp"

namespace libraft {

/// These are in the order of libraft's type codes, which begin at 1.
inline constexpr std::array<std::string_view, 4> kMessages{"append_entries", "append_entries_reply",
                                                           "request_vote", "request_vote_reply"};

/// An entry that owns its bytes.
struct Record {
  raft_term term = 0;
  std::uint16_t type = 0;
  std::string bytes{};
};

/// The other messages have no pointers, so libraft's own structs serve for them.
struct AppendEntries {
  raft_term term = 0;
  raft_index prev_index = 0;
  raft_term prev_term = 0;
  raft_index commit_index = 0;
  std::vector<Record> records{};
};

template <class T>
T decoded(std::string_view bytes) {
  T value{};
  if (!snowflk::decode(bytes, value)) throw std::runtime_error("The adapter got damaged bytes.");
  return value;
}

inline std::string bytes_of(const raft_buffer& buffer) {
  return {static_cast<const char*>(buffer.base), buffer.len};
}

inline Record record_of(const raft_entry& entry) {
  return {.term = entry.term, .type = entry.type, .bytes = bytes_of(entry.buf)};
}

/// libraft frees the result. It expects one block of memory for the bytes of all entries.
inline raft_entry* entries_of(std::span<const Record> records) {
  if (records.empty()) return nullptr;
  std::size_t size = 0;
  for (const Record& record : records) size += record.bytes.size();
  void* batch = raft_malloc(size);
  auto* entries = static_cast<raft_entry*>(raft_calloc(records.size(), sizeof(raft_entry)));
  char* at = static_cast<char*>(batch);
  for (std::size_t i = 0; i < records.size(); ++i) {
    const auto& [term, type, bytes] = records[i];
    entries[i] = {.term = term, .type = type, .buf = {at, bytes.size()}, .batch = batch};
    at += bytes.copy(at, bytes.size());
  }
  return entries;
}

inline std::string_view name_of(const raft_message& message) {
  return kMessages.at(message.type - 1U);
}

inline std::string bytes_of(const raft_message& message) {
  const std::string_view name = name_of(message);
  if (name == "request_vote") return snowflk::encode(message.request_vote);
  if (name == "request_vote_reply") return snowflk::encode(message.request_vote_result);
  if (name == "append_entries_reply") return snowflk::encode(message.append_entries_result);
  const raft_append_entries& sent = message.append_entries;
  AppendEntries append{.term = sent.term,
                       .prev_index = sent.prev_log_index,
                       .prev_term = sent.prev_log_term,
                       .commit_index = sent.leader_commit};
  for (const raft_entry& entry : std::span{sent.entries, sent.n_entries}) {
    append.records.push_back(record_of(entry));
  }
  return snowflk::encode(append);
}

/// The result has no sender yet. It must reach libraft, which frees its entries.
inline raft_message message_of(std::string_view name, std::string_view bytes) {
  raft_message message{};
  if (name == "request_vote") {
    message.type = RAFT_IO_REQUEST_VOTE;
    message.request_vote = decoded<raft_request_vote>(bytes);
  } else if (name == "request_vote_reply") {
    message.type = RAFT_IO_REQUEST_VOTE_RESULT;
    message.request_vote_result = decoded<raft_request_vote_result>(bytes);
  } else if (name == "append_entries_reply") {
    message.type = RAFT_IO_APPEND_ENTRIES_RESULT;
    message.append_entries_result = decoded<raft_append_entries_result>(bytes);
  } else {
    const auto append = decoded<AppendEntries>(bytes);
    message.type = RAFT_IO_APPEND_ENTRIES;
    message.append_entries = {.term = append.term,
                              .prev_log_index = append.prev_index,
                              .prev_log_term = append.prev_term,
                              .leader_commit = append.commit_index,
                              .entries = entries_of(append.records),
                              .n_entries = static_cast<unsigned>(append.records.size())};
  }
  return message;
}

inline std::string describe(std::string_view name, std::string_view bytes) {
  using std::to_string;
  if (name == "request_vote") {
    const auto request = decoded<raft_request_vote>(bytes);
    return "term " + to_string(request.term) + ", last entry " + to_string(request.last_log_index) +
           " of term " + to_string(request.last_log_term);
  }
  if (name == "request_vote_reply") {
    const auto reply = decoded<raft_request_vote_result>(bytes);
    return "term " + to_string(reply.term) + (reply.vote_granted ? ", granted" : ", refused");
  }
  if (name == "append_entries_reply") {
    const auto reply = decoded<raft_append_entries_result>(bytes);
    return "term " + to_string(reply.term) + (reply.rejected == 0 ? ", accepted" : ", refused") +
           ", last entry " + to_string(reply.last_log_index);
  }
  const auto append = decoded<AppendEntries>(bytes);
  return "term " + to_string(append.term) + ", " + to_string(append.records.size()) +
         " after entry " + to_string(append.prev_index) + " of term " +
         to_string(append.prev_term) + ", commit " + to_string(append.commit_index);
}

}  // namespace libraft
