// Rejects unsupported compilers with one clear message instead of many template errors.
//
// Clang before version 18 cannot take the address of a field as a template argument.
#pragma once

#if defined(__clang__) ? __clang_major__ < 18 : __GNUC__ < 11
#ifdef __clang__  // Clang continues after #error, but stops at a fatal warning.
#pragma clang diagnostic fatal "-W#warnings"
#warning "This compiler is too old: snowflk needs g++ 12, clang 19, or a newer one."
#endif
#error "This compiler is too old: snowflk needs g++ 12, clang 19, or a newer one."
#elif __cplusplus < 202002L
#error "snowflk needs C++20: compile with -std=c++20, or with a later standard."
#endif
