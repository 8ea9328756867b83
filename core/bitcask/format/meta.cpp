// Encodes and decodes metadata slots, and selects the current one.
#include "core/bitcask/format/meta.hpp"

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/bitcask/format/envelope.hpp"

namespace snowflk::bitcask {
namespace {

constexpr u32 kMetaMagic = 0x54454d46;  // "FMET"
// The used part of a slot; meta.hpp shows its layout.
constexpr u64 kMetaEncodedBytes = 72;
constexpr u32 kHasIdsFlag = 1;
static_assert(kEnvelopeBytes + 5 * 8 + 4 * 4 == kMetaEncodedBytes);
static_assert(kMetaEncodedBytes <= kDiskSectorBytes,
              "the metadata must fit in one sector to be written atomically");

bool any_slot_has_error(const MetaSlots& slots, HeaderError fault) {
  for (const auto& file : slots.slots) {
    for (const auto& slot : file) {
      if (!slot && slot.error() == fault) return true;
    }
  }
  return false;
}

std::optional<Meta> newest(const MetaSlots& slots) {
  std::optional<Meta> latest;
  for (const auto& file : slots.slots) {
    for (const auto& slot : file) {
      if (slot && (!latest || slot->generation > latest->generation)) latest = *slot;
    }
  }
  return latest;
}

bool has_conflicting_copies(const MetaSlots& slots, const Meta& latest) {
  return std::ranges::any_of(slots.slots, [&](const auto& file) {
    const auto& slot = file[latest.generation % 2];
    return slot && slot->generation == latest.generation && *slot != latest;
  });
}

// Whether `file` proves that no later generation became durable. Generation g + 1 overwrites g - 1
// in both files, so finding g - 1 is proof. So is a blank slot next to generation 1. A file that is
// missing, was recreated or is more than one generation behind proves nothing.
bool proves_generation_is_newest(const MetaSlots& slots, u64 file, u64 generation) {
  const auto& next_slot = slots.slots[file][(generation + 1) % 2];
  if (next_slot) return next_slot->generation + 1 == generation;
  const bool has_first_generation = generation == 1 && slots.slots[file][1].has_value();
  return has_first_generation && next_slot.error() == HeaderError::blank;
}

}  // namespace

void encode_meta(const Meta& meta, MutableBytes slot) {
  SNOWFLK_ASSERT(slot.size() == kMetaSlotBytes);
  SNOWFLK_ASSERT(meta.generation > 0);
  std::ranges::fill(slot, std::byte{0});
  std::byte* cursor = slot.data();
  store_le<u64>(cursor + 16, meta.generation);
  store_le<u64>(cursor + 24, meta.identity.cluster.value);
  store_le<u64>(cursor + 32, meta.term.value);
  store_le<u64>(cursor + 40, meta.incarnation.value);
  store_le<u64>(cursor + 48, meta.manifest);
  store_le<u32>(cursor + 56, meta.identity.node.value);
  store_le<u32>(cursor + 60, meta.vote.value);
  store_le<u32>(cursor + 64, meta.manifest_crc);
  store_le<u32>(cursor + 68, meta.has_ids ? kHasIdsFlag : 0U);
  seal_envelope(kMetaMagic, slot.first(kMetaEncodedBytes), meta.format);
}

std::expected<Meta, HeaderError> decode_meta(Bytes slot, u64 parity, u16 newest) {
  const auto envelope = open_envelope(kMetaMagic, slot, newest);
  if (!envelope) return std::unexpected(envelope.error());
  if (envelope->size() != kMetaEncodedBytes) return std::unexpected(HeaderError::damaged);
  const std::byte* cursor = envelope->data();
  const Meta meta{
      .generation = load_le<u64>(cursor + 16),
      .identity = {.cluster = {load_le<u64>(cursor + 24)}, .node = {load_le<u32>(cursor + 56)}},
      .term = {load_le<u64>(cursor + 32)},
      .vote = {load_le<u32>(cursor + 60)},
      .incarnation = {load_le<u64>(cursor + 40)},
      .manifest = load_le<u64>(cursor + 48),
      .manifest_crc = load_le<u32>(cursor + 64),
      .has_ids = (load_le<u32>(cursor + 68) & kHasIdsFlag) != 0,
      .format = envelope_version(*envelope)};
  const bool counters_valid =
      counters_in_range({meta.generation, meta.term.value, meta.incarnation.value, meta.manifest});
  if (!counters_valid || meta.generation == 0 || meta.generation % 2 != parity) {
    return std::unexpected(HeaderError::damaged);
  }
  return meta;
}

void read_meta_file(Bytes bytes, u64 file, MetaSlots& out, u16 newest) {
  SNOWFLK_ASSERT(file < kMetaFiles);
  for (u64 parity = 0; parity < 2; ++parity) {
    const u64 offset = std::min<u64>(parity * kMetaSlotBytes, bytes.size());
    const u64 length = std::min<u64>(kMetaSlotBytes, bytes.size() - offset);
    out.slots[file][parity] = decode_meta(bytes.subspan(offset, length), parity, newest);
  }
}

MetaChoice choose_meta(const MetaSlots& slots) {
  if (any_slot_has_error(slots, HeaderError::newer)) {
    return {.kind = MetaChoice::Kind::newer, .meta = {}};
  }
  const auto latest = newest(slots);
  if (!latest) {
    const bool damaged = any_slot_has_error(slots, HeaderError::damaged);
    return {.kind = damaged ? MetaChoice::Kind::damaged : MetaChoice::Kind::blank, .meta = {}};
  }
  if (has_conflicting_copies(slots, *latest)) {
    return {.kind = MetaChoice::Kind::conflict, .meta = *latest};
  }
  const bool proven = proves_generation_is_newest(slots, 0, latest->generation) ||
                      proves_generation_is_newest(slots, 1, latest->generation);
  return {.kind = MetaChoice::Kind::found, .meta = *latest, .proven = proven};
}

bool is_usable_without_mirror(const MetaSlots& slots, u64 file, u64 newest) {
  return std::ranges::any_of(slots.slots[file], [&](const auto& slot) {
    return slot && slot->generation + 1 >= newest &&
           proves_generation_is_newest(slots, file, slot->generation);
  });
}

}  // namespace snowflk::bitcask
