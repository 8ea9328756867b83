"""A Raft as a black-box store. MISTAKE selects a bug of mistakes.txt.

It appends no no-ops, and its reads go through the log. It asserts only what a course's tester
would: one leader per term, and one command per applied index.
"""

import os

from snowflk_store import MS, Node, serve

MISTAKE = os.environ.get("MISTAKE", "")


class Raft(Node):
    messages = ["vote", "vote_reply", "append", "append_reply"]
    operations = ["read", "write", "cas"]

    def on_start(self):
        # An entry is [term, request id, operation, key, value, expected].
        self.log = [[0]] + [self.stored[str(i)] for i in range(1, self.stored.get("last", 0) + 1)]
        self.term, self.vote = self.stored.get("vote", [0, 0])
        if MISTAKE == "lost_vote":
            self.vote = 0
        if MISTAKE == "lost_term":
            self.term = self.log[-1][0]
        self.peers = [node for node in self.nodes if node != self.id]
        self.role, self.leader, self.applied, self.values = "follower", 0, 0, {}
        self.reset_timer()

    def reset_timer(self):
        self.set_timer("timer", 150 * MS + self.random % (150 * MS))

    def tell(self, to, name, **body):
        self.send(to, name, {"term": self.term, **body})

    def tell_when_durable(self, to, name, **body):
        self.when_durable(self.send, to, name, {"term": self.term, **body})

    def store_vote(self, term, vote):
        self.term, self.vote = term, vote
        self.write("vote", [term, vote])

    def store_log(self, first, entries):
        if first < len(self.log):
            self.write("last", first - 1)
        self.log[first:] = entries
        for index in range(first, len(self.log)):
            self.write(str(index), self.log[index])
        self.write("last", len(self.log) - 1)

    def log_end(self):
        return [self.log[-1][0], len(self.log) - 1]

    def on_timer(self, name):
        if self.role == "leader":
            self.set_timer("timer", 50 * MS)
            return self.replicate(self.peers)
        self.role, self.leader, self.votes = "candidate", 0, set()
        self.store_vote(self.term + 1, self.id)
        self.reset_timer()
        for node in self.nodes:
            self.tell_when_durable(node, "vote", log_end=self.log_end())

    def on_message(self, sender, name, body):
        if body["term"] > self.term:
            if self.role == "leader":
                self.reset_timer()
            self.role, self.leader = "follower", 0
            self.store_vote(body["term"], 0)
        if body["term"] == self.term or (name, MISTAKE) == ("vote_reply", "old_vote"):
            getattr(self, "on_" + name)(sender, body)
        elif name == "append":
            self.tell(sender, "append_reply", retry=1)

    def on_vote(self, sender, body):
        is_up_to_date = body["log_end"] >= self.log_end() or MISTAKE == "any_log"
        if MISTAKE == "log_length":
            is_up_to_date = body["log_end"][1] >= self.log_end()[1]
        if self.vote in (0, sender) and is_up_to_date:
            self.store_vote(self.term, sender)
            if self.role != "leader":
                self.reset_timer()
            self.tell_when_durable(sender, "vote_reply")

    def on_vote_reply(self, sender, body):
        if self.role != "candidate":
            return
        self.votes.add(sender)
        if len(self.votes) >= self.majority and self.id in self.votes:
            self.agree(f"the leader of term {self.term}", self.id)
            self.role = "leader"
            self.next = dict.fromkeys(self.nodes, len(self.log))
            self.match = dict.fromkeys(self.nodes, 0)
            self.on_timer("timer")

    def on_request(self, request):
        if self.role != "leader":
            return self.not_done(request.id, self.leader)
        if request.operation == "read" and MISTAKE == "stale_read":
            return self.reply(request.id, self.values.get(request.key))
        self.store_log(len(self.log), [[self.term, *vars(request).values()]])
        self.tell_when_durable(self.id, "append_reply", match=len(self.log) - 1)
        self.replicate(self.peers)

    def replicate(self, peers):
        for peer in peers:
            first = self.next[peer]
            self.tell(peer, "append", first=first, previous=self.log[first - 1][0],
                      entries=self.log[first:], commit=self.applied)

    def on_append(self, sender, body):
        self.role, self.leader = "follower", sender
        self.reset_timer()
        first, entries = body["first"], body["entries"]
        if first > len(self.log) or self.log[first - 1][0] != body["previous"]:
            return self.tell(sender, "append_reply", retry=min(self.applied + 1, first - 1))
        if MISTAKE == "blind_commit":
            self.commit(min(body["commit"], len(self.log) - 1))
        last = first + len(entries) - 1
        while entries and self.log[first : first + 1] == entries[:1]:
            first, entries = first + 1, entries[1:]
        if entries or (MISTAKE == "truncate" and first < len(self.log)):
            self.store_log(first, entries)
        self.commit(min(body["commit"], last))
        acknowledge = self.tell if MISTAKE == "early_ack" else self.tell_when_durable
        acknowledge(sender, "append_reply", match=last)

    def on_append_reply(self, sender, body):
        if self.role != "leader":
            return
        if "retry" in body:
            if body["retry"] < self.next[sender]:
                self.next[sender] = body["retry"]
                self.replicate([sender])
            return
        self.match[sender] = max(self.match[sender], body["match"])
        self.next[sender] = self.match[sender] + 1
        # Entries of earlier terms are durable here, because the leader's vote came after them.
        if sender != self.id and self.log[self.match[sender]][0] < self.term:
            self.match[self.id] = max(self.match[self.id], self.match[sender])
        index = sorted(self.match.values())[-self.majority]
        if self.log[index][0] == self.term or MISTAKE == "figure8":
            self.commit(index)

    def commit(self, index):
        while self.applied < index:
            self.applied += 1
            _, request, operation, key, value, expected = self.log[self.applied]
            self.agree(f"entry {self.applied}", request)
            result = self.values.get(key)
            if operation != "read":
                result = operation == "write" or result == expected
            if result is True:
                self.values[key] = value
            if request % 10 == self.id:
                self.reply(request, result)


serve(Raft)
