#include "sim/search/exhaustive/saved.hpp"

#include <array>
#include <bit>

#include "core/base/hash.hpp"

namespace snowflk::sim::exhaustive {
namespace {

constexpr u64 kSavedSearchMagic = 0x65726f6c70786573ULL;  // "sexplore"
constexpr u64 kVersion = 1;
constexpr std::size_t kEncodedBoundsWords = 14;
constexpr std::size_t kWordsPerFlush = 4096;

u64 little_endian(u64 word) {
  return std::endian::native == std::endian::big ? __builtin_bswap64(word) : word;
}

class Writer {
 public:
  explicit Writer(const Sink& sink) : sink_(sink) { words_.reserve(kWordsPerFlush); }

  void word(u64 word) {
    digest_.add(word);
    words_.push_back(little_endian(word));
    if (words_.size() == kWordsPerFlush) flush();
  }
  void bytes(std::span<const u8> bytes) {
    word(bytes.size());
    digest_.add(std::as_bytes(bytes));
    flush();
    ok_ = ok_ && sink_(std::as_bytes(bytes));
  }
  bool end() {
    const Digest digest = digest_.finished();
    word(digest.high);
    word(digest.low);
    flush();
    return ok_;
  }

 private:
  void flush() {
    ok_ = ok_ && sink_(std::as_bytes(std::span{words_}));
    words_.clear();
  }

  const Sink& sink_;
  std::vector<u64> words_;
  Digest digest_;
  bool ok_ = true;
};

class SavedSearchReader {
 public:
  explicit SavedSearchReader(const Source& source) : source_(source) {}

  u64 word() {
    u64 word = 0;
    ok_ = ok_ && source_(std::as_writable_bytes(std::span{&word, 1}));
    if (!ok_) return 0;
    word = little_endian(word);
    digest_.add(word);
    return word;
  }
  /// Reads a length-prefixed byte string. Fails if it is longer than `size_max`.
  std::vector<u8> bytes(std::size_t size_max) {
    const u64 size = word();
    ok_ = ok_ && size <= size_max;
    std::vector<u8> bytes(ok_ ? size : 0);
    ok_ = ok_ && source_(std::as_writable_bytes(std::span{bytes}));
    digest_.add(std::as_bytes(std::span{bytes}));
    return bytes;
  }
  bool end() {
    const Digest digest = digest_.finished();
    const u64 high = word();
    const u64 low = word();
    return ok_ && digest == Digest{high, low};
  }
  [[nodiscard]] bool ok() const { return ok_; }

 private:
  const Source& source_;
  Digest digest_;
  bool ok_ = true;
};

std::array<u64, kEncodedBoundsWords> encode_bounds(const Bounds& b) {
  return {b.nodes,
          b.terms,
          b.entries,
          b.crashes,
          b.drops,
          b.duplicates,
          b.overtakes,
          b.heartbeats,
          b.entries_per_message,
          b.delivers_stale_messages ? 1U : 0U,
          b.symmetry ? 1U : 0U,
          b.changes,
          b.joining_nodes,
          b.joint_changes ? 1U : 0U};
}

Bounds decode_bounds(const std::array<u64, kEncodedBoundsWords>& w) {
  const auto at = [&](std::size_t i) { return static_cast<u32>(w[i]); };
  return Bounds{.nodes = static_cast<u8>(w[0]),
                .terms = at(1),
                .entries = at(2),
                .crashes = at(3),
                .drops = at(4),
                .duplicates = at(5),
                .overtakes = at(6),
                .heartbeats = at(7),
                .entries_per_message = at(8),
                .delivers_stale_messages = w[9] != 0,
                .symmetry = w[10] != 0,
                .changes = at(11),
                .joining_nodes = static_cast<u8>(w[12]),
                .joint_changes = w[13] != 0};
}

void write(const Frontier& frontier, Writer& out) {
  out.word(frontier.chunks().size());
  for (const Chunk& chunk : frontier.chunks()) out.bytes(chunk.bytes());
}

bool read(SavedSearchReader& in, Frontier& frontier) {
  for (u64 remaining = in.word(); remaining > 0 && in.ok(); --remaining) {
    Chunk chunk;
    if (!Chunk::read(in.bytes(Chunk::kBytesMax), chunk)) return false;
    frontier.push(std::move(chunk));
  }
  return in.ok();
}

}  // namespace

bool save(const Progress& progress, std::string_view build, const Sink& sink) {
  Writer out{sink};
  out.word(kSavedSearchMagic);
  out.word(kVersion);
  out.word(hash64(as_bytes(build), kVersion));
  for (const u64 word : encode_bounds(progress.bounds)) out.word(word);
  out.word(progress.depth);
  out.word(progress.transitions);
  out.word(progress.link_overflow);
  out.word(progress.next_state_number);
  out.word(progress.states());
  for (const u64 origin : progress.origins) out.word(origin);
  progress.visited_states.for_each([&](const Fingerprint& fingerprint) {
    out.word(fingerprint.high);
    out.word(fingerprint.low);
  });
  write(progress.current_layer, out);
  write(progress.next, out);
  return out.end();
}

std::expected<Progress, std::string> load(std::string_view build, const Source& source) {
  const auto make_error = [](const char* message) { return std::unexpected(std::string(message)); };
  SavedSearchReader in{source};
  if (in.word() != kSavedSearchMagic) return make_error("the file is not a saved search");
  if (in.word() != kVersion) {
    return make_error("the saved search has an unsupported format version");
  }
  if (in.word() != hash64(as_bytes(build), kVersion)) {
    return make_error("the search was saved by another build, whose reachable states may differ");
  }
  Progress progress;
  std::array<u64, kEncodedBoundsWords> words{};
  for (u64& word : words) word = in.word();
  progress.bounds = decode_bounds(words);
  progress.depth = in.word();
  progress.transitions = in.word();
  progress.link_overflow = in.word();
  progress.next_state_number = in.word();
  const u64 states = in.word();
  for (u64 remaining = states; remaining > 0 && in.ok(); --remaining) {
    progress.origins.push_back(in.word());
  }
  for (u64 remaining = states; remaining > 0 && in.ok(); --remaining) {
    const u64 high = in.word();
    progress.visited_states.insert({.high = high, .low = in.word()});
  }
  const bool is_complete = read(in, progress.current_layer) && read(in, progress.next) && in.end();
  if (!is_complete || validate_bounds(progress.bounds)) {
    return make_error("the saved search is truncated or corrupt");
  }
  return progress;
}

}  // namespace snowflk::sim::exhaustive
