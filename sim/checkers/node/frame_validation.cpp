#include "sim/checkers/node/frame_validation.hpp"

#include <optional>
#include <string>

namespace snowflk::sim {
namespace {

std::string describe_frame_outcome(std::optional<wire::FrameFault> fault) {
  return fault ? "refused it (" + std::string{name_of(*fault)} + ")" : "accepted it";
}

/// The violation, if the node accepted or refused the frame wrongly.
std::optional<Violation> check_frame_verdict(NodeId node, const FrameDelivered& frame,
                                             std::optional<wire::FrameFault> fault) {
  if (!frame.damaged && !frame.is_incompatible && !fault) return std::nullopt;
  const std::string receiver = "node " + std::to_string(node.value);
  const std::string sender = "node " + std::to_string(frame.from.value);
  if (frame.damaged) {
    if (fault) return std::nullopt;
    return violation_of("damaged_frame", receiver + " accepted a frame from " + sender +
                                             " in which a bit was flipped in transit");
  }
  const auto make_violation = [&](ViolatedProperty property, const std::string& what,
                                  const char* suffix = "") {
    return violation_of(property, sender + " sent " + receiver + " a frame " + what + ", and " +
                                      receiver + " " + describe_frame_outcome(fault) + suffix);
  };
  if (frame.ahead > 1) {
    if (fault == wire::FrameFault::version) return std::nullopt;
    return make_violation({"foreign_frame", ViolationKind::safety},
                          "whose protocol version differs from the receiver's by more than one");
  }
  if (frame.is_incompatible) {
    const std::string unknown_kind = "of a kind that the receiver does not know";
    if (fault != wire::FrameFault::kind) {
      return make_violation({"foreign_frame", ViolationKind::safety}, unknown_kind);
    }
    if (frame.channel == node::Channel::datagram || !wire::must_close_stream(*fault)) {
      return std::nullopt;
    }
    return make_violation({"foreign_frame", ViolationKind::liveness}, unknown_kind,
                          " and closed the stream");
  }
  if (fault != wire::FrameFault::version && fault != wire::FrameFault::kind) return std::nullopt;
  return make_violation({"foreign_frame", ViolationKind::liveness},
                        "whose protocol version differs from the receiver's by at most one");
}

}  // namespace

Finding check_frame_validation(const StepRecord& record, CheckedProperties& checked) {
  const auto* frame = std::get_if<FrameDelivered>(&record.what);
  if (frame == nullptr || !frame->was_parsed) return std::nullopt;
  if (frame->damaged) checked.note("damaged_frame");
  if (frame->ahead != 0) checked.note("foreign_frame");
  const bool is_unaltered = !frame->damaged && !frame->is_incompatible && frame->ahead == 0;
  if (is_unaltered && frame->channel != node::Channel::stream) return std::nullopt;
  return check_frame_verdict(record.node, *frame, frame_rejection(record.effects->events));
}

}  // namespace snowflk::sim
