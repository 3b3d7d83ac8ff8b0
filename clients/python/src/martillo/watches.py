"""Watched auctions: a view of each, kept by its events.

Invariant: a watcher has a snapshot first, then events whose `seq` rises by one, none twice. After a gap, a `resync` or a new socket
the session subscribes again from the last event. Source: docs/reference/spec.md CLIENT10 to CLIENT12, CLIENT16, CLIENT22, CLIENT23.
"""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import AsyncIterator
from dataclasses import dataclass
from typing import Any

Frame = dict[str, Any]

REPLAY_MAX = 500
OWN_SEQS_MAX = 256
UNREAD_MAX = 10_000
EPOCHS_PER_TIMELINE = 2**24


@dataclass(frozen=True)
class Snapshot:
    """The whole view. `missed`: events between this and the one before were not seen."""

    auction: Frame
    missed: bool


@dataclass(frozen=True)
class Event:
    """An event, and the view after it."""

    auction: Frame
    event: Frame


@dataclass(frozen=True)
class Refused:
    """The house refuses the watch; nothing follows."""

    code: str
    message: str


Watched = Snapshot | Event | Refused


# A view lists this many of the latest corrections.
_CORRECTIONS_MAX = 20


def price_at(schedule: Frame, at_ms: float) -> int:
    """The price of a schedule at a time of the house."""
    next_at, step_ms = schedule["nextAt"], schedule["stepMs"]
    steps = 0 if at_ms < next_at else int((at_ms - next_at) // step_ms) + 1
    return int(max(schedule["floor"], schedule["price"] - steps * schedule["step"]))


def apply_event(view: Frame, event: Frame) -> Frame:
    """The view after one more event; equal to a new snapshot, but for the owner."""
    kind = event["type"]
    after = {**view, "seq": event["seq"], "epoch": event["epoch"]}
    if kind == "auction_edited":
        return _edited(after, event)
    if kind in ("auction_sold", "auction_passed", "auction_cancelled"):
        after.pop("revealing", None)
        return {**after, **_ended(view, event)}
    if kind in ("bid_placed", "bid_retracted"):
        for name in ("price", "highBidder"):
            after[name] = event.get(name)
        for name in ("askingBid", "bidCount", "reserve"):
            after[name] = event[name]
        if kind == "bid_retracted":
            after["buyNow"] = event.get("buyNow")
        elif event["reserve"] != "not_met":
            after["buyNow"] = None
    elif kind == "lot_reopened":
        after.pop("hammerPrice", None)
        after.pop("winner", None)
        after.update(status="open", buyNow=event.get("buyNow"))
    elif kind in ("auction_opened", "auction_resumed", "reveal_started"):
        after["status"] = "open"
        if kind == "reveal_started":
            after["revealing"] = True
    elif kind == "auction_paused":
        after["status"] = "paused"
    elif kind == "auction_extended":
        after["extensions"] = view["extensions"] + 1
    for name in ("closesAt", "askingBid", "bidCount", "reserve"):
        if name in event:
            after[name] = event[name]
    if "schedule" in event:
        after["schedule"] = event["schedule"]
        after["askingBid"] = price_at(event["schedule"], event["serverTime"])
    return after


def _edited(view: Frame, event: Frame) -> Frame:
    is_new_lot = event["auction"].get("relistedSeq") == event["seq"]
    corrections = [] if is_new_lot else list(view.get("corrections", []))
    if "correction" in event:
        corrections.append(event["correction"])
    kept = ("id", "seq", "epoch", "owner", "sellerId", "you")
    after = {**event["auction"], **{name: view[name] for name in kept if name in view}}
    if "you" in after and (is_new_lot or event.get("correction", {}).get("voidsBids")):
        after["you"] = {"status": "none"}
    return {**after, "corrections": corrections[-_CORRECTIONS_MAX:]}


def _ended(view: Frame, event: Frame) -> Frame:
    if event["type"] == "auction_sold":
        price, winner = event["hammerPrice"], event["winner"]
        units = {"allocations": event["allocations"]} if "allocations" in event else {}
        sold = {"status": "sold", "price": price, "highBidder": winner, "buyNow": None}
        return {**sold, "hammerPrice": price, "winner": winner, **units}
    status = "passed" if event["type"] == "auction_passed" else "cancelled"
    schedule = view.get("schedule")
    falls = schedule is not None and view["status"] == "open"
    asking = price_at(schedule, event["serverTime"]) if falls and schedule else view["askingBid"]
    return {"status": status, "askingBid": asking, "buyNow": None, "hammerPrice": None, "winner": None}


class Watch:
    """One auction. Iterate over it, or read `auction`, the latest view."""

    def __init__(self, auction_id: str) -> None:
        self.auction_id = auction_id
        self.auction: Frame | None = None
        self.is_asking = True
        self._last: Frame | None = None
        self._is_snapshot_due = False
        self._own_seqs: set[int] = set()
        self._unread: deque[Watched] = deque()
        self._news = asyncio.Event()
        self._has_ended = False

    async def __aiter__(self) -> AsyncIterator[Watched]:
        while True:
            while self._unread:
                yield self._unread.popleft()
            if self._has_ended:
                return
            self._news.clear()
            await self._news.wait()

    @property
    def since(self) -> Frame | None:
        """Where the next `subscribe` goes on; None: at a snapshot."""
        return None if self._is_snapshot_due else self._last

    def end(self) -> None:
        self._has_ended = True
        self._news.set()

    def _tell(self, watched: Watched) -> None:
        if len(self._unread) >= UNREAD_MAX and self.auction is not None:
            # Who reads so slowly gets the view as it is now.
            self._unread.clear()
            watched = Snapshot(self.auction, True)
        self._unread.append(watched)
        self._news.set()

    def refused(self, code: str, message: str) -> None:
        self._tell(Refused(code, message))
        self.end()

    def resumed(self) -> None:
        self.is_asking = self._is_snapshot_due = False

    def subscribed(self, frame: Frame) -> None:
        place = {"epoch": frame["epoch"], "seq": frame["seq"]}
        last = self._last
        is_other = last is not None and _timeline(last) != _timeline(place)
        self.is_asking = self._is_snapshot_due = False
        if is_other:
            self._own_seqs.clear()
        if last is None or place["seq"] >= last["seq"] or is_other:
            missed = last is not None and (place["seq"] > last["seq"] or is_other)
            self.auction, self._last = frame["auction"], place
            self._tell(Snapshot(frame["auction"], missed))

    def event(self, frame: Frame) -> bool:
        """Takes an event; True when `subscribe` must go out again."""
        if self._last is None or self.auction is None or frame["seq"] <= self._last["seq"]:
            return False
        if frame["seq"] > self._last["seq"] + 1:
            return self._gap(frame["seq"])
        self._last = {"epoch": frame["epoch"], "seq": frame["seq"]}
        self.auction = apply_event(self.auction, frame)
        self._tell(Event(self.auction, frame))
        # No private frame says who leads again, so a bidder asks for its standing.
        is_bidder = self.auction.get("you", {}).get("status", "none") != "none"
        if frame["type"] != "bid_retracted" or not is_bidder:
            return False
        self._is_snapshot_due = True
        return not self.is_asking

    def resync(self, frame: Frame) -> bool:
        """Events up to `current` will not come; True when `subscribe` must go out again."""
        if self._last is None or frame["current"] <= self._last["seq"]:
            return False
        return self._gap(frame["current"])

    def _gap(self, seq: int) -> bool:
        assert self._last is not None
        self._is_snapshot_due = seq - self._last["seq"] > REPLAY_MAX
        return not self.is_asking

    def is_new_own(self, seq: int) -> bool:
        """Whether a private frame was not seen: a house that resumes repeats some."""
        if seq in self._own_seqs:
            return False
        self._own_seqs.add(seq)
        if len(self._own_seqs) > OWN_SEQS_MAX:
            self._own_seqs.remove(min(self._own_seqs))
        return True


def _timeline(place: Frame) -> int:
    return int(place["epoch"]) // EPOCHS_PER_TIMELINE
