// Runs one RapidCheck property and reports it through Catch2. See property.hpp.
#include "tests/support/property.hpp"

#include <rapidcheck/detail/TestListenerAdapter.h>

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <sstream>

#include "tests/catch.hpp"

namespace snowflk::testing {
namespace {

constexpr const char* kParametersVariable = "RC_PARAMS";

#ifdef SNOWFLK_PART_OF_CASES
constexpr int kCaseDivisor = SNOWFLK_PART_OF_CASES;
#else
constexpr int kCaseDivisor = 1;
#endif

/// RapidCheck reads this variable once, on first use. Without it, it would take a random seed.
const rc::detail::Configuration& configuration() {
  static const int kSet = ::setenv(kParametersVariable, "seed=20140619", 0);
  static_cast<void>(kSet);
  return rc::detail::configuration();
}

std::string repro_command(const std::string& id, const rc::detail::Reproduce& reproduce) {
  rc::detail::Configuration only = configuration();
  only.reproduce = {{id, reproduce}};
  return std::string(kParametersVariable) + "='" + rc::detail::configToMinimalString(only) +
         "' tools/test --only '" + Catch::getResultCapture().getCurrentTestName() + "'";
}

}  // namespace

void run_property(const std::string& property_name, const rc::detail::Property& property, int cases,
                  const std::function<std::string()>& hint) {
  rc::detail::TestMetadata metadata;
  metadata.id = property_name;
  metadata.description = property_name;
  rc::detail::TestParams parameters = configuration().testParams;
  parameters.maxSuccess =
      std::getenv("LONG_TESTS") != nullptr ? cases * 10 : std::max(cases / kCaseDivisor, 1);
  rc::detail::TestListenerAdapter listener;
  const auto result = rc::detail::checkProperty(property, metadata, parameters, listener,
                                                configuration().reproduce);
  if (result.is<rc::detail::SuccessResult>()) {
    SUCCEED(property_name);
    return;
  }
  std::ostringstream text;
  rc::detail::printResultMessage(result, text);
  INFO(text.str());
  if (result.is<rc::detail::FailureResult>()) {
    const auto& failure = result.get<rc::detail::FailureResult>();
    // Bypass Catch2, which would wrap the command line.
    std::cerr << "to repeat it: " << repro_command(property_name, failure.reproduce) << "\n";
    if (hint) std::cerr << hint() << "\n";
  }
  FAIL(property_name);
}

unsigned iteration_count(unsigned few, unsigned usual, unsigned most) {
  if (std::getenv("LONG_TESTS") != nullptr) return most;
  return kCaseDivisor == 1 ? usual : few;
}

}  // namespace snowflk::testing
