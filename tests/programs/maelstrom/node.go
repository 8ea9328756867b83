// A goroutine for each request. MISTAKE selects something that the simulator must report.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

type body = map[string]any

type message struct {
	Source      string `json:"src"`
	Destination string `json:"dest"`
	Body        body   `json:"body"`
}

var (
	lock    sync.Mutex
	data    = map[any]any{}
	mistake = os.Getenv("MISTAKE")
)

func send(source, destination string, content body) {
	text, _ := json.Marshal(message{source, destination, content})
	fmt.Printf("%s\n", text)
}

func reply(request message, content body) {
	content["in_reply_to"] = request.Body["msg_id"]
	send(request.Destination, request.Source, content)
}

func execute(request body) body {
	lock.Lock()
	defer lock.Unlock()
	old, exists := data[request["key"]]
	switch {
	case request["type"] == "write":
		data[request["key"]] = request["value"]
	case !exists:
		return body{"type": "error", "code": 20}
	case request["type"] == "read":
		return body{"type": "read_ok", "value": old}
	case old != request["from"]:
		return body{"type": "error", "code": 22}
	default:
		if mistake == "race" { // Check, then act.
			lock.Unlock()
			lock.Lock()
		}
		data[request["key"]] = request["to"]
	}
	return body{"type": fmt.Sprint(request["type"], "_ok")}
}

func gossip(name string) {
	for {
		time.Sleep(time.Duration(50+rand.Intn(50)) * time.Millisecond)
		for first := range map[int]bool{1: true, 2: true, 3: true} {
			send(name, "n1", body{"type": "gossip", "now": time.Now().UnixMicro(), "first": first})
			break
		}
	}
}

// checkClocks fails the run if two nodes would get the same seed from their clocks, or wake up in
// lockstep.
func checkClocks(name string) {
	start := time.Now()
	time.Sleep(time.Millisecond)
	for _, reading := range []any{start.UnixNano(), time.Since(start)} {
		send(name, "snowflk", body{"type": "agree", "name": fmt.Sprint(reading), "value": name})
	}
}

func misbehave() {
	switch mistake {
	case "panic":
		panic("last words")
	case "deadlock":
		lock.Lock()
	case "busy": // The collector must preempt the loop with a signal.
		var isDone atomic.Bool
		time.AfterFunc(time.Millisecond, func() {
			runtime.GC()
			isDone.Store(true)
		})
		for !isDone.Load() {
		}
	case "spin":
		for {
		}
	}
}

func handle(request message) {
	switch {
	case request.Body["type"] == "init":
		reply(request, body{"type": "init_ok"})
		checkClocks(request.Destination)
		gossip(request.Destination)
	case request.Body["type"] == "gossip":
	case request.Destination != "n1":
		send(request.Source, "n1", request.Body)
	default:
		misbehave()
		time.Sleep(time.Duration(rand.Intn(3000)) * time.Microsecond)
		reply(request, execute(request.Body))
	}
}

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var request message
		json.Unmarshal(lines.Bytes(), &request)
		go handle(request)
	}
}
