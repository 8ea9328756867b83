#include "sim/scenario/file/parse_parts.hpp"

#include <utility>

#include <fmt/format.h>

#include "core/base/assert.hpp"
#include "sim/base/text/json_bytes.hpp"
#include "sim/scenario/syntax/reference.hpp"

namespace snowflk::sim::scenario {
namespace {

Subject subject_named(std::string_view key) {
  auto subject = Subject::role;
  while (name_of(subject) != key) {
    SNOWFLK_ASSERT(subject != Subject::events_max_at);
    subject = static_cast<Subject>(std::to_underlying(subject) + 1);
  }
  return subject;
}

u64 number_of(const Value& value) {
  return value.kind == ValueKind::boolean ? u64{value.boolean} : static_cast<u64>(value.integer);
}

std::vector<u64> numbers_of(const Value& list) {
  std::vector<u64> numbers;
  numbers.reserve(list.items.size());
  for (const Value& item : list.items) numbers.push_back(number_of(item));
  return numbers;
}

/// Adds a claim for each member of `object`. `add` reads the member into it.
template <class Add>
void add_each(const Value& object, const Claim& base, std::vector<Claim>& claims, Add add) {
  for (std::size_t at = 0; at < object.items.size(); ++at) {
    Claim claim = base;
    claim.path = fmt::format("{}.{}", base.path, object.keys[at]);
    claim.line = object.items[at].line;
    add(claim, object.keys[at], object.items[at]);
    claims.push_back(std::move(claim));
  }
}

void add_by_word(const Value& by_word, const Claim& base, std::vector<Claim>& claims) {
  add_each(by_word, base, claims, [](Claim& claim, const std::string& key, const Value& item) {
    claim.word = key;
    if (claim.subject == Subject::value || claim.subject == Subject::value_at) {
      claim.value = scalar(item);
    } else if (claim.subject == Subject::outcome) {
      claim.text = item.text;
    } else if (claim.subject >= Subject::events_min) {
      claim.number = number_of(item);
    } else {
      claim.expected = item;
    }
  });
}

void add_values_at(const Value& by_node, const Claim& base, std::vector<Claim>& claims) {
  for (std::size_t at = 0; at < by_node.items.size(); ++at) {
    Claim of_node = base;
    of_node.node = node_ref(by_node.keys[at]);
    of_node.path = fmt::format("{}.{}", base.path, by_node.keys[at]);
    add_by_word(by_node.items[at], of_node, claims);
  }
}

void add_numbers(const Value& by_node, const Claim& base, std::vector<Claim>& claims) {
  add_each(by_node, base, claims, [](Claim& claim, const std::string& key, const Value& item) {
    claim.node = node_ref(key);
    claim.number = number_of(item);
  });
}

void add_voters(const Value& by_node, const Claim& base, std::vector<Claim>& claims) {
  add_each(by_node, base, claims, [](Claim& claim, const std::string& key, const Value& item) {
    claim.node = node_ref(key);
    for (const Value& voter : item.items) claim.nodes.push_back(node_ref(voter));
  });
}

void add_claims(const Value& value, const Claim& base, std::vector<Claim>& claims) {
  switch (base.subject) {
    case Subject::role:
    case Subject::role_not:
      add_each(value, base, claims, [](Claim& claim, const std::string& key, const Value& item) {
        claim.node = node_ref(key);
        for (const Value* word : items_of(&item)) claim.words.push_back(word->text);
      });
      return;
    case Subject::vote:
    case Subject::follows:
      add_each(value, base, claims, [](Claim& claim, const std::string& key, const Value& item) {
        claim.node = node_ref(key);
        claim.other = node_ref(item);
      });
      return;
    case Subject::members:
      add_each(value, base, claims, [](Claim& claim, const std::string& key, const Value& item) {
        claim.node = node_ref(key);
        claim.text = item.text;
      });
      return;
    case Subject::voters: add_voters(value, base, claims); return;
    case Subject::log:
      add_each(value, base, claims, [](Claim& claim, const std::string& key, const Value& item) {
        claim.node = node_ref(key);
        claim.terms = numbers_of(item);
      });
      return;
    case Subject::term:
    case Subject::term_min:
    case Subject::joint:
    case Subject::first_index:
    case Subject::last_index:
    case Subject::commit:
    case Subject::commit_min:
    case Subject::commit_max:
    case Subject::applied: add_numbers(value, base, claims); return;
    case Subject::value:
    case Subject::state:
    case Subject::reply:
    case Subject::outcome:
    case Subject::events_min:
    case Subject::events_max: add_by_word(value, base, claims); return;
    case Subject::events_min_at:
    case Subject::events_max_at:
    case Subject::state_at:
    case Subject::value_at: add_values_at(value, base, claims); return;
    case Subject::leader:
      claims.push_back(base);
      claims.back().other = node_ref(value);
      return;
    case Subject::term_max:
      if (value.kind == ValueKind::object) {
        add_numbers(value, base, claims);
        return;
      }
      [[fallthrough]];
    case Subject::leaders:
    case Subject::leases:
    case Subject::logs_equal:
    case Subject::leaders_per_term_max:
    case Subject::elections_max:
    case Subject::leaderships_max:
      claims.push_back(base);
      claims.back().number = number_of(value);
      return;
  }
}

}  // namespace

std::string print(const NodeRef& node) {
  return node.number != 0 || node.name.empty() ? fmt::format("{}", node.number) : node.name;
}

NodeRef node_ref(std::string_view text) {
  if (const auto number = parse_node_number(text)) return NodeRef{.number = *number, .name = {}};
  return NodeRef{.number = 0, .name = std::string{text}};
}

NodeRef node_ref(const Value& value) {
  if (value.kind == ValueKind::text) return node_ref(value.text);
  SNOWFLK_ASSERT(value.kind == ValueKind::integer);
  return NodeRef{.number = static_cast<u32>(value.integer), .name = {}};
}

Scalar scalar(const Value& value) {
  if (value.kind == ValueKind::null) return std::nullopt;
  if (value.kind == ValueKind::integer) return fmt::format("{}", value.integer);
  if (value.kind == ValueKind::object) return bytes_from_hex(value.items.front().text);
  return value.text;
}

std::vector<Claim> claims_of(const Value& expectation, const std::string& path) {
  std::vector<Claim> claims;
  for (std::size_t at = 0; at < expectation.items.size(); ++at) {
    Claim base;
    base.subject = subject_named(expectation.keys[at]);
    base.path = fmt::format("{}.{}", path, expectation.keys[at]);
    base.line = expectation.items[at].line;
    add_claims(expectation.items[at], base, claims);
  }
  return claims;
}

bool flag_of(const Value& object, std::string_view key, bool otherwise) {
  const Value* value = object.find(key);
  return value == nullptr ? otherwise : value->boolean;
}

std::string text_of(const Value& object, std::string_view key) {
  const Value* value = object.find(key);
  return value == nullptr ? std::string{} : value->text;
}

std::vector<const Value*> items_of(const Value* value) {
  std::vector<const Value*> items;
  if (value == nullptr) return items;
  if (value->kind != ValueKind::list) return {value};
  for (const Value& item : value->items) items.push_back(&item);
  return items;
}

}  // namespace snowflk::sim::scenario
