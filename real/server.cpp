#include "real/server.hpp"

#include <signal.h>
#include <sys/resource.h>
#include <sys/signalfd.h>

#include <algorithm>

#include "core/base/assert.hpp"
#include "real/clock.hpp"
#include "real/log.hpp"
#include "real/membership_note.hpp"
#include "real/type_file.hpp"

namespace snowflk::real {
namespace {

constexpr Duration kTurnMax = milliseconds(5);
constexpr Duration kDirectoryPatience = seconds(3);  // for a server that was just killed

/// Raises the limit of open files as far as needed. Returns how many files of the log may stay open
/// for operations; as many again may stay open for reads. If the limit is low, these are fewer.
Result<std::size_t> reserve_descriptors(const Config& config) {
  constexpr u64 kOwn = 28;  // standard streams, listeners, links
  constexpr u64 kFilesMin = 8;
  const u64 others = config.limits.connections_max + kOwn;
  const u64 needed = others + 2 * kFilesMin;
  const u64 wanted = others + 2 * FileTable::kOpenMax;
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) {
    return std::unexpected{system_failure("ask for the limit of open files")};
  }
  if (limit.rlim_cur >= wanted) return FileTable::kOpenMax;
  if (limit.rlim_max < needed) {
    return std::unexpected{Failure{
        "connections_max is " + std::to_string(config.limits.connections_max) + ", for which " +
        std::to_string(needed) + " open files are needed; the limit (ulimit -Hn) is " +
        std::to_string(limit.rlim_max)}};
  }
  limit.rlim_cur = std::max(limit.rlim_cur, std::min<rlim_t>(limit.rlim_max, wanted));
  if (::setrlimit(RLIMIT_NOFILE, &limit) != 0) {
    return std::unexpected{system_failure("raise the limit of open files")};
  }
  return std::min<std::size_t>(FileTable::kOpenMax, (limit.rlim_cur - others) / 2);
}

/// Turns the signals that a server takes into a descriptor to read. They are blocked before the
/// first thread starts, because all threads must inherit that.
Result<Fd> take_signals() {
  sigset_t set;
  ::sigemptyset(&set);
  ::sigaddset(&set, SIGTERM);
  ::sigaddset(&set, SIGINT);
  ::sigaddset(&set, SIGUSR1);
  ::sigaddset(&set, SIGUSR2);
  if (::pthread_sigmask(SIG_BLOCK, &set, nullptr) != 0) {
    return std::unexpected{system_failure("block signals")};
  }
  Fd fd{::signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK)};
  if (!fd.open()) return std::unexpected{system_failure("make a signalfd")};
  return fd;
}

}  // namespace

Server::Server(Config config, Poller poller)
    : config_(std::move(config)),
      poller_(std::move(poller)),
      now_(real::now()),
      node_(config_.options) {}

Result<std::unique_ptr<Server>> Server::start(Config config, StepWatcher* watcher) {
  auto poller = Poller::make();
  if (!poller) return std::unexpected{poller.error()};
  std::unique_ptr<Server> server{new Server{std::move(config), std::move(*poller)}};
  server->watcher_ = watcher;
  if (auto opened = server->open_all(); !opened) return std::unexpected{opened.error()};
  return server;
}

std::expected<void, Failure> Server::open_all() {
  const auto open_files = reserve_descriptors(config_);
  if (!open_files) return std::unexpected{open_files.error()};
  auto signals = take_signals();
  if (!signals) return std::unexpected{signals.error()};
  signals_ = std::move(*signals);

  auto directory = Directory::open(config_.data_dir, config_.options.bootstrap, kDirectoryPatience);
  if (!directory) return std::unexpected{directory.error()};
  const auto claimed = claim_type(*directory, kv::served().description());
  if (!claimed) return std::unexpected{claimed.error()};
  auto disk = FileDisk::start(std::move(*directory), *open_files);
  if (!disk) return std::unexpected{disk.error()};
  disk_ = std::move(*disk);

  auto links = Links::start(config_, poller_, *this);
  if (!links) return std::unexpected{links.error()};
  links_ = std::move(*links);
  auto clients = Clients::start(config_, poller_, *this, *this, now_);
  if (!clients) return std::unexpected{clients.error()};
  clients_ = std::move(*clients);
  driver_.emplace(EffectsDriver{.links = *links_, .clients = *clients_, .disk = *disk_});

  if (auto added = poller_.add(signals_.get(), {.source = Source::signals}); !added) return added;
  return poller_.add(disk_->ready_fd(), {.source = Source::disk});
}

// ---- The loop --------------------------------------------------------------------------------

ServerEnd Server::run() {
  boot();
  while (!driver_->halted) turn();
  const node::Halt& halt = *driver_->halted;
  log(LogLevel::info, "stops: {}",
      halt.reason.empty() ? name_of(halt.kind) : std::string_view{halt.reason});
  return {.kind = halt.kind, .reason = halt.reason};
}

void Server::boot() {
  now_ = real::now();
  const auto files = disk_->directory().files();
  if (!files) {
    driver_->halted = node::Halt{.kind = node::HaltKind::disk_failed, .reason = files.error().text};
    return;
  }
  if (config_.options.bootstrap && !files->empty()) {
    log(LogLevel::warn,
        "{} holds a log already, so --bootstrap has no effect. Leave it out of scripts that start "
        "nodes: without it, a node whose disk is lost says so and stops",
        config_.data_dir);
  }
  const auto ids = disk_->directory().ids();
  step(node::Booted{.entropy = entropy(), .files = *files, .ids = ids});
  finish_turn();
}

/// Connects to peers once the store has checked that the directory belongs to this node and
/// cluster. Clients can connect earlier, and are told that the node is still loading.
void Server::join_once_judged() {
  if (joined_ || driver_->halted || node_.phase() == node::Phase::booting) return;
  joined_ = true;
  log(LogLevel::info, "serves clients at {} and peers at {}", clients_->listening_at(),
      links_->listening_at());
  links_->open();
}

/// Logs why the node refuses, when that changes.
void Server::tell_damage() {
  if (node_.refusing_reason() == damage_) return;
  damage_ = node_.refusing_reason();
  if (!damage_.empty()) log(LogLevel::error, "does not take part in the cluster: {}", damage_);
}

/// Logs who does not take part, when that changes.
void Server::tell_membership() {
  std::string note = membership_note(node_);
  if (note == membership_note_ || driver_->halted) return;
  log(LogLevel::warn, "{}", note.empty() ? "all members count" : note);
  membership_note_ = std::move(note);
}

void Server::turn() {
  const auto ready = poller_.wait(unfinished_ ? Duration{0} : wakes_at() - monotonic_now());
  now_ = real::now();
  for (const auto& each : ready) dispatch(each);
  if (driver_->deadline <= now_.monotonic) step(node::DeadlinePassed{});
  links_->on_time(now_.monotonic);
  clients_->on_time(now_.monotonic);
  finish_turn();
}

Instant Server::wakes_at() const {
  return std::min({driver_->deadline, links_->deadline(), clients_->deadline()});
}

void Server::dispatch(const Ready& ready) {
  switch (ready.token.source) {
    case Source::signals: return on_signal();
    case Source::disk: return on_disk();
    case Source::peer_listener: return links_->on_listener(now_.monotonic);
    case Source::client_listener: return clients_->on_listener(now_.monotonic);
    case Source::names:
      links_->on_names(now_.monotonic);
      if (links_->is_widened()) clients_->widen();
      return;
    case Source::peer: return links_->on_ready(ready, now_.monotonic);
    case Source::client: return clients_->on_ready(ready, now_.monotonic);
  }
}

/// The disk gets its work first, so that it runs while the loop sends. Sending may lead to more
/// work for the disk. A client that sends requests as fast as it gets replies could keep the turn
/// from ending. So after kTurnMax the rest waits for the next turn, which first serves peers and
/// deadlines.
void Server::finish_turn() {
  tell_damage();
  join_once_judged();
  tell_membership();
  const Instant end = now_.monotonic + kTurnMax;
  unfinished_ = true;
  while (unfinished_) {
    disk_->kick();
    unfinished_ = clients_->settle(now_);
    unfinished_ = links_->settle(now_.monotonic) || unfinished_;
    if (monotonic_now() >= end) break;
  }
  disk_->kick();
}

void Server::step(const node::Input& input) {
  if (driver_->halted) return;
  if (watcher_ != nullptr) watcher_->before(node_, now_, input);
  node_.step(now_, input, effects_);
  if (watcher_ != nullptr) watcher_->after(effects_);
  node::perform(effects_, *driver_);
}

// ---- Inputs ----------------------------------------------------------------------------------

void Server::on_signal() {
  signalfd_siginfo signal{};
  if (::read(signals_.get(), &signal, sizeof signal) != static_cast<ssize_t>(sizeof signal)) return;
  if (signal.ssi_signo == SIGUSR1 || signal.ssi_signo == SIGUSR2) {
    const bool cut = signal.ssi_signo == SIGUSR1;
    log(LogLevel::warn, "{}", cut ? "cut off from all peers by SIGUSR1" : "joined by SIGUSR2");
    return links_->cut_off(cut);
  }
  stops_ += 1;
  if (stops_ > 1) {
    driver_->halted = node::Halt{.kind = node::HaltKind::stopped, .reason = "asked to stop twice"};
    return;
  }
  log(LogLevel::info, "asked to stop");
  clients_->leave();
  step(node::Stop{});
}

void Server::on_disk() {
  disk_results_.clear();
  disk_->collect(disk_results_);
  for (const auto& result : disk_results_) {
    std::visit(Overloaded{[&](const node::DiskDone& done) { step(done); },
                          [&](const node::DiskRefused& refused) {
                            step(refused);
                            tell_refusal(refused);
                          },
                          [&](const ReadResult& read) {
                            if (read.bytes) {
                              step(node::ReadDone{.id = read.id, .bytes = Bytes{*read.bytes}});
                            } else {
                              step(node::ReadDone{.id = read.id,
                                                  .bytes = std::unexpected{read.bytes.error()}});
                            }
                          }},
               result);
  }
}

void Server::tell_refusal(const node::DiskRefused& refused) {
  const bool full = refused.error == bitcask::DiskError::no_space;
  // That is how the node learns how much room there is.
  if (full && disk_->last_refused().contains(bitcask::file_name(bitcask::Reserve::kProbe))) return;
  std::string what = "the disk failed to " + disk_->last_refused() + " in " + config_.data_dir +
                     ": " + (full ? "no space left" : "I/O error");
  if (driver_->halted) {
    what += ". The node stops; its next start recovers what is durable";
  } else if (full) {
    what += "; it will be tried again";
  }
  if (const auto line = refusals_.tell(now_.monotonic, what)) log(LogLevel::error, "{}", *line);
}

FilesStatus Server::files() const {
  const bitcask::Manifest& manifest = node_.store().manifest();
  FilesStatus files{.snapshot = node_.store().snapshot(),
                    .first = node_.store().floor().next(),

                    .merged = manifest.merged.size(),
                    .hints = manifest.hints.size(),
                    .compacting = node_.is_compacting()};
  for (const auto& segment : manifest.segments) files.segments += segment.doomed ? 0U : 1U;
  return files;
}

NodeStatus Server::status() const {
  NodeStatus status;
  status.phase = name_of(node_.phase());
  status.loading = node_.phase() == node::Phase::booting;
  status.running = node_.phase() == node::Phase::running;
  status.refusing_reason = node_.refusing_reason();
  status.membership_note = membership_note_;
  status.upkeep = driver_->upkeep;
  status.scrubs = node_.scrubs();
  status.repairing = node_.is_repairing();
  status.installing = node_.is_installing();
  status.disk_full = node_.is_full();
  status.applied_index = node_.applied_index();
  status.durable_index = node_.durable_index();
  status.keys = node_.replica().records().size();
  status.digest = node_.state_digest();
  status.frames_passed_over = links_->frames_passed_over();
  for (const auto& member : config_.peers) status.peers_up += links_->is_up(member.id) ? 1U : 0U;
  const raft::Raft* raft = node_.raft();
  if (raft != nullptr) status.files = files();
  status.files.bytes = node_.file_bytes();
  if (raft == nullptr) return status;
  status.role = raft->role();
  status.term = raft->hard_state().current_term;
  status.voted_for = raft->hard_state().voted_for;
  status.leader = raft->leader();
  for (const NodeId member : config_.options.voters) {
    if (member != config_.options.self && node_.roster().refuses(member)) {
      status.refused.emplace_back(member, node_.roster().shown_by(member));
    }
  }
  status.commit_index = raft->commit_index();
  status.version = node_.versions().in_use(status.commit_index);
  status.last_index = raft->log().last_index();
  if (status.role != raft::Role::leader) return status;
  for (const auto& member : config_.peers) {
    if (!links_->is_up(member.id)) continue;
    const auto& progress = raft->progress(member.id);
    status.followers.push_back({.id = member.id,
                                .match = progress.match_index,
                                .last_heard = progress.last_contact,
                                .lacks_since = node_.laggards().of(member.id).lacks_since});
  }
  return status;
}

}  // namespace snowflk::real
