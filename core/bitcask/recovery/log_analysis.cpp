// Determines which regions are proven durable, classifies each with the decision table, and then
// checks sequence numbers and the hash chain for missing or reordered batches.
#include "core/bitcask/recovery/log_analysis.hpp"

#include <algorithm>

#include "core/base/assert.hpp"
#include "core/bitcask/io/data_drop.hpp"

namespace snowflk::bitcask {
namespace {

// The contiguous range of regions written by one incarnation.
struct IncarnationRange {
  Incarnation incarnation;
  std::size_t begin = 0;
  std::size_t end = 0;
  u64 proven_durable = 0;  // the last batch that is known to have been durable
};

class LogAnalyzer {
 public:
  LogAnalyzer(std::span<const SegmentScan> segments, const LogStart& start,
              const BatchId& witnessed)
      : segments_(segments), start_(start), witnessed_(witnessed) {}

  LogAnalysis run() {
    group_by_incarnation();
    for (const IncarnationRange& group : groups_) assign_sequences(group);
    const std::size_t live = newest_valid();
    for (std::size_t g = live; g < groups_.size(); ++g) classify_newest(groups_[g], valid(g));
    follow_recovery_batches(live);
    classify_dead();
    find_first_corruption();
    if (live < groups_.size() && !out_.rot) keep_newest(live);
    return std::move(out_);
  }

 private:
  [[nodiscard]] const SegmentRegion& region(std::size_t at) const {
    return segments_[out_.regions[at].segment].regions[out_.regions[at].region];
  }

  void group_by_incarnation() {
    for (std::size_t s = 0; s < segments_.size(); ++s) {
      const Incarnation incarnation = segments_[s].header.incarnation;
      if (groups_.empty() || groups_.back().incarnation != incarnation) {
        const bool named = incarnation == witnessed_.incarnation;
        groups_.push_back({.incarnation = incarnation,
                           .begin = out_.regions.size(),
                           .end = out_.regions.size(),
                           .proven_durable = named ? witnessed_.sequence : 0});
      }
      for (std::size_t p = 0; p < segments_[s].regions.size(); ++p) {
        out_.regions.push_back({.segment = s, .region = p, .classification = {}});
        if (segments_[s].regions[p].has_header()) note_header(segments_[s].regions[p].header);
      }
      groups_.back().end = out_.regions.size();
    }
  }

  // The term, vote and commit index in an intact header are valid even if the body is corrupt.
  void note_header(const BatchHeader& header) {
    groups_.back().proven_durable = std::max(groups_.back().proven_durable, header.durable_upto);
    out_.commit = std::max(out_.commit, header.commit);
    if (header.term > out_.term) {
      out_.term = header.term;
      out_.vote = header.vote;
    } else if (header.term == out_.term && !header.vote.nobody()) {
      if (!out_.vote.nobody() && out_.vote != header.vote) out_.two_votes = true;
      out_.vote = header.vote;
    }
  }

  // Assigns sequence numbers. A gap gets the number after the preceding batch. If the next batch
  // has that same number, the gap is just the unused end of a segment, and gets 0.
  void assign_sequences(const IncarnationRange& group) {
    u64 next = is_partly_compacted(group) ? start_.sequence + 1 : 1;
    for (std::size_t at = group.begin; at < group.end; ++at) {
      if (region(at).has_header()) next = region(at).header.sequence;
      out_.regions[at].sequence = next;
      if (region(at).has_header()) next += 1;
    }
    u64 following = 0;
    for (std::size_t at = group.end; at > group.begin; --at) {
      ClassifiedRegion& classified = out_.regions[at - 1];
      if (region(at - 1).has_header()) {
        following = classified.sequence;
      } else if (classified.sequence == following) {
        classified.sequence = 0;
      }
    }
  }

  // Returns the newest incarnation whose recovery batch is intact. That batch determines which
  // batches of earlier incarnations are retained.
  [[nodiscard]] std::size_t newest_valid() const {
    for (std::size_t g = groups_.size(); g > 0; --g) {
      if (valid(g - 1)) return g - 1;
    }
    return 0;
  }
  [[nodiscard]] bool valid(std::size_t g) const {
    if (g >= groups_.size() || groups_[g].begin == groups_[g].end) return false;
    if (is_partly_compacted(groups_[g])) return true;
    const SegmentRegion& first = region(groups_[g].begin);
    return first.has_header() && first.header.is_recovery_batch() &&
           first.body == RegionBody::intact;
  }

  /// Whether the first batches of this incarnation were compacted away.
  [[nodiscard]] bool is_partly_compacted(const IncarnationRange& group) const {
    return start_.sequence != 0 && group.incarnation == start_.incarnation;
  }
  /// Whether `batch` precedes the uncompacted part of the log.
  [[nodiscard]] bool is_compacted(const BatchId& batch) const {
    return batch <= BatchId{.incarnation = start_.incarnation, .sequence = start_.sequence};
  }

  void classify_newest(const IncarnationRange& group, bool has_recovery_batch) {
    bool dropped = false;
    for (std::size_t at = group.begin; at < group.end; ++at) {
      ClassifiedRegion& classified = out_.regions[at];
      if (dropped || classified.sequence == 0) continue;  // not part of the log
      classified.standing = classified.sequence <= group.proven_durable
                                ? DurabilityProof::witnessed
                                : DurabilityProof::unwitnessed;
      classified.classification = classify(classified.standing, region(at).head, region(at).body);
      const Verdict verdict = classified.classification.verdict;
      dropped = verdict == Verdict::torn || verdict == Verdict::end;
      if (!has_recovery_batch && verdict == Verdict::ok) {
        out_.rot = corruption_at(at, rules::kSequence, "does not follow an intact first batch");
      }
    }
  }

  // Follows the back pointers of the recovery batches, from the newest incarnation to the oldest.
  void follow_recovery_batches(std::size_t live) {
    if (!valid(live)) return;
    std::vector<std::size_t> chain;  // indexes into `groups_`, newest incarnation first
    BatchId kept = last_retained_batch(groups_[live]);
    for (std::size_t g = live; kept.incarnation.value != 0 && !is_compacted(kept);) {
      while (g > 0 && groups_[g - 1].incarnation > kept.incarnation) g -= 1;
      if (g == 0 || groups_[g - 1].incarnation != kept.incarnation) {
        report_missing_batch(groups_[live], kept);
        return;
      }
      g -= 1;
      classify_retained(groups_[g], kept.sequence);
      chain.push_back(g);
      if (!valid(g)) break;  // A corrupt recovery batch is reported separately.
      kept = last_retained_batch(groups_[g]);
    }
    for (std::size_t c = chain.size(); c > 0; --c) keep(groups_[chain[c - 1]]);
  }

  [[nodiscard]] BatchId last_retained_batch(const IncarnationRange& group) const {
    if (is_partly_compacted(group)) {
      return {.incarnation = start_.incarnation, .sequence = start_.sequence};
    }
    const BatchHeader& header = region(group.begin).header;
    return {.incarnation = {header.kept_incarnation}, .sequence = header.kept_sequence};
  }

  // Classifies an earlier incarnation. Everything after batch `upto` is ignored, even a stray copy
  // of an earlier batch, just as it was by the recovery that chose `upto`.
  void classify_retained(const IncarnationRange& group, u64 upto) {
    u64 last = 0;
    for (std::size_t at = group.begin; at < group.end && last < upto; ++at) {
      ClassifiedRegion& classified = out_.regions[at];
      if (classified.sequence == 0 || classified.sequence > upto) continue;  // not part of the log
      classified.standing = DurabilityProof::witnessed;
      classified.classification = classify(classified.standing, region(at).head, region(at).body);
      last = classified.sequence;
    }
    if (last < upto) {
      report_missing_batch(group, {.incarnation = group.incarnation, .sequence = upto});
    }
  }

  void report_missing_batch(const IncarnationRange& group, const BatchId& kept) {
    if (out_.rot) return;
    const std::size_t segment = group.begin < group.end ? out_.regions[group.begin].segment : 0;
    out_.rot = Corruption{.file = {FileKind::segment, segments_[segment].header.segment},
                          .offset = 0,
                          .rule = rules::kRetainedBatchMissing,
                          .what = "batch " + std::to_string(kept.sequence) + " of incarnation " +
                                  std::to_string(kept.incarnation.value) +
                                  " is kept by a later incarnation, but missing"};
  }

  void classify_dead() {
    for (std::size_t at = 0; at < out_.regions.size(); ++at) {
      ClassifiedRegion& classified = out_.regions[at];
      if (classified.standing != DurabilityProof::dead) continue;
      classified.classification = classify(DurabilityProof::dead, region(at).head, region(at).body);
    }
  }

  void find_first_corruption() {
    for (std::size_t at = 0; at < out_.regions.size(); ++at) {
      const ClassifiedRegion& classified = out_.regions[at];
      if (classified.classification.verdict != Verdict::rotten) continue;
      out_.rot = corruption_at(at, classified.classification.rule, "is damaged");
      return;
    }
  }

  [[nodiscard]] Corruption corruption_at(std::size_t at, std::string_view rule,
                                         std::string_view how) const {
    const ClassifiedRegion& classified = out_.regions[at];
    const SegmentHeader& header = segments_[classified.segment].header;
    return Corruption{.file = {FileKind::segment, header.segment},
                      .offset = region(at).offset,
                      .rule = rule,
                      .what = "batch " + std::to_string(classified.sequence) + " of incarnation " +
                              std::to_string(header.incarnation.value) + " " + std::string(how)};
  }

  void keep_newest(std::size_t live) {
    if (!valid(live)) {
      out_.proven_durable_count = out_.kept.size();
      return;
    }
    const IncarnationRange& group = groups_[live];
    const std::size_t before = out_.kept.size();
    keep(group);
    out_.witnessed = last_retained_batch(group);
    out_.proven_durable_count = before;
    for (std::size_t k = before; k < out_.kept.size(); ++k) {
      if (out_.regions[out_.kept[k]].standing != DurabilityProof::witnessed) break;
      out_.proven_durable_count = k + 1;
      out_.witnessed = {.incarnation = group.incarnation,
                        .sequence = out_.regions[out_.kept[k]].sequence};
    }
  }

  // Retains the valid batches of `group`, and verifies their sequence numbers and hash chain.
  void keep(const IncarnationRange& group) {
    u64 expected = is_partly_compacted(group) ? start_.sequence + 1 : 1;
    u64 chain = start_.chain;
    for (std::size_t at = group.begin; at < group.end; ++at) {
      if (out_.regions[at].classification.verdict != Verdict::ok) continue;
      const BatchHeader& header = region(at).header;
      if (expected == 1) {
        chain = chain_start(segment_seed(segments_[out_.regions[at].segment].header));
      }
      if (header.sequence != expected && !out_.rot) {
        out_.rot = corruption_at(at, rules::kSequence, "is out of sequence");
      }
      if (header.chain != chain && !out_.rot) {
        out_.rot = corruption_at(at, rules::kChain, "does not follow the one before it");
      }
      out_.kept.push_back(at);
      chain = region(at).chain_after;
      expected = header.sequence + 1;
    }
  }

  std::span<const SegmentScan> segments_;
  const LogStart& start_;
  const BatchId& witnessed_;
  std::vector<IncarnationRange> groups_;
  LogAnalysis out_;
};

}  // namespace

Corruption dropped_data() {
  return {.file = kDroppedManifest,
          .offset = 0,
          .rule = rules::kDropped,
          .what = "the node has dropped its data to make room for the leader's snapshot"};
}

std::string corruption_message(const Corruption& rot) {
  if (rot.rule == rules::kDropped) return rot.what + " (rule " + std::string(rot.rule) + ")";
  return file_name(rot.file) + " at offset " + std::to_string(rot.offset) + ": " + rot.what +
         " (rule " + std::string(rot.rule) + ")";
}

LogAnalysis analyze_log(std::span<const SegmentScan> segments, const LogStart& start,
                        const BatchId& witnessed) {
  return LogAnalyzer(segments, start, witnessed).run();
}

}  // namespace snowflk::bitcask
