"""Your Raft. The comments follow Figure 2 of the paper, and name the stage that needs each step."""

from typing import Any

from snowflk_node import Node, serve


class MyRaft(Node):
    def on_start(self) -> None:
        self.wake_in(self.election_timeout())

    def on_timeout(self) -> None:
        print("the timer has fired, and nothing happens yet")
        # To do for elections: A follower or candidate begins the next term, votes for
        # itself, resets its timer, and sends request_vote to all. A single node wins at
        # once.
        # To do for elections: A leader sends append_entries to all, and wakes after a
        # heartbeat interval.
        # A message goes like this: self.send(peer, "request_vote", {"term": self.term})

    def on_message(self, sender: int, name: str, body: Any) -> None:
        # To do for elections: If the message has a later term, take that term, forget the
        # vote, and become a follower with an election timer.
        # To do for crashes: After each change of the term or the vote, call
        # self.store_vote().
        if name == "request_vote":
            # To do for elections: Refuse an earlier term. Grant one vote in a term, and
            # then reset the timer.
            # To do for replication: Refuse a candidate whose log is behind yours.
            pass
        elif name == "request_vote_reply":
            # To do for elections: Count each voter of this term once. With a majority, lead
            # and send heartbeats.
            # To do for replication: A new leader sets nextIndex and matchIndex anew.
            pass
        elif name == "append_entries":
            # To do for elections: Refuse an earlier term. Otherwise follow the sender, and
            # reset the timer.
            # To do for replication: Refuse if you lack the entry before the new ones.
            # Remove entries from a conflict on, append the new ones, and take the leader's
            # commit index up to the last new entry.
            pass
        elif name == "append_entries_reply":
            # To do for replication: Move nextIndex and matchIndex. Commit an entry of this
            # term that a majority has.
            # To do for everything: A message may come late, or twice.
            pass

    def on_proposal(self, command: str) -> None:
        # To do for replication: Append the command, and send it. A single node commits it
        # at once.
        # To do for crashes: After each change of the log, call self.store_log() with the
        # first index that has changed.
        pass


if __name__ == "__main__":
    serve(MyRaft)
