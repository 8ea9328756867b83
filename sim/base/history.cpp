#include "sim/base/history.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

#include "sim/base/text/command_text.hpp"
#include "sim/base/text/printable.hpp"

namespace snowflk::sim {
namespace {

constexpr std::size_t kChunkBytes = 16 << 10;
constexpr unsigned kChunkShift = 36;  // An offset's higher bits hold the chunk index.

u32 load_size(const char* at) {
  u32 size = 0;
  std::memcpy(&size, at, sizeof size);
  return size;
}

void append(std::vector<char>& arena, std::string_view text) {
  arena.insert(arena.end(), text.begin(), text.end());
}

}  // namespace

u64 History::reserve_bytes(std::size_t bytes) {
  SNOWFLK_ASSERT(u64{bytes} >> kChunkShift == 0);
  if (last_history_chunk_.size() + bytes > kChunkBytes) {
    if (last_history_chunk_.size() < kChunkBytes / 2) last_history_chunk_.shrink_to_fit();
    full_chunks_.push_back(
        std::make_shared<const std::vector<char>>(std::exchange(last_history_chunk_, {})));
    last_history_chunk_.reserve(std::max(bytes, kChunkBytes));
  }
  return u64{full_chunks_.size()} << kChunkShift | last_history_chunk_.size();
}

const char* History::bytes_at(u64 offset) const {
  const u64 chunk = offset >> kChunkShift;
  return (chunk < full_chunks_.size() ? *full_chunks_[chunk] : last_history_chunk_).data() +
         (offset - (chunk << kChunkShift));
}

OperationId History::invoke(u64 process, Instant at, std::span<const std::string_view> words) {
  SNOWFLK_ASSERT(!words.empty());
  SNOWFLK_ASSERT(operations_.size() < UINT32_MAX);
  Operation operation;
  operation.process = process;
  operation.invoked_at = at;
  operation.invoked_event = events_++;
  std::size_t total_bytes = 0;
  for (const std::string_view word : words) total_bytes += sizeof(u32) + word.size();
  operation.words_offset = reserve_bytes(total_bytes);
  operation.word_count = static_cast<u32>(words.size());
  for (const std::string_view word : words) {
    SNOWFLK_ASSERT(word.size() <= UINT32_MAX);
    const u32 size = static_cast<u32>(word.size());
    char bytes[sizeof size];
    std::memcpy(bytes, &size, sizeof size);
    append(last_history_chunk_, {bytes, sizeof size});
    append(last_history_chunk_, word);
  }
  operations_.push_back(operation);
  return OperationId{static_cast<u32>(operations_.size() - 1)};
}

void History::complete(OperationId id, Instant at, Outcome outcome, std::string_view reply) {
  SNOWFLK_ASSERT(id.value < operations_.size());
  SNOWFLK_ASSERT(reply.size() <= UINT32_MAX);
  Operation& operation = operations_[id.value];
  SNOWFLK_ASSERT(operation.outcome == Outcome::pending);
  SNOWFLK_ASSERT(outcome != Outcome::pending);
  operation.outcome = outcome;
  operation.returned_at = at;
  const u64 event = events_++;
  if (outcome != Outcome::unknown) operation.returned_event = event;
  operation.reply_offset = reserve_bytes(reply.size());
  operation.reply_size = static_cast<u32>(reply.size());
  append(last_history_chunk_, reply);
}

void History::rewrite(OperationId id, u32 words, const Operation& end) {
  const Operation result_copy = end;  // Copied because `end` may alias the operation.
  Operation& operation = operations_[id.value];
  SNOWFLK_ASSERT(words < operation.word_count);
  for (; words > 0; --words) {
    operation.words_offset += sizeof(u32) + load_size(bytes_at(operation.words_offset));
    operation.word_count -= 1;
    operation.payload_hash = 0;
  }
  operation.outcome = result_copy.outcome;
  operation.returned_at = result_copy.returned_at;
  operation.returned_event = result_copy.returned_event;
  operation.reply_offset = result_copy.reply_offset;
  operation.reply_size = result_copy.reply_size;
}

std::string_view History::word(const Operation& operation, u32 at) const {
  SNOWFLK_ASSERT(at < operation.word_count);
  const char* cursor = bytes_at(operation.words_offset);
  for (u32 skipped = 0; skipped < at; ++skipped) cursor += sizeof(u32) + load_size(cursor);
  return {cursor + sizeof(u32), load_size(cursor)};
}

void History::words(const Operation& operation, std::vector<std::string_view>& out) const {
  out.clear();
  const char* cursor = bytes_at(operation.words_offset);
  for (u32 at = 0; at < operation.word_count; ++at) {
    const u32 size = load_size(cursor);
    out.emplace_back(cursor + sizeof(u32), size);
    cursor += sizeof(u32) + size;
  }
}

std::string_view History::reply(const Operation& operation) const {
  return {bytes_at(operation.reply_offset), operation.reply_size};
}

std::string format_operation_command(const History& history, const Operation& operation) {
  constexpr std::size_t kJsonBytesMax = 120;
  std::string text;
  for (u32 at = 0; at < operation.word_count; ++at) {
    if (!text.empty()) text += ' ';
    const std::string_view word = history.word(operation, at);
    const bool is_json = word.starts_with("[[") || word.starts_with("{\"");
    is_json ? void(text += printable(word, kJsonBytesMax)) : append_value(text, word);
  }
  return text;
}

}  // namespace snowflk::sim
