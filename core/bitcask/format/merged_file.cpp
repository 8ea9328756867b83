#include "core/bitcask/format/merged_file.hpp"

#include "core/bitcask/format/envelope.hpp"

namespace snowflk::bitcask {
namespace {

constexpr u32 kMergedMagic = 0x47524d46;  // "FMRG"
// The used part of the header: the envelope, cluster id, file number, node id and 4 reserved bytes.
constexpr u64 kMergedFieldBytes = 40;
static_assert(kEnvelopeBytes + 2 * 8 + 2 * 4 == kMergedFieldBytes);

}  // namespace

void encode_merged_header(const MergedHeader& header, std::vector<std::byte>& out) {
  const std::size_t start_offset = out.size();
  out.resize(start_offset + kMergedHeaderBytes);
  std::byte* const cursor = out.data() + start_offset;
  store_le<u64>(cursor + 16, header.identity.cluster.value);
  store_le<u64>(cursor + 24, header.number);
  store_le<u32>(cursor + 32, header.identity.node.value);
  seal_envelope(kMergedMagic, MutableBytes{out}.subspan(start_offset, kMergedFieldBytes));
}

std::expected<MergedHeader, HeaderError> decode_merged_header(Bytes bytes) {
  const auto envelope = open_envelope(kMergedMagic, bytes);
  if (!envelope) return std::unexpected(envelope.error());
  if (envelope->size() != kMergedFieldBytes) return std::unexpected(HeaderError::damaged);
  const std::byte* const cursor = envelope->data();
  return MergedHeader{
      .identity = {.cluster = {load_le<u64>(cursor + 16)}, .node = {load_le<u32>(cursor + 32)}},
      .number = load_le<u64>(cursor + 24)};
}

}  // namespace snowflk::bitcask
