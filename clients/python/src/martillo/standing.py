"""Keeps the reader's standing in one watched auction true.

The server states it in snapshots, on resuming, in responses to bids and in private events. These arrive in any order,
so each counts by its `seq`. A public event can take a lead away, but only the server can give one. Whatever a public
event leaves in doubt stays marked until the server has stated it. Source: docs/internals/spec.md CLIENT51.
"""

from typing import Any

Frame = dict[str, Any]

# These events change nobody's standing.
_NEUTRAL_EVENTS = ("auction_extended", "auction_paused", "auction_resumed", "asking_bid_set")


def is_ended(view: Frame) -> bool:
    return view["status"] in ("sold", "passed", "cancelled")


def has_stake(you: Frame | None) -> bool:
    """Whether the reader has a bid of any kind, or had one that a correction removed."""
    return you is not None and any(value != "none" for value in you.values())


def find_standing(view: Frame) -> str:
    """Sums up a view's `you` and `outcome`: none, bid, leading, outbid, won, unsold or withdrawn."""
    if "outcome" in view:
        return str(view["outcome"]["type"])
    you = view.get("you", {"status": "none"})
    if you["status"] == "none":
        return "bid" if you.keys() & {"maxBid", "commitment", "bids"} else "none"
    return str({"winning": "leading", "lost": "outbid"}.get(you["status"], you["status"]))


def _find_outcome(view: Frame, status: str, held: Frame | None) -> Frame | None:
    """The rule of protocol/auctions/lot-outcome.ts, for the time between the close and the next snapshot."""
    if not is_ended(view):
        return None
    if status == "won":
        if held is None and "allocations" not in view and view.get("hammerPrice") is not None:
            quantity = view.get("multiplier", 1)
            held = {"quantity": quantity, "total": view["hammerPrice"] * quantity}
        return held and {"type": "won", **held}
    if view["status"] != "sold":
        return {"type": "withdrawn" if view["status"] == "cancelled" else "unsold"}
    return {"type": "outbid"} if status == "lost" else None


def _pick_rank(known: Frame | None, stated: Frame) -> Frame:
    """Returns the newer rank, because a requested view can arrive after an event that it does not include."""
    newer = known if known is not None and stated.get("rankAt", -1) < known.get("rankAt", 0) else stated
    return {name: newer[name] for name in ("rank", "rankAt") if name in newer}


class OwnStanding:
    def __init__(self) -> None:
        self._you: Frame | None = None
        self._held: Frame | None = None
        # The reader's public name, once they have been seen to lead.
        self._alias: str | None = None
        # The last `seq` at which the lead changed hands or the lot ended.
        self._lead_seq = -1
        # The `seq` of the server's last word on the status and on the whole standing, and of the last possible change.
        self._stated_status = self._stated_whole = self._due_status = self._due_whole = -1
        # Something has changed without a public event, so only a read that starts now is sure to include it.
        self.needs_read = False

    @property
    def is_in_doubt(self) -> bool:
        return self.needs_read or self._due_status > self._stated_status or self._due_whole > self._stated_whole

    def add_to(self, view: Frame) -> Frame:
        """Returns the view with the reader's standing and outcome."""
        public = {name: value for name, value in view.items() if name not in ("you", "outcome")}
        if self._you is None:
            return public
        outcome = _find_outcome(view, self._you["status"], self._held)
        return {**public, "you": self._you, **({"outcome": outcome} if outcome else {})}

    def on_snapshot(self, view: Frame) -> None:
        outcome = view.get("outcome", {})
        if outcome.get("type") == "won":
            self._held = {"quantity": outcome["quantity"], "total": outcome["total"]}
        self.on_read(view.get("you"), view["seq"], view)

    def on_read(self, you: Frame | None, seq: int, view: Frame) -> None:
        """Takes the whole standing as of `seq`."""
        if seq < self._stated_whole:
            return
        known, self._stated_whole = self._you, seq
        self._you = {**you, **_pick_rank(known, you)} if you is not None and "rank" in you else you
        if you is None:
            self._stated_status = seq
        elif known is not None and seq < self._stated_status:
            self._set_status(known["status"])
        else:
            self._take_status(you["status"], seq, view)

    def on_accepted(self, frame: Frame, view: Frame) -> None:
        """The response to a bid leaves out ranks, corrections and the bids for several units."""
        you = frame["you"]
        self.needs_read |= you["status"] == "none" or "corrected" in (self._you or {})
        self.on_read({**you, **_pick_rank(self._you, you)}, frame["seq"], view)

    def on_private(self, event: Frame, view: Frame | None) -> None:
        kind, seq, known = event["type"], event["seq"], self._you or {}
        self.needs_read |= kind == "terms_corrected"
        if kind == "ranked" and known:
            self._you = {**known, **_pick_rank(known, event["you"])}
        if kind == "ranked" or "you" not in event or seq < self._stated_status:
            return

        # Being outbid changes only the status. Anything else may come with a bid or purchase that this session has not seen.
        if kind != "outbid" or "maxBid" not in known:
            self.on_refresh(seq)
        # Staff can change a lead or a purchase without a public event.
        status = event["you"]["status"]
        self.needs_read |= seq == self._stated_whole and (status != known.get("status") or kind == "won")
        self._you = {**known, **event["you"]}
        self._take_status(status, seq, view)
        if kind == "won":
            self._held = {"quantity": event.get("quantity", 1), "total": event.get("total", event["price"])}

    def on_refresh(self, seq: int | None) -> None:
        """The server says that the standing has changed, with the public event `seq` or without one."""
        if seq is None:
            self.needs_read = True
        else:
            self._due_whole = max(self._due_whole, seq)

    def on_event(self, event: Frame, before: Frame, after: Frame, is_told: bool) -> None:
        """`is_told`: the server sends `refresh` for each bid of the reader's, from whichever device."""
        kind, seq, you = event["type"], event["seq"], self._you
        # The leader is the same person, under a new paddle number.
        if event.get("renamed"):
            if you is not None and you["status"] == "winning":
                self._alias = event["highBidder"]
            return

        has_same_leader = before["highBidder"] == after["highBidder"]
        if not has_same_leader or is_ended(before) != is_ended(after):
            self._lead_seq = seq
        if you is None or not has_stake(you) or kind in _NEUTRAL_EVENTS:
            return

        may_be_own = kind != "bid_placed" or (event["bidder"] == self._alias if self._alias else not is_told)
        # A rival's bid can use up the part of a maximum that the reader could still withdraw.
        if may_be_own or "mayWithdraw" in you.get("corrected", {}):
            self.on_refresh(seq)
        if seq == self._stated_status:
            self._take_status(you["status"], seq, after)
        if seq <= self._stated_status:
            return

        if kind == "auction_edited" and not has_stake(after.get("you")):
            self._you = {"status": "none"}
        elif seq == self._lead_seq:
            self._infer_status(after, has_same_leader)

    def _take_status(self, status: str, seq: int, view: Frame | None) -> None:
        self._stated_status = seq
        self._set_status(status)
        if view is not None and seq < self._lead_seq:
            self._infer_status(view, False)
        elif view is not None and status == "winning" and seq <= view["seq"]:
            self._alias = view["highBidder"]

    def _infer_status(self, view: Frame, has_same_leader: bool) -> None:
        """Assumes the likely status after the lead has changed hands or the lot has ended, until the server states it."""
        status = (self._you or {}).get("status", "none")
        if status == "none":
            return
        if status != "outbid" or is_ended(view):
            self._due_status = view["seq"]

        if view["status"] == "cancelled":
            self._set_status("none")
        elif not is_ended(view):
            self._set_status("outbid" if status in ("winning", "outbid") and view["highBidder"] else "none")
        else:
            self._set_status("won" if view["status"] == "sold" and status == "winning" and has_same_leader else "lost")

    def _set_status(self, status: str) -> None:
        self._you = {**(self._you or {}), "status": status}
        if status != "won":
            self._held = None
