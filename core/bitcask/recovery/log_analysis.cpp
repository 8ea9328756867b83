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
      : segments_(segments), start_(start), known_durable_(witnessed) {}

  LogAnalysis run() {
    group_by_incarnation();
    for (const IncarnationRange& group : incarnations_) assign_sequences(group);
    const std::size_t newest_incarnation_index = newest_valid_group();
    for (std::size_t group_index = newest_incarnation_index; group_index < incarnations_.size();
         ++group_index) {
      classify_newest_group(incarnations_[group_index], has_valid_start(group_index));
    }
    follow_recovery_batches(newest_incarnation_index);
    classify_discarded_regions();
    find_first_corruption();
    if (newest_incarnation_index < incarnations_.size() && !out_.corruption) {
      retain_newest_group(newest_incarnation_index);
    }
    return std::move(out_);
  }

 private:
  [[nodiscard]] const SegmentRegion& region(std::size_t region_index) const {
    return segments_[out_.regions[region_index].segment].regions[out_.regions[region_index].region];
  }

  void group_by_incarnation() {
    for (std::size_t segment_index = 0; segment_index < segments_.size(); ++segment_index) {
      const Incarnation incarnation = segments_[segment_index].header.incarnation;
      if (incarnations_.empty() || incarnations_.back().incarnation != incarnation) {
        const bool has_known_durable_batch = incarnation == known_durable_.incarnation;
        incarnations_.push_back(
            {.incarnation = incarnation,
             .begin = out_.regions.size(),
             .end = out_.regions.size(),
             .proven_durable = has_known_durable_batch ? known_durable_.sequence : 0});
      }
      for (std::size_t position_in_segment = 0;
           position_in_segment < segments_[segment_index].regions.size(); ++position_in_segment) {
        out_.regions.push_back(
            {.segment = segment_index, .region = position_in_segment, .classification = {}});
        if (segments_[segment_index].regions[position_in_segment].has_header()) {
          accumulate_header_state(segments_[segment_index].regions[position_in_segment].header);
        }
      }
      incarnations_.back().end = out_.regions.size();
    }
  }

  // The term, vote and commit index in an intact header are valid even if the body is corrupt.
  void accumulate_header_state(const BatchHeader& header) {
    incarnations_.back().proven_durable =
        std::max(incarnations_.back().proven_durable, header.durable_upto);
    out_.commit = std::max(out_.commit, header.commit);
    if (header.term > out_.term) {
      out_.term = header.term;
      out_.vote = header.vote;
    } else if (header.term == out_.term && !header.vote.nobody()) {
      if (!out_.vote.nobody() && out_.vote != header.vote) out_.has_conflicting_votes = true;
      out_.vote = header.vote;
    }
  }

  // Assigns sequence numbers. A gap gets the number after the preceding batch. If the next batch
  // has that same number, the gap is just the unused end of a segment, and gets 0.
  void assign_sequences(const IncarnationRange& group) {
    u64 next = is_partly_compacted(group) ? start_.sequence + 1 : 1;
    for (std::size_t region_index = group.begin; region_index < group.end; ++region_index) {
      if (region(region_index).has_header()) next = region(region_index).header.sequence;
      out_.regions[region_index].sequence = next;
      if (region(region_index).has_header()) next += 1;
    }
    u64 following_sequence = 0;
    for (std::size_t region_index = group.end; region_index > group.begin; --region_index) {
      ClassifiedRegion& classified = out_.regions[region_index - 1];
      if (region(region_index - 1).has_header()) {
        following_sequence = classified.sequence;
      } else if (classified.sequence == following_sequence) {
        classified.sequence = 0;
      }
    }
  }

  // Returns the newest incarnation whose recovery batch is intact. That batch determines which
  // batches of earlier incarnations are retained.
  [[nodiscard]] std::size_t newest_valid_group() const {
    for (std::size_t group_index = incarnations_.size(); group_index > 0; --group_index) {
      if (has_valid_start(group_index - 1)) return group_index - 1;
    }
    return 0;
  }
  [[nodiscard]] bool has_valid_start(std::size_t group_index) const {
    if (group_index >= incarnations_.size() ||
        incarnations_[group_index].begin == incarnations_[group_index].end) {
      return false;
    }
    if (is_partly_compacted(incarnations_[group_index])) return true;
    const SegmentRegion& first = region(incarnations_[group_index].begin);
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

  void classify_newest_group(const IncarnationRange& group, bool has_recovery_batch) {
    bool past_log_end = false;
    for (std::size_t region_index = group.begin; region_index < group.end; ++region_index) {
      ClassifiedRegion& classified = out_.regions[region_index];
      if (past_log_end || classified.sequence == 0) continue;  // not part of the log
      classified.durability = classified.sequence <= group.proven_durable
                                  ? DurabilityProof::witnessed
                                  : DurabilityProof::unwitnessed;
      classified.classification =
          classify(classified.durability, region(region_index).head, region(region_index).body);
      const Verdict verdict = classified.classification.verdict;
      past_log_end = verdict == Verdict::torn || verdict == Verdict::end;
      if (!has_recovery_batch && verdict == Verdict::ok) {
        out_.corruption = corruption_at(region_index, rules::kBatchOutOfSequence,
                                        "does not follow an intact first batch");
      }
    }
  }

  // Follows the back pointers of the recovery batches, from the newest incarnation to the oldest.
  void follow_recovery_batches(std::size_t newest_incarnation_index) {
    if (!has_valid_start(newest_incarnation_index)) return;
    std::vector<std::size_t> chain;  // indexes into `incarnations_`, newest incarnation first
    BatchId retained = last_retained_batch(incarnations_[newest_incarnation_index]);
    for (std::size_t group_index = newest_incarnation_index;
         retained.incarnation.value != 0 && !is_compacted(retained);) {
      while (group_index > 0 && incarnations_[group_index - 1].incarnation > retained.incarnation) {
        group_index -= 1;
      }
      if (group_index == 0 || incarnations_[group_index - 1].incarnation != retained.incarnation) {
        report_missing_batch(incarnations_[newest_incarnation_index], retained);
        return;
      }
      group_index -= 1;
      classify_retained(incarnations_[group_index], retained.sequence);
      chain.push_back(group_index);
      if (!has_valid_start(group_index)) break;  // A corrupt recovery batch is reported separately.
      retained = last_retained_batch(incarnations_[group_index]);
    }
    for (std::size_t c = chain.size(); c > 0; --c) retain_batches(incarnations_[chain[c - 1]]);
  }

  [[nodiscard]] BatchId last_retained_batch(const IncarnationRange& group) const {
    if (is_partly_compacted(group)) {
      return {.incarnation = start_.incarnation, .sequence = start_.sequence};
    }
    const BatchHeader& header = region(group.begin).header;
    return {.incarnation = {header.last_retained_incarnation},
            .sequence = header.last_retained_sequence};
  }

  // Classifies an earlier incarnation. Everything after batch `last_retained` is ignored, even a
  // stray copy of an earlier batch, just as it was by the recovery that chose `last_retained`.
  void classify_retained(const IncarnationRange& group, u64 last_retained) {
    u64 last = 0;
    for (std::size_t region_index = group.begin; region_index < group.end && last < last_retained;
         ++region_index) {
      ClassifiedRegion& classified = out_.regions[region_index];
      if (classified.sequence == 0 || classified.sequence > last_retained) {
        continue;  // not part of the log
      }
      classified.durability = DurabilityProof::witnessed;
      classified.classification =
          classify(classified.durability, region(region_index).head, region(region_index).body);
      last = classified.sequence;
    }
    if (last < last_retained) {
      report_missing_batch(group, {.incarnation = group.incarnation, .sequence = last_retained});
    }
  }

  void report_missing_batch(const IncarnationRange& group, const BatchId& retained) {
    if (out_.corruption) return;
    const std::size_t segment = group.begin < group.end ? out_.regions[group.begin].segment : 0;
    out_.corruption =
        Corruption{.file = {FileKind::segment, segments_[segment].header.segment},
                   .offset = 0,
                   .rule = rules::kRetainedBatchMissing,
                   .what = "batch " + std::to_string(retained.sequence) + " of incarnation " +
                           std::to_string(retained.incarnation.value) +
                           " is kept by a later incarnation, but missing"};
  }

  void classify_discarded_regions() {
    for (std::size_t region_index = 0; region_index < out_.regions.size(); ++region_index) {
      ClassifiedRegion& classified = out_.regions[region_index];
      if (classified.durability != DurabilityProof::dead) continue;
      classified.classification =
          classify(DurabilityProof::dead, region(region_index).head, region(region_index).body);
    }
  }

  void find_first_corruption() {
    for (std::size_t region_index = 0; region_index < out_.regions.size(); ++region_index) {
      const ClassifiedRegion& classified = out_.regions[region_index];
      if (classified.classification.verdict != Verdict::rotten) continue;
      out_.corruption = corruption_at(region_index, classified.classification.rule, "is damaged");
      return;
    }
  }

  [[nodiscard]] Corruption corruption_at(std::size_t region_index, std::string_view rule,
                                         std::string_view problem) const {
    const ClassifiedRegion& classified = out_.regions[region_index];
    const SegmentHeader& header = segments_[classified.segment].header;
    return Corruption{.file = {FileKind::segment, header.segment},
                      .offset = region(region_index).offset,
                      .rule = rule,
                      .what = "batch " + std::to_string(classified.sequence) + " of incarnation " +
                              std::to_string(header.incarnation.value) + " " +
                              std::string(problem)};
  }

  void retain_newest_group(std::size_t newest_incarnation_index) {
    if (!has_valid_start(newest_incarnation_index)) {
      out_.proven_durable_count = out_.retained.size();
      return;
    }
    const IncarnationRange& group = incarnations_[newest_incarnation_index];
    const std::size_t earlier_batch_count = out_.retained.size();
    retain_batches(group);
    out_.witnessed = last_retained_batch(group);
    out_.proven_durable_count = earlier_batch_count;
    for (std::size_t batch_index = earlier_batch_count; batch_index < out_.retained.size();
         ++batch_index) {
      if (out_.regions[out_.retained[batch_index]].durability != DurabilityProof::witnessed) break;
      out_.proven_durable_count = batch_index + 1;
      out_.witnessed = {.incarnation = group.incarnation,
                        .sequence = out_.regions[out_.retained[batch_index]].sequence};
    }
  }

  // Retains the valid batches of `group`, and verifies their sequence numbers and hash chain.
  void retain_batches(const IncarnationRange& group) {
    u64 expected = is_partly_compacted(group) ? start_.sequence + 1 : 1;
    u64 chain = start_.chain;
    for (std::size_t region_index = group.begin; region_index < group.end; ++region_index) {
      if (out_.regions[region_index].classification.verdict != Verdict::ok) continue;
      const BatchHeader& header = region(region_index).header;
      if (expected == 1) {
        chain =
            initial_chain_hash(segment_seed(segments_[out_.regions[region_index].segment].header));
      }
      if (header.sequence != expected && !out_.corruption) {
        out_.corruption =
            corruption_at(region_index, rules::kBatchOutOfSequence, "is out of sequence");
      }
      if (header.chain != chain && !out_.corruption) {
        out_.corruption = corruption_at(region_index, rules::kHashChainBroken,
                                        "does not follow the one before it");
      }
      out_.retained.push_back(region_index);
      chain = region(region_index).next_hash_chain;
      expected = header.sequence + 1;
    }
  }

  std::span<const SegmentScan> segments_;
  const LogStart& start_;
  const BatchId& known_durable_;
  std::vector<IncarnationRange> incarnations_;
  LogAnalysis out_;
};

}  // namespace

Corruption dropped_data_report() {
  return {.file = kDroppedManifest,
          .offset = 0,
          .rule = rules::kDataDropped,
          .what = "the node has dropped its data to make room for the leader's snapshot"};
}

std::string corruption_message(const Corruption& corruption) {
  if (corruption.rule == rules::kDataDropped) {
    return corruption.what + " (rule " + std::string(corruption.rule) + ")";
  }
  return file_name(corruption.file) + " at offset " + std::to_string(corruption.offset) + ": " +
         corruption.what + " (rule " + std::string(corruption.rule) + ")";
}

LogAnalysis analyze_log(std::span<const SegmentScan> segments, const LogStart& start,
                        const BatchId& witnessed) {
  return LogAnalyzer(segments, start, witnessed).run();
}

}  // namespace snowflk::bitcask
