"""Keeps a trader's HTTP requests in the order of their calls.

Concurrent requests would overtake each other, and a higher order number uses up a lower one.
Source: docs/internals/spec.md CLIENT27.
"""

from __future__ import annotations

import asyncio
import re
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager
from weakref import WeakValueDictionary

ORDER_PATHS = r"/orders(/(replace|cancel|cancel-all|batch))?"


class TradingTurns:
    def __init__(self) -> None:
        # A lock belongs to one event loop, and is forgotten once no request holds it or waits for it.
        self._locks: WeakValueDictionary[tuple[object, ...], asyncio.Lock] = WeakValueDictionary()

    @asynccontextmanager
    async def take(self, path: str, body: object) -> AsyncIterator[None]:
        """Waits until the earlier requests of the same trading session have ended. Other requests do not wait."""
        if not isinstance(body, Mapping) or not re.fullmatch(ORDER_PATHS, path):
            yield
            return

        market = str(body.get("marketId") or body.get("bookId")).split(":")[0]
        key = (asyncio.get_running_loop(), market, str(body.get("session") or 0))
        async with self._locks.setdefault(key, asyncio.Lock()):
            yield
