"""Chooses the server for an HTTP client that has no session to follow.

A request that fails or takes long only raises a doubt. `GET /readyz` settles it, and the client moves only to a server
that is better off than its own. Source: docs/internals/spec.md CLIENT60.
"""

import asyncio
import json
from collections.abc import Awaitable, Sequence
from enum import IntEnum
from http.client import HTTPException
from urllib.request import Request

from .addresses import Addresses
from .bids import OVERDUE_S
from .connections import send
from .threads import run_detached

OWN_TIMEOUT_S = 2.0
OTHER_TIMEOUT_S = 5.0


class Health(IntEnum):
    SILENT = 0
    UNREADY = 1
    READY = 2


class Failover:
    def __init__(self, urls: Sequence[str]) -> None:
        self._addresses = Addresses(urls)
        self._reviewing: asyncio.Task[None] | None = None
        self.url = self._addresses.take()

    @property
    def other_urls(self) -> list[str]:
        return [url for url in self._addresses.queue if url != self.url]

    def learn(self, announced: Sequence[str], source: str) -> None:
        if announced and source == self.url:
            self._addresses.learn(announced, source)

    async def supervise[Result](self, attempt: Awaitable[Result]) -> Result:
        """Awaits a request. Raises `TimeoutError` if it is overdue and the client has left its server."""
        url = self.url
        task = asyncio.ensure_future(attempt)
        try:
            await asyncio.wait([task], timeout=OVERDUE_S)
            if not task.done():
                review = asyncio.ensure_future(self.review(url))
                await asyncio.wait([task, review], return_when=asyncio.FIRST_COMPLETED)
            if not task.done() and self.url != url:
                raise TimeoutError(f"{url} does not respond")
            return await task
        finally:
            task.cancel()

    async def review(self, doubted: str) -> None:
        """Call when the server at `doubted` may have failed. Concurrent requests share one review."""
        if doubted != self.url or not self.other_urls:
            return
        review = self._reviewing
        if review is None or review.done() or review.get_loop() is not asyncio.get_running_loop():
            review = self._reviewing = asyncio.create_task(self._move_if_better())
        await asyncio.shield(review)

    async def _move_if_better(self) -> None:
        best, best_url = await _probe(self.url, OWN_TIMEOUT_S)
        if best == Health.READY:
            return

        for probe in asyncio.as_completed([_probe(url, OTHER_TIMEOUT_S) for url in self.other_urls]):
            health, url = await probe
            if health > best:
                best, best_url = health, url
            if health == Health.READY:
                break
        self.url = best_url


async def _probe(url: str, timeout_s: float) -> tuple[Health, str]:
    try:
        return await run_detached(lambda: _read_health(url, timeout_s)), url
    except (OSError, HTTPException, ValueError, AttributeError):
        return Health.SILENT, url


def _read_health(url: str, timeout_s: float) -> Health:
    """Sends no token, and checks the body, because the address may lead to something other than Martillo."""
    status, text, headers = send(Request(f"{url}/readyz"), timeout_s, is_repeatable=False)
    body = json.loads(text)
    if status != 200:
        return Health.UNREADY if body.get("code") == "unavailable" else Health.SILENT
    if body.get("status") != "ready":
        return Health.SILENT
    return Health.UNREADY if "Cut-Off" in headers else Health.READY
