// Writes trace lines. The JSON keys are short, because a trace has millions of them:
//
//   i id  c id of the cause  t virtual nanoseconds  n node  k kind  e events of the node
//   s messages that were sent  x disk operations that were issued  d digest of the run so far
//
// A full event also has its other effects and content hashes:  b hash of the input
//   r replies  q reads of the disk  g connections that were closed  h halt  w deadline
#include <fmt/format.h>

#include "core/trace/json.hpp"
#include "core/wire/frame.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/engine/network/network.hpp"
#include "sim/report/trace_file/trace_file.hpp"

namespace snowflk::sim::trace_file {
namespace {

using trace::JsonWriter;

/// The message type to record for a frame that cannot be decoded.
std::string_view undecodable_frame_name(wire::FrameFault fault) {
  if (fault == wire::FrameFault::kind) return "unknown";
  return fault == wire::FrameFault::version ? "of_another_version" : "damaged";
}

void write_message(JsonWriter& json, Bytes frame) {
  if (const auto message = parse_user_message(frame)) {
    json.member("m", message->name).member("content", fmt::format("{:016x}", frame_hash(frame)));
    return;
  }
  const u16 minor = wire::frame_protocol_version(frame).value_or(wire::kProtocolVersion);
  // Take the cluster id from the frame: a journal's frames come from a real cluster.
  wire::FrameHeader header;
  trace::Reader{frame}.read(header);
  const auto decoded = wire::decode(header.cluster, frame, minor);
  if (!decoded) {
    json.member("m", undecodable_frame_name(decoded.error()));
    return;
  }
  std::visit(Overloaded{[&](const wire::AppendEntriesView& view) {
                          json.member("m", raft::AppendEntries::kName).members(view.message);
                        },
                        [&](const auto& body) { json.member("m", body.kName).members(body); }},
             decoded->body);
}

void write_events(JsonWriter& json, const StepRecord& record) {
  if (record.effects->events.empty()) return;
  json.key("e").begin_array();
  const auto write = [&](const auto& event) {
    json.begin_object().member("k", event.kName).members(event).end_object();
  };
  for (const node::Event& event : record.effects->events) {
    std::visit([&](const auto& module_event) { std::visit(write, module_event); }, event);
  }
  json.end_array();
}

std::string hash_of(Bytes bytes) { return fmt::format("{:016x}", frame_hash(bytes)); }

void write_sends(JsonWriter& json, const StepRecord& record, DetailLevel detail_level) {
  if (record.effects->sends.empty()) return;
  json.key("s").begin_array();
  for (std::size_t at = 0; at < record.effects->sends.size(); ++at) {
    const node::Send& send = record.effects->sends[at];
    json.begin_object().member("n", send.to.value);
    write_message(json, send.frame);
    if (at < record.notes.size()) {
      json.member("fate", name_of(record.notes[at].fate)).member("copies", record.notes[at].copies);
    }
    if (detail_level == DetailLevel::whole) {
      json.member("channel", static_cast<u64>(send.channel)).member("bytes", hash_of(send.frame));
    }
    json.end_object();
  }
  json.end_array();
}

void write_disk(JsonWriter& json, const StepRecord& record, DetailLevel detail_level) {
  if (record.effects->disk.empty()) return;
  json.key("x").begin_array();
  for (const bitcask::DiskOp& op : record.effects->disk) {
    json.begin_object().member("lane", name_of(op.lane)).member("sequence", op.sequence);
    std::visit(
        Overloaded{[&](const bitcask::Write& write) {
                     json.member("k", write.kName)
                         .member("file", bitcask::file_name(write.file))
                         .member("offset", write.offset)
                         .member("size", write.bytes.size());
                     if (detail_level == DetailLevel::whole) {
                       json.member("bytes", hash_of(write.bytes));
                     }
                   },
                   [&](const auto& action) { json.member("k", action.kName).members(action); }},
        op.action);
    json.end_object();
  }
  json.end_array();
}

// Writes the fields that the digest covers but a brief line omits.
void write_detailed_fields(JsonWriter& json, const StepRecord& record) {
  if (!record.bytes.empty()) json.member("b", hash_of(record.bytes));
  if (!record.stepped) return;
  const node::Effects& effects = *record.effects;
  json.key("r").begin_array();
  for (const node::Reply& reply : effects.replies) {
    json.begin_object()
        .member("client", reply.client.value)
        .member("request", reply.request.value)
        .member("bytes", hash_of(reply.reply))
        .end_object();
  }
  json.end_array().key("q").begin_array();
  for (const bitcask::DiskRead& read : effects.reads) {
    json.begin_object().members(read).end_object();
  }
  json.end_array().key("h").begin_array();
  for (const node::Halt& halt : effects.halt) {
    json.begin_object().member("kind", name_of(halt.kind)).end_object();
  }
  json.end_array().member("w", effects.deadline.value);
}

}  // namespace

void append_header(std::string& out, const Identity& identity, const WorldOptions& options,
                   std::string_view schema) {
  JsonWriter json{out};
  json.begin_object()
      .member("schema", schema)
      .member("build", identity.build)
      .member("scenario", identity.scenario)
      .member("scenario_hash", fmt::format("{:016x}", identity.scenario_hash))
      .member("seed", identity.seed)
      .member("time_unit", "ns")
      .key("options")
      .begin_object()
      .members(options)
      .end_object()
      .member("scenario_text", identity.scenario_text)
      .end_object();
  out += '\n';
}

void append_event(std::string& out, const StepRecord& record, const Digest& digest,
                  DetailLevel detail_level, const std::optional<Digest>& state) {
  JsonWriter json{out};
  json.begin_object()
      .member("i", record.event.value)
      .member("c", record.cause.value)
      .member("t", record.at.value)
      .member("n", record.node.value);
  std::visit([&](const auto& what) { json.member("k", what.kName).members(what); }, record.what);
  if (std::holds_alternative<FrameDelivered>(record.what)) write_message(json, record.bytes);
  write_events(json, record);
  write_sends(json, record, detail_level);
  write_disk(json, record, detail_level);
  if (detail_level == DetailLevel::whole) write_detailed_fields(json, record);
  json.member("d", digest_text(digest));
  if (state) json.member("state", digest_text(*state));
  json.end_object();
  out += '\n';
}

void append_footer(std::string& out, const TraceFooter& footer,
                   const std::map<std::string, std::string>& inputs) {
  JsonWriter json{out};
  json.begin_object().members(footer);
  if (!inputs.empty()) {
    json.key("inputs").begin_object();
    for (const auto& [name, hash] : inputs) json.member(name, hash);
    json.end_object();
  }
  json.end_object();
  out += '\n';
}

}  // namespace snowflk::sim::trace_file
