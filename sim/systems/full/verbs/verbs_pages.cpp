// Scenario verbs that corrupt a bit, sector, page, byte range or file on a node's disk.
//
// A page is identified either by a log entry that it holds, or by a file name and byte offset.
#include <array>

#include <fmt/format.h>

#include "core/base/assert.hpp"
#include "sim/scenario/syntax/shapes.hpp"
#include "sim/scenario/verbs/verbs.hpp"
#include "sim/systems/full/faults/full_faults.hpp"

namespace snowflk::sim::scenario {
namespace {

bool needs_second_page(Verb verb) {
  return verb == Verb::misdirected_read || verb == Verb::misdirected_write;
}

std::optional<ParseError> validate_file_target(const StepParseContext& parse_context) {
  if (parse_context.has("entry")) {
    return parse_context.error("entry", fmt::format("\"{}\" takes \"entry\" or \"file\", not both",
                                                    name_of(parse_context.step.verb)));
  }
  if (parse_context.has("other")) {
    return parse_context.error(
        "other",
        "\"other\" cannot be used with \"file\"; name the second page with \"other_file\"");
  }
  if (!needs_second_page(parse_context.step.verb) || parse_context.has("other_file")) {
    return std::nullopt;
  }
  return parse_context.missing_key_error("other_file");
}

std::optional<ParseError> validate_entry_target(const StepParseContext& parse_context) {
  if (!parse_context.has("entry")) return parse_context.missing_key_error("entry", "file");
  if (needs_second_page(parse_context.step.verb) && !parse_context.has("other")) {
    return parse_context.missing_key_error("other");
  }
  // Only the "flip_bit" verb can target a byte within an entry; the others affect its whole page.
  for (const std::string_view key : {"byte", "other_file", "other_byte"}) {
    if (!parse_context.has(key) || parse_context.step.verb == Verb::rot) continue;
    return parse_context.error(key, fmt::format("with \"{}\", \"{}\" needs \"file\"",
                                                name_of(parse_context.step.verb), key));
  }
  return std::nullopt;
}

std::optional<ParseError> validate_page_target(const StepParseContext& parse_context) {
  return parse_context.has("file") ? validate_file_target(parse_context)
                                   : validate_entry_target(parse_context);
}

std::string describe_page_step(const RunState& run, const Step& step) {
  const auto& damage = step.args<DamageArgs>();
  const std::string_view verb = name_of(step.verb);
  const std::string_view once = damage.once ? ", once" : "";
  if (damage.file.empty()) {
    return fmt::format(
        "{}{}: entry {} of {}{}", verb, once, damage.entry, format_step_nodes(run, step),
        damage.other_entry == 0 ? "" : fmt::format(", and entry {}", damage.other_entry));
  }
  return fmt::format(
      "{}{}: byte {} of {} of {}{}", verb, once, damage.offset, damage.file,
      format_step_nodes(run, step),
      damage.other_file.empty()
          ? ""
          : fmt::format(", and byte {} of {}", damage.other_offset, damage.other_file));
}

/// REQUIRES: `name` is a valid data file name, which the scenario parser has checked.
bitcask::FileId file_named(std::string_view name) {
  const auto file = bitcask::parse_file_name(name);
  SNOWFLK_ASSERT(file);
  return *file;
}

bool report_no_such_byte(RunState& run, const Step& step) {
  const auto& damage = step.args<DamageArgs>();
  const std::string other =
      damage.other_file.empty()
          ? ""
          : fmt::format(", or no byte {} in a file {}", damage.other_offset, damage.other_file);
  return run.mistake(step,
                     fmt::format("{} has no byte {} in a file {}{}", format_step_nodes(run, step),
                                 damage.offset, damage.file, other));
}

bool do_flip_bit(RunState& run, const Step& step) {
  const auto& damage = step.args<DamageArgs>();
  const NodeId node = node_of(run, step);
  if (!damage.file.empty()) {
    return run.controls().corrupt_byte(node, file_named(damage.file), damage.offset) ||
           report_no_such_byte(run, step);
  }
  if (run.controls().corrupt_entry(node, LogIndex{damage.entry}, damage.offset)) return true;
  return run.mistake(
      step, fmt::format("{} has no durable entry {}{}", format_step_nodes(run, step), damage.entry,
                        damage.offset == 0 ? " with a payload"
                                           : fmt::format(" with a byte {}", damage.offset)));
}

SectorFaultKind sector_fault_of(Verb verb) {
  if (verb == Verb::stale_read) return SectorFaultKind::stale_read;
  if (verb == Verb::misdirected_read) return SectorFaultKind::misdirected_read;
  if (verb == Verb::misdirected_write) return SectorFaultKind::misdirected_write;
  SNOWFLK_ASSERT(verb == Verb::bad_sector);
  return SectorFaultKind::bad_sector;
}

/// Corruption in a batch without a sync marker can look like a torn write, so it is outside the
/// fault model.
bool may_lack_sync_marker(const Host& host, const SectorFaultInjected& fault, VirtualTime now) {
  if (fault.kind == SectorFaultKind::bad_sector) return false;
  if (!host.disk.is_in_segment_tail(fault.file, fault.offset)) return false;
  return !had_time_for_sync_marker(host, now) || (host.is_deadline_held() && host.is_due(now));
}

/// A bad sector affects one sector of the page. The other faults affect the whole page.
bool do_sector_fault_by_file(RunState& run, const Step& step) {
  const auto& damage = step.args<DamageArgs>();
  SectorFaultInjected fault{.kind = sector_fault_of(step.verb),
                            .file = file_named(damage.file),
                            .offset = damage.offset,
                            .once = damage.once};
  if (step.verb == Verb::bad_sector) {
    fault.sectors = static_cast<u8>(1U << damage.offset % kPageBytes / kSectorBytes);
  }
  if (!damage.other_file.empty()) fault.other = file_named(damage.other_file);
  fault.other_offset = damage.other_offset;
  const Host& host = run.world.host(node_of(run, step));
  if (may_lack_sync_marker(host, fault, run.world.now())) {
    run.leave_fault_model("damage to the end of a log looks like a torn write");
  }
  return run.controls().replay_page_fault(node_of(run, step), fault) ||
         report_no_such_byte(run, step);
}

bool do_sector_fault(RunState& run, const Step& step) {
  const auto& damage = step.args<DamageArgs>();
  if (!damage.file.empty()) return do_sector_fault_by_file(run, step);
  if (run.controls().inject_entry_fault(node_of(run, step), sector_fault_of(step.verb),
                                        LogIndex{damage.entry}, LogIndex{damage.other_entry},
                                        damage.once)) {
    return true;
  }
  return run.mistake(
      step, fmt::format("{} has no durable entry {}{} with a payload", format_step_nodes(run, step),
                        damage.entry,
                        damage.other_entry == 0 ? "" : fmt::format(" or {}", damage.other_entry)));
}

bool do_lose_file(RunState& run, const Step& step) {
  const auto& damage = step.args<DamageArgs>();
  const NodeId node = node_of(run, step);
  run.controls().crash(node, CrashKind::machine);
  if (!run.run_scripted_events()) return false;
  if (run.controls().lose_file(node, file_named(damage.file))) return true;
  return run.mistake(step,
                     fmt::format("{} has no file {}", format_step_nodes(run, step), damage.file));
}

std::string describe_lost_file(const RunState& run, const Step& step) {
  return fmt::format("the file {} of {} is lost", step.args<DamageArgs>().file,
                     format_step_nodes(run, step));
}

RangeDamaged range_of(const Step& step) {
  const auto& damage = step.args<DamageArgs>();
  RangeDamaged range{
      .file = file_named(damage.file), .offset = damage.offset, .bytes = damage.length};
  if (step.verb == Verb::stale_range) range.fault = RangeFault::stale;
  if (step.verb == Verb::truncate_file) range.fault = RangeFault::truncated;
  return range;
}

bool do_damage_range(RunState& run, const Step& step) {
  const NodeId node = node_of(run, step);
  if (run.world.is_up(node)) run.controls().crash(node, CrashKind::machine);
  if (!run.run_scripted_events()) return false;
  const RangeDamaged range = range_of(step);
  const Host& host = run.world.host(node);
  if (!host.disk.has(range.file)) return report_no_such_byte(run, step);
  const bool within_fault_model = is_in_fault_model(host, range);
  if (!run.controls().damage_range(node, range)) return report_no_such_byte(run, step);
  if (!within_fault_model) {
    run.leave_fault_model("a file was damaged in a way that no node can detect");
  }
  return true;
}

std::string describe_range_step(const RunState& run, const Step& step) {
  return fmt::format("on the disk of {}, {}", format_step_nodes(run, step),
                     describe_range(range_of(step)));
}

bool do_clear_disk_faults(RunState& run, const Step& step) {
  for (const NodeId node : nodes_of(run, step)) run.controls().undo_transient_faults(node);
  return true;
}

constexpr std::array kDiskPageVerbRows{
    verb_spec<DamageArgs>(Verb::rot, "flip_bit", kNodeShape, do_flip_bit,
                          "Flips one bit on this node's disk, in a log entry or at a file offset",
                          {.optional_keys = {"file", "entry", "byte"},
                           .validate = validate_page_target,
                           .is_fault = always,
                           .describe_step = describe_page_step}),
    verb_spec<DamageArgs>(
        Verb::bad_sector, "bad_sector", kNodeShape, do_sector_fault,
        "Reads fail on the disk page that holds a log entry, or on the sector at a file offset",
        {.optional_keys = {"file", "entry", "byte"},
         .validate = validate_page_target,
         .is_fault = always,
         .describe_step = describe_page_step}),
    verb_spec<DamageArgs>(
        Verb::stale_read, "stale_read", kNodeShape, do_sector_fault,
        "Reads of the disk page at a log entry or file offset return its old contents",
        {.optional_keys = {"file", "entry", "byte", "once"},
         .validate = validate_page_target,
         .is_fault = always,
         .describe_step = describe_page_step}),
    verb_spec<DamageArgs>(
        Verb::misdirected_read, "misdirected_read", kNodeShape, do_sector_fault,
        "Reads of the disk page at a log entry or file offset return another page",
        {.optional_keys = {"file", "entry", "byte", "other", "other_file", "other_byte"},
         .validate = validate_page_target,
         .is_fault = always,
         .describe_step = describe_page_step}),
    verb_spec<DamageArgs>(
        Verb::misdirected_write, "misdirected_write", kNodeShape, do_sector_fault,
        "The write of the disk page at a log entry or file offset lands on another page",
        {.optional_keys = {"file", "entry", "byte", "other", "other_file", "other_byte"},
         .validate = validate_page_target,
         .is_fault = always,
         .describe_step = describe_page_step}),
    verb_spec<DamageArgs>(
        Verb::lose_file, "lose_file", kNodeShape, do_lose_file,
        "Cuts this node's power if it is up, and removes one of its files",
        {.needs = {"file"}, .is_fault = always, .describe_step = describe_lost_file}),
    verb_spec<DamageArgs>(
        Verb::zero_range, "zero_range", kNodeShape, do_damage_range,
        "Cuts this node's power if it is up, and fills a range of a file with zeros",
        {.needs = {"file"},
         .optional_keys = {"byte", "bytes"},
         .is_fault = always,
         .describe_step = describe_range_step}),
    verb_spec<DamageArgs>(Verb::stale_range, "stale_range", kNodeShape, do_damage_range,
                          "Cuts this node's power if it is up, and reverts a range of a file "
                          "to the previous contents of its blocks",
                          {.needs = {"file"},
                           .optional_keys = {"byte", "bytes"},
                           .is_fault = always,
                           .describe_step = describe_range_step}),
    verb_spec<DamageArgs>(
        Verb::truncate_file, "truncate_file", kNodeShape, do_damage_range,
        "Cuts this node's power if it is up, and truncates a file at a byte offset",
        {.needs = {"file"},
         .optional_keys = {"byte"},
         .is_fault = always,
         .describe_step = describe_range_step}),
    verb_spec(Verb::heal_disk, "clear_disk_faults", kNodesShape, do_clear_disk_faults,
              "Clears bad sectors and stale or misdirected pages on these nodes, and restores lost "
              "files; bit flips, damaged ranges and wipes are permanent",
              {.story = "disk faults cleared", .must_change_world = true}),
};

}  // namespace

std::span<const VerbSpec> disk_page_verb_specs() { return kDiskPageVerbRows; }

}  // namespace snowflk::sim::scenario
