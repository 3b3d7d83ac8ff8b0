"""Calls the application's callbacks, so that a slow or failing one does not disturb the session.

A plain function runs immediately. Coroutines run one at a time, in the order of their events, and outside the task that
reads the socket, so they can wait for the response to a bid. Source: docs/internals/spec.md CLIENT65.
"""

import asyncio
import inspect
import logging
from collections import deque
from collections.abc import Awaitable, Callable

FINISH_S = 10.0

logger = logging.getLogger("martillo")


class Callbacks:
    def __init__(self) -> None:
        self._waiting: deque[Awaitable[object]] = deque()
        self._running: asyncio.Future[object] | None = None

    def notify[Event](self, callback: Callable[[Event], object] | None, event: Event) -> None:
        try:
            result = None if callback is None else callback(event)
        except Exception:
            logger.exception("a callback failed")
            return

        # A task that the callback has started is already running, and must not hold up the next event.
        if asyncio.isfuture(result):
            result.add_done_callback(_report)
        elif inspect.isawaitable(result):
            self._waiting.append(result)
            if self._running is None:
                self._start_next()

    async def finish(self) -> None:
        """Waits for the callbacks of earlier events. If one takes over `FINISH_S`, it and the rest are cancelled."""
        # A callback that closes the session cannot wait for itself.
        while (running := self._running) is not None and running is not asyncio.current_task():
            await asyncio.wait([running], timeout=FINISH_S)
            if running.done():
                continue

            logger.error("the session has closed, and %d unfinished callbacks were cancelled", len(self._waiting) + 1)
            while self._waiting:
                asyncio.ensure_future(self._waiting.pop()).cancel()
            running.cancel()
            return

    def _start_next(self) -> None:
        self._running = asyncio.ensure_future(self._waiting.popleft()) if self._waiting else None
        if self._running is not None:
            self._running.add_done_callback(_report)
            self._running.add_done_callback(lambda _: self._start_next())


def _report(call: asyncio.Future[object]) -> None:
    if not call.cancelled() and call.exception() is not None:
        logger.error("a callback failed", exc_info=call.exception())
