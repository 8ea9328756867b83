#include "core/node/snapshot/snapshot_state.hpp"

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/trace/codec.hpp"

namespace snowflk::node {
namespace {

constexpr std::size_t kEncodedTermRunBytes = 2 * sizeof(u64);

struct EncodedSnapshotExtension {
  static constexpr std::string_view kName = "snapshot_rest";
  LogIndex configured;
  Bytes configuration;
  Term as_of_term;
  Bytes members;
  Bytes sessions;
  SNOWFLK_FIELDS(EncodedSnapshotExtension, configured, configuration, as_of_term, members,
                 sessions);
};

struct SavedClockLead {
  static constexpr std::string_view kName = "saved_clock_lead";
  i64 ms = 0;
  SNOWFLK_FIELDS(SavedClockLead, ms);
};

}  // namespace

void append_extension(const raft::Configured* configured, const DirectoryTable& table,
                      const machine::Sessions& sessions, const SavedExpiries& expiries,
                      i64 clock_lead_ms, std::vector<std::byte>& out) {
  if (configured == nullptr && !table.has_membership_changed() &&
      sessions.size() + expiries.count == 0 && clock_lead_ms == 0) {
    return;
  }
  std::vector<std::byte> configuration;
  std::vector<std::byte> members;
  std::vector<std::byte> saved_sessions;
  if (configured != nullptr) configured->configuration.encode(configuration);
  if (table.has_membership_changed()) {
    bitcask::encode_known_directories(table.known_directories, members);
  }
  sessions.save(saved_sessions);
  trace::encode(
      EncodedSnapshotExtension{.configured = configured != nullptr ? configured->index : LogIndex{},
                               .configuration = configuration,
                               .as_of_term = table.as_of_term,
                               .members = members,
                               .sessions = saved_sessions},
      out);
  if (expiries.count != 0 || clock_lead_ms != 0) trace::encode(expiries, out);
  if (clock_lead_ms != 0) trace::encode(SavedClockLead{clock_lead_ms}, out);
}

std::optional<SnapshotExtension> decode_extension(const SnapshotState& state, Bytes bytes) {
  if (bytes.empty()) return SnapshotExtension{};
  const auto encoded = trace::decode<EncodedSnapshotExtension>(bytes);
  const bool has_expiry_section = !bytes.empty();
  const auto expiries = has_expiry_section ? trace::decode<SavedExpiries>(bytes) : SavedExpiries{};
  const bool has_lead = expiries && !bytes.empty();
  const auto lead = has_lead ? trace::decode<SavedClockLead>(bytes) : SavedClockLead{};
  if (!lead || has_lead != (lead->ms > 0)) return std::nullopt;
  if (!expiries || has_expiry_section != (expiries->count != 0 || has_lead)) return std::nullopt;
  if (!encoded || !bytes.empty() || encoded->configured > state.index) return std::nullopt;
  auto known_directories = bitcask::decode_known_directories(encoded->members);
  auto sessions = machine::Sessions::load(encoded->sessions);
  if (!known_directories || !sessions ||
      known_directories->empty() != (encoded->as_of_term == Term{})) {
    return std::nullopt;
  }
  SnapshotExtension extension{.table = {.as_of = state.as_of,
                                        .as_of_term = encoded->as_of_term,
                                        .known_directories = *std::move(known_directories)},
                              .sessions = *std::move(sessions),
                              .expiries = *expiries,
                              .clock_lead_ms = lead->ms};
  if (encoded->configured == LogIndex{}) return extension;
  auto configuration = raft::Configuration::decode(encoded->configuration);
  if (!configuration) return std::nullopt;
  extension.configured = {.index = encoded->configured, .configuration = *std::move(configuration)};
  return extension;
}

void init_machine(machine::Machine& machine, const Options& options) {
  machine.set_bounds(options.bounds);
  machine.on_protocol_version_activated(options.first_version);
}

machine::LoadResult load_machine(const SnapshotState& state, u16 first_version,
                                 machine::Machine& machine) {
  const bool has_full_state =
      std::max(state.version, first_version) >= machine::kFullStateMinVersion;
  return has_full_state ? machine.load(state.machine)
                        : machine.load_from_positional_format(state.machine);
}

std::optional<std::string> validate_snapshot_state(Bytes encoded, LogIndex index,
                                                   const Options& options, u64 secret) {
  const auto state = trace::decode<SnapshotState>(encoded);
  if (!state || state->index != index) return std::nullopt;
  const auto scratch_machine = options.type->make();
  scratch_machine->set_secret(secret);
  const machine::LoadResult loaded = load_machine(*state, options.first_version, *scratch_machine);
  return loaded ? std::nullopt : std::optional{loaded.error()};
}

std::vector<raft::TermRun> term_runs_up_to(std::vector<raft::TermRun> terms, LogIndex upto) {
  const auto last_run = std::ranges::lower_bound(terms, upto, {}, &raft::TermRun::last);
  if (last_run == terms.end()) return terms;
  const bool keeps_last_run = upto != LogIndex{};
  if (keeps_last_run) last_run->last = upto;
  terms.erase(keeps_last_run ? last_run + 1 : last_run, terms.end());
  return terms;
}

std::vector<raft::TermRun> term_runs_up_to(const raft::Log& log, LogIndex upto) {
  SNOWFLK_ASSERT(upto <= log.last_index());
  std::vector<raft::TermRun> terms = term_runs_up_to(log.compacted(), upto);
  for (LogIndex index = log.first_index(); index <= upto; index = index.next()) {
    const Term term = log.entry(index).term;
    if (term == log.term_at(upto)) index = upto;  // Most entries are of the last term.
    if (terms.empty() || terms.back().term != term) terms.push_back({.last = {}, .term = term});
    terms.back().last = index;
  }
  return terms;
}

void encode_terms(const std::vector<raft::TermRun>& terms, std::vector<std::byte>& out) {
  out.resize(terms.size() * kEncodedTermRunBytes);
  std::byte* at = out.data();
  for (const raft::TermRun& run : terms) at = trace::store(trace::store(at, run.last), run.term);
}

std::optional<std::vector<raft::TermRun>> decode_terms(Bytes bytes) {
  if (bytes.size() % kEncodedTermRunBytes != 0) return std::nullopt;
  std::vector<raft::TermRun> terms;
  for (; !bytes.empty(); bytes = bytes.subspan(kEncodedTermRunBytes)) {
    const raft::TermRun run{.last = trace::loaded<LogIndex>(bytes.data()),
                            .term = trace::loaded<Term>(bytes.data() + sizeof(u64))};
    const raft::TermRun previous = terms.empty() ? raft::TermRun{} : terms.back();
    if (run.last <= previous.last || run.term <= previous.term) return std::nullopt;
    terms.push_back(run);
  }
  return terms;
}

}  // namespace snowflk::node
