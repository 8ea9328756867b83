// Frames are decoded as they were encoded, and all other bytes are rejected.
#include "core/wire/frame.hpp"

#include <set>

#include "core/base/crc32c.hpp"
#include "core/base/prng.hpp"
#include "core/raft/configuration.hpp"
#include "core/trace/codec.hpp"
#include "core/trace/text.hpp"
#include "tests/catch.hpp"
#include "tests/support/property.hpp"

namespace snowflk::wire {
namespace {

constexpr ClusterId kCluster{77};
constexpr Sender kSender{.cluster = kCluster, .self = NodeId{3}};

template <class Body>
std::vector<std::byte> frame_of(const Body& body) {
  std::vector<std::byte> out;
  encode(kSender, body, out);
  return out;
}

std::vector<std::byte> bytes_of(std::string_view text) {
  const Bytes bytes = as_bytes(text);
  return {bytes.begin(), bytes.end()};
}

/// Entries of `term` with the payloads `texts`.
std::vector<Entry> entries_of(const std::vector<std::string>& texts, Term term) {
  std::vector<Entry> entries;
  for (const std::string& text : texts) {
    entries.push_back(Entry{.info = {.term = term,
                                     .size = static_cast<u32>(text.size()),
                                     .kind = raft::EntryKind::command},
                            .time_ms = 1000 + entries.size(),
                            .payload = as_bytes(text)});
  }
  return entries;
}

raft::AppendEntries message_of(u32 count) {
  return {.term = Term{5},
          .prev_log_index = LogIndex{10},
          .prev_log_term = Term{4},
          .leader_commit = LogIndex{9},
          .entry_count = count};
}

std::vector<std::byte> append_entries_frame(const std::vector<std::string>& texts) {
  const auto entries = entries_of(texts, Term{5});
  std::vector<std::byte> out;
  encode(kSender, message_of(static_cast<u32>(entries.size())), entries, out);
  return out;
}

/// The decoding error for `bytes`, or "none".
std::string fault(Bytes bytes, ClusterId cluster = kCluster) {
  const auto frame = decode(cluster, bytes);
  return frame ? "none" : std::string(name_of(frame.error()));
}

/// `frame` with the right length and checksum in its header.
std::vector<std::byte> resealed(std::vector<std::byte> frame) {
  trace::store(frame.data() + 24, static_cast<u32>(frame.size() - kFrameHeaderBytes));
  const Bytes bytes = frame;
  const u32 crc = crc32c(bytes.subspan(kFrameHeaderBytes), crc32c(bytes.first(kFrameCrcOffset)));
  trace::store(frame.data() + kFrameCrcOffset, crc);
  return frame;
}

template <class T>
const T& body_of(const std::expected<Frame, FrameFault>& frame) {
  REQUIRE(frame.has_value());
  REQUIRE(std::holds_alternative<T>(frame->body));
  return std::get<T>(frame->body);
}

/// Checks that `message` is decoded as it was encoded.
template <class T>
void check_round_trip(const T& message) {
  const auto bytes = frame_of(raft::Message{message});
  const auto frame = decode(kCluster, bytes);
  CHECK(trace::to_text(body_of<T>(frame)) == trace::to_text(message));
  CHECK(frame->from == kSender.self);
}

TEST_CASE("every Raft message is decoded as it was encoded") {
  check_round_trip(raft::RequestVote{Term{3}, LogIndex{7}, Term{2}});
  check_round_trip(raft::RequestVoteReply{Term{3}, true});
  check_round_trip(raft::PreVote{Term{3}, LogIndex{0}, Term{0}});
  check_round_trip(raft::PreVoteReply{Term{0}, false});
  check_round_trip(raft::AppendEntriesReply{Term{3}, false, LogIndex{4}, LogIndex{2}, Term{1}});
  check_round_trip(raft::ReadIndex{Term{3}, raft::ReadId{UINT64_MAX}});
  check_round_trip(raft::ReadIndexReply{Term{3}, raft::ReadId{1}, LogIndex{8}});
  check_round_trip(raft::ReadRound{Term{3}, 41});
  check_round_trip(raft::ReadRoundReply{Term{3}, 41});
  check_round_trip(raft::TimeoutNow{Term{3}});
  check_round_trip(raft::TransferVote{Term{3}, LogIndex{7}, Term{2}});
  check_round_trip(raft::LeaseRequest{Term{3}, Instant{7}, milliseconds(150)});
  check_round_trip(raft::LeaseGrant{Term{3}, Instant{7}, milliseconds(150)});
}

std::string hex(Bytes bytes) {
  std::string text;
  for (const std::byte byte : bytes) {
    text += "0123456789abcdef"[std::to_integer<unsigned>(byte >> 4)];
    text += "0123456789abcdef"[std::to_integer<unsigned>(byte & std::byte{15})];
  }
  return text;
}

/// Formats a frame's kind code and body bytes.
std::string kind_and_body(Bytes frame) {
  return std::to_string(trace::loaded<u32>(frame.data() + 16)) + " " +
         hex(frame.subspan(kFrameHeaderBytes));
}
std::string sent(const raft::Message& message) { return kind_and_body(frame_of(message)); }

/// The frames for membership changes, leadership transfers and leases, with their encodings.
std::vector<std::pair<std::string, std::string>> frames_of_whole_raft() {
  const Directories directories{.term = Term{3},
                                .as_of = LogIndex{7},
                                .as_of_term = Term{2},
                                .restored = LogIndex{4},
                                .own = 9,
                                .begun = true,
                                .asks = true,
                                .members = as_bytes("a")};
  return {
      {sent(raft::TimeoutNow{Term{3}}), "15 0300000000000000"},
      {kind_and_body(frame_of(ComparisonResult{LogIndex{7}, 9, as_bytes("12345678"), LogIndex{4}})),
       "27 070000000000000009000000000000000800000031323334353637380400000000000000"},
      {kind_and_body(frame_of(directories)),
       "30 0300000000000000070000000000000002000000000000000400000000000000"
       "0900000000000000010000010100000061"},
      {sent(raft::TransferVote{Term{3}, LogIndex{7}, Term{2}}),
       "33 030000000000000007000000000000000200000000000000"},
      {sent(raft::LeaseRequest{Term{3}, Instant{7}, Duration{9}}),
       "34 030000000000000007000000000000000900000000000000"},
      {sent(raft::LeaseGrant{Term{3}, Instant{7}, Duration{9}}),
       "35 030000000000000007000000000000000900000000000000"},
      {kind_and_body(frame_of(Report{true, as_bytes("abc")})), "36 0103000000616263"},
      {kind_and_body(frame_of(TypeVersion{2, 9, true})), "37 02000000090000000000000001"},
      {kind_and_body(frame_of(ClockReading{WallTime{9}, true})), "38 090000000000000001"},
      {kind_and_body(frame_of(ClockProbe{Term{2}, Instant{3}, WallTime{9}, true})),
       "39 02000000000000000300000000000000090000000000000001"},
      {kind_and_body(frame_of(ValueRequest{LogIndex{7}, as_bytes("k"), true})),
       "40 0700000000000000010000006b01"},
      {kind_and_body(frame_of(
           ValueReply{LogIndex{7}, as_bytes("k"), true, false, true, WallTime{9}, as_bytes("v")})),
       "41 0700000000000000010000006b01000109000000000000000100000076"},
      {kind_and_body(frame_of(OtherHistory{5, WallTime{9}})),
       "42 05000000000000000900000000000000"}};
}

// A change here is a new version of the protocol: see "Versions" in docs/build-on/FORMAT.md.
TEST_CASE("each kind of frame has the number and the encoding that other versions know") {
  std::set<std::string> kinds;
  const auto check = [&](const std::string& was, const std::string& expected) {
    CHECK(was == expected);
    kinds.insert(was.substr(0, was.find(' ')));
  };
  check(kind_and_body(frame_of(Hello{NodeId{2}, 0x1122334455667788})),
        "1 020000008877665544332211");
  check(kind_and_body(frame_of(Ping{.token = 9, .answer = true})), "2 090000000000000001");
  check(sent(raft::RequestVote{Term{3}, LogIndex{7}, Term{2}}),
        "3 030000000000000007000000000000000200000000000000");
  check(sent(raft::RequestVoteReply{Term{3}, true}), "4 030000000000000001");
  check(sent(raft::PreVote{Term{4}, LogIndex{7}, Term{2}}),
        "5 040000000000000007000000000000000200000000000000");
  check(sent(raft::PreVoteReply{Term{4}, false}), "6 040000000000000000");
  check(kind_and_body(append_entries_frame({"abc"})),
        "7 05000000000000000a000000000000000400000000000000090000000000000001000000"
        "05000000000000000300000002e803000000000000616263");
  check(sent(raft::AppendEntriesReply{Term{3}, false, LogIndex{4}, LogIndex{2}, Term{1}}),
        "8 030000000000000000040000000000000002000000000000000100000000000000");
  check(sent(raft::ReadIndex{Term{3}, raft::ReadId{8}}), "9 03000000000000000800000000000000");
  check(sent(raft::ReadIndexReply{Term{3}, raft::ReadId{8}, LogIndex{6}}),
        "10 030000000000000008000000000000000600000000000000");
  check(sent(raft::ReadRound{Term{3}, 41}), "11 03000000000000002900000000000000");
  check(sent(raft::ReadRoundReply{Term{3}, 41}), "12 03000000000000002900000000000000");
  check(kind_and_body(frame_of(Forward{.id = 4, .command = as_bytes("abc")})),
        "20 040000000000000003000000616263");
  check(kind_and_body(frame_of(ForwardReply{.id = 4, .reply = as_bytes("x")})),
        "21 04000000000000000100000078");
  check(kind_and_body(frame_of(ReplicatedTypeInfo{.type = as_bytes("abc")})), "23 03000000616263");
  check(kind_and_body(frame_of(InstallSnapshot{.term = Term{3},
                                               .last_included_index = LogIndex{7},
                                               .last_included_term = Term{2},
                                               .part = 1,
                                               .done = true,
                                               .data = as_bytes("abc")})),
        "13 0300000000000000070000000000000002000000000000000100000000000000010300000061"
        "6263");
  check(
      kind_and_body(frame_of(InstallSnapshotReply{
          .term = Term{3}, .last_included_index = LogIndex{7}, .next_part = 2, .installed = true})),
      "14 03000000000000000700000000000000020000000000000001");
  check(kind_and_body(frame_of(Repair{.index = {}, .key = as_bytes("abc")})),
        "16 000000000000000003000000616263");
  check(kind_and_body(frame_of(RepairReply{LogIndex{7}, true, Term{3}, 9, 2, as_bytes("abc")})),
        "17 070000000000000001030000000000000009000000000000000203000000616263");
  check(kind_and_body(frame_of(Rebuild{.token = 9, .last_term = Term{3}, .members = 5})),
        "18 090000000000000003000000000000000500000000000000");
  check(kind_and_body(frame_of(RebuildReply{9, Term{3}, LogIndex{7}})),
        "19 090000000000000003000000000000000700000000000000");
  check(kind_and_body(frame_of(DiskSpaceStatus{.full = true})), "24 01");
  check(kind_and_body(frame_of(CompareRequest{LogIndex{7}, 9})),
        "25 07000000000000000900000000000000");
  check(kind_and_body(frame_of(CompareReply{LogIndex{7}, 9, 5})),
        "26 070000000000000009000000000000000500000000000000");
  check(kind_and_body(frame_of(LastAcknowledged{Term{3}, LogIndex{7}, Term{2}})),
        "28 030000000000000007000000000000000200000000000000");
  check(kind_and_body(frame_of(FollowerBehind{LogIndex{7}, Term{3}, 9})),
        "31 070000000000000003000000000000000900000000000000");
  check(kind_and_body(frame_of(NoDiskSpace{.for_snapshot = true})), "32 01");
  const InstallSnapshot piece{Term{3}, LogIndex{7}, Term{2}, 1, false, as_bytes("a")};
  check(kind_and_body(frame_of(InstallState{.part = piece, .offset = 4, .hash = 9})),
        "29 03000000000000000700000000000000020000000000000001000000000000000001000000"
        "6104000000000000000900000000000000");
  for (const auto& [was, expected] : frames_of_whole_raft()) check(was, expected);
  CHECK(kinds.size() == kFrameKinds.size());
  CHECK(kRetiredHandshakeKind == 22);
  CHECK_FALSE(kinds.contains("22"));
}

TEST_CASE("a whole frame has the encoding that other versions know") {
  std::vector<std::byte> frame;
  encode({.cluster = kCluster, .self = NodeId{3}, .minor = 4}, Ping{.token = 9, .answer = true},
         frame);
  CHECK(hex(frame) ==
        "534e464b000004004d00000000000000020000000300000009000000124af0dc090000000000000001");
}

TEST_CASE("hello, ping and forwards are decoded as they were encoded") {
  const auto hello = frame_of(Hello{.to = NodeId{2}});
  CHECK(body_of<Hello>(decode(kCluster, hello)).to == NodeId{2});
  const auto ping = frame_of(Ping{.token = 9, .answer = true});
  CHECK(body_of<Ping>(decode(kCluster, ping)).token == 9);
  const std::string binary("a\0b\xff\r\n", 6);
  const auto forward = frame_of(Forward{.id = 4, .command = as_bytes(binary)});
  const auto forwarded = decode(kCluster, forward);
  CHECK(body_of<Forward>(forwarded).id == 4);
  CHECK(as_text(body_of<Forward>(forwarded).command) == binary);
  const auto reply = frame_of(ForwardReply{.id = 4, .reply = {}});
  CHECK(body_of<ForwardReply>(decode(kCluster, reply)).reply.empty());
}

TEST_CASE("entries are decoded with their terms, times and payloads, without a copy") {
  const std::vector<std::string> texts{"one", "", std::string(5000, 'x')};
  const auto bytes = append_entries_frame(texts);
  CHECK(bytes.size() == append_entries_frame_bytes(3, 5003));
  const auto frame = decode(kCluster, bytes);
  const auto& view = body_of<AppendEntriesView>(frame);
  CHECK(trace::to_text(view.message) == trace::to_text(message_of(3)));
  std::size_t i = 0;
  view.for_each([&](const Entry& entry) {
    CHECK(entry.info.term == Term{5});
    CHECK(entry.info.kind == raft::EntryKind::command);
    CHECK(entry.time_ms == 1000 + i);
    CHECK(as_text(entry.payload) == texts[i]);
    CHECK(entry.payload.data() >= bytes.data());  // Borrowed from the frame.
    i += 1;
  });
  CHECK(i == 3);
  std::vector<raft::EntryInfo> infos(7);
  view.copy_infos(infos);
  REQUIRE(infos.size() == 3);
  CHECK(infos[2].size == 5000);
}

TEST_CASE("a heartbeat is a message without entries") {
  const auto bytes = frame_of(raft::Message{message_of(0)});
  CHECK(body_of<AppendEntriesView>(decode(kCluster, bytes)).size() == 0);
}

TEST_CASE("different lists of members have different hashes") {
  const std::vector<std::vector<NodeId>> lists{
      {NodeId{1}},
      {NodeId{1}, NodeId{2}},
      {NodeId{1}, NodeId{3}},
      {NodeId{1}, NodeId{2}, NodeId{3}},
      {NodeId{1}, NodeId{2}, NodeId{4}},
      {NodeId{2}, NodeId{3}, NodeId{4}},
  };
  for (const auto& one : lists) {
    for (const auto& other : lists) {
      CHECK((members_hash(one) == members_hash(other)) == (one == other));
    }
  }
}

TEST_CASE("a truncated frame, or one with extra bytes, is refused") {
  for (const auto& frame : {append_entries_frame({"abc", "defgh"}), frame_of(Ping{.token = 1})}) {
    REQUIRE(fault(frame) == "none");
    for (std::size_t size = 0; size < frame.size(); ++size) {
      REQUIRE(fault(Bytes{frame}.first(size)) == "too_short");
    }
    auto longer = frame;
    longer.push_back(std::byte{0});
    CHECK(fault(longer) == "too_long");
  }
}

TEST_CASE("a frame with any one bit flipped is refused") {
  const auto forward = frame_of(Forward{.id = 1, .command = as_bytes("command")});
  for (const auto& frame : {append_entries_frame({"abc", "defgh"}), forward}) {
    for (std::size_t bit = 0; bit < frame.size() * 8; ++bit) {
      auto flipped = frame;
      flipped[bit / 8] ^= static_cast<std::byte>(1U << (bit % 8));
      REQUIRE(fault(flipped) != "none");
    }
  }
}

TEST_CASE("frames are accepted from one minor version ahead or behind, and from no other") {
  const auto frame = frame_of(Ping{.token = 1});
  const auto with_version = [&](u16 major, u16 minor) {
    auto changed = frame;
    trace::store(changed.data() + 4, major);
    trace::store(changed.data() + 6, minor);
    return fault(resealed(changed));
  };
  CHECK(with_version(kFrameMajor, kProtocolVersion) == "none");
  CHECK(with_version(kFrameMajor, kProtocolVersion + 1) == "none");
  CHECK(with_version(kFrameMajor, kProtocolVersion - 1) == "none");
  CHECK(with_version(kFrameMajor, kProtocolVersion + 2) == "version");
  CHECK(with_version(kFrameMajor, UINT16_MAX) == "version");
  CHECK(with_version(kFrameMajor + 1, kProtocolVersion) == "version");
}

TEST_CASE("a reader of an earlier protocol version refuses the entry that begins a later one") {
  std::vector<Entry> entries = entries_of({"", ""}, Term{5});
  entries[1].info.kind = raft::entry_kind_of(kProtocolVersion);
  std::vector<std::byte> frame;
  encode(kSender, message_of(2), entries, frame);
  const auto read = decode(kCluster, frame);
  CHECK(body_of<AppendEntriesView>(read).version() == kProtocolVersion);
  const auto earlier = decode(kCluster, frame, kProtocolVersion - 1);
  REQUIRE_FALSE(earlier);
  CHECK(earlier.error() == FrameFault::entry);
  CHECK_FALSE(must_close_stream(FrameFault::entry));
}

TEST_CASE("a configuration entry needs a valid payload") {
  std::vector<std::byte> payload;
  raft::Configuration{{NodeId{1}, NodeId{2}}}.encode(payload);
  const auto frame_with = [](Bytes configuration) {
    const std::vector<std::string> texts{"abc", std::string{as_text(configuration)}, "de"};
    std::vector<Entry> entries = entries_of(texts, Term{5});
    entries[1].info.kind = raft::EntryKind::configuration;
    std::vector<std::byte> frame;
    encode(kSender, message_of(3), entries, frame);
    return frame;
  };
  const auto frame = frame_with(payload);
  CHECK(body_of<AppendEntriesView>(decode(kCluster, frame)).has_configurations());
  const auto commands = append_entries_frame({"abc"});
  CHECK_FALSE(body_of<AppendEntriesView>(decode(kCluster, commands)).has_configurations());
  for (std::size_t size = 0; size < payload.size(); ++size) {
    CHECK(fault(frame_with(Bytes{payload}.first(size))) == "body");
  }
  auto beyond = frame;  // Its size reaches past the end of the frame.
  const std::size_t row = kFrameHeaderBytes + trace::kEncodedSize<raft::AppendEntries>;
  trace::store(beyond.data() + row + kEntryRowBytes + sizeof(u64), u32{4096});
  CHECK(fault(resealed(beyond)) == "body");
}

TEST_CASE("an invalid header is refused, and the fault is reported") {
  const auto frame = frame_of(Ping{.token = 1});
  const auto with = [&](std::size_t at, u32 number) {
    auto changed = frame;
    trace::store(changed.data() + at, number);
    return changed;
  };
  CHECK(fault(with(0, 0x44332211)) == "magic");
  CHECK(fault(frame, ClusterId{78}) == "cluster");
  CHECK(fault(resealed(with(16, 0))) == "kind");
  CHECK(fault(resealed(with(16, 200))) == "kind");
  CHECK(fault(resealed(with(16, 256 + 2))) == "kind");  // Only its low byte is a ping's.
  CHECK(fault(resealed(with(16, UINT32_MAX))) == "kind");
  CHECK(fault(resealed(with(20, 0))) == "sender");
  CHECK(fault(with(24, kFrameBytesMax)) == "too_long");
  CHECK(fault(with(28, 1)) == "checksum");
}

/// The decoding error for a frame with the body `fields` and a valid checksum.
template <class T>
std::string fault_of_body(const T& fields) {
  auto frame = frame_of(Ping{});
  frame.resize(kFrameHeaderBytes);
  trace::store(frame.data() + 16, u32{T::kFrameKind});
  trace::encode(fields, frame);
  return fault(resealed(frame));
}

TEST_CASE("a message with impossible values is refused") {
  const Term huge{kCountMax + 1};
  CHECK(fault_of_body(Hello{.to = NodeId{0}}) == "body");
  CHECK(fault_of_body(raft::RequestVote{huge, LogIndex{1}, Term{1}}) == "body");
  CHECK(fault_of_body(raft::RequestVote{Term{2}, LogIndex{1}, Term{0}}) == "body");
  CHECK(fault_of_body(raft::RequestVote{Term{2}, LogIndex{0}, Term{1}}) == "body");
  CHECK(fault_of_body(raft::RequestVote{Term{2}, LogIndex{1}, Term{2}}) == "body");
  CHECK(fault_of_body(raft::PreVote{Term{0}, LogIndex{0}, Term{0}}) == "body");
  CHECK(fault_of_body(raft::ReadIndex{Term{0}, {}}) == "body");
  CHECK(fault_of_body(raft::ReadIndexReply{Term{1}, {}, LogIndex{UINT64_MAX}}) == "body");
  CHECK(fault_of_body(raft::TimeoutNow{Term{0}}) == "body");
  CHECK(fault_of_body(raft::TransferVote{Term{2}, LogIndex{1}, Term{2}}) == "body");
  CHECK(fault_of_body(raft::LeaseRequest{Term{1}, {}, Duration{0}}) == "body");
  CHECK(fault_of_body(raft::LeaseGrant{Term{1}, {}, Duration{INT64_MAX}}) == "body");
  CHECK(fault_of_body(Directories{.own = 0, .members = as_bytes("a")}) == "body");
  auto message = message_of(0);
  CHECK(fault_of_body(message) == "none");
  message.prev_log_term = Term{6};  // Newer than the leader's term.
  CHECK(fault_of_body(message) == "body");
  message = message_of(1);  // The entry is missing.
  CHECK(fault_of_body(message) == "body");
  message = message_of(UINT32_MAX);
  CHECK(fault_of_body(message) == "body");
}

/// The decoding error for an otherwise valid AppendEntries whose entries have these terms.
std::string fault_of_terms(const std::vector<u64>& terms) {
  auto frame = append_entries_frame(std::vector<std::string>(terms.size()));
  std::size_t row = kFrameHeaderBytes + trace::kEncodedSize<raft::AppendEntries>;
  for (const u64 term : terms) {
    trace::store(frame.data() + row, term);
    row += kEntryRowBytes;
  }
  return fault(resealed(frame));
}

TEST_CASE("entries whose terms decrease, or exceed the leader's term, are refused") {
  CHECK(fault_of_terms({4, 4, 5}) == "none");
  CHECK(fault_of_terms({5, 4}) == "body");
  CHECK(fault_of_terms({3}) == "body");  // Before prev_log_term.
  CHECK(fault_of_terms({6}) == "body");
  CHECK(fault_of_terms({0}) == "body");
}

TEST_CASE("entries whose sizes or kinds do not fit their payloads are refused") {
  const auto frame = append_entries_frame({"abc", "de"});
  const std::size_t size_at =
      kFrameHeaderBytes + trace::kEncodedSize<raft::AppendEntries> + sizeof(u64);
  for (const u32 size : {0U, 2U, 4U, 6U, UINT32_MAX, UINT32_MAX - 1}) {
    auto changed = frame;
    trace::store(changed.data() + size_at, size);
    CHECK(fault(resealed(changed)) == "body");
  }
  auto kind = frame;
  kind[size_at + sizeof(u32)] = std::byte{0};  // none
  CHECK(fault(resealed(kind)) == "body");
  kind[size_at + sizeof(u32)] = std::byte{1};  // A no-op has no payload.
  CHECK(fault(resealed(kind)) == "body");
  kind[size_at + sizeof(u32)] = std::byte{9};
  CHECK(fault(resealed(kind)) == "body");
}

TEST_CASE("decoding a random body under a valid header and checksum never crashes") {
  Prng prng(3, 0, 0);
  u64 taken = 0;
  for (int i = 0; i < 50'000; ++i) {
    auto frame = frame_of(Ping{});
    frame.resize(kFrameHeaderBytes + prng.below(120));
    for (std::size_t at = kFrameHeaderBytes; at < frame.size(); ++at) {
      frame[at] = static_cast<std::byte>(prng.below(prng.chance({3, 4}) ? 3 : 256));
    }
    const FrameKind kind = kFrameKinds[prng.below(kFrameKinds.size())];
    trace::store(frame.data() + 16, static_cast<u32>(kind));
    if (fault(resealed(frame)) == "none") taken += 1;
  }
  CHECK(taken > 0);
}

TEST_CASE("random bytes are refused") {
  Prng prng(4, 0, 0);
  for (int i = 0; i < 20'000; ++i) {
    std::vector<std::byte> bytes(prng.below(200));
    for (auto& byte : bytes) byte = static_cast<std::byte>(prng.below(256));
    REQUIRE(fault(bytes) != "none");
  }
}

TEST_CASE("the length of the next frame in a stream is known as soon as its header is there") {
  std::vector<std::byte> stream;
  encode(kSender, Hello{.to = NodeId{2}}, stream);
  const std::size_t first = stream.size();
  encode(kSender, Forward{.id = 1, .command = as_bytes("abc")}, stream);
  for (std::size_t size = 0; size <= stream.size(); ++size) {
    const auto length = frame_length(kCluster, Bytes{stream}.first(size));
    REQUIRE(length.has_value());
    REQUIRE(length->has_value() == (size >= kFrameHeaderBytes));
    if (*length) REQUIRE(**length == first);
  }
  const auto second = frame_length(kCluster, Bytes{stream}.subspan(first));
  REQUIRE(second.has_value());
  CHECK(*second == static_cast<u32>(stream.size() - first));
}

TEST_CASE("an unknown kind of frame does not end the stream, but any other fault does") {
  CHECK_FALSE(must_close_stream(FrameFault::kind));
  for (const FrameFault fault :
       {FrameFault::too_short, FrameFault::too_long, FrameFault::magic, FrameFault::version,
        FrameFault::cluster, FrameFault::checksum, FrameFault::body, FrameFault::sender}) {
    CHECK(must_close_stream(fault));
  }
}

TEST_CASE("the kind of a frame can be read from its header alone") {
  auto frame = frame_of(Hello{.to = NodeId{1}});
  CHECK(frame_kind(frame) == kFrameKindOf<Hello>);
  CHECK(frame_kind(Bytes{frame}.first(kFrameHeaderBytes)) == kFrameKindOf<Hello>);
  CHECK(!frame_kind(Bytes{frame}.first(kFrameHeaderBytes - 1)));
  trace::store(frame.data() + 16, 256U + 1U);
  CHECK(!frame_kind(frame));
}

TEST_CASE("a foreign stream is recognised by its first bytes") {
  const auto reason = [](Bytes stream) {
    const auto length = frame_length(kCluster, stream);
    return length ? "none" : std::string(name_of(length.error()));
  };
  CHECK(reason(as_bytes("GET / HTTP/1.1\r\n")) == "magic");
  CHECK(reason(as_bytes("SX")) == "magic");
  CHECK(reason(as_bytes("SN")) == "none");
  auto frame = frame_of(Ping{});
  trace::store(frame.data() + 24, kFrameBytesMax);
  CHECK(reason(frame) == "too_long");
  std::vector<std::byte> other;
  encode(Sender{.cluster = ClusterId{1}, .self = NodeId{1}}, Ping{}, other);
  CHECK(reason(other) == "cluster");
}

TEST_CASE("encode() appends to what its buffer holds") {
  auto out = bytes_of("before");
  encode(kSender, Ping{.token = 1}, out);
  CHECK(as_text(Bytes{out}.first(6)) == "before");
  CHECK(fault(Bytes{out}.subspan(6)) == "none");
}

TEST_CASE("a property: entries with any payloads are decoded as they were encoded") {
  testing::check_property("payloads and stamps are as they were", [] {
    const auto texts = *rc::gen::arbitrary<std::vector<std::string>>();
    const auto bytes = append_entries_frame(texts);
    const auto frame = decode(kCluster, bytes);
    RC_ASSERT(frame.has_value());
    const auto& view = std::get<AppendEntriesView>(frame->body);
    RC_ASSERT(view.size() == texts.size());
    std::size_t i = 0;
    view.for_each([&](const Entry& entry) {
      RC_ASSERT(as_text(entry.payload) == texts[i]);
      i += 1;
    });
  });
}

}  // namespace
}  // namespace snowflk::wire
