"""Keeps a trader's HTTP requests in the order of their calls.

Concurrent requests would overtake each other, and a higher order number uses up a lower one.
Source: docs/internals/spec.md CLIENT27.
"""

from __future__ import annotations

import asyncio
import re
from collections.abc import AsyncIterator, Awaitable, Mapping
from contextlib import asynccontextmanager
from typing import Any, TypeVar
from weakref import WeakValueDictionary

ORDER_PATHS = r"/orders(/(replace|cancel|cancel-all|batch))?"

_Result = TypeVar("_Result")


class Turn:
    """One request's use of its trading session. Without a lock, the request belongs to none."""

    def __init__(self, lock: asyncio.Lock | None = None) -> None:
        self._lock = lock
        self._attempt: asyncio.Future[Any] | None = None

    async def run(self, attempt: Awaitable[_Result]) -> _Result:
        """Awaits one attempt. Cancelling the caller does not stop the thread that sends it, so the turn outlasts that."""
        if self._lock is None:
            return await attempt

        self._attempt = running = asyncio.ensure_future(attempt)
        return await asyncio.shield(running)

    def end(self) -> None:
        """Lets the next request go, once the last attempt has ended."""
        lock = self._lock
        if lock is None:
            return

        if self._attempt is None or self._attempt.done():
            lock.release()
        else:
            self._attempt.add_done_callback(lambda _: lock.release())


class TradingTurns:
    def __init__(self) -> None:
        # A lock belongs to one event loop, and is forgotten once no request holds it or waits for it.
        self._locks: WeakValueDictionary[tuple[object, ...], asyncio.Lock] = WeakValueDictionary()

    @asynccontextmanager
    async def take(self, path: str, body: object) -> AsyncIterator[Turn]:
        """Waits until the earlier requests of the same trading session have ended. Other requests do not wait."""
        if not isinstance(body, Mapping) or not re.fullmatch(ORDER_PATHS, path):
            yield Turn()
            return

        market = str(body.get("marketId") or body.get("bookId")).split(":")[0]
        key = (asyncio.get_running_loop(), market, str(body.get("session") or 0))
        lock = self._locks.setdefault(key, asyncio.Lock())
        await lock.acquire()
        turn = Turn(lock)
        try:
            yield turn
        finally:
            turn.end()
