"""A WebSocket session with a Martillo server that survives lost connections.

    connecting --hello--> open --lost, drain, heartbeat--> reconnecting --hello--> open
         close(), a token that is not valid --> closed, permanently

At most one socket is in use, and late frames from an abandoned socket are dropped.
Source: docs/reference/spec.md CLIENT1 to CLIENT23.
"""

from __future__ import annotations

import asyncio
import json
import random
import re
import time
import uuid
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any

import websockets

from .bids import ClientError, PendingBids
from .codes import CLOSE_CODES, PRIVATE_EVENTS, PUBLIC_EVENTS, RETRIED_ERRORS
from .timing import Backoff, HouseClock, monotonic_ms
from .watches import Frame, Watch

SUBPROTOCOL = "martillo.v1.json"
MESSAGE_BYTES_MAX = 16 * 1024 * 1024
HELLO_S = 10.0
OPEN_WITH_OTHERS_S = 2.0
STEADY_MS = 1_000
SYNC_BURST = 4
SUBSCRIBES_MAX = 16
UNANSWERED_MAX = 48
TURN_S = 0.04
QUIET_MS = 500
REPEAT_S = 0.5

Token = str | Callable[[], str | None] | None


@dataclass(frozen=True)
class State:
    """`name` is connecting, open, reconnecting or closed. `retry_in_ms` is the delay before the next attempt."""

    name: str
    reason: str
    retry_in_ms: float | None = None


class _Lost(Exception):
    def __init__(self, reason: str, retry: str = "soon") -> None:
        super().__init__(reason)
        self.reason = reason
        self.retry = retry


class Session:
    """Use it as `async with Session(url, token=...) as session`."""

    def __init__(
        self,
        url: str,
        *,
        token: Token = None,
        other_urls: Sequence[str] = (),
        bid_patience_s: float = 60.0,
        on_state: Callable[[State], None] | None = None,
        on_private: Callable[[Frame], None] | None = None,
    ) -> None:
        """`on_private` gets each of this bidder's private events (outbid, won, lost) once, watched or not."""
        self._urls = [url, *other_urls]
        self._token = token
        self._on_state = on_state or (lambda _state: None)
        self._on_private = on_private or (lambda _frame: None)
        self.state = State("connecting", "first")
        self._clock = HouseClock()
        self._backoff = Backoff()
        self._bids = PendingBids(self._send, bid_patience_s)
        self._watches: dict[str, Watch] = {}
        self._asked: dict[int, Watch] = {}
        self._waiting: dict[str, Watch] = {}
        self._left = SUBSCRIBES_MAX
        self._outbox: asyncio.Queue[Frame] | None = None
        self._timers: set[asyncio.TimerHandle] = set()
        self._lost: asyncio.Future[None] | None = None
        self._probe: tuple[int, float] | None = None
        self._samples_left = 0
        self._received_ms = 0.0
        self._frame_id = 0
        self._was_open = False
        self._opened_ms = 0.0
        self._spread_s: float | None = None
        self._has_bid = asyncio.Event()
        self._is_first = asyncio.Event()
        self._runner: asyncio.Task[None] | None = None
        self._is_closing = False

    async def __aenter__(self) -> Session:
        self._runner = asyncio.create_task(self._run())
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def opened(self) -> None:
        """Waits for the server's first `hello`. Raises ClientError if the session has closed."""
        await self._is_first.wait()
        if self.state.name == "closed":
            raise self._closed()

    async def close(self) -> None:
        """Ends the session permanently; unanswered bids fail."""
        self._is_closing = True
        if self._runner is not None:
            self._runner.cancel()
            await asyncio.gather(self._runner, return_exceptions=True)
        if self.state.name != "closed":
            self._end("owner")

    def now_ms(self) -> float:
        """Returns the estimated server time in epoch milliseconds."""
        return self._clock.now_ms()

    def watch(self, auction_id: str) -> Watch:
        """Starts watching an auction. Iterating over the result gives a snapshot, then events."""
        watch = Watch(auction_id)
        before = self._watches.get(auction_id)
        if before is not None:
            before.end()
        self._watches[auction_id] = watch
        if self.state.name == "open":
            self._enqueue(watch)
        return watch

    def unwatch(self, auction_id: str) -> None:
        watch = self._watches.pop(auction_id, None)
        if watch is not None:
            watch.end()
            self._send({"type": "unsubscribe", "id": self._next_id(), "auctionId": auction_id})

    async def place_bid(
        self, auction_id: str, amount: int, *, kind: str | None = None, request_id: str | None = None
    ) -> Frame:
        """Places a bid, and returns the `bid_accepted` or `bid_rejected` frame.

        The bid is resent after reconnects, and counts at most once. Raises ClientError if the server gives no decision.
        """
        fields: Frame = {"auctionId": auction_id, "amount": amount}
        return await self._place("place_bid", fields if kind is None else {**fields, "kind": kind}, request_id)

    async def buy_now(self, auction_id: str, *, request_id: str | None = None) -> Frame:
        """Buys at the buy-now price. Retried like `place_bid`."""
        return await self._place("buy_now", {"auctionId": auction_id}, request_id)

    async def _place(self, kind: str, fields: Frame, request_id: str | None) -> Frame:
        if self.state.name == "closed":
            raise self._closed()
        request = request_id or str(uuid.uuid4())
        self._has_bid.set()
        return await self._bids.place({"type": kind, "id": self._next_id(), **fields, "requestId": request})

    # Connecting and losing connections.

    async def _run(self) -> None:
        attempt = 0
        while True:
            lost = await self._connection(self._urls[attempt % len(self._urls)])
            if self._is_closing:
                # `websockets` loses a cancellation that comes while it closes a socket.
                return
            was_steady = self.state.name == "open" and monotonic_ms() - self._opened_ms >= STEADY_MS
            self._abandon()
            if lost.retry == "never":
                self._end(lost.reason)
                return
            is_late = lost.retry == "later"
            is_soon = was_steady and not is_late
            # After a drain, clients have already left at random times.
            spread_s = self._spread_s if is_soon and lost.reason != "drain" and len(self._bids) == 0 else None
            pause_s = self._backoff.soon(spread_s) if is_soon else self._backoff.next(is_late)
            name = "reconnecting" if self._was_open else "connecting"
            self._enter(State(name, lost.reason, pause_s * 1000))
            attempt += 1
            if spread_s is None:
                await asyncio.sleep(pause_s)
            else:
                await self._until_bid(pause_s)

    async def _until_bid(self, pause_s: float) -> None:
        """Waits for `pause_s`, or until a bid is placed."""
        self._has_bid.clear()
        timer = asyncio.get_running_loop().call_later(pause_s, self._has_bid.set)
        try:
            await self._has_bid.wait()
        finally:
            timer.cancel()

    async def _connection(self, url: str) -> _Lost:
        """Opens one socket and runs it until it is lost. Returns the reason."""
        try:
            await self._socket(url)
        except _Lost as lost:
            return lost
        return _Lost("connection_lost")

    async def _socket(self, url: str) -> None:
        token = self._token() if callable(self._token) else self._token
        if token is not None and not re.fullmatch(r"[\w.~+-]*", token, re.ASCII):
            # No handshake could carry it.
            raise _Lost("token", "never")
        offered = [SUBPROTOCOL, *([] if token is None else [f"bearer.{token}"])]
        patience_s = HELLO_S if len(self._urls) == 1 else OPEN_WITH_OTHERS_S
        self._received_ms = monotonic_ms()
        address = f"{re.sub('^http', 'ws', url).rstrip('/')}/ws"
        began = asyncio.get_running_loop().time()
        try:
            socket = await asyncio.wait_for(
                websockets.connect(
                    address,
                    subprotocols=[websockets.Subprotocol(name) for name in offered],
                    ping_interval=None,
                    close_timeout=1,
                    max_size=MESSAGE_BYTES_MAX,
                ),
                patience_s,
            )
        except (OSError, asyncio.TimeoutError, websockets.WebSocketException) as error:
            raise _Lost("connection_lost") from error
        if self._is_closing:
            # Before Python 3.12 `wait_for` loses a cancellation that comes just when it has its result.
            await socket.close()
            raise asyncio.CancelledError
        if socket.subprotocol != SUBPROTOCOL:
            await socket.close()
            raise _Lost("not_a_house", "never")
        self._lost = asyncio.get_running_loop().create_future()
        self._outbox = asyncio.Queue()
        # An open socket shows that the server is alive, so it gets longer to send `hello`.
        # It may have thousands of tokens to verify first.
        self._later(HELLO_S - (asyncio.get_running_loop().time() - began), self._check_hello)
        tasks = [asyncio.create_task(self._read(socket)), asyncio.create_task(self._write(socket, self._outbox))]
        try:
            await asyncio.wait([self._lost, *tasks], return_when=asyncio.FIRST_COMPLETED)
            for done in [self._lost, *tasks]:
                if done.done():
                    done.result()
        finally:
            for task in tasks:
                task.cancel()
            await asyncio.gather(*tasks, return_exceptions=True)
            if not self._lost.done():
                self._lost.cancel()
            await socket.close()

    async def _read(self, socket: Any) -> None:
        try:
            while True:
                message = await socket.recv()
                self._received_ms = monotonic_ms()
                self._on_message(message)
        except websockets.ConnectionClosed as closed:
            code = closed.rcvd.code if closed.rcvd is not None else 1006
            reason, retry = CLOSE_CODES.get(code, ("connection_lost", "soon"))
            raise _Lost(reason, retry) from closed

    async def _write(self, socket: Any, outbox: asyncio.Queue[Frame]) -> None:
        while True:
            frame = await outbox.get()
            try:
                await socket.send(json.dumps(frame, separators=(",", ":")))
            except websockets.ConnectionClosed:
                # Wait here, so that `_read` reports the close code.
                await asyncio.Event().wait()

    def _lose(self, reason: str) -> None:
        if self._lost is not None and not self._lost.done():
            self._lost.set_exception(_Lost(reason))

    def _check_hello(self) -> None:
        if self.state.name != "open":
            self._lose("connection_lost")

    def _later(self, delay_s: float, fire: Callable[[], None]) -> None:
        """Starts a timer that is cancelled when the socket closes."""

        def run() -> None:
            self._timers.discard(timer)
            fire()

        timer = asyncio.get_running_loop().call_later(max(0.0, delay_s), run)
        self._timers.add(timer)

    def _abandon(self) -> None:
        for timer in self._timers:
            timer.cancel()
        self._timers.clear()
        self._outbox = None
        self._probe = None
        self._asked.clear()
        self._waiting.clear()
        self._left = SUBSCRIBES_MAX
        for watch in self._watches.values():
            watch.is_asking = True

    def _end(self, reason: str) -> None:
        self._abandon()
        for watch in self._watches.values():
            watch.end()
        self._watches.clear()
        self._enter(State("closed", reason))
        self._bids.close(f"the session is closed ({reason})", "closed" if reason == "token" else "unreachable")

    def _enter(self, state: State) -> None:
        self.state = state
        if state.name in ("open", "closed"):
            self._is_first.set()
        self._on_state(state)

    def _closed(self) -> ClientError:
        return ClientError("closed", f"the session is closed ({self.state.reason})")

    # Frames.

    def _next_id(self) -> int:
        self._frame_id += 1
        return self._frame_id

    def _send(self, frame: Frame) -> bool:
        """Returns False if no socket is open. Bids and watches are sent again after `hello`."""
        if self.state.name != "open" or self._outbox is None:
            return False
        self._outbox.put_nowait(frame)
        return True

    def _on_message(self, message: Any) -> None:
        try:
            frame = json.loads(message)
            kind = frame["type"]
        except (ValueError, TypeError, KeyError) as error:
            if self.state.name == "open":
                raise _Lost("connection_lost") from error
            raise _Lost("not_a_house", "never") from error
        if self.state.name != "open":
            if kind == "hello":
                self._on_hello(frame)
        elif kind in PRIVATE_EVENTS:
            self._on_own(frame)
        elif kind in PUBLIC_EVENTS or kind == "resync":
            watch = self._watches.get(frame["auctionId"])
            if watch is not None and (watch.resync(frame) if kind == "resync" else watch.event(frame)):
                self._subscribe(watch)
        elif kind in ("bid_accepted", "bid_rejected"):
            self._bids.answered(frame)
        elif kind in ("subscribed", "resumed"):
            watch = self._answered(frame["replyTo"])
            if watch is not None and self._watches.get(watch.auction_id) is watch:
                watch.subscribed(frame) if kind == "subscribed" else watch.resumed()
        elif kind == "time":
            self._on_time(frame)
        elif kind == "error":
            self._on_error(frame)
        elif kind == "drain":
            # Leave at a random time in the first half of the grace period, so that clients do not all move together.
            self._later(frame["graceMs"] / 2000 * random.random(), lambda: self._lose("drain"))

    def _on_hello(self, hello: Frame) -> None:
        for timer in self._timers:
            timer.cancel()
        self._timers.clear()
        self._backoff.reset()
        self._was_open = True
        self._opened_ms = monotonic_ms()
        self._clock.greeted(hello["serverTime"])
        self._enter(State("open", "hello"))
        # Bids go first, because they are more urgent than watches.
        self._bids.resend()
        for watch in self._watches.values():
            self._enqueue(watch)
        self._samples_left = SYNC_BURST
        self._sync_time()
        every_s = min(15.0, max(1.0, hello["heartbeatMs"] / 3000))
        self._later(every_s, lambda: self._keep_alive(every_s, max(hello["heartbeatMs"], 3000 * every_s)))
        if len(self._urls) > 1:
            self._later(QUIET_MS / 1000, self._check_bids)

    def _on_own(self, frame: Frame) -> None:
        watch = self._watches.get(frame["auctionId"])
        # The server never replays these types, and several of them may share a `seq`.
        is_live_only = frame["type"] in ("ranked", "offer_made", "terms_corrected")
        if is_live_only or watch is None or watch.is_new_own(frame["seq"], frame["type"]):
            self._on_private(frame)

    def _on_error(self, error: Frame) -> None:
        if self._bids.failed(error):
            return
        watch = self._answered(error.get("replyTo", 0))
        if watch is None or self._watches.get(watch.auction_id) is not watch:
            return
        if error["code"] in RETRIED_ERRORS:
            pause_s = error.get("retryAfterMs", REPEAT_S * 1000 * (1 + random.random())) / 1000
            self._later(pause_s, lambda: self._subscribe(watch))
        else:
            del self._watches[watch.auction_id]
            watch.refused(error["code"], error["message"])

    # Watches: at most SUBSCRIBES_MAX `subscribe` frames are sent every TURN_S seconds.

    def _enqueue(self, watch: Watch) -> None:
        self._waiting[watch.auction_id] = watch
        self._subscribe_waiting()

    def _subscribe_waiting(self) -> None:
        for auction_id, watch in list(self._waiting.items()):
            if self._left == 0 or len(self._asked) >= UNANSWERED_MAX:
                return
            del self._waiting[auction_id]
            if self._watches.get(auction_id) is not watch:
                continue
            self._left -= 1
            self._subscribe(watch)
            if self._left == SUBSCRIBES_MAX - 1:
                self._later(TURN_S, self._next_turn)

    def _answered(self, frame_id: Any) -> Watch | None:
        watch = self._asked.pop(frame_id, None)
        self._subscribe_waiting()
        return watch

    def _next_turn(self) -> None:
        self._left = SUBSCRIBES_MAX
        self._subscribe_waiting()

    def _subscribe(self, watch: Watch) -> None:
        if self._watches.get(watch.auction_id) is not watch:
            return
        watch.is_asking = True
        frame_id = self._next_id()
        frame: Frame = {"type": "subscribe", "id": frame_id, "auctionId": watch.auction_id}
        if self._send(frame if watch.since is None else {**frame, "since": watch.since}):
            self._asked[frame_id] = watch

    # Time and liveness.

    def _sync_time(self) -> None:
        self._probe = (self._next_id(), monotonic_ms())
        self._send({"type": "sync_time", "id": self._probe[0], "t0": time.time() * 1000})

    def _on_time(self, frame: Frame) -> None:
        self._spread_s = frame["spreadMs"] / 1000 if "spreadMs" in frame else None
        if self._probe is None or self._probe[0] != frame["replyTo"]:
            return
        self._clock.add(self._probe[1], frame["t1"], frame["t2"])
        self._probe = None
        self._samples_left -= 1
        if self._samples_left > 0:
            self._sync_time()

    def _keep_alive(self, every_s: float, silence_ms_max: float) -> None:
        if monotonic_ms() - self._received_ms >= silence_ms_max:
            self._lose("heartbeat")
            return
        self._sync_time()
        self._later(every_s, lambda: self._keep_alive(every_s, silence_ms_max))

    def _check_bids(self) -> None:
        """Switches servers if this one goes silent while a bid is pending, long before the heartbeat would time out."""
        silent_ms = monotonic_ms() - self._received_ms
        if len(self._bids) > 0 and silent_ms >= 2 * QUIET_MS:
            self._lose("heartbeat")
            return
        if len(self._bids) > 0 and silent_ms >= QUIET_MS:
            self._sync_time()
        self._later(QUIET_MS / 1000, self._check_bids)
