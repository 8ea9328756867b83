#include "sim/systems/user_store/store_server.hpp"

#include <fmt/format.h>

#include "sim/base/text/node_names.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/node_failure.hpp"

namespace snowflk::sim {
namespace {

using StoreActionKind = StoreAction::Kind;

constexpr std::size_t kStoreTimersMax = 1'000;
constexpr u32 kSelfMessagesMax = 10'000;
constexpr std::size_t kStoreFieldsMax = 10;
constexpr std::size_t kStoreNameBytesMax = 200;
constexpr std::size_t kWritesInFlightMax = 100'000;
constexpr std::size_t kOutputBytesPerStepMax = 64 << 20;

HostCall host_call_of(StoreActionKind kind) {
  if (kind == StoreActionKind::write || kind == StoreActionKind::remove) return HostCall::write;
  const bool is_reply = kind == StoreActionKind::reply || kind == StoreActionKind::not_done;
  return is_reply ? HostCall::reply : HostCall::local;
}

std::string request_text(const stores::Request& request) {
  if (is_opaque(request)) return request.value;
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
std::string_view expected_result_text(stores::Operation operation, const stores::Result& result) {
  const bool is_boolean = std::holds_alternative<bool>(result);
  if (operation == stores::Operation::read) return is_boolean ? "a value or null" : "";
  if (operation == stores::Operation::cas) return is_boolean ? "" : "true or false";
  return result == stores::Result{true} ? "" : "true";
}

std::map<std::string, std::string> merged(std::map<std::string, std::string> first,
                                          std::map<std::string, std::string> second) {
  first.merge(second);
  return first;
}

}  // namespace

// ---- Inputs -------------------------------------------------------------------------------------

StoreServer::StoreServer(UserHost& host, StoreObservedState& observed, const AnyStore& store,
                         Duration time_scale,
                         std::map<std::string, std::string> other_stored_values)
    : host_(host),
      observed_state_(observed),
      node_(store.start(
          *this, {.id = host.settings().id,
                  .nodes = host.settings().nodes,
                  .restarted = observed_state_.starts > 1,
                  .stored = merged(std::move(other_stored_values), host.step().storage.values()),
                  .time_scale = stores::Time{time_scale.value}})) {
  finish_callback();
}

void StoreServer::finish_callback() {
  captured_output_ += node_->printed();
  for (u32 count = 1; !self_messages_.empty(); ++count, self_messages_.pop_front()) {
    const auto& [name, bytes] = self_messages_.front();
    if (count > kSelfMessagesMax) {
      host_.report_violation(fmt::format(
          "sends itself more than {} messages in a row, the last one {}", kSelfMessagesMax, name));
    }
    if (!record_action(StoreActionKind::self_message, name)) break;
    node_->on_message(*this, host_.settings().id, name, bytes);
    captured_output_ += node_->printed();
  }
  stores::Time earliest = stores::Time::max();
  for (const auto& [name, due] : timers_) earliest = std::min(earliest, due);
  host_.wake_at(earliest);
}

void StoreServer::on_request(u64 id, std::string_view command) {
  captured_output_.clear();
  stores::Request request = parse_store_request(as_bytes(command)).value();
  request.id = id;
  requests_[id] = request;
  std::string late_timers_text;  // Timers can be overdue after a pause or a scripted delay.
  for (const auto& [name, due] : timers_) {
    const auto overdue_ms = (now() - due) / stores::Time{milliseconds(1).value};
    if (overdue_ms > 0) {
      late_timers_text +=
          fmt::format("{} {} by {} ms", late_timers_text.empty() ? ", while timers are late:" : ",",
                      name, overdue_ms);
    }
  }
  record_action(StoreActionKind::request, std::to_string(id),
                request_text(request) + late_timers_text);
  node_->on_request(*this, request);
  finish_callback();
}

void StoreServer::on_message(protocol::Host&, u32 from, std::string_view name,
                             std::string_view bytes) {
  captured_output_.clear();
  node_->on_message(*this, from, name, bytes);
  finish_callback();
}

void StoreServer::on_timeout(protocol::Host&) {
  captured_output_.clear();
  std::multimap<stores::Time, std::string> expired_timers;
  for (const auto& [name, due] : timers_) {
    if (due <= now()) expired_timers.emplace(due, name);
  }
  for (const auto& [due, name] : expired_timers) {
    const auto timer = timers_.find(name);
    if (timer == timers_.end() || timer->second != due ||
        !record_action(StoreActionKind::timer, name)) {
      continue;
    }
    timers_.erase(timer);
    node_->on_timer(*this, name);
    finish_callback();
  }
}

bool StoreServer::on_written(protocol::Host&, u64 number) {
  captured_output_.clear();
  record_action(StoreActionKind::written, pending_write_names_.front());
  pending_write_names_.pop_front();
  node_->on_written(*this, number);
  finish_callback();
  return true;
}

// ---- Host calls made by the user's node ---------------------------------------------------------

bool StoreServer::record_action(StoreActionKind kind, std::string_view name,
                                std::string_view value) {
  constexpr std::array kActionNames{"request", "timer",    "message", "written", "write", "remove",
                                    "reply",   "not_done", "agree",   "reached", "show",  "post"};
  const char* const action_name = kActionNames.at(static_cast<std::size_t>(kind));
  if (name.size() > kStoreNameBytesMax) {
    host_.report_violation(
        fmt::format("has a name of more than {} bytes in {}", kStoreNameBytesMax, action_name));
  }
  if (host_.answer().size() + value.size() > kOutputBytesPerStepMax) {
    host_.report_violation(
        fmt::format("outputs more than {} MiB in one call", kOutputBytesPerStepMax >> 20));
  }
  if (pending_write_names_.size() > kWritesInFlightMax) {
    host_.report_violation(fmt::format("has more than {} writes in flight", kWritesInFlightMax));
  }
  if (!host_.try_begin_host_call(host_call_of(kind))) return false;
  host_.append_to_transcript(action_name, name, value);
  observed_state_.actions.push_back({kind, std::string{name}, std::string{value}});
  return true;
}

void StoreServer::send(u32 to, std::string_view name, std::string_view bytes) {
  if (to == kOutsideNetwork && host_.allows_any_message()) {
    record_action(StoreActionKind::post, name, bytes);
    return;
  }
  if (to != host_.settings().id) return host_.send(to, name, bytes);
  if (host_.try_begin_host_call() && host_.message_index(name)) {
    self_messages_.emplace_back(name, bytes);
  }
}

void StoreServer::set_timer(std::string_view name, stores::Time delay) {
  if (!host_.try_begin_host_call()) return;
  timers_[std::string{name}] =
      now() + std::clamp(delay, stores::Time{}, stores::Time::max() - now());
  host_.track_longest_timer(Duration{delay.count()});
  if (timers_.size() > kStoreTimersMax) {
    host_.report_violation(fmt::format("has more than {} timers", kStoreTimersMax));
  }
}

void StoreServer::cancel_timer(std::string_view name) { timers_.erase(std::string{name}); }

u64 StoreServer::write(std::string_view name, std::string_view value) {
  if (!record_action(StoreActionKind::write, name, value)) return host_.next_ignored_write();
  return host_.step().storage.begin(
      {.name = pending_write_names_.emplace_back(name), .value = std::string{value}});
}

u64 StoreServer::remove(std::string_view name) {
  if (!record_action(StoreActionKind::remove, name)) return host_.next_ignored_write();
  return host_.step().storage.begin({.name = pending_write_names_.emplace_back(name)});
}

std::optional<stores::Request> StoreServer::close_request(u64 id, const std::string& answer) {
  if (!host_.try_begin_host_call()) return std::nullopt;
  const u64 stride = request_id_stride(host_.settings().nodes);
  if (id % stride != host_.settings().id || id < stride ||
      id / stride > observed_state_.received_request_count) {
    host_.report_violation(
        fmt::format("answers request {}, which no client has sent to this node", id));
  }
  auto pending_request = requests_.extract(id);
  // Two answers to a read may both be true, and so may "false" and "not done" for a CAS. But a
  // write either took effect or did not.
  if (pending_request && pending_request.mapped().operation != stores::Operation::read) {
    write_answers_[id] = answer;
  } else if (const auto first = write_answers_.find(id);
             first != write_answers_.end() && (first->second == "true") != (answer == "true")) {
    observed_state_.conflicting_answers =
        fmt::format("node {} answers request {}, a write, with {} and later with {}",
                    shown_number(NodeId{host_.settings().id}), id, first->second,
                    printable(answer, kStoreNameBytesMax));
  }
  return pending_request ? std::optional{std::move(pending_request.mapped())} : std::nullopt;
}

void StoreServer::reply(u64 request, const stores::Result& result) {
  const auto pending_request = close_request(request, result_text(result));
  if (!pending_request) return;
  if (const auto expected_result = expected_result_text(pending_request->operation, result);
      !expected_result.empty()) {
    host_.report_violation(
        fmt::format("answers `{}` with {}, but the result must be {}",
                    printable(request_text(*pending_request), kStoreNameBytesMax),
                    printable(result_text(result), kStoreNameBytesMax), expected_result));
  }
  if (record_action(StoreActionKind::reply, std::to_string(request), result_text(result))) {
    observed_state_.reply(host_.step(), *pending_request, result);
  }
}

void StoreServer::not_done(u64 request, u32 suggested_node) {
  if (suggested_node > host_.settings().nodes) {
    host_.report_violation(
        fmt::format("answers \"not done\" and names node {}, but the ids are 1 to {}",
                    suggested_node, host_.settings().nodes));
  }
  if (close_request(request, "\"not done\"") &&
      record_action(StoreActionKind::not_done, std::to_string(request))) {
    observed_state_.refuse(host_.step(), request, NodeId{suggested_node});
  }
}

void StoreServer::agree(std::string_view name, std::string_view value) {
  record_action(StoreActionKind::agree, name, value);
}

void StoreServer::reached(std::string_view name) { record_action(StoreActionKind::reached, name); }

void StoreServer::fail(std::string_view text) {
  if (host_.try_begin_host_call()) {
    host_.report_violation(fatal("fails with `" + printable(text, 2 * kStoreNameBytesMax) + '`'));
  }
}

void StoreServer::show(std::string_view label, const stores::Fields& fields) {
  if (fields.size() > kStoreFieldsMax) {
    host_.report_violation(fmt::format("shows more than {} fields", kStoreFieldsMax));
  }
  if (!host_.try_begin_host_call() ||
      (label == observed_state_.label && fields == observed_state_.fields)) {
    return;
  }
  std::string changed_fields;
  for (const auto& field : fields) {
    if (std::ranges::count(observed_state_.fields, field) != 0) continue;
    changed_fields +=
        fmt::format("{}{} {}", changed_fields.empty() ? "" : ", ", field.first, field.second);
  }
  if (!record_action(StoreActionKind::show, label == observed_state_.label ? "" : label,
                     changed_fields)) {
    return;
  }
  observed_state_.label = label;
  observed_state_.fields = fields;
}

void StoreServer::recovering(bool is_recovering) {
  if (host_.try_begin_host_call()) observed_state_.reports_recovering = is_recovering;
}

}  // namespace snowflk::sim
