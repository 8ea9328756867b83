#include "sim/scenario/file/schema/schema.hpp"

#include <string_view>

#include <nlohmann/json.hpp>

#include "core/base/assert.hpp"
#include "sim/scenario/file/forms.hpp"
#include "sim/scenario/syntax/shapes.hpp"
#include "sim/scenario/verbs/verbs.hpp"

namespace snowflk::sim::scenario {
namespace {

using Json = nlohmann::ordered_json;

/// The schema's "$defs": object types by name, in order of first use.
using Definitions = Json;

Json schema_of(const ValueShape& shape, Definitions& definitions);

Json pattern(std::string_view regex) { return Json{{"type", "string"}, {"pattern", regex}}; }

Json one_of(const Json& first, const Json& second) {
  return Json{{"anyOf", Json::array({first, second})}};
}

Json node_number_or_name(int lowest) {
  return one_of(Json{{"type", "integer"}, {"minimum", lowest}, {"maximum", 9}},
                Json{{"type", "string"}, {"minLength", 1}});
}

// The recursion terminates because schema_reference_to() visits each object schema only once.
Json map_schema(const ValueShape& shape, Definitions& definitions) {
  return Json{{"type", "object"}, {"additionalProperties", schema_of(*shape.element, definitions)}};
}

Json list_schema(const ValueShape& shape, Definitions& definitions) {
  return Json{{"type", "array"}, {"items", schema_of(*shape.element, definitions)}};
}

Json object_json_schema(const ObjectSchema& form, Definitions& definitions) {
  Json properties = Json::object();
  Json required = Json::array();
  for (const Key& key : form.keys) {
    Json property = schema_of(key.shape, definitions);
    property["description"] = key.help_text;
    properties[std::string{key.name}] = std::move(property);
    if (key.required) required.push_back(key.name);
  }
  Json object{{"type", "object"}, {"properties", properties}, {"additionalProperties", false}};
  if (!required.empty()) object["required"] = required;
  return object;
}

Json needs(std::string_view key) { return Json{{"required", Json::array({key})}}; }

/// A step has at least one key and at most one verb, and only the arguments that its verb takes.
void add_step_constraints(Json& step) {
  Json verbs = Json::array();
  for (const VerbSpec& spec : verb_specs()) verbs.push_back(needs(spec.key.name));
  Json alternatives = verbs;
  alternatives.push_back(Json{{"not", Json{{"anyOf", verbs}}}});
  step["minProperties"] = 1;
  step["oneOf"] = std::move(alternatives);
  for (const StepKey& key : argument_keys()) {
    Json allowed_verbs = Json::array();
    for (const VerbSpec& spec : verb_specs()) {
      if (spec.needs.has(key.name) || spec.optional_keys.has(key.name)) {
        allowed_verbs.push_back(needs(spec.key.name));
      }
    }
    step["dependentSchemas"][std::string{key.name}] = Json{{"anyOf", std::move(allowed_verbs)}};
  }
}

Json schema_reference_to(const ObjectSchema& form, Definitions& definitions) {
  const std::string name = definition_name(form.name);
  if (!definitions.contains(name)) {
    definitions[name] = nullptr;  // Insert it before the definitions that it refers to.
    Json object = object_json_schema(form, definitions);
    if (&form == &step_schema()) add_step_constraints(object);
    definitions[name] = std::move(object);
  }
  return Json{{"$ref", "#/$defs/" + name}};
}

Json enum_schema(const ValueShape& shape) { return Json{{"enum", shape.words}}; }

Json schema_of(const ValueShape& shape, Definitions& definitions) {
  switch (shape.kind) {
    case Kind::text:
    case Kind::file: return Json{{"type", "string"}};
    case Kind::digits: return pattern("^[01]*$");
    case Kind::boolean: return Json{{"type", "boolean"}};
    case Kind::integer:
      return Json{{"type", "integer"}, {"minimum", shape.low}, {"maximum", shape.high}};
    case Kind::duration: return pattern("^[0-9]+(\\.[0-9]+)?(ns|us|ms|s|m|h)$");
    case Kind::fraction:
      return pattern(
          "^([0-9]+/[0-9]+|0(\\.[0-9]+)?|1(\\.0+)?|(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)%)$");
    case Kind::word: return enum_schema(shape);
    case Kind::scalar:
      return Json{{"type", {"string", "integer", "null", "object"}},
                  {"anyOf", Json::array({Json{{"required", Json::array({"hex"})}},
                                         Json{{"required", Json::array({"text", "padded_to"})}}})}};
    case Kind::any: return Json::object();
    case Kind::voter: return node_number_or_name(0);
    case Kind::node:
    case Kind::member:
    case Kind::node_or_link: return node_number_or_name(1);
    case Kind::link: return pattern("^[^ ].*->.*[^ ]$");
    case Kind::form: return schema_reference_to(*shape.form, definitions);
    case Kind::list: return list_schema(shape, definitions);
    case Kind::one_or_list:
      return one_of(schema_of(*shape.element, definitions), list_schema(shape, definitions));
    case Kind::all_or_by_node:
      return one_of(schema_of(*shape.element, definitions), map_schema(shape, definitions));
    case Kind::by_node:
    case Kind::by_name:
    case Kind::by_field:
    case Kind::by_proposal: return map_schema(shape, definitions);
    case Kind::condition:
      return one_of(enum_schema(shape), schema_reference_to(*shape.form, definitions));
  }
  SNOWFLK_ASSERT(false);
  return {};
}

}  // namespace

std::string schema() {
  Definitions definitions;
  Json root{{"$schema", "https://json-schema.org/draft/2020-12/schema"},
            {"title", "A snowflk scenario"}};
  root.update(object_json_schema(scenario_schema(), definitions));
  root["$defs"] = std::move(definitions);
  return root.dump(2) + "\n";
}

}  // namespace snowflk::sim::scenario
