package labrpc

import "6.5840/harness"

// Call invokes a method such as "Raft.RequestVote" on the peer. If it returns false, the request or
// the reply was lost or is late.
func (end *ClientEnd) Call(method string, arguments, result interface{}) bool {
	return harness.Call(end, method, arguments, result)
}
