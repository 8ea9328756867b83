#include "sim/scenario/file/schema/key_tables.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/scenario/file/forms.hpp"
#include "sim/scenario/syntax/shapes.hpp"
#include "sim/scenario/verbs/verbs.hpp"

namespace snowflk::sim::scenario {
namespace {

std::string type_of(const ValueShape& shape) {
  switch (shape.kind) {
    case Kind::text: return "string";
    case Kind::file: return "name of a file";
    case Kind::digits: return "digits 0 and 1";
    case Kind::boolean: return "true or false";
    case Kind::integer:
      if (shape.high >= kIndexMax) return "integer";
      return fmt::format("integer, {} to {}", shape.low, shape.high);
    case Kind::duration: return "duration";
    case Kind::share: return "fraction";
    case Kind::word: return fmt::format("`{}`", fmt::join(shape.words, "`, `"));
    case Kind::scalar: return "string, integer or null";
    case Kind::any: return "any value";
    case Kind::node: return "node";
    case Kind::voter: return "node or 0";
    case Kind::member: return "node or `all`";
    case Kind::place: return "node, link or `all`";
    case Kind::link: return "link";
    case Kind::form: return fmt::format("object: {}", shape.form->name);
    case Kind::list: return fmt::format("list of: {}", type_of(*shape.element));
    case Kind::some: return fmt::format("{}, or a list", type_of(*shape.element));
    case Kind::by_node: return fmt::format("node to {}", type_of(*shape.element));
    case Kind::of_all: return fmt::format("{0}, or node to {0}", type_of(*shape.element));
    case Kind::by_name: return fmt::format("key to {}", type_of(*shape.element));
    case Kind::by_field: return fmt::format("field to {}", type_of(*shape.element));
    case Kind::by_reply: return fmt::format("proposal to {}", type_of(*shape.element));
    case Kind::condition:
      return fmt::format("`{}`, or {}", fmt::join(shape.words, "`, `"), shape.form->name);
  }
  return "?";
}

std::string meaning_of(const Key& key) {
  std::string meaning{key.means};
  if (!key.otherwise.empty()) meaning += fmt::format("; {} by default", key.otherwise);
  if (key.required) meaning += "; required";
  return meaning;
}

/// Describes a verb's required and optional arguments. Returns "" if `verb` is not a verb.
std::string describe_verb_arguments(std::string_view verb) {
  std::string text;
  for (const VerbRow& row : verb_rows()) {
    if (row.key.name != verb) continue;
    for (const auto& [how, keys] : {std::pair{"needs", row.needs}, {"may have", row.may_have}}) {
      if (keys.begin() == keys.end()) continue;
      text += fmt::format(". It {} `{}`", how, fmt::join(keys, "`, `"));
    }
  }
  return text;
}

std::string table_of(const ObjectSchema& form) {
  std::string table = fmt::format("## {}\n\n| key | value | meaning |\n| --- | --- | --- |\n",
                                  definition_name(form.name));
  for (const Key& key : form.keys) {
    table += fmt::format("| `{}` | {} | {}{} |\n", key.name, type_of(key.shape), meaning_of(key),
                         &form == &step_form() ? describe_verb_arguments(key.name) : "");
  }
  return table + "\n";
}

void add_forms(const ValueShape& shape, std::vector<const ObjectSchema*>& forms) {
  if (shape.element != nullptr) add_forms(*shape.element, forms);
  if (shape.form == nullptr || std::ranges::count(forms, shape.form) != 0) return;
  forms.push_back(shape.form);
  for (const Key& key : shape.form->keys) add_forms(key.shape, forms);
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
  std::vector<const ObjectSchema*> forms;
  add_forms(form_shape(scenario_form()), forms);
  std::string tables;
  for (const ObjectSchema* form : forms) tables += table_of(*form);
  tables.pop_back();
  return tables;
}

}  // namespace snowflk::sim::scenario
