"""A second connection, which a session opens while it doubts its server.

The session keeps its own connection until the spare has proved better. A server that was only slow therefore loses no
response and no watch, and when all servers are cut off, no client moves. After a move, the former connection stays
here until the pending bids are answered. Source: docs/internals/spec.md CLIENT47, CLIENT48.
"""

import asyncio
import random
from collections.abc import Callable

from .bids import PendingBids
from .line import Line
from .timing import TOP_S, URGENT_STEP_S_MAX, Backoff
from .watches import Frame

BASE_S = 1.0


class Spare:
    def __init__(
        self,
        bids: PendingBids,
        dial: Callable[[int], Line],
        is_failing: Callable[[], bool],
        move: Callable[[Line, Frame], None],
    ) -> None:
        """`dial` gets the number of failed attempts. `is_failing` is true while the server is silent or cut off."""
        self._bids = bids
        self._dial = dial
        self._is_failing = is_failing
        self._move_session = move
        self._backoff = Backoff(BASE_S)
        self._line: Line | None = None
        self._hello: Frame | None = None
        self._is_former = False
        self._wait: asyncio.TimerHandle | None = None
        self._failures = 0

    def review(self, spread_s: float | None) -> None:
        """Opens, uses or closes the spare. Without a pending bid, the first attempt comes within `spread_s`."""
        if not self._is_failing() and not self._bids.has_overdue:
            if self._line is None or not self._bids.has_copied:
                self.close()
            return

        if self._hello is not None:
            self._use()
            return

        is_trying = self._failures > 0 or (self._line is not None and not self._is_former)
        if is_trying:
            return
        if len(self._bids) > 0 or spread_s is None:
            self._open()
        elif self._wait is None:
            self._open_later(spread_s * random.random())

    def keep_former(self, line: Line) -> None:
        """Keeps the connection that the session has just left, for the responses that it still owes."""
        self._line = line
        self._is_former = True

    def close(self) -> None:
        self._drop()
        self._failures = 0
        self._backoff.reset()

    def on_frame(self, line: Line, frame: Frame | None) -> None:
        if frame is None or frame.get("cutOff"):
            self.on_lost(line)
        elif frame["type"] == "hello":
            self._hello = frame
            self._use()
        elif frame["type"] in ("bid_accepted", "bid_rejected") and self._bids.answered(frame):
            # The copy was sent seconds after the original, so a server that answers it first is the better one.
            self._move()

    def on_lost(self, line: Line, is_late: bool = False) -> None:
        """`is_late`: the server is overloaded, so the next attempt gets the longest delay."""
        if line is not self._line:
            return
        was_attempt = not self._is_former
        self._drop()
        if was_attempt:
            self._failures += 1
            self._open_later(self._backoff.next(is_late, URGENT_STEP_S_MAX if len(self._bids) > 0 else TOP_S))

    def hurry(self) -> None:
        """Starts an attempt that is waiting for its time."""
        if self._wait is not None:
            self._open()

    def _open_later(self, delay_s: float) -> None:
        self._wait = asyncio.get_running_loop().call_later(delay_s, self._open)

    def _open(self) -> None:
        self._drop()
        self._line = self._dial(self._failures)

    def _use(self) -> None:
        """A server that still talks keeps the session and its watches, and only the overdue bids go to the spare."""
        if self._is_failing():
            self._move()
        elif self._line is not None:
            self._bids.copy_overdue(self._line.send)

    def _move(self) -> None:
        line, hello = self._line, self._hello
        if line is not None and hello is not None:
            self._line = None
            self._move_session(line, hello)

    def _drop(self) -> None:
        if self._wait is not None:
            self._wait.cancel()
        if self._line is not None:
            self._line.close()
        self._wait = self._line = self._hello = None
        self._is_former = False
