// Finds the fields of an event that may be a misnamed key, value or reply.
//
// Tools that record histories add their own fields, so an unknown field is reported only if a
// required field is absent.
#pragma once

#include <string>
#include <string_view>

namespace snowflk::sim {

struct IgnoredFields {
  std::string names;          // quoted and separated by commas; without the usual metadata
  std::string key_like_name;  // an ignored field whose name resembles "key"

  /// Records a field other than the event's payload.
  void add(std::string_view name);
  /// " (ignored fields: ...)" to append to a warning, or nothing.
  [[nodiscard]] std::string hint() const;
};

}  // namespace snowflk::sim
