// Frames between peers: the raw input, and the input with a valid header and checksum.
#include "core/wire/frame.hpp"

#include "core/base/crc32c.hpp"
#include "core/kv/command.hpp"
#include "core/node/membership/directory_table.hpp"
#include "core/trace/codec.hpp"
#include "tests/fuzz/targets.hpp"

namespace snowflk::fuzz {
namespace {

constexpr ClusterId kCluster{7};

/// If `bytes` are a valid frame, encodes it again and checks that the result can be decoded.
void decode_one(Bytes bytes) {
  const auto frame = wire::decode(kCluster, bytes);
  if (!frame) {
    SNOWFLK_ASSERT(name_of(frame.error()) != "?");
    return;
  }
  std::vector<std::byte> again;
  if (const auto* said = std::get_if<wire::Directories>(&frame->body)) {
    const auto introduced = node::PeerHandshake::of(frame->from, *said);
    SNOWFLK_ASSERT(!introduced ||
                   introduced->table.known_directories.size() <= bitcask::kKnownDirectoriesMax);
  }
  const wire::Sender sender{.cluster = kCluster, .self = frame->from};
  if (const auto* append = std::get_if<wire::AppendEntriesView>(&frame->body)) {
    std::vector<wire::Entry> entries;
    append->for_each([&](const wire::Entry& entry) {
      SNOWFLK_ASSERT(entry.payload.size() == entry.info.size);
      static_cast<void>(kv::decode_command(entry.payload));
      entries.push_back(entry);
    });
    SNOWFLK_ASSERT(entries.size() == append->size());
    std::vector<raft::EntryInfo> infos;
    append->copy_infos(infos);
    SNOWFLK_ASSERT(infos.size() == entries.size());
    wire::encode(sender, append->message, entries, again);
  } else {
    std::visit(
        [&](const auto& body) {
          if constexpr (!std::is_same_v<std::decay_t<decltype(body)>, wire::AppendEntriesView>) {
            wire::encode(sender, body, again);
          }
        },
        frame->body);
  }
  // The bytes may differ in the minor version, which is always written as ours.
  const auto twice = wire::decode(kCluster, again);
  SNOWFLK_ASSERT(twice.has_value());
  SNOWFLK_ASSERT(twice->from == frame->from);
  SNOWFLK_ASSERT(twice->body.index() == frame->body.index());
  SNOWFLK_ASSERT(again.size() == bytes.size());
}

/// Corrects the checksum of `bytes`, and decodes them.
void decode_sealed(std::vector<std::byte>& bytes) {
  const Bytes whole{bytes};
  const u32 head = crc32c(whole.first(wire::kFrameCrcOffset));
  trace::store(bytes.data() + wire::kFrameCrcOffset,
               crc32c(whole.subspan(wire::kFrameHeaderBytes), head));
  const auto length = wire::frame_length(kCluster, whole);
  if (length) SNOWFLK_ASSERT(*length == bytes.size());
  decode_one(whole);
}

}  // namespace

void peer_frames(Bytes input) {
  static_cast<void>(wire::frame_kind(input));
  if (const auto length = wire::frame_length(kCluster, input); length && *length) {
    SNOWFLK_ASSERT(**length >= wire::kFrameHeaderBytes);
    SNOWFLK_ASSERT(**length <= wire::kFrameBytesMax);
  }
  decode_one(input);

  // Again with a header in which only the kind, the sender and the minor version may be wrong. Then
  // also with a known kind, so that every body is reached.
  if (input.size() < wire::kFrameHeaderBytes) return;
  std::vector<std::byte> bytes(input.begin(), input.end());
  trace::store(bytes.data(), wire::kFrameMagic);
  trace::store(bytes.data() + 4, wire::kFrameMajor);
  trace::store(bytes.data() + 8, kCluster);
  trace::store(bytes.data() + 24, static_cast<u32>(bytes.size() - wire::kFrameHeaderBytes));
  decode_sealed(bytes);
  const std::size_t chosen = std::to_integer<u8>(bytes[16]) % wire::kFrameKinds.size();
  trace::store(bytes.data() + 16, static_cast<u32>(wire::kFrameKinds[chosen]));
  decode_sealed(bytes);
}

}  // namespace snowflk::fuzz
