#include "real/client/replies.hpp"

#include <utility>

namespace snowflk::real {

Received received(wire::RespValue value) {
  using Kind = wire::RespValue::Kind;
  Received made;
  if (value.kind == Kind::simple) {
    made.kind = Received::Kind::done;
  } else if (value.kind == Kind::integer) {
    made.kind = Received::Kind::number;
    made.number = value.integer;
  } else if (value.kind == Kind::array) {
    made.kind = Received::Kind::list;
    for (wire::RespValue& item : value.items) made.items.push_back(received(std::move(item)));
  } else if (value.kind != Kind::null) {
    made.kind = Received::Kind::text;
    made.text = std::move(value.text);
  }
  return made;
}

}  // namespace snowflk::real
