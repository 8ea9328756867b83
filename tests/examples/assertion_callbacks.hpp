// The interface between assertions.cc and assertion_callbacks.cc.
#pragma once

/// Simulates worlds in which this callback calls assert_negative(7), and prints the result to
/// standard error. Returns whether they pass.
bool run_callback(const char* name);

void assert_negative(int value);
