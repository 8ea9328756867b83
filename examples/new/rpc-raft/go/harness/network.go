//go:build go1.22

// Package harness connects a Raft to snowflk through Maelstrom's node protocol.
package harness

import (
	"bufio"
	"bytes"
	"encoding/gob"
	"encoding/json"
	"log"
	"math/rand"
	"os"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// A Call fails if it gets no reply within this time.
const callTimeout = 500 * time.Millisecond

type message struct {
	Source      string `json:"src"`
	Destination string `json:"dest"`
	Body        body   `json:"body"`
}

type body struct {
	Type      string          `json:"type"`
	ID        int64           `json:"msg_id,omitempty"`
	InReplyTo int64           `json:"in_reply_to,omitempty"`
	Nodes     []string        `json:"node_ids,omitempty"`
	Arguments json.RawMessage `json:"args,omitempty"` // only for the story
	Gob       []byte          `json:"_gob,omitempty"` // Stories omit a name that begins like this.
	Key       json.RawMessage `json:"key,omitempty"`
	Value     json.RawMessage `json:"value,omitempty"`
	From      json.RawMessage `json:"from,omitempty"`
	To        json.RawMessage `json:"to,omitempty"`
	Code      int             `json:"code,omitempty"`
	Name      string          `json:"name,omitempty"`
	Text      string          `json:"text,omitempty"`
}

var (
	self string // this node's name, such as "n1"
	// The ids start at random, so that a reply from before a restart matches no call.
	firstID      = rand.Int63n(1_000_000) * 1_000_000
	callCount    atomic.Int64
	pendingCalls sync.Map // a channel for each id
	nodeOfEnd    = map[any]string{}
)

// Messages use standard output, so what the Raft prints goes to standard error instead.
var output = os.Stdout

func init() { os.Stdout = os.Stderr }

func encode(value any) json.RawMessage {
	text, err := json.Marshal(value)
	if err != nil {
		log.Fatalf("cannot encode %T: %v", value, err)
	}
	return text
}

func decode(text []byte, value any) {
	if err := json.Unmarshal(text, value); err != nil {
		log.Fatalf("cannot decode %s as %T: %v", text, value, err)
	}
}

func sendNow(destination string, content body) {
	output.Write(append(encode(message{self, destination, content}), '\n'))
}

func send(destination string, content body) {
	afterSaving(func() { sendNow(destination, content) })
}

func reply(request message, content body) {
	content.InReplyTo = request.Body.ID
	send(request.Source, content)
}

// call sends a request and waits for its reply, or until timeout delivers.
func call(destination string, request body, timeout <-chan time.Time) (body, bool) {
	request.ID = firstID + callCount.Add(1)
	answer := make(chan body, 1)
	pendingCalls.Store(request.ID, answer)
	defer pendingCalls.Delete(request.ID)
	if destination == "disk" {
		sendNow(destination, request)
	} else {
		send(destination, request)
	}
	select {
	case content := <-answer:
		return content, true
	case <-timeout:
		return body{}, false
	}
}

// pack builds a message with the arguments or the result of a call. As in the course, they travel as
// gob: an empty slice arrives as nil, and a zero field does not overwrite that of a reused reply.
func pack(kind string, value any) body {
	var buffer bytes.Buffer
	if err := gob.NewEncoder(&buffer).Encode(value); err != nil {
		log.Fatalf("cannot encode %T: %v", value, err)
	}
	readable, _ := json.Marshal(value)
	return body{Type: kind, Arguments: readable, Gob: buffer.Bytes()}
}

func unpack(content body, value any) {
	if err := gob.NewDecoder(bytes.NewReader(content.Gob)).Decode(value); err != nil {
		log.Fatalf("cannot decode %s as %T: %v", content.Arguments, value, err)
	}
}

// Call invokes a method of the Raft to which a *labrpc.ClientEnd leads, and reports whether its reply
// has come in time.
func Call(end any, method string, arguments, result any) bool {
	node, isKnown := nodeOfEnd[end]
	if !isKnown {
		log.Fatalf("%s is called on a ClientEnd that Make did not get, such as a copy", method)
	}
	noteActivity()
	defer noteActivity()
	timeout := time.NewTimer(callTimeout)
	defer timeout.Stop()
	request := pack(method[strings.Index(method, ".")+1:], arguments)
	answer, ok := call(node, request, timeout.C)
	if ok {
		unpack(answer, result)
	}
	return ok
}

func serveCall(raft Raft, request message) {
	method := reflect.ValueOf(raft).MethodByName(request.Body.Type)
	if !method.IsValid() || method.Type().NumIn() != 2 {
		log.Fatalf("the Raft has no exported method %s(arguments, reply)", request.Body.Type)
	}
	arguments := reflect.New(method.Type().In(0))
	result := reflect.New(method.Type().In(1).Elem())
	unpack(request.Body, arguments.Interface())
	method.Call([]reflect.Value{arguments.Elem(), result})
	reply(request, pack(request.Body.Type+"_reply", result.Interface()))
	noteActivity()
}

// receive hands replies to their callers, and runs handle in a new goroutine for each other message.
func receive(handle func(message)) {
	lines := bufio.NewScanner(os.Stdin)
	for lines.Buffer(nil, 16<<20); lines.Scan(); {
		var received message
		decode(lines.Bytes(), &received)
		if received.Body.InReplyTo == 0 {
			go handle(received)
		} else if answer, ok := pendingCalls.LoadAndDelete(received.Body.InReplyTo); ok {
			answer.(chan body) <- received.Body
		}
	}
}
