// Generates the reference tables of scenario keys from the parser's schema.
#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/scenario/file/forms.hpp"
#include "sim/scenario/file/schema/schema.hpp"
#include "sim/scenario/syntax/shapes.hpp"
#include "sim/scenario/verbs/verbs.hpp"

namespace snowflk::sim::scenario {
namespace {

std::string value_type_name(const ValueShape& shape) {
  switch (shape.kind) {
    case Kind::text: return "string";
    case Kind::file: return "name of a file";
    case Kind::digits: return "digits 0 and 1";
    case Kind::boolean: return "true or false";
    case Kind::integer:
      if (shape.high >= kIndexMax) return "integer";
      return fmt::format("integer, {} to {}", shape.low, shape.high);
    case Kind::duration: return "duration";
    case Kind::fraction: return "fraction";
    case Kind::word: return fmt::format("`{}`", fmt::join(shape.words, "`, `"));
    case Kind::scalar: return "string, integer or null";
    case Kind::any: return "any value";
    case Kind::node: return "node";
    case Kind::voter: return "node or 0";
    case Kind::member: return "node or `all`";
    case Kind::node_or_link: return "node, link or `all`";
    case Kind::link: return "link";
    case Kind::form: return fmt::format("object: {}", shape.form->name);
    case Kind::list: return fmt::format("list of: {}", value_type_name(*shape.element));
    case Kind::one_or_list: return fmt::format("{}, or a list", value_type_name(*shape.element));
    case Kind::by_node: return fmt::format("map from node to {}", value_type_name(*shape.element));
    case Kind::all_or_by_node:
      return fmt::format("{0}, or map from node to {0}", value_type_name(*shape.element));
    case Kind::by_name: return fmt::format("map from key to {}", value_type_name(*shape.element));
    case Kind::by_field:
      return fmt::format("map from field to {}", value_type_name(*shape.element));
    case Kind::by_proposal:
      return fmt::format("map from proposal to {}", value_type_name(*shape.element));
    case Kind::condition:
      return fmt::format("`{}`, or {}", fmt::join(shape.words, "`, `"), shape.form->name);
  }
  return "?";
}

std::string key_description(const Key& key) {
  std::string meaning{key.help_text};
  if (!key.default_value.empty()) meaning += fmt::format("; {} by default", key.default_value);
  if (key.required) meaning += "; required";
  return meaning;
}

/// Describes a verb's required and optional arguments. Returns "" if `verb` is not a verb.
std::string describe_verb_arguments(std::string_view verb) {
  std::string text;
  for (const VerbSpec& spec : verb_specs()) {
    if (spec.key.name != verb) continue;
    for (const auto& [label, keys] :
         {std::pair{"needs", spec.needs}, {"may have", spec.optional_keys}}) {
      if (keys.begin() == keys.end()) continue;
      text += fmt::format(". It {} `{}`", label, fmt::join(keys, "`, `"));
    }
  }
  return text;
}

std::string markdown_table(const ObjectSchema& form) {
  std::string table = fmt::format("## {}\n\n| key | value | meaning |\n| --- | --- | --- |\n",
                                  definition_name(form.name));
  for (const Key& key : form.keys) {
    table += fmt::format("| `{}` | {} | {}{} |\n", key.name, value_type_name(key.shape),
                         key_description(key),
                         &form == &step_schema() ? describe_verb_arguments(key.name) : "");
  }
  return table + "\n";
}

void collect_object_schemas(const ValueShape& shape, std::vector<const ObjectSchema*>& schemas) {
  if (shape.element != nullptr) collect_object_schemas(*shape.element, schemas);
  if (shape.form == nullptr || std::ranges::count(schemas, shape.form) != 0) return;
  schemas.push_back(shape.form);
  for (const Key& key : shape.form->keys) collect_object_schemas(key.shape, schemas);
}

}  // namespace

std::string definition_name(std::string_view form) {
  for (const std::string_view article : {"a ", "an "}) {
    if (form.starts_with(article)) form.remove_prefix(article.size());
  }
  std::string name{form};
  std::ranges::replace(name, ' ', '_');
  return name;
}

std::string reference_tables() {
  std::vector<const ObjectSchema*> schemas;
  collect_object_schemas(object_shape(scenario_schema()), schemas);
  std::string tables;
  for (const ObjectSchema* form : schemas) tables += markdown_table(*form);
  tables.pop_back();
  return tables;
}

}  // namespace snowflk::sim::scenario
