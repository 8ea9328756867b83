#include "sim/scenario/file/step_keys.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/assert.hpp"
#include "core/base/describe.hpp"
#include "core/base/quantity.hpp"
#include "sim/scenario/file/parse_parts.hpp"
#include "sim/scenario/file/write.hpp"
#include "sim/scenario/syntax/quantity.hpp"
#include "sim/scenario/syntax/reference.hpp"
#include "sim/scenario/syntax/shapes.hpp"

namespace snowflk::sim::scenario {

std::span<const StepKey> keys_of_every_step() {
  static const std::array kKeys{
      StepKey{"after", kDuration, &Step::after, "This much time passes before the step"},
      StepKey{"note", kText, &Step::note, "A sentence for the story"},
  };
  return kKeys;
}

namespace {

constexpr std::array kBesideVerbs{
    StepKey{"as", kText, &Step::as,
            "A name for the leader that was found, or for the proposal; later steps use it"},
    StepKey{"within", kDuration, &Step::within, "How long \"until\" may take; 10 s if left out"},
    StepKey{"to", kNode, &Step::nodes, "The node that gets the command; the leader if left out"},
    StepKey{"ask", kNode, &Step::ask,
            "The node that is asked for the transfer; the leader if left out"},
    StepKey{"client", kTerm, &Step::client,
            "Commands with the same number share a connection, as long as it lasts and they go to "
            "the same node"},
    StepKey{"up_to", kTerm, &Step::up_to,
            "The last entry that leaves the log; the last applied one if left out. This needs "
            "node.compacts_on_request"},
    StepKey{"link", kLinks, &Step::links, "Only messages on these links; on any if left out"},
    StepKey{"newest", kBoolean, &Step::newest, "Take the newest message, not the oldest"},
    StepKey{"all", kBoolean, &Step::all,
            "Take all messages or disk operations that wait, not only the oldest"},
    StepKey{"number", kTerm, &Step::number,
            "Which message or read, counted from the oldest: 1 is the oldest, 2 the next"},
    StepKey{"sent_in", kTerm, &Step::sent_in, "Only messages that this event has sent"},
    StepKey{"term", kNumber, &Step::term, "Only messages of this term"},
    StepKey{
        "last_entry", kNumber, &Step::last_entry,
        "Only messages that speak of a log up to this index: its last entry, in a request for a "
        "vote; the last one sent or before them, in append_entries; the last one that is equal, "
        "in its reply"},
    StepKey{"entries", kBoolean, &Step::entries,
            "true: only append_entries with entries; false: only those without, which are "
            "heartbeats"},
    StepKey{"granted", kBoolean, &Step::granted,
            "true: only replies that say yes, to a request for a vote or to append_entries; false: "
            "only those that say no"},
    StepKey{"flip", kNumber, &Step::flip,
            "This bit of the message is flipped on the way. Bits are counted from 0, and past "
            "the last bit counting starts again at the first"},
    StepKey{
        "impossible", word_shape(kImpossibleWords), &Step::impossible,
        "A message arrives in its place that no correct node sends, so the node must refuse it"},
    StepKey{"order", word_shape(kOrderWords), &Step::order,
            "The order in which messages arrive that a jam held: as they were sent (kept), "
            "the last first (reversed), or at random (drawn)"},
    StepKey{"unsynced", word_shape(kUnsyncedWords), &Step::unsynced,
            "What a power cut leaves of unsynced data: all (kept), nothing (lost), or each "
            "sector at random (drawn)"},
    StepKey{"keep", kDigits, &Step::keep,
            "What a power cut leaves of unsynced data, one digit each: first for each created, "
            "renamed or removed file, then for each sector and each length of a file. 1: it is "
            "there, 0: it is lost"},
    StepKey{"under_way", word_shape(kUnderWayWords), &Step::under_way,
            "While disk operations are finished by hand: the crash may leave a part of the "
            "operation that waits in this lane; in both lanes if left out"},
    StepKey{"how", word_shape(kLastingWords), &Step::how, "The fault in which these nodes stay"},
    StepKey{"version", kVersion, &Step::version,
            "How many releases the nodes are ahead of node.release; negative: behind"},
    StepKey{"pre_vote", kBoolean, &Step::pre_vote,
            "false: the node asks for votes in the next term at once, and for no pre-votes before"},
    StepKey{"bootstrap", kBoolean, &Step::bootstrap,
            "The nodes are started with --bootstrap, so an empty directory is no error"},
    StepKey{"wrong_members", kBoolean, &Step::wrong_members,
            "The nodes are started with another list of members than the cluster has, so each "
            "that has a directory refuses to start"},
    StepKey{"ppm", ValueShape{.kind = Kind::integer, .low = -50'000, .high = 50'000}, &Step::ppm,
            "How many millionths the clock runs fast; negative: slow"},
    StepKey{"ms",
            ValueShape{.kind = Kind::integer, .low = -1'000'000'000'000, .high = 1'000'000'000'000},
            &Step::ms, "How many milliseconds the clock jumps forward; negative: back"},
    StepKey{"ns", ValueShape{.kind = Kind::integer, .low = -1'000'000, .high = 1'000'000},
            &Step::ns, "Nanoseconds that are added to \"ms\"; recorded jumps need them"},
    StepKey{"by", kDuration, &Step::by, "How much time passes on the node"},
    StepKey{"operation", word_shape(kFailingWords), &Step::operation, "The kind of disk operation"},
    StepKey{"lane", word_shape(kLaneWords), &Step::lane,
            "The lane of the disk. If left out: the log lane, or the other if nothing waits there"},
    StepKey{"error", word_shape(kErrorWords), &Step::error,
            "The operation fails with this error: no space, or an I/O error. What it wrote may "
            "be there all the same"},
    StepKey{"entry", kTerm, &Step::entry, "The index of an entry in the node's log"},
    StepKey{"file", kFile, &Step::file,
            "A file of the node: \"meta.0\", \"MANIFEST.2\", \"seg-0000000000000001.log\""},
    StepKey{"byte", kNumber, &Step::byte,
            "A byte of the file, or of the entry's payload; 0, the first, if left out"},
    StepKey{"bytes", ValueShape{.kind = Kind::integer, .low = 1, .high = INT64_MAX}, &Step::bytes,
            "The length of a damaged range, which otherwise extends to the end of the file. A read "
            "does not fail, but returns only this many bytes"},
    StepKey{"other", kTerm, &Step::other, "The entry whose page is the other page"},
    StepKey{"other_file", kFile, &Step::other_file, "The file that has the other page"},
    StepKey{"other_byte", kNumber, &Step::other_byte,
            "A byte of the other page in \"other_file\"; 0 if left out"},
    StepKey{"optional", kBoolean, &Step::optional,
            "If the step finds nothing to act on, it is skipped, and is no mistake"},
    StepKey{"once", kBoolean, &Step::once,
            "Only the next read of the page returns old data; every read does if left out"},
};

}  // namespace

std::span<const StepKey> keys_beside_verbs() {
  static const std::vector<StepKey> kKeys = [] {
    std::vector<StepKey> keys{kBesideVerbs.begin(), kBesideVerbs.end()};
    // Not a constant: moment_words() makes its words.
    keys.push_back(StepKey{
        "at", ValueShape{.kind = Kind::word, .words = moment_words()}, &Step::at,
        "The crash does not come now, but right before or after the next effect of this kind"});
    return keys;
  }();
  return kKeys;
}

const StepKey& key_beside_verb(std::string_view name) {
  const auto keys = keys_beside_verbs();
  const auto found = std::ranges::find(keys, name, &StepKey::name);
  SNOWFLK_ASSERT(found != keys.end());
  return *found;
}

namespace {

// ---- From a file ------------------------------------------------------------------------------

bool is_link(const Value& value) {
  return value.kind == ValueKind::text && parse_link(value.text).has_value();
}

void add_link(const Value& value, Step& step) {
  const auto link = parse_link(value.text);
  SNOWFLK_ASSERT(link.has_value());
  const NodeRef from = node_ref(link->from);
  const NodeRef to = node_ref(link->to);
  step.links.push_back(LinkRef{.from = from, .to = to});
  if (link->both_ways) step.links.push_back(LinkRef{.from = to, .to = from});
}

void add_node(const Value& value, std::vector<NodeRef> Step::* nodes, Step& step) {
  if (value.kind == ValueKind::text && value.text == kAllNodes) {
    step.all_nodes = true;
  } else {
    (step.*nodes).push_back(node_ref(value));
  }
}

bool takes_links_too(const StepKey& key) {
  return key.shape.element != nullptr && key.shape.element->kind == Kind::place;
}

// ---- To a file --------------------------------------------------------------------------------

std::string list_or_one(const std::vector<std::string>& items) {
  if (items.size() == 1) return items[0];
  return fmt::format("[{}]", fmt::join(items, ", "));
}

std::string nodes_text(const Step& step, const std::vector<NodeRef>& nodes) {
  if (step.all_nodes) return json_text(kAllNodes);
  std::vector<std::string> items;
  for (const NodeRef& node : nodes) {
    items.push_back(node.number != 0 ? fmt::format("{}", node.number) : json_text(node.name));
  }
  return list_or_one(items);
}

std::string links_text(const Step& step) {
  std::vector<std::string> items;
  for (const LinkRef& link : step.links) {
    items.push_back(json_text(fmt::format("{}->{}", print(link.from), print(link.to))));
  }
  return list_or_one(items);
}

}  // namespace

void read_value(const StepKey& key, const Value& value, Step& step) {
  std::visit(Overloaded{[&](std::string Step::* text) { step.*text = value.text; },
                        [&](u64 Step::* number) { step.*number = static_cast<u64>(value.integer); },
                        [&](i64 Step::* number) { step.*number = value.integer; },
                        [&](bool Step::* flag) { step.*flag = value.boolean; },
                        [&](Duration Step::* span) { step.*span = *parse_duration(value.text); },
                        [&](std::optional<u64> Step::* number) {
                          step.*number = static_cast<u64>(value.integer);
                        },
                        [&](std::optional<bool> Step::* flag) { step.*flag = value.boolean; },
                        [&](std::vector<std::string> Step::* words) {
                          for (const Value& word : value.items) {
                            (step.*words).push_back(scalar(word).value_or(""));
                          }
                        },
                        [&](std::vector<NodeRef> Step::* nodes) {
                          for (const Value* item : items_of(&value)) {
                            takes_links_too(key) && is_link(*item) ? add_link(*item, step)
                                                                   : add_node(*item, nodes, step);
                          }
                        },
                        [&](std::vector<LinkRef> Step::*) {
                          for (const Value* item : items_of(&value)) add_link(*item, step);
                        },
                        [&](std::vector<Claim> Step::* claims) {
                          if (value.kind == ValueKind::text) {
                            step.word = value.text;  // a condition of one word, like "leader"
                          } else {
                            step.*claims =
                                claims_of(value, fmt::format("{}.{}", step.path, key.name));
                          }
                        }},
             key.member);
}

std::string write_value(const StepKey& key, const Step& step) {
  return std::visit(
      Overloaded{[&](std::string Step::* text) { return json_text(step.*text); },
                 [&](u64 Step::* number) { return fmt::format("{}", step.*number); },
                 [&](i64 Step::* number) { return fmt::format("{}", step.*number); },
                 [&](bool Step::* flag) { return std::string{step.*flag ? "true" : "false"}; },
                 [&](Duration Step::* span) { return json_text(snowflk::print(step.*span)); },
                 [&](std::optional<u64> Step::* number) {
                   return fmt::format("{}", (step.*number).value_or(0));
                 },
                 [&](std::optional<bool> Step::* flag) {
                   return std::string{(step.*flag).value_or(false) ? "true" : "false"};
                 },
                 [&](std::vector<std::string> Step::* words) { return json_texts(step.*words); },
                 [&](std::vector<NodeRef> Step::* nodes) {
                   return takes_links_too(key) && !step.links.empty()
                              ? links_text(step)
                              : nodes_text(step, step.*nodes);
                 },
                 [&](std::vector<LinkRef> Step::*) { return links_text(step); },
                 [&](std::vector<Claim> Step::*) {
                   return step.word.empty() ? std::string{"{}"} : json_text(step.word);
                 }},
      key.member);
}

bool is_set(const StepKey& key, const Step& step) {
  static const Step kUnset;
  return std::visit(
      [&]<class Member>(Member Step::* member) {
        if constexpr (requires { (step.*member).empty(); }) {
          return !(step.*member).empty();
        } else {
          return step.*member != kUnset.*member;
        }
      },
      key.member);
}

}  // namespace snowflk::sim::scenario
