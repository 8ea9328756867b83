#include "sim/report/trace_file/tla.hpp"

#include <algorithm>

#include "core/trace/json.hpp"
#include "sim/base/frame_inspection.hpp"

namespace snowflk::sim::trace_file {
namespace {

using spec::Action;
using trace::JsonWriter;

void begin_step_line(const StepView& view, JsonWriter& json) {
  json.begin_object()
      .member("event", view.event)
      .member("time_ns", view.at.value)
      .member("server", view.node.value);
}

// ---- Messages, with the field names of the TLA+ specification ----

void write_message_fields(const raft::RequestVote& m, Bytes, JsonWriter& json) {
  json.member("mtype", "RequestVoteRequest")
      .member("mterm", m.term.value)
      .member("mlastLogTerm", m.last_log_term.value)
      .member("mlastLogIndex", m.last_log_index.value);
}

void write_message_fields(const raft::RequestVoteReply& m, Bytes, JsonWriter& json) {
  json.member("mtype", "RequestVoteResponse")
      .member("mterm", m.term.value)
      .member("mvoteGranted", m.vote_granted);
}

void write_message_fields(const raft::AppendEntries& m, Bytes frame, JsonWriter& json) {
  json.member("mtype", "AppendEntriesRequest")
      .member("mterm", m.term.value)
      .member("mprevLogIndex", m.prev_log_index.value)
      .member("mprevLogTerm", m.prev_log_term.value)
      .member("mcommitIndex", m.leader_commit.value);
  const EntryTerms terms{frame};
  json.key("mentries").begin_array();
  for (u32 i = 0; i < m.entry_count; ++i) json.value(terms[i].value);
  json.end_array();
}

void write_message_fields(const raft::AppendEntriesReply& m, Bytes, JsonWriter& json) {
  json.member("mtype", "AppendEntriesResponse")
      .member("mterm", m.term.value)
      .member("msuccess", m.success)
      .member("mmatchIndex", m.success ? m.match_index.value : 0);
}

template <class T>
bool write_message_as(Bytes frame, JsonWriter& json) {
  const auto message = peek_fields<T>(frame);
  if (!message) return false;
  json.key("message").begin_object();
  write_message_fields(*message, frame, json);
  json.end_object();
  return true;
}

/// Returns false if the specification has no such kind of message.
bool write_message(Bytes frame, JsonWriter& json) {
  const auto kind = peek_kind(frame);
  // A TransferVote has the fields of a RequestVote, and the specification treats it as one.
  if (peek_vote_request(frame)) return write_message_as<raft::RequestVote>(frame, json);
  if (kind == wire::kFrameKindOf<raft::RequestVoteReply>) {
    return write_message_as<raft::RequestVoteReply>(frame, json);
  }
  if (kind == wire::kFrameKindOf<raft::AppendEntries>) {
    return write_message_as<raft::AppendEntries>(frame, json);
  }
  if (kind == wire::kFrameKindOf<raft::AppendEntriesReply>) {
    return write_message_as<raft::AppendEntriesReply>(frame, json);
  }
  return false;
}

bool may_change_log(Action action) {
  return action == Action::init || action == Action::restart || action == Action::client_request ||
         action == Action::handle_append_entries_request;
}

}  // namespace

TlaWriter::TlaWriter(std::string& out, const Identity& identity, u32 servers)
    : out_(&out), servers_(servers), refinement_(servers), logs_(servers) {
  JsonWriter json{*out_};
  json.begin_object().member("schema", kTlaSchema).key("Server").begin_array();
  for (u32 id = 1; id <= servers; ++id) json.value(id);
  json.end_array()
      .member("scenario", identity.scenario)
      .member("seed", identity.seed)
      .member("build", identity.build)
      .end_object();
  *out_ += '\n';
}

void TlaWriter::observe(const StepView& view, u64 cause) {
  if (ended_) return;
  cause_ = cause;
  const Finding finding = refinement_.observe(view, this);
  if (finding) {
    ended_ = true;
    JsonWriter json{*out_};
    begin_step_line(view, json);
    json.member("violation", finding->sentence).end_object();
    *out_ += '\n';
    return;
  }
  for (const node::Send& send : view.sends) write_send_action(view, send);
}

void TlaWriter::on_spec_action(const StepView& view, Action action, NodeId peer,
                               const spec::Server& server) {
  JsonWriter json{*out_};
  begin_step_line(view, json);
  json.member("action", name_of(action));
  if (!peer.nobody()) {
    json.member("from", peer.value).member("sent", cause_);
    const bool is_message_in_spec = write_message(view.received_frame, json);
    if (!is_message_in_spec) json.member("mterm", server.current_term().value);
  }
  json.member("currentTerm", server.current_term().value)
      .member("votedFor", server.voted_for().value)
      .member("state", name_of(server.role()))
      .member("commitIndex", server.commit_index().value);
  if (server.role() == spec::Role::candidate) {
    json.key("votesGranted").begin_array();
    for (u32 id = 1; id <= servers_; ++id) {
      if ((server.votes_granted() >> (id - 1) & 1U) != 0) json.value(id);
    }
    json.end_array();
  }
  if (server.role() == spec::Role::leader) {
    json.key("matchIndex").begin_array();
    for (u32 id = 1; id <= servers_; ++id) json.value(server.match_index(NodeId{id}).value);
    json.end_array();
  }
  if (may_change_log(action)) write_log(server, json);
  json.end_object();
  *out_ += '\n';
}

/// Writes the log as a delta: the length of the unchanged prefix, and the terms that follow it.
void TlaWriter::write_log(const spec::Server& server, JsonWriter& json) {
  std::vector<Term>& log = logs_[server.self().value - 1];
  std::size_t unchanged_prefix = 0;
  while (unchanged_prefix < log.size() &&
         server.has_entry(LogIndex{unchanged_prefix + 1}, log[unchanged_prefix])) {
    unchanged_prefix += 1;
  }
  const u64 last = server.last_index().value;
  if (unchanged_prefix == log.size() && unchanged_prefix == last) return;
  log.resize(unchanged_prefix);
  json.member("logKept", unchanged_prefix).key("logAdded").begin_array();
  for (u64 index = unchanged_prefix + 1; index <= last; ++index) {
    log.push_back(server.term_at(LogIndex{index}));
    json.value(log.back().value);
  }
  json.end_array();
}

void TlaWriter::write_send_action(const StepView& view, const node::Send& send) {
  const std::size_t before = out_->size();
  JsonWriter json{*out_};
  begin_step_line(view, json);
  json.member("action", "Send").member("to", send.to.value);
  if (!write_message(send.frame, json)) return out_->resize(before);
  json.end_object();
  *out_ += '\n';
}

}  // namespace snowflk::sim::trace_file
