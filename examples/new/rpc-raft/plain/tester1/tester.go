// Package tester provides the persister under the name that newer Rafts import.
package tester

import "log"

// Annotate adds a line to the story of the run.
func Annotate(tag, summary, details string) { log.Println(tag, summary, details) }
