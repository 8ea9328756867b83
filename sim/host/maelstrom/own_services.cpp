#include "sim/host/maelstrom/own_services.hpp"

#include "sim/base/text/exact_json.hpp"

namespace snowflk::host::maelstrom {

std::optional<Json> DiskService::handle(stores::Host& host, const Json& request) {
  const Json& type = program::expect_member(request, "type");
  if (type != "read" && type != "write" && type != "delete") {
    program::throw_invalid_value(type, "the type of a disk request", "read, write or delete");
  }
  const std::string& key =
      program::expect_string(program::expect_member(request, "key"), "a disk key");
  Json reply{{"type", type.get<std::string>() + "_ok"}};
  if (request.contains("msg_id")) reply["in_reply_to"] = request["msg_id"];
  if (type == "read") {
    if (const auto found = values_.find(key); found != values_.end()) {
      reply["value"] = sim::parse_exact_json(found->second).value();
    } else {
      reply.update({{"type", "error"}, {"code", kKeyDoesNotExist}, {"text", "no such key"}});
    }
    return reply;
  }
  if (type == "write") {
    host.write(key, values_[key] = sim::dump_exact_json(program::expect_member(request, "value")));
  } else {
    values_.erase(key);
    host.remove(key);
  }
  pending_replies_.emplace_back(std::in_place, std::move(reply));
  return std::nullopt;
}

void DiskService::note_synced_file(stores::Host& host) {
  if (std::exchange(has_synced_file_, true)) return;
  host.write("its files", "as synced");
  pending_replies_.emplace_back();
}

std::optional<Json> DiskService::on_written() {
  std::optional<Json> reply = std::move(pending_replies_.front());
  pending_replies_.pop_front();
  return reply;
}

void handle_assertion(stores::Host& host, const Json& request) {
  const auto text = [&](std::string_view key) {
    return program::expect_string(program::expect_member(request, key), key);
  };
  const Json& type = program::expect_member(request, "type");
  if (type == "agree") {
    return host.agree(text("name"), sim::dump_exact_json(program::expect_member(request, "value")));
  }
  if (type == "fail") return host.fail(text("text"));
  if (type == "reached") return host.reached(text("name"));
  program::throw_invalid_value(type, "the type of a message to snowflk", "agree, fail or reached");
}

}  // namespace snowflk::host::maelstrom
