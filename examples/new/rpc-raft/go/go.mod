module 6.5840

go 1.22

// Older code imports the same packages by this name.
require 6.824 v0.0.0

replace 6.824 => ./
