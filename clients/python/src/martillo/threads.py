"""Runs blocking requests beside the event loop."""

import asyncio
import threading
from collections.abc import Callable
from concurrent.futures import Future

# The most requests that an event loop has in flight, apart from bids and orders.
SLOTS_MAX = 32

_own = threading.local()


def find_slots() -> asyncio.Semaphore:
    """Returns the running event loop's semaphore, which keeps a burst of calls from opening a connection for each."""
    loop = asyncio.get_running_loop()
    if getattr(_own, "loop", None) is not loop:
        _own.loop = loop
        _own.slots = asyncio.Semaphore(SLOTS_MAX)
    slots: asyncio.Semaphore = _own.slots
    return slots


def run_detached[Result](call: Callable[[], Result]) -> asyncio.Future[Result]:
    """Uses a daemon thread, so that a request that hangs on a dead connection does not keep the program from exiting."""
    result: Future[Result] = Future()
    result.set_running_or_notify_cancel()

    def run() -> None:
        try:
            result.set_result(call())
        except Exception as error:  # noqa: BLE001 (raised again by whoever awaits the result)
            result.set_exception(error)

    threading.Thread(target=run, daemon=True).start()
    return asyncio.wrap_future(result)
