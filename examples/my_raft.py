"""A plain Raft, written from Figure 2 of the paper. It needs snowflk_node.py beside it.

    snowflk sim hunt --node "MISTAKE=commit python3 my_raft.py"
"""

import os
import sys
from typing import Any

from snowflk_node import Node, serve

MISTAKES = {
    "timer": "A heartbeat does not reset the election timer.",
    "vote": "A vote is not stored.",
    "length": "A voter compares only the lengths of the logs.",
    "truncate": "A follower drops its entries after prevLogIndex, also without a conflict.",
    "commit": "A leader commits an entry of an earlier term by counting its replicas.",
    "old_vote": "A candidate counts a vote of an earlier term.",
    "old_reply": "A leader takes a reply to AppendEntries of an earlier term.",
    "match": "A leader keeps matchIndex from the last term that it has led.",
}
MISTAKE = os.environ.get("MISTAKE", "")
Body = dict[str, Any]


class MyRaft(Node):
    def on_start(self) -> None:
        self.majority = (len(self.peers) + 1) // 2 + 1
        self.votes: set[int] = set()
        self.next: dict[int, int] = {}
        self.match = dict.fromkeys(self.peers, 0)
        self.wake_in(self.election_timeout())

    def on_timeout(self) -> None:
        if self.role == "leader":
            self.send_heartbeats()
        else:
            self.stand()

    def on_proposal(self, command: str) -> None:
        self.log.append((self.term, command))
        self.store_log(len(self.log))
        self.advance_commit()
        self.send_heartbeats()

    def on_message(self, sender: int, name: str, body: Body) -> None:
        if body["term"] > self.term:
            if self.role == "leader":
                self.wake_in(self.election_timeout())
            self.begin_term("follower", body["term"], 0)
        is_current = body["term"] == self.term
        if name == "request_vote":
            self.on_request_vote(sender, body)
        elif name == "append_entries":
            self.on_append_entries(sender, body)
        elif name == "request_vote_reply":
            if self.role == "candidate" and body["ok"] and (is_current or MISTAKE == "old_vote"):
                self.count_vote(sender)
        elif self.role == "leader" and (is_current or MISTAKE == "old_reply"):
            self.on_appended(sender, body)

    def tell(self, to: int, name: str, **fields: Any) -> None:
        self.send(to, name, {"term": self.term, **fields})

    def term_at(self, index: int) -> int:
        return self.log[index - 1][0] if index else 0

    def begin_term(self, role: str, term: int, vote: int) -> None:
        self.role, self.term, self.vote, self.leader = role, term, vote, 0
        self.store_vote()

    # ---- Elections ----

    def stand(self) -> None:
        self.begin_term("candidate", self.term + 1, self.id)
        self.wake_in(self.election_timeout())
        last = len(self.log)
        for peer in self.peers:
            self.tell(peer, "request_vote", last_index=last, last_term=self.term_at(last))
        self.votes = set()
        self.count_vote(self.id)

    def on_request_vote(self, sender: int, body: Body) -> None:
        last = len(self.log)
        up_to_date = (body["last_term"], body["last_index"]) >= (self.term_at(last), last)
        if MISTAKE == "length":
            up_to_date = body["last_index"] >= last
        granted = body["term"] == self.term and self.vote in (0, sender) and up_to_date
        if granted:
            self.vote = sender
            if MISTAKE != "vote":
                self.store_vote()
            self.wake_in(self.election_timeout())
        self.tell(sender, "request_vote_reply", ok=granted)

    def count_vote(self, voter: int) -> None:
        self.votes.add(voter)
        if len(self.votes) < self.majority:
            return
        self.role = "leader"
        self.next = dict.fromkeys(self.peers, len(self.log) + 1)
        if MISTAKE != "match":
            self.match = dict.fromkeys(self.peers, 0)
        self.send_heartbeats()

    # ---- Replication ----

    def send_heartbeats(self) -> None:
        for peer in self.peers:
            self.send_entries(peer)
        self.wake_in(self.heartbeat)

    def send_entries(self, to: int) -> None:
        prev = self.next[to] - 1
        place = {"prev_index": prev, "prev_term": self.term_at(prev)}
        self.tell(to, "append_entries", **place, entries=self.log[prev:], commit=self.commit)

    def on_append_entries(self, sender: int, body: Body) -> None:
        if body["term"] < self.term:
            return self.tell(sender, "append_entries_reply", ok=False, index=0)
        self.role, self.leader = "follower", sender
        if MISTAKE != "timer":
            self.wake_in(self.election_timeout())
        prev, entries = body["prev_index"], body["entries"]
        if prev > len(self.log) or self.term_at(prev) != body["prev_term"]:
            may_match = min(prev - 1, len(self.log))
            return self.tell(sender, "append_entries_reply", ok=False, index=may_match)
        kept, last_new = prev, prev + len(entries)
        while kept < min(last_new, len(self.log)) and self.log[kept][0] == entries[kept - prev][0]:
            kept += 1
        if kept < last_new or MISTAKE == "truncate":
            self.log[kept:] = [(term, command) for term, command in entries[kept - prev :]]
            self.store_log(kept + 1)
        self.commit = max(self.commit, min(body["commit"], last_new))
        self.tell(sender, "append_entries_reply", ok=True, index=last_new)

    def on_appended(self, sender: int, body: Body) -> None:
        if body["ok"]:
            self.match[sender] = max(self.match[sender], body["index"])
            self.next[sender] = min(self.match[sender], len(self.log)) + 1
            self.advance_commit()
        elif body["index"] + 1 < self.next[sender]:
            self.next[sender] = body["index"] + 1
            self.send_entries(sender)

    def advance_commit(self) -> None:
        last = len(self.log)
        index = min(last, sorted([last, *self.match.values()])[-self.majority])
        if index > self.commit and (self.term_at(index) == self.term or MISTAKE == "commit"):
            self.commit = index


if __name__ == "__main__":
    if MISTAKE and MISTAKE not in MISTAKES:
        sys.exit("MISTAKE must be one of " + ", ".join(MISTAKES))
    serve(MyRaft)
