// Package labgob provides Go's gob encoding under the name that a Raft imports.
package labgob

import "encoding/gob"

type (
	LabEncoder = gob.Encoder
	LabDecoder = gob.Decoder
)

var (
	NewEncoder   = gob.NewEncoder
	NewDecoder   = gob.NewDecoder
	Register     = gob.Register
	RegisterName = gob.RegisterName
)
