#include "tools/cli/demo/live_page.hpp"

#include <sys/eventfd.h>

#include <algorithm>
#include <array>
#include <charconv>

#include <fmt/format.h>

#include "core/trace/json.hpp"
#include "real/client/resp_client.hpp"
#include "sim/story/actor.hpp"
#include "tools/cli/base/build_id.hpp"
#include "tools/cli/base/output.hpp"
#include "tools/cli/base/viewer_page.hpp"

namespace snowflk::tools {
namespace {

using sim::page::NodeRow;
using sim::story::Standing;

constexpr u16 kFirstPort = 7100;
constexpr Duration kAnswerWait = milliseconds(300);
constexpr std::chrono::milliseconds kLookEvery{100};
/// A page of this size still opens quickly. After that the demo tells no more.
constexpr u32 kEventsMax = 1'000'000;

/// The kinds of events: those of Deed, and what the nodes tell.
constexpr std::array<std::string_view, 8> kLiveKinds{"started", "ended",  "paused",  "resumed",
                                                     "cut off", "joined", "changed", "applied"};
constexpr u8 kChanged = 6;
constexpr u8 kApplied = 7;

constexpr std::array<std::string_view, 6> kNodeActions{"kill",   "restart", "pause",
                                                       "resume", "cut",     "join"};

u32 number_in(std::string_view info, std::string_view name) {
  const std::string wanted = fmt::format("\n{}:", name);
  const auto at = info.find(wanted);
  u32 value = 0;
  if (at == info.npos) return value;
  const std::string_view digits = info.substr(at + wanted.size());
  std::from_chars(digits.data(), digits.data() + digits.size(), value);
  return value;
}

Standing standing_in(std::string_view info) {
  const auto has = [&](std::string_view line) { return info.find(line) != info.npos; };
  const bool runs = has("\nraft_state:running") || has("\nraft_state:cut_off");
  if (!runs) return has("refusing") ? Standing::refusing : Standing::booting;
  if (has("\nraft_role:leader")) return Standing::leader;
  if (has("\nraft_role:candidate")) return Standing::candidate;
  if (has("\nraft_role:pre_candidate")) return Standing::pre_candidate;
  return Standing::follower;
}

/// The state that a node tells; nothing if it does not answer.
std::optional<NodeRow> ask(u16 port) {
  auto client = real::RespClient::connect({.host = "127.0.0.1", .port = port}, kAnswerWait);
  if (!client) return std::nullopt;
  const auto info = client->call({"INFO", "raft", "keyspace"}, kAnswerWait);
  if (!info || info->is_error()) return std::nullopt;
  const std::string_view text = info->text;
  NodeRow row;
  row.standing = static_cast<u8>(standing_in(text));
  row.term = number_in(text, "raft_current_term");
  row.vote = static_cast<u8>(number_in(text, "raft_voted_for"));
  row.leader = static_cast<u8>(number_in(text, "raft_leader_id"));
  row.last = number_in(text, "raft_last_log_index");
  row.commit = number_in(text, "raft_commit_index");
  row.applied = number_in(text, "raft_last_applied_index");
  row.durable = row.last;
  const auto keys = text.find("keys=");
  if (keys != text.npos) {
    std::from_chars(text.data() + keys + 5, text.data() + text.size(), row.keys);
  }
  return row;
}

/// "leads term 3", "follows n2 in term 3"
std::string phrase(const NodeRow& row) {
  const auto standing = static_cast<Standing>(row.standing);
  if (standing == Standing::leader) return fmt::format("is elected: leads term {}", row.term);
  if (standing == Standing::follower && row.leader != 0) {
    return fmt::format("follows n{}, the leader of term {}", row.leader, row.term);
  }
  return fmt::format("is {} in term {}", name_of(standing), row.term);
}

}  // namespace

real::Result<std::unique_ptr<LivePage>> LivePage::start(const std::vector<u16>& ports) {
  real::Fd wake_up{::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
  if (!wake_up.open()) return std::unexpected{real::system_failure("make an eventfd")};
  std::unique_ptr<LivePage> page{new LivePage(ports, std::move(wake_up))};
  auto server = HttpServer::start(kFirstPort, [self = page.get()](const HttpRequest& request) {
    return self->answer(request);
  });
  if (!server) return std::unexpected{server.error()};
  page->server_ = std::move(*server);
  page->looker_ =
      std::jthread{[self = page.get()](const std::stop_token& stop) { self->look(stop); }};
  return page;
}

LivePage::LivePage(const std::vector<u16>& ports, real::Fd wake_up)
    : wake_up_(std::move(wake_up)), data_(static_cast<u32>(ports.size())) {
  for (const u16 port : ports) nodes_.push_back({.port = port, .row = {}});
}

// ---- The browser ------------------------------------------------------------------------------

HttpResponse LivePage::answer(const HttpRequest& request) {
  if (request.path == "/do") return command(request);
  if (request.method != "GET") return {.status = 400, .body = "Only /do takes commands.\n"};
  if (request.path == "/") {
    // The page on disk asks the network for nothing. This one asks its own server.
    constexpr std::string_view kNothing = "default-src 'none';";
    std::string page{viewer_page()};
    page.replace(page.find(kNothing), kNothing.size(), "default-src 'none'; connect-src 'self';");
    return {.type = "text/html; charset=utf-8", .body = std::move(page)};
  }
  if (request.path != "/run") return {.status = 404, .body = "There is no such page.\n"};
  return {.type = "application/octet-stream",
          .body = packed(true, "A real cluster on this machine.",
                         fmt::format("{} demo", program_name()), {})};
}

std::string LivePage::as_file(std::string_view story, std::string_view repeat,
                              std::string_view sentence) {
  return page_with(packed(false, story, repeat, sentence));
}

std::string LivePage::packed(bool is_live, std::string_view story, std::string_view repeat,
                             std::string_view sentence) {
  const std::lock_guard lock{mutex_};
  std::string about;
  trace::JsonWriter json{about};
  json.begin_object();
  if (is_live) json.member("live", true);
  json.member("story", story)
      .key("run")
      .begin_object()
      .member("seed", 0)
      .member("verdict", sentence.empty() ? "pass" : "linearizability")
      .member("property", sentence.empty() ? "" : "linearizability")
      .member("sentence", sentence)
      .member("scenario", is_live ? "demo" : "a real cluster")
      .member("build", build_id())
      .member("repro", repeat)
      .end_object()
      .end_object();
  const std::array<std::string_view, 1> messages{""};
  return data_.pack(std::string_view{about}.substr(1, about.size() - 2),
                    {.kinds = kLiveKinds, .messages = messages});
}

HttpResponse LivePage::command(const HttpRequest& request) {
  const auto value = [&](const char* name) {
    const auto found = request.query.find(name);
    return found == request.query.end() ? std::string{} : found->second;
  };
  const std::string action = value("action");
  const std::string node = value("node");
  const bool known = std::ranges::find(kNodeActions, action) != kNodeActions.end();
  const bool is_node = node.size() == 1 && node[0] >= '1' &&
                       static_cast<std::size_t>(node[0] - '0') <= nodes_.size();
  if (request.method != "POST" || !known || !is_node) {
    return {.status = 400, .body = "There is no such command.\n"};
  }
  order(fmt::format("{} {}", action, node));
  return {.body = "done\n"};
}

void LivePage::order(std::string command) {
  {
    const std::lock_guard lock{mutex_};
    commands_.push_back(std::move(command));
  }
  ::eventfd_write(wake_up_.get(), 1);
}

std::vector<std::string> LivePage::take_commands() {
  eventfd_t count = 0;
  ::eventfd_read(wake_up_.get(), &count);
  const std::lock_guard lock{mutex_};
  return std::exchange(commands_, {});
}

// ---- The cluster ------------------------------------------------------------------------------

void LivePage::add(std::size_t place, u8 kind, std::string text) {
  if (data_.events() >= kEventsMax) return;
  const auto since = std::chrono::steady_clock::now() - begun_;
  data_.add({.microseconds = static_cast<u64>(since / std::chrono::microseconds{1}),
             .node = static_cast<u8>(place + 1),
             .kind = kind,
             .text = std::move(text)});
  data_.set_node(static_cast<u32>(place + 1), nodes_[place].row);
}

void LivePage::note(NodeId node, Deed deed, std::string text) {
  const std::lock_guard lock{mutex_};
  Seen& seen = nodes_[node.value - 1];
  const bool bad = deed == Deed::ended || deed == Deed::paused || deed == Deed::cut_off;
  if (deed == Deed::ended) {
    seen = {.port = seen.port, .ended = true, .row = {}};
    seen.row.standing = static_cast<u8>(Standing::down);
  } else if (deed == Deed::started) {
    seen.ended = false;
    seen.row.standing = static_cast<u8>(Standing::booting);
  } else if (deed == Deed::paused || deed == Deed::resumed) {
    seen.paused = deed == Deed::paused;
    if (seen.paused) seen.row.standing = static_cast<u8>(Standing::paused);
  }
  add(node.value - 1, static_cast<u8>(static_cast<u8>(deed) | (bad ? sim::page::kFault : 0U)),
      std::move(text));
  if (deed != Deed::cut_off && deed != Deed::joined && deed != Deed::ended) return;
  const u32 all = (1U << nodes_.size()) - 1;
  const u32 others = deed == Deed::cut_off ? all & ~(1U << (node.value - 1)) : 0;
  data_.set_cut(node.value, static_cast<u16>(others));
}

void LivePage::look(const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    for (std::size_t place = 0; place < nodes_.size(); ++place) look_at(place);
    std::this_thread::sleep_for(kLookEvery);
  }
}

void LivePage::look_at(std::size_t place) {
  {
    const std::lock_guard lock{mutex_};
    if (nodes_[place].ended || nodes_[place].paused) return;
  }
  const auto row = ask(nodes_[place].port);  // the port never changes
  const std::lock_guard lock{mutex_};
  Seen& seen = nodes_[place];
  if (!row || seen.ended || seen.paused || *row == seen.row) return;
  const bool turned = row->standing != seen.row.standing || row->term != seen.row.term ||
                      row->leader != seen.row.leader;
  const bool applied = row->applied != seen.row.applied;
  const u32 before = seen.row.applied;
  seen.row = *row;
  if (turned) add(place, kChanged, phrase(*row));
  if (!applied) return;
  add(place, kApplied,
      row->applied == before + 1 ? fmt::format("entry {}", row->applied)
                                 : fmt::format("entries {} to {}", before + 1, row->applied));
}

}  // namespace snowflk::tools
