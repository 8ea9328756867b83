#include "real/client/answers.hpp"

#include <utility>

namespace snowflk::real {

Received received(wire::RespValue value) {
  using Kind = wire::RespValue::Kind;
  Received made;
  switch (value.kind) {
    case Kind::null: break;
    case Kind::simple: made.kind = Received::Kind::done; break;
    case Kind::integer:
      made.kind = Received::Kind::number;
      made.number = value.integer;
      break;
    case Kind::array:
      made.kind = Received::Kind::list;
      for (wire::RespValue& item : value.items) made.items.push_back(received(std::move(item)));
      break;
    case Kind::bulk:
    case Kind::error:
    case Kind::real:
    case Kind::boolean:
    case Kind::big:
    case Kind::map:
      made.kind = Received::Kind::text;
      made.text = std::move(value.text);
      break;
  }
  return made;
}

}  // namespace snowflk::real
