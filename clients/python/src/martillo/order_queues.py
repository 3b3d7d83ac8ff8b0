"""Posts the requests of each trading session in the order of their calls.

Concurrent requests would overtake each other, and a higher order number uses up a lower one. So one request is in
flight, and those that wait leave together in the next. An order that waits too long, or behind a request that gets no
response, is not placed. None is sent again once it is twice `timeout_s` old.
Source: docs/internals/spec.md CLIENT27, CLIENT80.
"""

import asyncio
import re
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from itertools import islice
from typing import Any

from .bids import ClientError
from .merged_orders import (
    ENTRIES_MAX,
    Body,
    add_request_keys,
    build_body,
    count_mergeable,
    find_trading_session,
    list_entries,
    places_orders,
)
from .problems import ProblemError
from .timing import monotonic_ms


@dataclass(eq=False)
class _Call:
    path: str
    body: Body
    headers: dict[str, str]
    # Empty for a request that goes alone.
    entries: list[Body]
    result: asyncio.Future[Any]
    # When an order becomes too old to be sent again.
    too_old_ms: float
    is_in_flight: bool = False
    is_overdue: bool = False
    # When an attempt that may have taken effect was sent.
    doubted_ms: float | None = None


@dataclass
class _Queue:
    # The calls that have not ended, oldest first.
    calls: dict[_Call, None] = field(default_factory=dict)
    # It halves with each refusal, because a full server still takes a few commands of each trader.
    entries_max: int = ENTRIES_MAX
    # The event loop keeps no strong reference to a task.
    worker: asyncio.Task[None] | None = None


class _TooOld(Exception):
    """Ends the retries of a request. Its orders then end as overdue, and its cancellations are still tried."""


class Turn:
    """The calls that share one HTTP request, as its retries see them."""

    def __init__(self, calls: list[_Call]) -> None:
        self._calls = calls
        self._began_ms = monotonic_ms()

    @property
    def is_merged(self) -> bool:
        return len(self._calls) > 1

    @property
    def is_wanted(self) -> bool:
        """Whether any caller still waits."""
        return not all(call.result.done() for call in self._calls)

    @property
    def doubted_ms(self) -> float | None:
        return min((call.doubted_ms for call in self._calls if call.doubted_ms is not None), default=None)

    def note_doubt(self) -> None:
        """Call when an attempt may have taken effect without its response. Raises if a retry could place an old order."""
        self._doubt()
        self._stop_if_too_old()

    def allow_copy(self) -> bool:
        """Call just before a copy joins an overdue attempt. Returns False if the copy could place an old order."""
        if self._is_too_old():
            return False
        self._doubt()
        return True

    def note_retry(self) -> None:
        """Call just before each retry. Raises if it could place an old order."""
        self._stop_if_too_old()

    def _doubt(self) -> None:
        for call in self._calls:
            call.doubted_ms = call.doubted_ms or self._began_ms

    def _stop_if_too_old(self) -> None:
        if self._is_too_old():
            raise _TooOld

    def _is_too_old(self) -> bool:
        # A call whose caller has given up has no timer that would make it overdue.
        ending = (call for call in self._calls if call.is_overdue or call.result.done())
        return any(call.too_old_ms <= monotonic_ms() and places_orders(call.path, call.body) for call in ending)


Post = Callable[[str, Body, dict[str, str], Turn], Awaitable[Any]]


class OrderQueues:
    def __init__(self, post: Post, timeout_s: float) -> None:
        self._post = post
        self._timeout_s = timeout_s
        self._queues: dict[tuple[object, ...], _Queue] = {}

    async def add(self, path: str, body: Body, headers: dict[str, str], *, may_merge: bool) -> Any:
        """Returns the request's own response. Cancelling the caller does not stop a request that is in flight."""
        loop = asyncio.get_running_loop()
        entries = add_request_keys(list_entries(path, body), headers["Idempotency-Key"]) if may_merge else []
        call = _Call(path, body, headers, entries, loop.create_future(), monotonic_ms() + 2_000 * self._timeout_s)
        key = (loop, *find_trading_session(body))
        queue = self._queues.setdefault(key, _Queue())
        queue.calls[call] = None
        queue.worker = queue.worker or loop.create_task(self._run(key, queue))

        timer = loop.call_later(self._timeout_s, self._expire, call)
        try:
            return await call.result
        finally:
            timer.cancel()

    def _expire(self, call: _Call) -> None:
        call.is_overdue = True
        _drop_order(call, f"it has waited {self._timeout_s} s for its turn")

    async def _run(self, key: tuple[object, ...], queue: _Queue) -> None:
        try:
            while calls := _take_turn(queue):
                await self._send(queue, calls)
                for call in calls:
                    call.is_in_flight = False
                    if call.is_overdue:
                        _drop_order(call, "its time ran out")
        finally:
            del self._queues[key]
            for call in queue.calls:
                call.result.cancel()

    async def _send(self, queue: _Queue, calls: list[_Call]) -> None:
        """Ends each call, or leaves it at the head of the queue for another attempt."""
        try:
            results = await self._post_together(calls)
            queue.entries_max = min(ENTRIES_MAX, 2 * queue.entries_max)
        except Exception as error:
            if len(calls) > 1 and _is_too_much(error):
                queue.entries_max = (sum(len(call.entries) for call in calls) + 1) // 2
                return
            is_in_doubt = any(call.doubted_ms is not None for call in calls)
            if isinstance(error, ClientError) or (isinstance(error, _TooOld) and is_in_doubt):
                for call in queue.calls:
                    _drop_order(call, "an earlier request got no response")
            if isinstance(error, _TooOld):
                return
            results = [_explain(error, call) for call in calls]

        for call, result in zip(calls, results):
            _settle(call, result)

    async def _post_together(self, calls: list[_Call]) -> list[Any]:
        """Returns each call's response or error. Raises if the request has failed as a whole."""
        first, turn = calls[0], Turn(calls)
        if not turn.is_merged:
            return [await self._post(first.path, build_body(first.path, first.body), first.headers, turn)]

        entries = [entry for call in calls for entry in call.entries]
        body = {"session": first.body.get("session") or 0, "requests": entries, "withProblems": True}
        response = await self._post("/orders/batch", body, first.headers, turn)

        answers = iter(response["answers"])
        problems = {problem["code"]: problem for problem in response["problems"]}
        return [_pick_result(call, list(islice(answers, len(call.entries))), problems) for call in calls]


def _take_turn(queue: _Queue) -> list[_Call]:
    """Chooses the calls of the next request."""
    queue.calls = {call: None for call in queue.calls if not call.result.done()}
    count = count_mergeable((call.entries for call in queue.calls), queue.entries_max)
    calls = list(islice(queue.calls, count))
    for call in calls:
        call.is_in_flight = True
    return calls


def _is_too_much(error: Exception) -> bool:
    """Whether a smaller batch may escape the refusal: the server is full, or one request is malformed."""
    return isinstance(error, ProblemError) and (error.code == "overloaded" or error.problem["status"] == 400)


def _explain(error: Exception, call: _Call) -> Exception:
    """Each caller gets an error of their own, because it is given their key."""
    if isinstance(error, ClientError):
        own = ClientError(error.code, str(error))
        own.__cause__ = error.__cause__
        return own
    if not isinstance(error, ProblemError):
        return error

    # A retry that is turned away for its token or its rate says nothing about an earlier attempt.
    if call.doubted_ms is not None and error.problem["status"] in (401, 429):
        return ClientError("outcome_unknown", f"the request may have taken effect, and its retry got {error.code}")

    has_lost_book = "bookId" not in build_body(call.path, call.body) and call.path == "/orders/batch"
    if has_lost_book and re.match(r"bookId (must|is required$)", error.problem.get("detail", "")):
        return ProblemError({**error.problem, "detail": "this server is too old for a batch with several books"})
    return ProblemError(error.problem)


def _pick_result(call: _Call, answers: list[Body], problems: dict[str, Body]) -> Any:
    """The response or the error that the call would have got alone."""
    if call.path == "/orders/batch":
        return {"answers": answers}

    [answer] = answers
    if "code" in answer:
        return ProblemError(problems[answer["code"]])
    has_no_record = answer.get("orderId") == 0 and answer.get("outcome", {}).get("status") == "unknown"
    if has_no_record and call.doubted_ms is not None:
        return ClientError("outcome_unknown", "no record of what became of the order was found")
    return answer


def _drop_order(call: _Call, why: str) -> None:
    """Rejects a call that waits, unless it only cancels."""
    if call.is_in_flight or not places_orders(call.path, call.body):
        return
    if call.doubted_ms is None:
        _settle(call, ClientError("not_placed", f"the order was not placed: {why}"))
    else:
        _settle(call, ClientError("outcome_unknown", f"the order may have been placed, and was not sent again: {why}"))


def _settle(call: _Call, result: Any) -> None:
    if call.result.done():
        return
    if isinstance(result, Exception):
        call.result.set_exception(result)
    else:
        call.result.set_result(result)
