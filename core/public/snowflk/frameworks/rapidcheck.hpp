// The adapter for RapidCheck, whose assertions throw a type that is not a std::exception.
#pragma once

#include <rapidcheck.h>

#include "snowflk/frameworks/hooks.hpp"

namespace snowflk::detail {

inline std::optional<std::string> translate_rapidcheck_exception() {
  try {
    throw;
  } catch (const rc::detail::CaseResult& result) {
    using enum rc::detail::CaseResult::Type;
    if (result.type == Discard) skip_run("RC_DISCARD", result.description);
    if (result.type == Success) skip_run("RC_SUCCEED", result.description);
    return result.description;
  } catch (...) {
    return std::nullopt;
  }
}

inline const ExceptionTranslator kRapidCheckTranslator = exception_translator() =
    translate_rapidcheck_exception;

inline const bool kRapidCheckSkipsRegistered =
    register_skip("RC_DISCARD", [](const std::string& message) { RC_DISCARD(message); }) &&
    register_skip("RC_SUCCEED", [](const std::string& message) { RC_SUCCEED(message); });

}  // namespace snowflk::detail
