// The adapter for Catch2 2.13. That version declares listeners only on request, so a child process
// replaces the object that receives all assertions. REQUIRES: Catch2 is included.
#pragma once

#include "snowflk/frameworks/catch2.hpp"

// This option changes the virtual functions of IResultCapture, and can differ from file to file.
#ifdef CATCH_CONFIG_ENABLE_BENCHMARKING
namespace snowflk::detail::with_benchmarks {
inline constexpr bool kBenchmarks = true;
#else
namespace snowflk::detail::without_benchmarks {
inline constexpr bool kBenchmarks = false;
#endif

class Catch2Capture final : public Catch::IResultCapture {
  using Info = Catch::AssertionInfo;
  using Reaction = Catch::AssertionReaction;
  using Outcome = Catch::ResultWas::OfType;

 public:
  static void intercept() {
    static Catch2Capture capture;
    Catch::getCurrentMutableContext().setResultCapture(&capture);
  }
  static std::string current_test() { return Catch::getResultCapture().getCurrentTestName(); }

  void handleExpr(const Info& info, const Catch::ITransientExpression& expression,
                  Reaction&) override {
    if (expression.getResult() != Catch::isFalseTest(info.resultDisposition)) {
      return assertionPassed();
    }
    Catch::ReusableStringStream expansion;
    expression.streamReconstructedExpression(expansion.get());
    handle(info, Outcome::ExpressionFailed, expansion.str());
  }
  void handleMessage(const Info& info, Outcome outcome, const Catch::StringRef& message,
                     Reaction&) override {
    handle(info, outcome, std::string{message});
  }
  void handleUnexpectedExceptionNotThrown(const Info& info, Reaction&) override {
    handle(info, Outcome::DidntThrowException, "no exception");
  }
  void handleUnexpectedInflightException(const Info& info, const std::string& message,
                                         Reaction&) override {
    handle(info, Outcome::ThrewException, message);
  }
  void handleIncomplete(const Info& info) override {
    handle(info, Outcome::ThrewException, "an exception");
  }
  void handleNonExpr(const Info& info, Outcome outcome, Reaction&) override {
    handle(info, outcome, "");
  }
  bool lastAssertionPassed() override { return last_passed_; }
  void assertionPassed() override { last_passed_ = true; }
  void pushScopedMessage(const Catch::MessageInfo& message) override {
    messages_.push_back(message);
  }
  void popScopedMessage(const Catch::MessageInfo& message) override {
    std::erase(messages_, message);
  }

  bool sectionStarted(const Catch::SectionInfo&, Catch::Counts&) override { return true; }
  Catch::IGeneratorTracker& acquireGeneratorTracker(Catch::StringRef name,
                                                    const Catch::SourceLineInfo& line) override {
    return original_->acquireGeneratorTracker(name, line);
  }
  [[nodiscard]] std::string getCurrentTestName() const override {
    return original_->getCurrentTestName();
  }
  [[nodiscard]] const Catch::AssertionResult* getLastResult() const override {
    return original_->getLastResult();
  }

  // No-ops: these events only feed the reporter, which runs in the parent process.
  void sectionEnded(const Catch::SectionEndInfo&) override {}
  void sectionEndedEarly(const Catch::SectionEndInfo&) override {}
  void emplaceUnscopedMessage(const Catch::MessageBuilder&) override {}
  void handleFatalErrorCondition(Catch::StringRef) override {}
  void exceptionEarlyReported() override {}
#ifdef CATCH_CONFIG_ENABLE_BENCHMARKING
  void benchmarkPreparing(const std::string&) override {}
  void benchmarkStarting(const Catch::BenchmarkInfo&) override {}
  void benchmarkEnded(const Catch::BenchmarkStats<>&) override {}
  void benchmarkFailed(const std::string&) override {}
#endif

 private:
  void handle(const Info& info, Outcome outcome, const std::string& details) {
    last_passed_ = Catch::isOk(outcome);
    if (last_passed_ || Catch::shouldSuppressFailure(info.resultDisposition)) return;
    fail_catch2_run(info, details, messages_);
  }

  Catch::IResultCapture* original_ = Catch::getCurrentContext().getResultCapture();
  std::vector<Catch::MessageInfo> messages_;
  bool last_passed_ = true;
};

inline const bool kCatch2Registered =
    kBenchmarks == catch2_has_benchmarks() &&
    register_framework(
        {kCatch2, Catch2Capture::intercept, report_to_catch2, Catch2Capture::current_test});
}
