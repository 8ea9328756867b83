#include "sim/scenario/file/schema.hpp"

#include <algorithm>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

#include "core/base/assert.hpp"
#include "sim/scenario/file/forms.hpp"
#include "sim/scenario/file/key_tables.hpp"
#include "sim/scenario/syntax/shapes.hpp"
#include "sim/scenario/verbs/verbs.hpp"

namespace snowflk::sim::scenario {
namespace {

using Json = nlohmann::ordered_json;

/// Forms by name, each once, in the order in which they are met.
using Definitions = std::vector<std::pair<std::string, Json>>;

Json schema_of(const ValueShape& shape, Definitions& definitions);

Json pattern(std::string_view regex) { return Json{{"type", "string"}, {"pattern", regex}}; }

Json node_or(std::string_view other) {
  Json any = Json::array();
  any.push_back(Json{{"type", "integer"}, {"minimum", other == "0" ? 0 : 1}, {"maximum", 9}});
  any.push_back(Json{{"type", "string"}, {"minLength", 1}});
  return Json{{"anyOf", any}};
}

// The recursion ends: forms are constants, and reference_to() enters each only once.
Json map_of(const ValueShape& shape, Definitions& definitions) {
  return Json{{"type", "object"}, {"additionalProperties", schema_of(*shape.element, definitions)}};
}

Json list_of(const ValueShape& shape, Definitions& definitions) {
  return Json{{"type", "array"}, {"items", schema_of(*shape.element, definitions)}};
}

Json object_of(const Form& form, Definitions& definitions) {
  Json properties = Json::object();
  Json required = Json::array();
  for (const Key& key : form.keys) {
    Json property = schema_of(key.shape, definitions);
    property["description"] = key.means;
    properties[std::string{key.name}] = std::move(property);
    if (key.required) required.push_back(key.name);
  }
  Json object{{"type", "object"}, {"properties", properties}, {"additionalProperties", false}};
  if (!required.empty()) object["required"] = required;
  return object;
}

Json needs(std::string_view key) {
  Json keys = Json::array();
  keys.push_back(key);
  return Json{{"required", std::move(keys)}};
}

/// A step has at least one key and at most one verb, and a key stands only beside its verbs.
void restrict_step(Json& step) {
  Json verbs = Json::array();
  for (const VerbRow& row : verb_rows()) verbs.push_back(needs(row.key.name));
  Json one = verbs;
  one.push_back(Json{{"not", Json{{"anyOf", verbs}}}});
  step["minProperties"] = 1;
  step["oneOf"] = std::move(one);
  Json beside = Json::object();
  for (const StepKey& key : keys_beside_verbs()) {
    Json may = Json::array();
    for (const VerbRow& row : verb_rows()) {
      if (row.needs.has(key.name) || row.may_have.has(key.name)) may.push_back(needs(row.key.name));
    }
    beside[std::string{key.name}] = Json{{"anyOf", std::move(may)}};
  }
  step["dependentSchemas"] = std::move(beside);
}

Json reference_to(const Form& form, Definitions& definitions) {
  const std::string name = definition_name(form.name);
  if (std::ranges::find(definitions, name, &Definitions::value_type::first) == definitions.end()) {
    definitions.emplace_back(name, Json{});
    Json object = object_of(form, definitions);
    if (&form == &step_form()) restrict_step(object);
    std::ranges::find(definitions, name, &Definitions::value_type::first)->second =
        std::move(object);
  }
  return Json{{"$ref", "#/$defs/" + name}};
}

Json one_of(Json first, Json second) {
  Json any = Json::array();
  any.push_back(std::move(first));
  any.push_back(std::move(second));
  return Json{{"anyOf", std::move(any)}};
}

Json words_of(const ValueShape& shape) { return Json{{"enum", shape.words}}; }

Json schema_of(const ValueShape& shape, Definitions& definitions) {
  switch (shape.kind) {
    case Kind::text:
    case Kind::file: return Json{{"type", "string"}};
    case Kind::digits: return pattern("^[01]*$");
    case Kind::boolean: return Json{{"type", "boolean"}};
    case Kind::integer:
      return Json{{"type", "integer"}, {"minimum", shape.low}, {"maximum", shape.high}};
    case Kind::duration: return pattern("^[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)$");
    case Kind::share:
      return pattern(
          "^([0-9]+/[0-9]+|0(\\.[0-9]+)?|1(\\.0+)?|(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)%)$");
    case Kind::word: return words_of(shape);
    case Kind::scalar:
      return Json{{"type", {"string", "integer", "null", "object"}},
                  {"anyOf", Json::array({Json{{"required", Json::array({"hex"})}},
                                         Json{{"required", Json::array({"text", "padded_to"})}}})}};
    case Kind::any: return Json::object();
    case Kind::node: return node_or("");
    case Kind::voter: return node_or("0");
    case Kind::member:
    case Kind::place: return node_or("all");
    case Kind::link: return pattern("^[^ ].*->.*[^ ]$");
    case Kind::form: return reference_to(*shape.form, definitions);
    case Kind::list: return list_of(shape, definitions);
    case Kind::some:
      return one_of(schema_of(*shape.element, definitions), list_of(shape, definitions));
    case Kind::of_all:
      return one_of(schema_of(*shape.element, definitions), map_of(shape, definitions));
    case Kind::by_node:
    case Kind::by_name:
    case Kind::by_field:
    case Kind::by_reply: return map_of(shape, definitions);
    case Kind::condition: return one_of(words_of(shape), reference_to(*shape.form, definitions));
  }
  SNOWFLK_ASSERT(false);
  return {};
}

}  // namespace

std::string schema() {
  Definitions definitions;
  Json root{{"$schema", "https://json-schema.org/draft/2020-12/schema"},
            {"title", "A snowflk scenario"}};
  root.update(object_of(scenario_form(), definitions));
  for (auto& [name, definition] : definitions) root["$defs"][name] = std::move(definition);
  return root.dump(2) + "\n";
}

}  // namespace snowflk::sim::scenario
