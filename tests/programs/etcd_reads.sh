#!/usr/bin/env bash
# The etcd/raft store must not let an old heartbeat reply confirm a duplicated MsgReadIndex.
# shellcheck source=tests/programs/common.sh
. "$(dirname "$0")/common.sh"

export GO111MODULE=off GOPATH=/usr/share/gocode
(cd "$top/examples/stores/etcd" && go build -o "$work/etcd_store" .)
python3 - >duplicate.json <<'END'
import json

def elect(node, group):
    return [{"wake": node}, {"exchange": group, "optional": True}] * 12

def deliver(kind, link):
    return [{"deliver": kind, "link": link}]

script = elect(1, "all") + [{"propose": ["SET", "k", "1"], "to": 1}, {"exchange": "all"}]
# Node 3 forwards a read. Its copy and the heartbeat reply of node 2 stay in flight.
script += [{"propose": ["GET", "k"], "to": 3}, {"duplicate": "MsgReadIndex"}]
script += deliver("MsgHeartbeat", "1->2") + deliver("MsgHeartbeat", "1->3")
script += deliver("MsgHeartbeatResp", "3->1")
# Nodes 2 and 3 overwrite the key without node 1.
script += [{"wake": 2}] * 12 + [{"drop": "MsgPreVote", "all": True}] + elect(3, [2, 3])
script += [{"propose": ["SET", "k", "2"], "to": 3}, {"exchange": [2, 3]}, {"run": "1ms"}]
script += [{"propose": ["GET", "k"], "to": 1}]
script += deliver("MsgReadIndex", "3->1") + deliver("MsgHeartbeatResp", "2->1") + [{"run": "1ms"}]
print(json.dumps({"story": "A deposed leader gets a duplicated read.", "nodes": 3, "heal": False,
                  "manual": ["timers", "messages"], "quiesce_after_steps": True, "script": script}))
END
green snowflk sim run duplicate.json --seed 1 --node ./etcd_store
exits 5 snowflk sim run duplicate.json --seed 1 --node 'MISTAKE=same_context ./etcd_store'
