"""Your Raft. The comments follow Figure 2 of the paper, and name the stage that needs each step."""

from typing import Any

from snowflk_node import Node, serve


class MyRaft(Node):
    def on_start(self) -> None:
        self.wake_in(self.election_timeout())

    def on_timeout(self) -> None:
        print("the timer has fired, and nothing happens yet")
        # Exercise (stage "elections"): A follower or candidate increments its term, votes for
        # itself, resets its timer, and sends request_vote to all. A single node wins at once.
        # Exercise (stage "elections"): A leader sends append_entries to all, and sets its timer to
        # the heartbeat interval. To send a message: self.send(peer, "request_vote", {"term":
        # self.term})

    def on_message(self, sender: int, name: str, body: Any) -> None:
        # Exercise (stage "elections"): If the message has a higher term, adopt it, clear the vote,
        # and become a follower with an election timer.
        # Exercise (stage "crashes"): Whenever the term or vote changes, call self.store_vote().
        if name == "request_vote":
            # Exercise (stage "elections"): Reject a stale term. Grant at most one vote per term,
            # and reset the timer when granting it.
            # Exercise (stage "replication"): Reject a candidate whose log is less up-to-date than
            # yours.
            pass
        elif name == "request_vote_reply":
            # Exercise (stage "elections"): Count each voter of this term once. With a majority,
            # become leader and send heartbeats.
            # Exercise (stage "replication"): A new leader reinitializes nextIndex and matchIndex.
            pass
        elif name == "append_entries":
            # Exercise (stage "elections"): Reject a stale term. Otherwise follow the sender, and
            # reset the timer.
            # Exercise (stage "replication"): Reject unless prevLogIndex and prevLogTerm match your
            # log. Truncate at the first conflicting entry, append the new ones, and adopt the
            # leader's commit index up to the last new entry.
            pass
        elif name == "append_entries_reply":
            # Exercise (stage "replication"): Update nextIndex and matchIndex. Commit an entry of
            # this term once a majority stores it.
            # Exercise (stage "everything"): Messages may be delayed or duplicated.
            pass

    def on_proposal(self, command: str) -> None:
        # Exercise (stage "replication"): Append the command, and send it. A single node commits it
        # at once.
        # Exercise (stage "crashes"): Whenever the log changes, call self.store_log() with the first
        # index that has changed.
        pass


if __name__ == "__main__":
    serve(MyRaft)
