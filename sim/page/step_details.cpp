#include "sim/page/step_details.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/base/frame_inspection.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/story/phrases.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim::page {
namespace {

/// Lists the numbers, flags, files and sizes in `value`: "term 3, offset 512".
template <class T>
std::string field_list(const T& value) {
  std::vector<std::string> fields;
  if constexpr (Described<T>) {
    for_each_field(value, [&]<class Field>(std::string_view name, const Field& field) {
      if constexpr (std::is_same_v<Field, bitcask::FileId>) {
        fields.push_back(bitcask::file_name(field));
      } else if constexpr (std::is_same_v<Field, Bytes>) {
        fields.push_back(std::to_string(field.size()) + " bytes");
      } else if constexpr (std::is_same_v<Field, bool>) {
        fields.push_back(std::string{name} + (field ? " true" : " false"));
      } else if constexpr (std::is_integral_v<Field>) {
        fields.push_back(std::string{name} + ' ' + std::to_string(field));
      } else if constexpr (requires { std::to_string(field.value); }) {
        fields.push_back(std::string{name} + ' ' + std::to_string(field.value));
      }
    });
  } else if constexpr (requires { value.message; }) {
    return field_list(value.message);
  }
  return fmt::format("{}", fmt::join(fields, ", "));
}

std::string message_fields(const NodeDescription& node, Bytes frame) {
  if (auto text = node.describe_message(frame)) return *std::move(text);
  if (!peek_kind(frame)) return {};
  const auto decoded =
      wire::decode(peek_cluster(frame), frame, wire::frame_protocol_version(frame).value_or(0));
  if (!decoded) return {};
  return std::visit([](const auto& message) { return field_list(message); }, decoded->body);
}

std::string input_text(const NodeDescription& node, const StepRecord& record) {
  if (const auto* done = std::get_if<DiskOpFinished>(&record.what)) {
    const bool has_file = done->action != DiskActionKind::sync_directory;
    return fmt::format("{}{} returns", name_of(done->action),
                       has_file ? " of " + bitcask::file_name(done->file) : "");
  }
  if (const auto* read = std::get_if<ReadFinished>(&record.what)) {
    return fmt::format("read ({}) returns {} bytes", field_list(*read), record.bytes_returned);
  }
  const auto* frame = std::get_if<FrameDelivered>(&record.what);
  if (frame == nullptr || node.describe_message(record.bytes) ||
      !frame_text(frame->from, record.bytes).empty()) {
    return event_title(record);  // event_text() has the fields.
  }
  return fmt::format("{} ({})", event_title(record), message_fields(node, record.bytes));
}

}  // namespace

std::string step_details(const World& world, const StepRecord& record) {
  constexpr std::size_t kLineBytesMax = 500;
  const NodeDescription& node = world.host(record.node).description();
  std::string text = input_text(node, record);
  if (const std::string events = event_text(world, record); !events.empty()) text += ": " + events;
  for (const node::Event& event : record.effects->events) {
    if (const auto* applied = get_event_if<node::Applied>(event)) {
      text += fmt::format("; applies entry {}", applied->index.value);
    }
  }
  std::vector<std::string> effects;
  std::string previous;
  for (const node::Send& send : record.effects->sends) {
    const std::string message =
        fmt::format("{} ({}) to", frame_name(send.frame), message_fields(node, send.frame));
    if (std::exchange(previous, message) != message) effects.push_back(message);
    effects.back() += ' ' + story::n(send.to);
  }
  for (const bitcask::DiskOp& op : record.effects->disk) {
    const auto describe = [](const auto& action) {
      return std::string{action.kName} + " (" + field_list(action) + ')';
    };
    effects.push_back(std::visit(describe, op.action));
  }
  if (!record.effects->replies.empty()) effects.emplace_back("a reply to a client");
  if (!effects.empty()) text += fmt::format(" => {}", fmt::join(effects, "; "));
  return printable(text, kLineBytesMax);
}

}  // namespace snowflk::sim::page
