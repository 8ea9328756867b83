#include "real/server/server.hpp"

#include <malloc.h>

#include <algorithm>
#include <filesystem>

#include "core/node/api/advice.hpp"
#include "core/node/membership/member_directories.hpp"
#include "real/disk/diverged_copy.hpp"
#include "real/disk/type_file.hpp"
#include "real/net/listen_addresses.hpp"
#include "real/os/clock.hpp"
#include "real/os/log.hpp"

namespace snowflk::real {
namespace {

constexpr Duration kIterationBudget = milliseconds(5);
/// How long to wait for a killed server to release its lock on the data directory.
constexpr Duration kDirectoryLockTimeout = seconds(3);
constexpr Duration kBootstrapClientPauseMax = seconds(3600);
constexpr Duration kHousekeepingInterval = milliseconds(500);
constexpr Duration kProtectionRetryInterval = seconds(5);

/// Whether the node is bootstrapping a single-node cluster. If it lost its disk, that cluster may
/// already exist and have more members.
bool bootstraps_single_node(const node::Options& options) {
  return options.bootstrap && !options.joins && options.voters.size() == 1;
}

/// Whether the node itself has removed `file`. A read in flight then fails harmlessly, and the node
/// retries at the data's new location.
bool has_removed_file(const node::Node& node, bitcask::FileId file) {
  if (node.raft() == nullptr || !bitcask::uses_shared_file_numbers(file.kind)) return false;
  const bitcask::Manifest& manifest = node.store().manifest();
  const auto has_number = [&](const bitcask::ManifestFile& it) { return it.number == file.number; };
  return std::ranges::none_of(manifest.merged, has_number) &&
         std::ranges::none_of(manifest.hints, has_number) &&
         std::ranges::none_of(manifest.segments, [&](const bitcask::ManifestSegment& row) {
           return row.segment == file.number && !row.is_obsolete_segment;
         });
}

}  // namespace

Server::Server(Config config, ServerEnvironment environment, Poller poller)
    : config_(std::move(config)),
      poller_(std::move(poller)),
      now_(real::now()),
      node_(config_.options),
      environment_(std::move(environment)) {}

Result<std::unique_ptr<Server>> Server::start(Config config, ServerEnvironment environment) {
  auto poller = Poller::make();
  if (!poller) return std::unexpected{poller.error()};
  config.limits.non_member_connections_max = environment.descriptors.non_members;
  std::unique_ptr<Server> server{
      new Server{std::move(config), std::move(environment), std::move(*poller)}};
  if (auto opened = server->open_all(); !opened) {
    server->undo_failed_start();
    return std::unexpected{opened.error()};
  }
  return server;
}

/// Loads the secrets, and opens the data directory and the ports. The TYPE file is written last,
/// because undo_failed_start() cannot remove it.
Result<void> Server::open_all() {
  if (auto read = secrets_.read(config_); !read) return read;
  const auto addresses = resolve_listen_addresses(config_);
  if (!addresses) return std::unexpected{addresses.error()};
  if (auto safe = check_exposure(addresses->exposed, config_, secrets_.users); !safe) return safe;
  if (auto added = poller_.add(environment_.control, {.source = Source::control}); !added) {
    return added;
  }

  auto directory = Directory::open(config_.data_dir, config_.options.bootstrap,
                                   kDirectoryLockTimeout, config_.journal);
  if (!directory) return std::unexpected{directory.error()};
  directory_ = std::move(*directory);
  auto found = directory_->boot_files();
  if (!found) return std::unexpected{found.error()};
  boot_files_ = std::move(*found);
  auto protection_file = ProtectionFile::check(config_, secrets_.users);
  if (!protection_file) return std::unexpected{protection_file.error()};
  protection_file_ = std::move(*protection_file);
  auto disk = FileDisk::start(*directory_, environment_.descriptors.files);
  if (!disk) return std::unexpected{disk.error()};
  disk_ = std::move(*disk);
  if (auto added = poller_.add(disk_->ready_fd(), {.source = Source::disk}); !added) return added;

  if (auto opened = open_ports(); !opened) return opened;
  // A name may have changed its address since the first check. Nothing was accepted yet.
  if (auto safe = check_exposure(exposed_ports(), config_, secrets_.users); !safe) return safe;
  links_->set_loopback_name(addresses->loopback_name);
  links_->set_compares_security(
      !config_.allow_weaker &&
      !protection_file_.covers(security_settings_of(config_, secrets_.users)));
  if (environment_.step_observer) {
    if (auto opened = environment_.step_observer->open(); !opened) return opened;
  }
  return check_or_record_type(*directory_, config_.service().type());
}

Result<void> Server::open_ports() {
  auto links = Links::start(config_, secrets_, poller_, *this);
  if (!links) return std::unexpected{links.error()};
  links_ = std::move(*links);
  links_->set_report_provider([this] { return report(); });
  auto clients = Clients::start(config_, secrets_, poller_, *this, *this);
  if (!clients) return std::unexpected{clients.error()};
  clients_ = std::move(*clients);
  driver_.emplace(EffectsDriver{.links = *links_, .clients = *clients_, .disk = *disk_});
  if (!config_.listen_metrics.is_set()) return {};
  auto monitor = Monitor::start(config_, metrics_snapshot());
  if (!monitor) return std::unexpected{monitor.error()};
  monitor_ = std::move(*monitor);
  return {};
}

void Server::undo_failed_start() {
  environment_.step_observer.reset();  // The journal file may be in the data directory.
  if (directory_) directory_->undo_open();
}

// ---- The loop --------------------------------------------------------------------------------

node::Halt Server::run() {
  boot();
  while (!driver_->halt_effect) run_iteration();
  const node::Halt& halt = *driver_->halt_effect;
  const bool failed = halt.kind != node::HaltKind::stopped;
  log(halt.kind == node::HaltKind::disk_failed ? LogLevel::error : LogLevel::info, "stopping: {}",
      halt.reason.empty() ? name_of(halt.kind) : std::string_view{halt.reason});
  if (halt.reason.ends_with(node::kRejoinAdvice)) {
    const auto marker_write_result = directory_->mark_refused();
    if (!marker_write_result) log(LogLevel::error, "{}", marker_write_result.error().text);
  }
  if (failed && !links_open_) undo_failed_start();
  return halt;
}

void Server::boot() {
  now_ = real::now();
  const BootFiles found = std::exchange(boot_files_, {});
  if (!found.warning.empty()) log(LogLevel::error, "{}", found.warning);
  if (bootstraps_single_node(config_.options)) pause_clients(kBootstrapClientPauseMax);
  step(node::Booted{.entropy = entropy(), .files = found.files, .ids = found.ids});
  finish_iteration();
}

/// Connects to peers once the store has checked that the directory belongs to this node and
/// cluster. Clients can connect earlier, and are told that the node is still loading.
void Server::open_links_after_recovery() {
  if (links_open_ || driver_->halt_effect || node_.phase() == node::Phase::booting) return;
  links_open_ = true;
  next_housekeeping_at_ = now_.monotonic;
  log(LogLevel::info, "serves clients at {} and peers at {}",
      config_.listen_clients.is_set() ? clients_->listen_addresses_text() : "no port",
      links_->listen_addresses_text());
  if (monitor_) {
    log(LogLevel::info, "serves metrics at {}", monitor_->http().listen_addresses_text());
  }
  if (const auto secrets_summary = secrets_.summary(config_); !secrets_summary.empty()) {
    log(LogLevel::info, "loaded {}", secrets_summary);
  }
  log_exposure_warnings();
  if (config_.allow_weaker) {
    log(LogLevel::warn, "allow_weaker is on. Turn it off again, or a mistake can open the cluster");
  }
  links_->open();
  backup_socket_.emplace(*directory_, poller_).listen();
  if (environment_.on_loaded) environment_.on_loaded();
  if (bootstraps_single_node(config_.options)) pause_clients(kSoleInitialMemberRedialInterval * 4);
}

void Server::pause_clients(Duration span) {
  clients_->delay_requests_until(now_.monotonic + span);
  if (environment_.in_process_client != nullptr) {
    environment_.in_process_client->delay_requests_until(now_.monotonic + span);
  }
}

ExposedPorts Server::exposed_ports() const {
  return {.clients = clients_->is_exposed(),
          .peers = links_->is_exposed(),
          .metrics = monitor_ && monitor_->http().is_exposed()};
}

void Server::log_exposure_warnings() {
  for (const std::string& warning : exposure_warnings(exposed_ports(), config_, secrets_.users)) {
    if (logged_port_warnings_.insert(warning).second) log(LogLevel::warn, "{}", warning);
  }
}

/// Updates the PROTECTION file. If the members had to be asked, it waits for a leader, which the
/// node learns of only from members that are no stricter. A full disk must not stop the node.
void Server::remember_protection() {
  if (now_.monotonic < remember_protection_at_ || !links_open_ || driver_->halt_effect) return;
  const bool has_leader = node_.raft() != nullptr && !node_.raft()->leader().nobody();
  if (links_->compares_security() && !has_leader) return;
  links_->set_compares_security(false);
  const auto written =
      protection_file_.update(*directory_, security_settings_of(config_, secrets_.users));
  remember_protection_at_ = written ? kNever : now_.monotonic + kProtectionRetryInterval;
  if (written) return;
  const Failure& failure = written.error();
  const auto line = disk_error_limiters_[failure.error].next_line(now_.monotonic, failure.text);
  if (line) log(LogLevel::error, "{}", *line);
}

void Server::run_iteration() {
  const auto ready =
      poller_.wait(has_pending_work_ ? Duration{0} : next_wakeup() - monotonic_now());
  now_ = real::now();
  const Instant begun = now_.monotonic;
  if (next_housekeeping_at_ <= now_.monotonic) {
    check_directory_exists();
    retry_join();
    release_free_memory();
  }
  for (const auto& event : ready) {
    dispatch(event);
    if (!links_->refusal().empty()) refuse_to_run(links_->refusal());
  }
  if (driver_->deadline <= now_.monotonic) step(node::DeadlinePassed{});
  links_->on_timer(now_.monotonic);
  clients_->on_timer(now_.monotonic);
  now_ = real::now();  // A relative TTL must not start before its request was received.
  const bool should_publish = monitor_ && monitor_->deadline() <= now_.monotonic;
  if (should_publish) read_probe_.poll(node_, *links_, now_.monotonic);
  finish_iteration();
  clients_->record_iteration_time(monotonic_now() - begun);
  if (should_publish) monitor_->publish(metrics_snapshot(), node_);
}

Instant Server::next_wakeup() const {
  return std::min({driver_->deadline, links_->deadline(), clients_->deadline(),
                   next_housekeeping_at_, monitor_ ? monitor_->deadline() : kNever,
                   environment_.in_process_client != nullptr
                       ? environment_.in_process_client->deadline()
                       : kNever});
}

void Server::dispatch(const PollEvent& ready) {
  switch (ready.token.source) {
    case Source::control: return environment_.on_control_fd_readable(*this);
    case Source::disk: return on_disk();
    case Source::peer_listener: return links_->on_listener_ready(now_.monotonic);
    case Source::client_listener: return clients_->on_listener_ready(now_.monotonic);
    case Source::names: return links_->on_resolved(now_.monotonic);
    case Source::backup: return backup_socket_->on_listener_ready(*this);
    case Source::peer: return links_->on_ready(ready, now_.monotonic);
    case Source::client: return clients_->on_ready(ready, now_.monotonic);
  }
}

/// Submits disk work first, so that it overlaps with sending, which can in turn produce more disk
/// work. A fast client could keep this loop busy forever, so after `kIterationBudget` the rest is
/// deferred to the next iteration, which serves peers and timers first.
void Server::finish_iteration() {
  if (address_book_.update(node_)) {
    links_->update(address_book_.listed(), address_book_.dials(), now_.monotonic);
  }
  const bool is_serving =
      node_.raft() != nullptr && !node_.is_refused() && !node_.directories().is_removed();
  clients_->update_leader(is_serving ? node_.raft()->leader() : NodeId{}, address_book_.members(),
                          now_.monotonic);
  open_links_after_recovery();
  remember_protection();
  warnings_.update(node_, now_.wall);
  if (const auto message = type_file_updater_.take_log_message(); !message.empty()) {
    log(LogLevel::info, "{}", message);
  }
  const Instant end = now_.monotonic + kIterationBudget;
  has_pending_work_ = true;
  while (has_pending_work_) {
    disk_->submit_queued();
    has_pending_work_ = clients_->process_pending(now_);
    if (more_requests_follow_) {
      step(node::DeadlinePassed{});
      has_pending_work_ = true;  // The step may have produced replies to send.
    }
    if (environment_.in_process_client != nullptr) {
      environment_.in_process_client->process_pending(node_, *this, now_.monotonic);
    }
    has_pending_work_ = links_->process_pending(now_.monotonic) || has_pending_work_;
    if (monotonic_now() >= end) break;
  }
  disk_->submit_queued();
}

void Server::step(const node::Input& input) {
  const auto* request = std::get_if<node::ClientRequest>(&input);
  more_requests_follow_ = request != nullptr && request->more_requests_follow;
  if (driver_->halt_effect) return;
  // Reread the clock for lease safety, since the process may have been paused. A follower's promise
  // not to vote must start after the leader's message arrived, and a lease must be checked after
  // the read arrived.
  if (std::holds_alternative<node::FrameReceived>(input) ||
      (config_.options.leases && request != nullptr)) {
    now_ = real::now();
  }
  if (environment_.step_observer) environment_.step_observer->before(node_, now_, input);
  node_.step(now_, input, effects_);
  if (environment_.step_observer) environment_.step_observer->after_step(node_, effects_);
  if (const auto type_updated = type_file_updater_.update(node_, *directory_); !type_updated) {
    return halt_on_disk_failure(type_updated.error().text);
  }
  links_->set_type_version(type_file_updater_.version());
  keep_copy_if_outvoted();
  node::perform(effects_, *driver_);
  if (backup_socket_) backup_socket_->after_step(effects_, node_.applied_index());
  if (environment_.in_process_client != nullptr) {
    environment_.in_process_client->after_step(node_, effects_);
  }
}

/// The files are idle while the node scans them, before its rebuild. After a restart they may
/// already be the leader's, so they then replace no earlier copy.
void Server::keep_copy_if_outvoted() {
  if (node_.raft() != nullptr) diverged_copy_ = DivergedCopy::outdated;
  if (diverged_copy_ == DivergedCopy::current || !node_.store().is_scanning_damage() ||
      !node_.directories().state_has_diverged()) {
    return;
  }
  const std::string path = diverged_copy_path(*directory_);
  std::error_code ignored;
  if (std::exchange(diverged_copy_, DivergedCopy::current) == DivergedCopy::unknown &&
      std::filesystem::exists(path, ignored)) {
    return;
  }
  if (const auto kept = keep_diverged_copy(*directory_); kept) {
    log(LogLevel::warn, "keeps its files in {}, in case the majority is wrong: see SERVER.md",
        path);
  } else {
    log(LogLevel::error, "cannot keep its files before the rebuild: {}", kept.error().text);
  }
}

u64 Server::stored_bytes(Bytes key) const {
  const bitcask::KeyLookup found = node_.replica().records().find(key);
  return std::max<u64>(found.value.size(), found.location.length);
}

// ---- Inputs ----------------------------------------------------------------------------------

void Server::stop() {
  stop_requests_ += 1;
  if (stop_requests_ > 1) {
    driver_->halt_effect =
        node::Halt{.kind = node::HaltKind::stopped, .reason = "asked to stop twice"};
    return;
  }
  log(LogLevel::info, "asked to stop");
  clients_->begin_shutdown();
  step(node::Stop{});
}

Result<void> Server::reload() {
  Users previous_users = secrets_.users;
  Result<void> read = secrets_.read(config_);
  Result<void> safe = check_exposure(exposed_ports(), config_, secrets_.users);
  if (safe) {
    const StatusReport previous_settings = security_settings_of(config_, previous_users);
    safe = check_not_weaker(config_, secrets_.users, previous_settings, "it is now");
  }
  if (!safe) {
    secrets_.users = std::move(previous_users);
    read = safe;
  }
  remember_protection_at_ = kDistantPast;
  reload_failed_ = !read;
  links_->on_secrets_reloaded();
  clients_->on_secrets_reloaded();
  const std::string secrets_summary = secrets_.summary(config_);
  if (read) {
    log(LogLevel::info, "has reloaded {}",
        secrets_summary.empty() ? "nothing: neither users_file nor TLS is configured"
                                : secrets_summary);
  } else {
    log(LogLevel::error, "cannot reload: {}. Continuing with {}", read.error().text,
        secrets_summary);
  }
  log_exposure_warnings();
  return read;
}

void Server::on_disk() {
  disk_results_.clear();
  disk_->collect_results(disk_results_);
  for (const auto& result : disk_results_) {
    std::visit(Overloaded{[&](const node::DiskDone& done) { step(done); },
                          [&](const FailedOperation& it) {
                            const bool is_disk_full =
                                it.refused.error == bitcask::DiskError::no_space;
                            step_after_failure(it.refused, it.failure,
                                               is_disk_full && it.is_free_space_probe);
                          },
                          [&](const ReadResult& read) { on_read(read); }},
               result);
  }
  disk_->read_from_cache([&](const node::ReadDone& read) { step(read); });
}

void Server::on_read(const ReadResult& read) {
  if (read.bytes) return step(node::ReadDone{.id = read.id, .bytes = Bytes{*read.bytes}});
  const Failure& failure = read.bytes.error();
  if (!is_unreadable(failure.error)) return halt_on_disk_failure(failure.text);
  step_after_failure(
      node::ReadDone{.id = read.id, .bytes = std::unexpected{bitcask::DiskError::io}}, failure,
      failure.error == ENOENT && has_removed_file(node_, read.file));
}

/// If a failed system call halts the node, reports that failure as the reason, because the core
/// knows neither the path nor the errno. Otherwise logs it, unless `is_expected`.
void Server::step_after_failure(const node::Input& input, const Failure& failure,
                                bool is_expected) {
  if (driver_->halt_effect) return;
  step(input);
  if (driver_->halt_effect && driver_->halt_effect->kind == node::HaltKind::disk_failed) {
    driver_->halt_effect->reason = failure.text;
  } else if (!is_expected) {
    const auto line = disk_error_limiters_[failure.error].next_line(now_.monotonic, failure.text);
    if (line) log(LogLevel::error, "{}", *line);
  }
}

/// Checks that the data directory still exists. Open descriptors keep working after an unlink, so a
/// node that only reads would not notice otherwise.
void Server::check_directory_exists() {
  next_housekeeping_at_ = now_.monotonic + kHousekeepingInterval;
  if (!directory_->lacks_metadata()) return;
  halt_on_disk_failure("the directory " + config_.data_dir + " was removed or emptied");
}

/// Repeats the join query: its target may have been down at startup, or the members may have
/// changed.
void Server::retry_join() {
  if (driver_->halt_effect || node_.phase() == node::Phase::booting) return;
  const node::MemberDirectories& directories = node_.directories();
  const bool is_query_needed = !directories.begun() || address_book_.lacks_address();
  auto answer = join_retry_.poll(is_query_needed && !directories.is_removed(), now_.monotonic);
  if (!answer) return;
  const auto id_check = answer->check_node_id(config_.options.self, directories.own());
  if (!id_check && !directories.begun()) return refuse_to_run(id_check.error().text);
  address_book_.set_discovered_members(std::move(answer->members));
}

/// Returns freed memory to the OS once the keydir has shrunk to a quarter, e.g. after FLUSHALL or
/// mass expiry.
void Server::release_free_memory() {
  constexpr u64 kMallocTrimKeydirEntriesMin = 10'000;
  const bitcask::Records& records = node_.replica().records();
  if (node_.is_snapshotting()) return;
  const u64 entry_count = records.keydir().size() + records.changes();
  peak_keydir_entries_ = std::max(peak_keydir_entries_, entry_count);
  if (4 * entry_count + kMallocTrimKeydirEntriesMin > peak_keydir_entries_) return;
  peak_keydir_entries_ = entry_count;
  ::malloc_trim(0);
}

void Server::halt_on_disk_failure(std::string reason) {
  if (driver_->halt_effect) return;
  driver_->halt_effect =
      node::Halt{.kind = node::HaltKind::disk_failed, .reason = std::move(reason)};
}

void Server::refuse_to_run(std::string reason) {
  if (driver_->halt_effect) return;
  driver_->halt_effect = node::Halt{.kind = node::HaltKind::refused, .reason = std::move(reason)};
}

}  // namespace snowflk::real
