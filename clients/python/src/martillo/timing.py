"""Pauses between attempts, and the clock of the house.

Invariant: between two samples the estimate of the house's clock runs with the monotonic clock of this machine, so that a
jump of the wall clock moves no countdown. Source: docs/reference/spec.md CLIENT3, CLIENT13, CLIENT17.
"""

from __future__ import annotations

import random
import time

BASE_S = 0.25
TOP_S = 15.0
SOON_S = 0.05
SAMPLES_MAX = 8
BEST_MAX = 3


class Backoff:
    """Exponential, and half of each pause is random, so that a thousand clients do not come back at one moment."""

    def __init__(self) -> None:
        self._attempt = 0

    def next(self, is_late: bool = False) -> float:
        """Seconds to wait. `is_late` begins with the longest step: the house is overloaded."""
        step = TOP_S if is_late else min(TOP_S, BASE_S * 2 ** min(self._attempt, 30))
        self._attempt += 1
        return step / 2 + step / 2 * random.random()

    def soon(self, spread_s: float | None = None) -> float:
        """For the first attempt after a connection that had held. `spread_s`: as a server with many sessions has asked."""
        return min(spread_s or SOON_S, TOP_S) * random.random()

    def reset(self) -> None:
        self._attempt = 0


class HouseClock:
    """The server's time, by round trips. All times in milliseconds."""

    def __init__(self) -> None:
        self._samples: list[tuple[float, float]] = []
        self._offset_ms: float | None = None

    def now_ms(self) -> float:
        """Epoch milliseconds of the house; those of this machine while nothing is known."""
        if self._offset_ms is None:
            return time.time() * 1000
        return monotonic_ms() + self._offset_ms

    def greeted(self, server_time: float) -> None:
        """A new server: its `hello` is a first guess."""
        self._samples.clear()
        self._offset_ms = server_time - monotonic_ms()

    def add(self, sent_ms: float, t1: float, t2: float) -> None:
        """A question that was sent at `sent_ms`, arrived at `t1`, and whose answer left at `t2`."""
        received_ms = monotonic_ms()
        round_trip_ms = max(0.0, received_ms - sent_ms - (t2 - t1))
        self._samples.append((round_trip_ms, (t1 - sent_ms + (t2 - received_ms)) / 2))
        del self._samples[:-SAMPLES_MAX]
        offsets = sorted(offset for _, offset in sorted(self._samples)[:BEST_MAX])
        self._offset_ms = offsets[len(offsets) // 2]


def monotonic_ms() -> float:
    return time.monotonic() * 1000
