"""Tracks the bids that are waiting for a response.

Each bid is sent again on every new socket until it gets a response or times out. It keeps its request id, so it
takes effect at most once. Source: docs/internals/spec.md CLIENT7 to CLIENT9.
"""

import asyncio
import json
import math
import random
from collections.abc import Callable
from typing import Any

from .codes import RETRIED_ERRORS
from .timing import monotonic_ms
from .watches import Frame

PENDING_MAX = 10_000
RETRY_BASE_S = 0.2
RETRY_TOP_S = 5.0
# A bid without a decision after this long is sent once more, over a new connection.
OVERDUE_S = 2.0
# The most bids that go to the spare connection together, so that a program cannot double a flood of its own.
COPIES_MAX = 16


class ClientError(Exception):
    """A request ended without a decision from the server.

    `code` is `unreachable`, `outcome_unknown`, `closed`, `too_many_pending`, `unexpected_answer`, or the server's
    code for a refused frame. After `outcome_unknown`, retry with the same `request_id`. A write over HTTP may have
    taken effect after any of these, so retry it with the same `key`. An order that fails with `not_placed` was never sent.
    """

    def __init__(self, code: str, message: str, *, request_id: str | None = None) -> None:
        super().__init__(message)
        self.code = code
        self.request_id = request_id
        self.key: str | None = None
        # The server itself ended the request, so sending it again would not help.
        self.is_final = False


class _Bid:
    def __init__(self, frame: Frame) -> None:
        self.frame = frame
        self.outcome: asyncio.Future[Frame] = asyncio.get_running_loop().create_future()
        self.sent_ms: float | None = None
        self.retries = 0
        self.is_copied = False
        # The server has refused the bid for load, to which a copy would add.
        self.is_held_back = False
        self.retry: asyncio.TimerHandle | None = None

    def with_age(self) -> Frame:
        if self.sent_ms is None:
            return self.frame
        # A retry's age is at least 1 ms, because 0 means a first attempt.
        return {**self.frame, "ageMs": max(self.frame.get("ageMs", 1), math.ceil(monotonic_ms() - self.sent_ms))}


class PendingBids:
    def __init__(self, send: Callable[[Frame], bool], patience_s: float, on_accepted: Callable[[Frame], None]) -> None:
        self._on_accepted = on_accepted
        self._send = send
        self._patience_s = patience_s
        self._pending: dict[Any, _Bid] = {}

    def __len__(self) -> int:
        return len(self._pending)

    async def place(self, frame: Frame) -> Frame:
        """Sends a bid now or when the next socket opens. Returns the `bid_accepted` or `bid_rejected` frame."""
        if len(self._pending) >= PENDING_MAX:
            raise ClientError("too_many_pending", f"too many pending bids: {PENDING_MAX} are already waiting for a response")
        try:
            # A frame that cannot be written would end every socket that it is resent on.
            json.dumps(frame, allow_nan=False)
        except (TypeError, ValueError) as error:
            raise ClientError("field_invalid", f"amounts must be int, and ids must be str: {error}") from error
        bid = _Bid(frame)
        self._pending[frame["id"]] = bid
        self._transmit(bid)
        patience = asyncio.get_running_loop().call_later(
            self._patience_s, self._give_up, frame["id"], "the request timed out"
        )
        try:
            return await bid.outcome
        finally:
            patience.cancel()
            self._take(frame["id"])

    def resend(self) -> None:
        """Sends all pending bids on a new socket, in their original order."""
        for bid in self._pending.values():
            bid.is_copied = bid.sent_ms is not None
            self._transmit(bid)

    @property
    def has_overdue(self) -> bool:
        """Whether a bid is due to be sent over a second connection. None is while an earlier copy is unanswered."""
        return not self.has_copied and len(self._list_overdue()) > 0

    @property
    def has_copied(self) -> bool:
        """Whether a bid that went over two connections still has no response."""
        return any(bid.is_copied for bid in self._pending.values())

    def copy_overdue(self, send: Callable[[Frame], None]) -> None:
        for bid in self._list_overdue()[:COPIES_MAX]:
            bid.is_copied = True
            send(bid.with_age())

    def _list_overdue(self) -> list[_Bid]:
        due_ms = monotonic_ms() - OVERDUE_S * 1000
        waiting = (bid for bid in self._pending.values() if not bid.is_copied and not bid.is_held_back)
        return [bid for bid in waiting if bid.sent_ms is not None and bid.sent_ms <= due_ms]

    def _transmit(self, bid: _Bid) -> None:
        if self._send(bid.with_age()) and bid.sent_ms is None:
            bid.sent_ms = monotonic_ms()

    def _take(self, frame_id: Any) -> _Bid | None:
        bid = self._pending.pop(frame_id, None)
        if bid is not None and bid.retry is not None:
            bid.retry.cancel()
        return bid

    def _fail(self, frame_id: Any, code: str, message: str, is_final: bool = False) -> None:
        bid = self._take(frame_id)
        if bid is not None and not bid.outcome.done():
            error = ClientError(code, message, request_id=bid.frame.get("requestId"))
            error.is_final = is_final
            bid.outcome.set_exception(error)

    def _give_up(self, frame_id: Any, why: str, code_if_unsent: str = "unreachable") -> None:
        bid = self._pending.get(frame_id)
        was_sent = bid is not None and bid.sent_ms is not None
        self._fail(frame_id, "outcome_unknown" if was_sent else code_if_unsent, why)

    def answered(self, frame: Frame) -> bool:
        """Returns False if the bid has been answered before."""
        bid = self._take(frame["replyTo"])
        if bid is not None and frame["type"] == "bid_accepted":
            self._on_accepted(frame)
        if bid is not None and not bid.outcome.done():
            bid.outcome.set_result(frame)
        return bid is not None

    def failed(self, error: Frame) -> bool:
        """Handles an error response to a pending bid. Returns False if the error belongs to another request."""
        frame_id, code = error.get("replyTo"), error["code"]
        bid = self._pending.get(frame_id)
        if bid is None:
            return False
        bid.is_held_back |= code in ("overloaded", "rate_limited")
        if code in RETRIED_ERRORS and not (code == "outcome_unknown" and error.get("final")):
            step_s = min(RETRY_TOP_S, RETRY_BASE_S * 2 ** min(bid.retries, 20))
            if "retryAfterMs" in error:
                step_s = error["retryAfterMs"] / 1000
            bid.retries += 1
            pause_s = step_s * (1 + random.random() / 2)
            # A forgotten timer would send the bid after its caller has been told that it failed.
            if bid.retry is not None:
                bid.retry.cancel()
            bid.retry = asyncio.get_running_loop().call_later(pause_s, self._transmit, bid)
        else:
            self._fail(frame_id, code, error["message"], is_final=True)
        return True

    def close(self, why: str, code_if_unsent: str) -> None:
        """Fails all pending bids, because the session has closed permanently."""
        for frame_id in list(self._pending):
            self._give_up(frame_id, why, code_if_unsent)
