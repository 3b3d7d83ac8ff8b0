"""Reconnect delays, and the estimate of the server's clock.

The estimate is an offset from the local monotonic clock, so a jump of the wall clock does not move a
countdown. Source: docs/internals/spec.md CLIENT3, CLIENT13, CLIENT17.
"""

import random
import time

BASE_S = 0.25
TOP_S = 15.0
# The longest step while a bid is pending or a lot is about to close.
URGENT_STEP_S_MAX = 4.0
SOON_S = 0.05
SAMPLES_MAX = 8
BEST_MAX = 3


class Backoff:
    """Exponential backoff with jitter, so that clients that lost the same server do not all reconnect together."""

    def __init__(self, base_s: float = BASE_S) -> None:
        self._base_s = base_s
        self._attempt = 0

    def next(self, is_late: bool = False, step_s_max: float = TOP_S) -> float:
        """Returns the next delay in seconds. `is_late` uses the longest step, for an overloaded server."""
        step = TOP_S if is_late else min(step_s_max, self._base_s * 2 ** min(self._attempt, 30))
        self._attempt += 1
        return step / 2 + step / 2 * random.random()

    def soon(self, spread_s: float | None = None) -> float:
        """Returns a short delay in seconds, for the first attempt after losing a healthy connection.

        `spread_s` is the period over which a busy server has asked its clients to spread their reconnects.
        """
        return min(spread_s or SOON_S, TOP_S) * random.random()

    def reset(self) -> None:
        self._attempt = 0


class HouseClock:
    """Estimates the server's clock from `sync_time` round trips. All times are in milliseconds."""

    def __init__(self) -> None:
        self._samples: list[tuple[float, float]] = []
        self._offset_ms: float | None = None

    def now_ms(self) -> float:
        """Returns the server's time in epoch milliseconds, or the local time before the first `hello`."""
        if self._offset_ms is None:
            return time.time() * 1000
        return monotonic_ms() + self._offset_ms

    def greeted(self, server_time: float) -> None:
        """Starts again for a new connection, with the time in its `hello` as a rough estimate."""
        self._samples.clear()
        self._offset_ms = server_time - monotonic_ms()

    def add(self, sent_ms: float, t1: float, t2: float) -> None:
        """Adds a sample. `sent_ms` is local monotonic time. `t1` and `t2` are the server's receive and send times."""
        received_ms = monotonic_ms()
        round_trip_ms = max(0.0, received_ms - sent_ms - (t2 - t1))
        self._samples.append((round_trip_ms, (t1 - sent_ms + (t2 - received_ms)) / 2))
        del self._samples[:-SAMPLES_MAX]
        offsets = sorted(offset for _, offset in sorted(self._samples)[:BEST_MAX])
        self._offset_ms = offsets[len(offsets) // 2]


def monotonic_ms() -> float:
    return time.monotonic() * 1000
