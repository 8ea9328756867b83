// What the two halves of the program of assertions.sh call in each other.
#pragma once

/// Simulates worlds in which this callback calls assert_negative(7), and prints the result to
/// standard error. Returns whether they pass.
bool run_callback(const char* name);

void assert_negative(int value);
