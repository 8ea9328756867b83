#include "sim/systems/user_store/store_server.hpp"

#include <fmt/format.h>

#include "sim/base/text/printable.hpp"
#include "sim/base/user/node_failure.hpp"

namespace snowflk::sim {
namespace {

using StoreActionKind = StoreAction::Kind;

constexpr std::size_t kStoreTimersMax = 1'000;
constexpr u32 kOwnMessagesMax = 10'000;
constexpr std::size_t kStoreFieldsMax = 10;
constexpr std::size_t kStoreNameBytesMax = 200;
constexpr std::size_t kWritesInFlightMax = 100'000;
constexpr std::size_t kOutputBytesPerStepMax = 64 << 20;

std::string request_text(const stores::Request& request) {
  if (request.operation == stores::Operation::read) return "read " + request.key;
  if (request.operation == stores::Operation::write) {
    return fmt::format("write {} {}", request.key, request.value);
  }
  return fmt::format("cas {} from {} to {}", request.key, request.expected, request.value);
}

std::string result_text(const stores::Result& result) {
  if (const auto* value = std::get_if<std::string>(&result)) return '"' + *value + '"';
  return result.index() == 0 ? "null" : fmt::format("{}", std::get<bool>(result));
}

/// Describes the expected result, or returns "" if `result` is valid for the operation.
std::string_view result_wanted(stores::Operation operation, const stores::Result& result) {
  const bool is_boolean = std::holds_alternative<bool>(result);
  if (operation == stores::Operation::read) return is_boolean ? "a value or null" : "";
  if (operation == stores::Operation::cas) return is_boolean ? "" : "true or false";
  return result == stores::Result{true} ? "" : "true";
}

}  // namespace

// ---- Inputs -------------------------------------------------------------------------------------

StoreServer::StoreServer(UserHost& host, StoreObservedState& observed, const AnyStore& store)
    : host_(host),
      front_(observed),
      node_(store.start(*this, {.id = host.settings().id,
                                .nodes = host.settings().nodes,
                                .restarted = front_.starts > 1,
                                .stored = host.step().storage.values()})) {
  end_call();
}

void StoreServer::end_call() {
  printed_ += node_->printed();
  for (u32 count = 1; !to_itself_.empty(); ++count, to_itself_.pop_front()) {
    const auto& [name, bytes] = to_itself_.front();
    if (count > kOwnMessagesMax) {
      host_.object(fmt::format("sends itself more than {} messages in a row, the last one {}",
                               kOwnMessagesMax, name));
    }
    if (!record_action(StoreActionKind::own_message, name)) break;
    node_->on_message(*this, host_.settings().id, name, bytes);
    printed_ += node_->printed();
  }
  stores::Time earliest = stores::Time::max();
  for (const auto& [name, due] : timers_) earliest = std::min(earliest, due);
  host_.wake_at(earliest);
}

void StoreServer::on_request(u64 id, std::string_view command) {
  printed_.clear();
  stores::Request request = store_request_in(as_bytes(command)).value();
  request.id = id;
  requests_[id] = request;
  std::string late;  // Timers can be overdue after a pause or a scripted delay.
  for (const auto& [name, due] : timers_) {
    const auto ms = (now() - due) / stores::Time{milliseconds(1).value};
    if (ms > 0) {
      late +=
          fmt::format("{} {} by {} ms", late.empty() ? ", while timers are late:" : ",", name, ms);
    }
  }
  record_action(StoreActionKind::request, std::to_string(id), request_text(request) + late);
  node_->on_request(*this, request);
  end_call();
}

void StoreServer::on_message(protocol::Host&, u32 from, std::string_view name,
                             std::string_view bytes) {
  printed_.clear();
  node_->on_message(*this, from, name, bytes);
  end_call();
}

void StoreServer::on_timeout(protocol::Host&) {
  printed_.clear();
  std::multimap<stores::Time, std::string> passed;
  for (const auto& [name, due] : timers_) {
    if (due <= now()) passed.emplace(due, name);
  }
  for (const auto& [due, name] : passed) {
    const auto timer = timers_.find(name);
    if (timer == timers_.end() || timer->second != due ||
        !record_action(StoreActionKind::timer, name)) {
      continue;
    }
    timers_.erase(timer);
    node_->on_timer(*this, name);
    end_call();
  }
}

bool StoreServer::on_written(protocol::Host&, u64 number) {
  printed_.clear();
  record_action(StoreActionKind::written, writing_.front());
  writing_.pop_front();
  node_->on_written(*this, number);
  end_call();
  return true;
}

// ---- Host calls made by the user's node ---------------------------------------------------------

bool StoreServer::record_action(StoreActionKind kind, std::string_view name,
                                std::string_view value) {
  constexpr std::array kWords{"request", "timer",    "message", "written", "write", "remove",
                              "reply",   "not_done", "agree",   "reached", "show"};
  const char* const word = kWords.at(static_cast<std::size_t>(kind));
  if (name.size() > kStoreNameBytesMax) {
    host_.object(fmt::format("has a name of more than {} bytes in {}", kStoreNameBytesMax, word));
  }
  if (host_.answer().size() + value.size() > kOutputBytesPerStepMax) {
    host_.object(
        fmt::format("writes or says more than {} MiB in one call", kOutputBytesPerStepMax >> 20));
  }
  if (writing_.size() > kWritesInFlightMax) {
    host_.object(fmt::format("has more than {} writes in flight", kWritesInFlightMax));
  }
  if (!host_.accept_call()) return false;
  host_.note(word, name, value);
  front_.deeds.push_back({kind, std::string{name}, std::string{value}});
  return true;
}

void StoreServer::send(u32 to, std::string_view name, std::string_view bytes) {
  if (to != host_.settings().id) return host_.send(to, name, bytes);
  if (host_.accept_call() && host_.message_index(name)) to_itself_.emplace_back(name, bytes);
}

void StoreServer::set_timer(std::string_view name, stores::Time after) {
  if (!host_.accept_call()) return;
  timers_[std::string{name}] =
      now() + std::clamp(after, stores::Time{}, stores::Time::max() - now());
  host_.note_timer(Duration{after.count()});
  if (timers_.size() > kStoreTimersMax) {
    host_.object(fmt::format("has more than {} timers", kStoreTimersMax));
  }
}

void StoreServer::cancel_timer(std::string_view name) { timers_.erase(std::string{name}); }

u64 StoreServer::write(std::string_view name, std::string_view value) {
  if (!record_action(StoreActionKind::write, name, value)) return 0;
  return host_.step().storage.begin(
      {.name = writing_.emplace_back(name), .value = std::string{value}});
}

u64 StoreServer::remove(std::string_view name) {
  if (!record_action(StoreActionKind::remove, name)) return 0;
  return host_.step().storage.begin({.name = writing_.emplace_back(name)});
}

std::optional<stores::Request> StoreServer::close_request(u64 id) {
  if (!host_.accept_call()) return std::nullopt;
  if (id % 10 != host_.settings().id || id < 10 || id / 10 > front_.requests) {
    host_.object(fmt::format("answers request {}, which no client has sent to this node", id));
  }
  auto open = requests_.extract(id);
  return open ? std::optional{std::move(open.mapped())} : std::nullopt;
}

void StoreServer::reply(u64 request, const stores::Result& result) {
  const auto open = close_request(request);
  if (!open) return;
  if (const auto wanted = result_wanted(open->operation, result); !wanted.empty()) {
    host_.object(fmt::format("answers `{}` with {}, but the result must be {}",
                             printable(request_text(*open), kStoreNameBytesMax),
                             printable(result_text(result), kStoreNameBytesMax), wanted));
  }
  if (record_action(StoreActionKind::reply, std::to_string(request), result_text(result))) {
    front_.reply(host_.step(), request, result);
  }
}

void StoreServer::not_done(u64 request, u32 other) {
  if (other > host_.settings().nodes) {
    host_.object(
        fmt::format("names node {}, but the ids are 1 to {}", other, host_.settings().nodes));
  }
  if (close_request(request) && record_action(StoreActionKind::not_done, std::to_string(request))) {
    front_.refuse(host_.step(), request, NodeId{other});
  }
}

void StoreServer::agree(std::string_view name, std::string_view value) {
  record_action(StoreActionKind::agree, name, value);
}

void StoreServer::reached(std::string_view name) { record_action(StoreActionKind::reached, name); }

void StoreServer::fail(std::string_view text) {
  if (host_.accept_call()) {
    host_.object(fatal("fails with `" + printable(text, 2 * kStoreNameBytesMax) + '`'));
  }
}

void StoreServer::show(std::string_view label, const stores::Fields& fields) {
  if (fields.size() > kStoreFieldsMax) {
    host_.object(fmt::format("shows more than {} fields", kStoreFieldsMax));
  }
  if (!host_.accept_call() || (label == front_.label && fields == front_.fields)) return;
  std::string changed;
  for (const auto& field : fields) {
    if (std::ranges::count(front_.fields, field) != 0) continue;
    changed += fmt::format("{}{} {}", changed.empty() ? "" : ", ", field.first, field.second);
  }
  if (!record_action(StoreActionKind::show, label == front_.label ? "" : label, changed)) return;
  front_.label = label;
  front_.fields = fields;
}

void StoreServer::recovering(bool is_so) {
  if (host_.accept_call()) front_.recovers = is_so;
}

}  // namespace snowflk::sim
