// Package labrpc has the type through which a Raft calls its peers.
package labrpc

// ClientEnd must not be empty, because the harness knows each one by its address.
type ClientEnd struct{ _ byte }
