// The adapter for RapidCheck, whose assertions throw a type that is not a std::exception.
#pragma once

#include <rapidcheck.h>

#include "snowflk/frameworks/hooks.hpp"

namespace snowflk::detail {

inline std::optional<std::string> translate_rapidcheck_exception() {
  try {
    throw;
  } catch (const rc::detail::CaseResult& result) {
    return result.description;
  } catch (...) {
    return std::nullopt;
  }
}

inline const ExceptionTranslator kRapidCheckTranslator = exception_translator() =
    translate_rapidcheck_exception;

}  // namespace snowflk::detail
