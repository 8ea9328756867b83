//go:build go1.22

package harness

import (
	"bytes"
	"encoding/gob"
	"testing"
	"time"
)

type command struct{ Key string }

type entry struct {
	Term    int
	Command any
}

func TestDescribeGob(t *testing.T) {
	gob.Register(command{})
	var stream bytes.Buffer
	encoder := gob.NewEncoder(&stream)
	for _, value := range []any{
		-1, uint64(1) << 40, true, 1.5, "text", []byte("abc"), [2]int{3, 4}, map[int]string{7: "x"},
		[]entry{{}, {300, command{"k"}}, {2, 5}}, entry{Command: command{"again"}}, time.Unix(0, 0).UTC(),
	} {
		if err := encoder.Encode(value); err != nil {
			t.Fatal(err)
		}
	}
	wanted := `[-1,1099511627776,true,"1.5","text","(3 bytes)",[3,4],{"7":"x"},` +
		`[{},{"Command":{"Key":"k"},"Term":300},{"Command":5,"Term":2}],` +
		`{"Command":{"Key":"again"}},"(15 bytes)"]`
	if got := string(encode(describeGob(stream.Bytes()))); got != wanted {
		t.Errorf("got %s", got)
	}
	for _, other := range []string{`{"term": 1}`, stream.String()[:stream.Len()-1]} {
		if got := describeGob([]byte(other)); got != nil {
			t.Errorf("%q is described as %v", other, got)
		}
	}
}

func TestCallsBehaveLikeGob(t *testing.T) {
	type result struct {
		Term    int
		Entries []int
	}
	reused := result{Term: 3}
	unpack(pack("reply", result{Entries: []int{}}), &reused)
	if reused.Term != 3 || reused.Entries != nil {
		t.Errorf("got %#v", reused)
	}
}
