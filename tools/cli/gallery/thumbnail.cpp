#include "tools/cli/gallery/thumbnail.hpp"

#include <algorithm>
#include <cmath>
#include <numbers>

#include <fmt/format.h>

#include "sim/host/base/html.hpp"
#include "sim/report/story/actor.hpp"

namespace snowflk::host::cli {
namespace {

using sim::story::DisplayRole;

constexpr long kWidth = 320;
constexpr long kHeight = 180;
constexpr long kMargin = 18;

struct Point {
  long x = 0;
  long y = 0;
};

/// A term's colour, as in the HTML report (tools/viewer/src/base/colours.ts).
std::string term_colour(u64 term) {
  return term == 0 ? "#b4b9c1" : fmt::format("hsl({},62%,66%)", term * 275 / 2 % 360);
}

std::string label(Point at, std::string_view style, std::string_view text) {
  return fmt::format(R"(<text class="{}" x="{}" y="{}">{}</text>)", style, at.x, at.y, text);
}

/// An open link is a thin line, or a thick one if one end has voted for the other.
std::string draw_link(const sim::World& world, NodeId a, NodeId b, Point from, Point to) {
  const auto is_open = [&](NodeId one, NodeId other) {
    return world.links().network().link(one, other) == sim::LinkState::open;
  };
  const auto voted_for = [&](NodeId voter, NodeId other) {
    const auto raft = world.raft(voter);
    return raft && raft->vote == other;
  };
  const bool is_cut = !is_open(a, b) || !is_open(b, a);
  const std::string_view open = voted_for(a, b) || voted_for(b, a) ? "vote" : "link";
  return fmt::format(R"(<path class="{}" d="M{} {}L{} {}"/>)", is_cut ? "cut" : open, from.x,
                     from.y, to.x, to.y);
}

std::string draw_node(const sim::story::Actor& actor, Point at, long radius) {
  const auto circle = [&](std::string_view style, long r, std::string_view fill) {
    return fmt::format(R"(<circle class="{}" cx="{}" cy="{}" r="{}" fill="{}"/>)", style, at.x,
                       at.y, r, fill);
  };
  const std::string name = fmt::format("n{}", actor.node.value);
  if (actor.standing == DisplayRole::down || actor.standing == DisplayRole::refusing) {
    const bool is_down = actor.standing == DisplayRole::down;
    return circle(is_down ? "down" : "damaged", radius, "none") +
           label(at, is_down ? "gone" : "bad", name);
  }
  std::string svg;
  if (actor.standing == DisplayRole::leader || actor.label == "primary") {
    svg += circle("leader", radius + 4, "none");
    svg += fmt::format(R"(<path class="crown" d="M{} {}l-2-9 6 4 4-7 4 7 6-4-2 9z"/>)", at.x - 8,
                       at.y - radius - 6);
  } else if (actor.standing == DisplayRole::candidate ||
             actor.standing == DisplayRole::pre_candidate) {
    svg += circle("candidate", radius + 4, "none");
  }
  return svg + circle("up", radius, term_colour(actor.term.value)) + label(at, "name", name);
}

/// Draws the nodes in a ring, clockwise from n1 at the top.
std::string draw_node_ring(const sim::World& world, long middle, bool is_full_width) {
  const double ring_radius = is_full_width ? 58 : 52;
  // With an odd number of nodes none is at the bottom, so shift the ring down to centre it.
  const long centre = kHeight / 2 + (world.size() % 2 == 0 ? 0 : 54 / world.size());
  const auto position_of = [&](NodeId node) {
    // No coordinate comes within 1e-5 of a half pixel, so every libm rounds to the same one.
    const double angle = 2 * std::numbers::pi * (node.value - 1) / world.size();
    return Point{.x = middle + std::lround(ring_radius * std::sin(angle)),
                 .y = centre - std::lround(ring_radius * std::cos(angle))};
  };
  std::string links;
  std::string nodes;
  for (u32 id = 1; id <= world.size(); ++id) {
    const NodeId node{id};
    for (u32 other = 1; other < id; ++other) {
      links += draw_link(world, node, NodeId{other}, position_of(node), position_of(NodeId{other}));
    }
    nodes +=
        draw_node(sim::story::actor_of(world, node), position_of(node), is_full_width ? 18 : 16);
  }
  return links + nodes;
}

/// Draws each log entry as a box with its term. Entries above the commit index are pale.
std::string draw_log(const Thumbnail::Log& log, Point start, long cell_size) {
  const auto box = [&](u64 first, u64 count, std::string_view style, std::string_view fill) {
    return fmt::format(R"(<rect class="{}" x="{}" y="{}" width="{}" height="{}" rx="3" )"
                       R"(fill="{}"/>)",
                       style, start.x + static_cast<long>(first) * cell_size,
                       start.y - cell_size / 2 + 1, static_cast<long>(count) * cell_size - 3,
                       cell_size - 3, fill);
  };
  const auto middle = [&](u64 first, u64 count) {
    return Point{.x = start.x + static_cast<long>(2 * first + count) * cell_size / 2 - 1,
                 .y = start.y};
  };
  std::string svg;
  if (log.compacted > 0) {
    svg += box(0, log.compacted, "snapshot", "none");
    svg += label(middle(0, log.compacted), "row", "snapshot");
  }
  for (u64 at = log.compacted; at < log.terms.size(); ++at) {
    const bool is_committed = at < log.commit;
    svg += box(at, 1, is_committed ? "entry" : "open", term_colour(log.terms[at]));
    svg += label(middle(at, 1), is_committed ? "term" : "term open", std::to_string(log.terms[at]));
  }
  if (log.corrupt_index != 0) {
    svg += box(log.corrupt_index - 1, 1, "rot", "none") +
           label(middle(log.corrupt_index - 1, 1), "bad", "!");
  }
  return svg;
}

/// Draws the logs centred in the area to the right of `left`.
std::string draw_logs(const std::vector<Thumbnail::Log>& logs, long left) {
  constexpr long kLabelWidth = 24;
  constexpr long kLogSpacingMax = 28;
  long longest = 1;
  for (const auto& log : logs) longest = std::max(longest, static_cast<long>(log.terms.size()));
  const long rows = static_cast<long>(logs.size());
  const long available_width = kWidth - kMargin - left - kLabelWidth;
  const long cell_size =
      std::min({kLogSpacingMax, available_width / longest, (kHeight - 2 * kMargin) / rows});
  Point start{.x = left + kLabelWidth + (available_width - longest * cell_size) / 2,
              .y = (kHeight - (rows - 1) * cell_size) / 2};
  std::string svg;
  for (std::size_t at = 0; at < logs.size(); ++at, start.y += cell_size) {
    svg += label({.x = start.x - kLabelWidth / 2 - 2, .y = start.y}, "row",
                 fmt::format("n{}", at + 1));
    svg += draw_log(logs[at], start, cell_size);
  }
  return svg;
}

}  // namespace

Thumbnail::Thumbnail(const sim::scenario::Scenario& scenario, const ThumbnailSpec& thumbnail_spec)
    : spec_(thumbnail_spec), logs_(scenario.nodes) {
  std::vector<const sim::scenario::Step*> annotated_steps;
  for (const sim::scenario::Step& step : scenario.script) {
    if (!step.note.empty()) annotated_steps.push_back(&step);
    if (step.verb == sim::scenario::Verb::rot && annotated_steps.size() <= thumbnail_spec.note) {
      logs_.at(step.nodes.front().number - 1).corrupt_index =
          step.args<sim::scenario::DamageArgs>().entry;
    }
  }
  SNOWFLK_ASSERT(thumbnail_spec.note >= 1 && thumbnail_spec.note < annotated_steps.size());
  const sim::scenario::Step& step = *annotated_steps[thumbnail_spec.note - 1];
  note_ = step.note;
  trigger_note_ =
      step.verb == sim::scenario::Verb::expect ? note_ : annotated_steps[thumbnail_spec.note]->note;
}

void Thumbnail::event(const sim::World& world, const sim::StepRecord& record) {
  if (!svg_.empty() || record.node.nobody()) return;
  const auto raft = world.raft(record.node);
  if (!raft) return;
  Log& log = logs_[record.node.value - 1];
  log.compacted = raft->log->first_index().value - 1;
  log.commit = raft->commit.value;
  log.terms.clear();
  for (LogIndex index{1}; index <= raft->log->last_index(); index = index.next()) {
    log.terms.push_back(raft->log->term_at(index).value);
  }
}

void Thumbnail::narrate(const sim::World& world, std::string_view text) {
  if (text != trigger_note_) return;
  constexpr long kRingWidth = 176;
  svg_ = fmt::format(R"(<svg viewBox="0 0 {} {}" role="img" aria-label="{}">)", kWidth, kHeight,
                     escape_html(note_));
  if (spec_.shows_nodes) {
    svg_ += draw_node_ring(world, (spec_.logs ? kRingWidth : kWidth) / 2, !spec_.logs);
  }
  if (spec_.logs) svg_ += draw_logs(logs_, spec_.shows_nodes ? kRingWidth : kMargin);
  svg_ += "</svg>";
}

}  // namespace snowflk::host::cli
