#include "sim/report/page/page_data.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>

#include "core/trace/json.hpp"
#include "sim/base/history.hpp"
#include "sim/base/record.hpp"
#include "sim/base/text/node_names.hpp"
#include "sim/report/story/actor.hpp"

namespace snowflk::sim::page {
namespace {

constexpr std::size_t kAlign = 8;

void write_names(trace::JsonWriter& json, std::string_view key,
                 std::span<const std::string_view> names) {
  json.key(key).begin_array();
  for (const std::string_view name : names) json.value(name);
  json.end_array();
}

/// The names of all enumerators up to `last`.
template <class Enum>
  requires std::is_enum_v<Enum>
void write_names(trace::JsonWriter& json, std::string_view key, Enum last) {
  std::vector<std::string_view> names;
  for (u8 at = 0; at <= static_cast<u8>(last); ++at) {
    names.push_back(name_of(static_cast<Enum>(at)));
  }
  write_names(json, key, names);
}

/// Concatenates columns and lists them in the JSON header.
class ColumnPacker {
 public:
  explicit ColumnPacker(trace::JsonWriter& json) : json_(json) {}

  template <class Column>
  void add(std::string_view name, const Column& column) {
    static_assert(std::endian::native == std::endian::little);
    json_.key(name).begin_array().value(sizeof(column[0])).value(column.size()).end_array();
    bytes_ += as_text(std::as_bytes(std::span{column}));
    bytes_.resize((bytes_.size() + kAlign - 1) / kAlign * kAlign);
  }
  /// Adds a column for each field of `Row`.
  template <class Row>
  void add_table(const std::string& prefix, const std::vector<Row>& rows) {
    const auto add_column = [&]<class Base, class T>(const Field<Base, T>& field) {
      std::vector<T> column;
      column.reserve(rows.size());
      for (const Row& row : rows) column.push_back(row.*field.member);
      add(prefix + std::string{field.name}, column);
    };
    apply_to_fields<Row>([&](const auto&... field) { (add_column(field), ...); });
  }
  /// Adds a column for each field of `Row`, with the rows of all nodes concatenated.
  template <class Row>
  void add_table(const std::string& prefix, const std::vector<std::vector<Row>>& nodes) {
    std::vector<Row> all_rows;
    for (const auto& rows : nodes) all_rows.insert(all_rows.end(), rows.begin(), rows.end());
    add_table(prefix, all_rows);
  }
  [[nodiscard]] const std::string& bytes() const { return bytes_; }

 private:
  trace::JsonWriter& json_;
  std::string bytes_;
};

template <class Row>
void write_sizes(trace::JsonWriter& json, std::string_view key,
                 const std::vector<std::vector<Row>>& nodes) {
  json.key(key).begin_array();
  for (const auto& rows : nodes) json.value(rows.size());
  json.end_array();
}

void write_node_ids(trace::JsonWriter& json, std::span<const NodeId> node_ids) {
  json.key("numbers").begin_array();
  for (const NodeId number : node_ids) json.value(number.value);
  json.end_array();
}

}  // namespace

PageData::PageData(u32 nodes)
    : node_rows_(nodes + 1),
      logs_(nodes + 1),
      timers_(nodes + 1),
      files_(nodes + 1),
      current_files_(nodes + 1),
      progress_(nodes + 1),
      current_states_(nodes + 1),
      keys_(nodes + 1),
      current_keys_(nodes + 1),
      unreachable_masks_(nodes + 1) {}

PageData::PageData(const std::vector<NodeId>& node_ids)
    : PageData(static_cast<u32>(node_ids.size())) {
  lane_node_ids_ = node_ids;
}

u8 PageData::lane(NodeId node) const {
  if (lane_node_ids_.empty()) return static_cast<u8>(node.value);
  const auto found = std::ranges::find(lane_node_ids_, node);
  return static_cast<u8>(found == lane_node_ids_.end() ? 0 : found - lane_node_ids_.begin() + 1);
}

u32 PageData::intern_text(const std::string& text) {
  if (text.empty()) return 0;
  const auto next = static_cast<u32>(text_ends_.size());
  const auto [found, is_new] = text_ids_.try_emplace(text, next);
  if (is_new) {
    string_table_ += text;
    text_ends_.push_back(static_cast<u32>(string_table_.size()));
  }
  return found->second;
}

u8 PageData::intern_message_name(std::string_view name) {
  constexpr std::size_t kNamesMax = 200;  // so that an index fits in a byte with the built-in types
  const auto found = std::ranges::find(message_names_, name);
  if (found != message_names_.end()) return static_cast<u8>(found - message_names_.begin());
  if (message_names_.size() < kNamesMax) {
    message_names_.emplace_back(message_names_.size() + 1 < kNamesMax ? name : "other");
  }
  return static_cast<u8>(message_names_.size() - 1);
}

u32 PageData::add(const Event& event) {
  events_.push_back({number(event.microseconds - now_), event.before, intern_text(event.text),
                     event.node, event.kind, event.peer, event.message, event.answer, event.entries,
                     event.weight});
  now_ = event.microseconds;
  current_caption_index_ = 0;
  return events();
}

void PageData::set_node(u32 node, const NodeDisplayState& display_state) {
  for (std::size_t at = 0; at < display_state.progress.size(); ++at) {
    const ProgressRow& progress = display_state.progress[at];
    if (progress.peer == 0 || progress == current_states_[node].progress[at]) continue;
    progress_[node].emplace_back(progress).event = events();
  }
  current_states_[node] = display_state;
  NodeRow row = static_cast<const NodeRow&>(display_state);
  row.event = events();
  row.note = current_caption_index_;
  std::vector<NodeRow>& rows = node_rows_[node];
  if (!rows.empty()) {
    NodeRow previous_row = rows.back();
    previous_row.event = row.event;
    previous_row.note = row.note;
    if (previous_row == row) return;
    if (rows.back().event == row.event && rows.back().note == row.note) rows.pop_back();
  }
  rows.push_back(row);
}

void PageData::set_keys(u32 node, std::span<const DisplayedKey> keys) {
  std::map<u32, KeyRow> current_rows;
  for (const DisplayedKey& key : keys) {
    const u32 name = intern_text(key.name);
    current_rows[name] = {
        .event = events(), .name = name, .value = intern_text(key.value), .deadline = key.deadline};
  }
  std::map<u32, KeyRow>& before = current_keys_[node];
  for (const auto& [name, row] : before) {
    if (!current_rows.contains(name)) keys_[node].push_back({.event = events(), .name = name});
  }
  for (const auto& [name, row] : current_rows) {
    if (before[name].value != row.value || before[name].deadline != row.deadline) {
      keys_[node].push_back(row);
    }
  }
  before = std::move(current_rows);
}

void PageData::set_entry(u32 node, u32 index, u32 term, u32 count) {
  std::vector<LogRow>& rows = logs_[node];
  const bool extends_last_row =
      !rows.empty() && rows.back().event == events() && rows.back().term == term &&
      rows.back().first + rows.back().count == index && rows.back().command == 0;
  if (extends_last_row) {
    rows.back().count += count;
  } else {
    rows.push_back({.event = events(), .first = index, .count = count, .term = term});
  }
}

void PageData::set_command(u32 node, u32 index, u32 term, const std::string& command) {
  logs_[node].push_back({.event = events(),
                         .first = index,
                         .count = 1,
                         .term = term,
                         .command = intern_text(command)});
}

void PageData::set_timer(u32 node, u64 microseconds_left) {
  const auto remaining_us = static_cast<u32>(std::min<u64>(microseconds_left, UINT32_MAX));
  timers_[node].push_back({.event = events(), .us = remaining_us});
}

void PageData::set_files(u32 node, std::span<const DisplayedFile> files) {
  std::map<u32, FileRow> current_rows;
  for (const DisplayedFile& file : files) {
    const u32 name = intern_text(file.name);
    const FileState state = file.damaged ? FileState::damaged : FileState::whole;
    current_rows[name] = {.event = events(),
                          .note = current_caption_index_,
                          .name = name,
                          .entry = file.entry,
                          .state = state};
  }
  std::map<u32, FileRow>& before = current_files_[node];
  for (const auto& [name, row] : before) {
    if (!current_rows.contains(name)) {
      files_[node].push_back({.event = events(), .note = current_caption_index_, .name = name});
    }
  }
  for (const auto& [name, row] : current_rows) {
    if (before[name].state != row.state || before[name].entry != row.entry) {
      files_[node].push_back(row);
    }
  }
  before = std::move(current_rows);
}

void PageData::mark_end_of_faults() {
  if (healing_event_ != 0) return;
  healing_event_ = events();
  captions_before_healing_ = caption_count_;
}

void PageData::set_unreachable_nodes(u32 from, u32 to) {
  if (to == unreachable_masks_[from]) return;
  unreachable_masks_[from] = to;
  partition_rows_.push_back(
      {.event = events(), .note = current_caption_index_, .from = static_cast<u8>(from), .to = to});
}

void PageData::add_note(std::string_view text, NoteKind kind, u64 microseconds) {
  caption_count_ += 1;
  if (!captions_json_.empty()) captions_json_ += ',';
  trace::JsonWriter{captions_json_}
      .begin_object()
      .member("event", events())
      .member("time", microseconds)
      .member("text", text)
      .member("kind", name_of(kind))
      .end_object();
}

std::string PageData::pack(std::string_view header_fields, const PageNames& names) const {
  std::string header_json;
  trace::JsonWriter json{header_json};
  json.begin_object().member("format", "snowflk.page/1").member("events", events());
  json.member("nodes", node_rows_.size() - 1);
  std::vector<NodeId> ids = lane_node_ids_;
  for (NodeId id{1}; id <= node_named_zero(); ++id.value) ids.push_back(NodeId{shown_number(id)});
  if (!ids.empty()) write_node_ids(json, ids);
  if (!header_fields.empty()) (header_json += ',') += header_fields;
  write_names(json, "kinds", names.kinds);
  write_names(json, "messages", names.messages);
  write_names(json, "housekeeping", kBackgroundMessageNames);
  write_names(json, "standings", story::DisplayRole::leader);
  write_names(json, "fates", SendOutcome::held);
  write_names(json, "outcomes", Outcome::unknown);
  write_names(json, "works", Work::lies);
  write_sizes(json, "progress", progress_);
  write_sizes(json, "keys", keys_);
  write_sizes(json, "timers", timers_);
  write_sizes(json, "files", files_);
  write_sizes(json, "rows", node_rows_);
  write_sizes(json, "logs", logs_);
  json.key("healing").begin_object().member("event", healing_event_);
  json.member("notes", captions_before_healing_).end_object();
  json.key("notes").raw("[" + captions_json_ + "]");

  json.key("columns").begin_object();
  ColumnPacker packer{json};
  packer.add_table("", events_);
  packer.add_table("row_", node_rows_);
  packer.add_table("log_", logs_);
  packer.add_table("timer_", timers_);
  packer.add_table("file_", files_);
  packer.add_table("progress_", progress_);
  packer.add_table("key_", keys_);
  packer.add_table("lost_", undelivered_messages_);
  packer.add_table("wait_", held_messages_);
  packer.add_table("cut_", partition_rows_);
  packer.add_table("call_", client_operations_);
  packer.add("text_end", text_ends_);
  packer.add("texts", string_table_);
  json.end_object().end_object();

  const auto length = static_cast<u32>(header_json.size());
  std::string out(sizeof length, '\0');
  std::memcpy(out.data(), &length, sizeof length);
  out += header_json;
  out.resize((out.size() + kAlign - 1) / kAlign * kAlign);
  return out + packer.bytes();
}

}  // namespace snowflk::sim::page
