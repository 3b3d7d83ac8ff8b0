"""Keeps the view of each watched auction up to date from its events.

A watcher gets a snapshot first, then events with consecutive `seq` numbers and no duplicates. After a gap, a `resync`
or a reconnect, the session subscribes again from the last event.
Source: docs/internals/spec.md CLIENT10 to CLIENT12, CLIENT16, CLIENT22, CLIENT23.
"""

import asyncio
from collections import deque
from collections.abc import AsyncIterator, Callable
from dataclasses import dataclass
from typing import Any

from .callbacks import Callbacks
from .standing import OwnStanding, find_standing, is_ended

Frame = dict[str, Any]

REPLAY_MAX = 500
OWN_SEQS_MAX = 256
UNREAD_MAX = 10_000
NEAR_CLOSE_MS = 30_000
EPOCHS_PER_TIMELINE = 2**24


@dataclass(frozen=True)
class Snapshot:
    """The auction's whole view. `missed` is true if events before this snapshot were skipped.

    With `is_refresh`, the reader's standing or the lot's result has changed without an event.
    """

    auction: Frame
    missed: bool
    is_refresh: bool = False


@dataclass(frozen=True)
class Event:
    """An event, and the view after it."""

    auction: Frame
    event: Frame


@dataclass(frozen=True)
class Refused:
    """The server refused the watch. No more events follow."""

    code: str
    message: str


Watched = Snapshot | Event | Refused


# A view lists this many of the latest corrections.
_CORRECTIONS_MAX = 20


def price_at(schedule: Frame, at_ms: float) -> int:
    """Returns a descending price at a given server time (epoch ms)."""
    next_at, step_ms = schedule["nextAt"], schedule["stepMs"]
    steps = 0 if at_ms < next_at else int((at_ms - next_at) // step_ms) + 1
    return int(max(schedule["floor"], schedule["price"] - steps * schedule["step"]))


def apply_event(view: Frame, event: Frame) -> Frame:
    """Returns the view after an event. It equals a fresh snapshot, except for `owner` and `you`."""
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
        after.pop("onPaper", None)
        after.pop("atClose", None)
        after.update(event.get("restored", {}), status="open", buyNow=event.get("buyNow"))
        if "opensAt" in event:
            after.update(status="scheduled", opensAt=event["opensAt"])
    elif kind in ("auction_opened", "auction_resumed", "reveal_started"):
        after["status"] = "open"
        if kind == "reveal_started":
            after["revealing"] = True
    elif kind == "auction_paused":
        after["status"] = "paused"
    elif kind == "auction_extended":
        after["extensions"] = view["extensions"] + 1
        if event["reason"] == "outage":
            after["extendedByOutage"] = True
    for name in ("closesAt", "askingBid", "bidCount", "reserve"):
        if name in event:
            after[name] = event[name]
    if "schedule" in event:
        after["schedule"] = event["schedule"]
        after["askingBid"] = price_at(event["schedule"], event["serverTime"])
    return after


def _outdates_view(view: Frame, event: Frame) -> bool:
    """Whether an event leaves out a change of the view.

    A price that no bid has made may meet the reserve, and its undoing may miss it again. A reopening also undoes any
    correction of the result.
    """
    if event["type"] == "auction_sold":
        return bool(view.get("reserve") == "not_met" and event["hammerPrice"] != view["price"])
    is_undone = "atClose" in view or (view.get("reserve") == "met" and "restored" in event)
    return bool(event["type"] == "lot_reopened" and is_undone)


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
        units: Frame = {name: event[name] for name in ("allocations", "onPaper") if name in event}
        sold = {"status": "sold", "price": price, "highBidder": winner, "buyNow": None}
        return {**sold, "hammerPrice": price, "winner": winner, **units}
    status = "passed" if event["type"] == "auction_passed" else "cancelled"
    schedule = view.get("schedule")
    falls = schedule is not None and view["status"] == "open"
    asking = price_at(schedule, event["serverTime"]) if falls and schedule else view["askingBid"]
    return {"status": status, "askingBid": asking, "buyNow": None, "hammerPrice": None, "winner": None}


class Watch:
    """One reader of an auction. Iterate over it, or read `auction`, the latest view, and `standing`.

    `is_current` is false while that view may be out of date: the server is silent or cut off, or events are missing.
    """

    def __init__(
        self, auction_id: str, on_current: Callable[[bool], object] | None = None, callbacks: Callbacks | None = None
    ) -> None:
        self.auction_id = auction_id
        self.auction: Frame | None = None
        self.is_current = True
        self._on_current = on_current
        self._callbacks = callbacks or Callbacks()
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
    def standing(self) -> str:
        """Where the reader stands: none, bid (sealed or absentee), leading, outbid, won, unsold or withdrawn."""
        return "none" if self.auction is None else find_standing(self.auction)

    def set_current(self, is_current: bool) -> None:
        if is_current != self.is_current:
            self.is_current = is_current
            self._callbacks.notify(self._on_current, is_current)

    def tell(self, watched: Watched) -> None:
        if not isinstance(watched, Refused):
            self.auction = watched.auction
            if len(self._unread) >= UNREAD_MAX:
                # The reader is too far behind, so replace its backlog with a current snapshot.
                self._unread.clear()
                watched = Snapshot(watched.auction, True)
        self._unread.append(watched)
        self._news.set()

    def end(self) -> None:
        self._has_ended = True
        self._news.set()


class Subscription:
    """The state of one auction, which all its watches share.

    To read the standing again, the session subscribes quietly: only a difference is told, and the view stays current
    unless the response is late.
    """

    def __init__(self, auction_id: str) -> None:
        self.auction_id = auction_id
        self.auction: Frame | None = None
        self.watches: list[Watch] = []
        self.own = OwnStanding()
        self.is_asking = True
        # How many snapshots in a row no leader has confirmed.
        self.unconfirmed_count = 0
        self._is_quiet = False
        self._is_late = False
        self._has_gap = False
        self._is_view_in_doubt = False
        self._is_live = False
        self._due_seq = 0
        self._last: Frame | None = None
        self._is_snapshot_due = False
        # The type and time of the private events at each recent `seq`.
        self._own_events: dict[int, list[tuple[str, int]]] = {}

    def add(self, watch: Watch) -> None:
        self.watches.append(watch)
        if self.auction is not None:
            watch.tell(Snapshot(self.auction, False))
            self._judge()

    @property
    def since(self) -> Frame | None:
        """The position from which the next `subscribe` resumes, or None if a snapshot is needed."""
        # Only a snapshot has the result of an ended lot, which staff can correct without an event.
        needs_result = self._is_quiet and self.auction is not None and (is_ended(self.auction) or self._is_view_in_doubt)
        return None if needs_result or self._is_snapshot_due or self.unconfirmed_count > 0 else self._last

    @property
    def needs_refresh(self) -> bool:
        return (self.own.is_in_doubt or self._is_view_in_doubt) and not self.is_asking and self.auction is not None

    def is_near_close(self, server_now_ms: float) -> bool:
        """Whether the lot is about to close, or is on the block in a live sale, where it can close at any moment."""
        view = self.auction
        if view is None or view["status"] != "open":
            return False
        return bool(view.get("live") or view["closesAt"] - server_now_ms <= NEAR_CLOSE_MS)

    def asked(self, is_quiet: bool = False) -> None:
        """Call when a `subscribe` is sent, or has to be sent on the next socket."""
        self.is_asking, self._is_quiet = True, is_quiet
        self._is_late = self._has_gap = self.own.needs_read = False
        self._judge()

    def note_late(self) -> None:
        """Call when a quiet `subscribe` has waited too long. The server sends no events until it responds."""
        self._is_late = True
        self._judge()

    def set_live(self, is_live: bool) -> None:
        self._is_live = is_live
        self._judge()

    def _judge(self) -> None:
        # Before the first view there is nothing that could be out of date.
        if self._last is None:
            return
        is_answered = not self.is_asking or (self._is_quiet and not self._has_gap and not self._is_late)
        is_complete = is_answered and self._last["seq"] >= self._due_seq
        for watch in list(self.watches):
            watch.set_current(self._is_live and is_complete and self.unconfirmed_count == 0)

    def end(self) -> None:
        for watch in self.watches:
            watch.end()

    def _tell(self, watched: Watched) -> None:
        for watch in self.watches:
            watch.tell(watched)

    def _refresh_view(self, view: Frame) -> None:
        """Adds the latest standing to a view that has no new event, and tells the watches if that changes anything."""
        auction = self.own.add_to(view)
        if auction != self.auction:
            self.auction = auction
            self._tell(Snapshot(auction, False, True))

    def _show_standing(self, seq: int) -> None:
        """A standing from after the view waits for its event, which is on its way."""
        if self.auction is not None and seq <= self.auction["seq"]:
            self._refresh_view(self.auction)

    def refused(self, code: str, message: str) -> None:
        self._tell(Refused(code, message))
        self.end()

    def resumed(self, frame: Frame) -> None:
        seq = int(frame["youSeq" if "youSeq" in frame else "seq"])
        if not self._is_quiet or self._is_late:
            self._due_seq = seq
        self.is_asking = self._is_quiet = self._is_snapshot_due = False
        if self.auction is not None:
            self.own.on_read(frame.get("you", self.auction.get("you")), seq, self.auction)
            self.own.needs_read |= is_ended(self.auction)
            self._show_standing(seq)
        self._judge()

    def subscribed(self, frame: Frame) -> None:
        place = {"epoch": frame["epoch"], "seq": frame["seq"]}
        last = self._last
        is_other = last is not None and _timeline(last) != _timeline(place)
        missed = last is not None and (place["seq"] > last["seq"] or is_other)
        is_refresh = self._is_quiet and not missed
        self.is_asking = self._is_quiet = self._is_snapshot_due = False
        if is_other:
            self._own_events.clear()
            self.own = OwnStanding()

        self.unconfirmed_count = self.unconfirmed_count + 1 if frame.get("possiblyStale") else 0
        is_repeat = self.unconfirmed_count > 1 and not missed
        if not is_repeat and (last is None or place["seq"] >= last["seq"] or is_other):
            self.own.on_snapshot(frame["auction"])
            self._last, self._is_view_in_doubt = place, False
            if is_refresh:
                self._refresh_view(frame["auction"])
            else:
                self.auction = self.own.add_to(frame["auction"])
                self._tell(Snapshot(self.auction, missed))
        self._due_seq = 0
        self._judge()

    def accepted(self, frame: Frame) -> None:
        if self.auction is None:
            self.own.on_refresh(None)
            return
        self.own.on_accepted(frame, self.auction)
        self._show_standing(frame["seq"])

    def event(self, frame: Frame, is_told: bool) -> bool:
        """Applies an event. Returns True if `subscribe` must be sent again. `is_told`: the server sends `refresh`."""
        before = self.auction
        if self._last is None or before is None or frame["seq"] <= self._last["seq"]:
            return False
        if frame["seq"] > self._last["seq"] + 1:
            return self._gap(frame["seq"])

        after = apply_event(before, frame)
        self._last = {"epoch": frame["epoch"], "seq": frame["seq"]}
        self.own.on_event(frame, before, after, is_told)
        self._is_view_in_doubt |= _outdates_view(before, frame)
        self.auction = self.own.add_to(after)
        self._tell(Event(self.auction, frame))
        self._judge()

        # A retraction can give the lead back or remove the reader's bid, and a snapshot says which.
        is_bidder = before.get("you", {}).get("status", "none") != "none"
        if frame["type"] != "bid_retracted" or not is_bidder:
            return False
        self._is_snapshot_due = True
        return not self.is_asking

    def resync(self, frame: Frame) -> bool:
        """Handles the server's notice that it skipped events. Returns True if `subscribe` must be sent again."""
        if self._last is None or frame["current"] <= self._last["seq"]:
            return False
        return self._gap(frame["current"])

    def _gap(self, seq: int) -> bool:
        assert self._last is not None
        self._has_gap = True
        self._is_snapshot_due = seq - self._last["seq"] > REPLAY_MAX
        self._judge()
        return not self.is_asking

    def heard(self, frame: Frame) -> bool:
        """Takes a private event, and returns whether it is new. The server may replay some on resuming."""
        seq, key = frame["seq"], (frame["type"], frame["serverTime"])
        # The server never replays these types, and several of them may share a `seq`.
        is_live_only = frame["type"] in ("ranked", "offer_made", "terms_corrected")
        earlier = [] if is_live_only else self._own_events.setdefault(seq, [])
        if key not in earlier:
            self.own.on_private(frame, self.auction)
            self._show_standing(seq)

        # A corrected result has the `seq` of the close, so its type tells it from the one before.
        if earlier and earlier[-1][0] == frame["type"]:
            return False
        earlier.append(key)
        if len(self._own_events) > OWN_SEQS_MAX:
            del self._own_events[min(self._own_events)]
        return True


def _timeline(place: Frame) -> int:
    return int(place["epoch"]) // EPOCHS_PER_TIMELINE
