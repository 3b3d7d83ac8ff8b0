"""A WebSocket session with a Martillo server that survives lost connections.

    connecting --hello--> open --lost, drain, heartbeat--> reconnecting --hello--> open
         close(), a token that is not valid --> closed, permanently

One socket is in use, and late frames from an abandoned socket are dropped. While the server is in doubt, `spare.py`
tries a second one. Source: docs/internals/spec.md CLIENT1 to CLIENT23, CLIENT45 to CLIENT49.
"""

import asyncio
import inspect
import logging
import random
import re
import time
import uuid
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, field
from typing import Any, Self

from .addresses import Addresses
from .bids import ClientError, PendingBids
from .callbacks import Callbacks
from .codes import PRIVATE_EVENTS, PUBLIC_EVENTS, RETRIED_ERRORS
from .line import ABANDONED, DONE, Line
from .spare import Spare
from .standing import find_standing, has_stake
from .timing import TOP_S, URGENT_STEP_S_MAX, Backoff, HouseClock, monotonic_ms
from .watches import Frame, Subscription, Watch

HELLO_S = 10.0
TOKEN_S = 10.0
# The time for a socket to open, if there are other servers or no time to lose. It grows after every third failure.
OPEN_S = 2.0
ATTEMPTS_PER_TIMEOUT = 3
# While a bid is pending, the next attempt follows a failed one after between once and twice this time.
BID_RETRY_S = 0.5
# A server never carries out a request of this age. It only repeats its decision, if it has made one.
LOOK_UP_AGE_MS = 86_400_000
STEADY_MS = 1_000
SYNC_BURST = 4
SUBSCRIBES_MAX = 16
UNANSWERED_MAX = 48
TURN_S = 0.04
REPEAT_S = 0.5
CONFIRM_S_MAX = 4.0
# The base delay before a standing in doubt is read again. A private event or a bid's response usually settles it first.
REFRESH_S = 0.15
# A view counts as current for this long while a quiet `subscribe` has stopped its events.
QUIET_S_MAX = 1.0
# The base time between two reads of a hidden bid.
HIDDEN_BID_S = 30.0
# How often the session checks its server. The next three limits count these intervals.
CHECK_S = 0.5
QUIET_CHECKS_MAX = 3
UNANSWERED_CHECKS_MAX = 4
UNANSWERED_CHECKS_WITH_BID_MAX = 2

Token = str | Callable[[], str | None | Awaitable[str | None]] | None


@dataclass(frozen=True)
class State:
    """`name` is connecting, open, reconnecting or closed. `retry_in_ms` is the delay before the next attempt.

    `error` says why the last attempt to connect failed, and at which address.
    """

    name: str
    reason: str
    retry_in_ms: float | None = None
    error: ClientError | None = field(default=None, compare=False)


class Session:
    """Use it as `async with Session(url, token=...) as session`."""

    def __init__(
        self,
        url: str,
        *,
        token: Token = None,
        other_urls: Sequence[str] = (),
        bid_patience_s: float = 600.0,
        on_state: Callable[[State], object] | None = None,
        on_private: Callable[[Frame], object] | None = None,
    ) -> None:
        """`on_private` gets each of this bidder's private events (outbid, won, lost) once, watched or not."""
        self._addresses = Addresses([url, *other_urls])
        self._attempt_url = self._addresses.take()
        # The base URL of the server that the session is connected to, or was connected to last.
        self.url = self._attempt_url
        # Whether frames are arriving from a server that is not cut off.
        self.is_live = False
        self._token = token
        self._fetching: asyncio.Task[None] | None = None
        self._callbacks = Callbacks()
        self._on_state = on_state
        self._on_private = on_private
        self.state = State("connecting", "first")
        self._clock = HouseClock()
        self._backoff = Backoff()
        self._bids = PendingBids(self._send, bid_patience_s, self._on_accepted)
        self._watches: dict[str, Subscription] = {}
        self._asked: dict[int, Subscription] = {}
        # The subscriptions that wait for their turn, and whether each is quiet.
        self._waiting: dict[str, tuple[Subscription, bool]] = {}
        self._refreshing: set[Subscription] = set()
        self._can_refresh = False
        self._has_bursts = False
        self._last_token: str | None = None
        self._left = SUBSCRIBES_MAX
        self._line: Line | None = None
        self._spare = Spare(self._bids, self._dial_spare, lambda: self._is_silent or self._is_cut_off, self._move)
        self._tasks: set[asyncio.Task[None]] = set()
        self._failures = 0
        self._is_silent = False
        self._is_cut_off = False
        self._timers: set[asyncio.TimerHandle] = set()
        self._probe: tuple[int, float] | None = None
        self._samples_left = 0
        self._received_ms = 0.0
        self._received_count = 0
        self._frame_id = 0
        self._was_open = False
        self._opened_ms = 0.0
        self._spread_s: float | None = None
        # Whether the next attempt waits for its time, and when the backoff lets it begin.
        self._is_waiting = False
        self._due_s = 0.0
        # An attempt that comes before that, for a bid, does not count for the backoff.
        self._is_early = False
        self._is_first = asyncio.Event()

    async def __aenter__(self) -> Self:
        self._connect()
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def opened(self) -> None:
        """Waits for the server's first `hello`. Raises ClientError if the session has closed."""
        await self._is_first.wait()
        if self.state.name == "closed":
            raise self._closed()

    async def close(self) -> None:
        """Ends the session permanently; unanswered bids fail. Waits for the callbacks of earlier events."""
        if self.state.name != "closed":
            self._end("owner")
        await asyncio.gather(*self._tasks, return_exceptions=True)
        await self._callbacks.finish()

    @property
    def other_urls(self) -> list[str]:
        """The base URLs of the other servers that the session could move to."""
        return [url for url in self._addresses.queue if url != self.url]

    def now_ms(self) -> float:
        """Returns the estimated server time in epoch milliseconds."""
        return self._clock.now_ms()

    def watch(self, auction_id: str, *, on_current: Callable[[bool], object] | None = None) -> Watch:
        """Starts watching an auction. Iterating over the result gives a snapshot, then events.

        `on_current` is called with False when the view may be out of date, and with True when it has caught up.
        """
        watch = Watch(auction_id, on_current, self._callbacks)
        known = self._watches.get(auction_id)
        subscription = self._watches[auction_id] = known or Subscription(auction_id)
        subscription.set_live(self.is_live)
        subscription.add(watch)
        if known is None and self.state.name == "open":
            self._enqueue(subscription)
        return watch

    def unwatch(self, auction_id: str | Watch) -> None:
        """Ends one watch, or all the watches of an auction."""
        watch = auction_id if isinstance(auction_id, Watch) else None
        subscription = self._watches.get(watch.auction_id if watch else str(auction_id))
        if subscription is None:
            return
        for ended in [one for one in subscription.watches if watch in (None, one)]:
            subscription.watches.remove(ended)
            ended.end()
        if not subscription.watches:
            del self._watches[subscription.auction_id]
            self._send({"type": "unsubscribe", "id": self._next_id(), "auctionId": subscription.auction_id})

    async def place_bid(
        self,
        auction_id: str,
        amount: int,
        *,
        kind: str | None = None,
        multiplier: int | None = None,
        request_id: str | None = None,
    ) -> Frame:
        """Places a bid, and returns the `bid_accepted` or `bid_rejected` frame.

        The bid is resent after reconnects, and counts at most once. Raises ClientError if the server gives no decision.
        On a lot that has a `multiplier`, pass it to confirm that the winner pays `amount` for each unit.
        """
        fields: Frame = {"auctionId": auction_id, "amount": amount, "kind": kind, "multiplier": multiplier}
        return await self._place("place_bid", fields, request_id)

    async def look_up_bid(
        self, auction_id: str, amount: int, *, request_id: str, kind: str | None = None, multiplier: int | None = None
    ) -> Frame | None:
        """Finds out what became of a bid that ended as `outcome_unknown`, and never places it.

        Pass the same arguments and request id. Returns None if the server has no record of it.
        """
        fields: Frame = {"auctionId": auction_id, "amount": amount, "kind": kind, "multiplier": multiplier}
        try:
            return await self._place("place_bid", {**fields, "ageMs": LOOK_UP_AGE_MS}, request_id)
        except ClientError as error:
            if error.code == "outcome_unknown" and error.is_final:
                return None
            raise

    async def buy_now(self, auction_id: str, *, multiplier: int | None = None, request_id: str | None = None) -> Frame:
        """Buys at the buy-now price. Retried like `place_bid`."""
        return await self._place("buy_now", {"auctionId": auction_id, "multiplier": multiplier}, request_id)

    async def _place(self, kind: str, fields: Frame, request_id: str | None) -> Frame:
        if self.state.name == "closed":
            raise self._closed()
        request = request_id or str(uuid.uuid4())
        self._hurry()
        given = {name: value for name, value in fields.items() if value is not None}
        return await self._bids.place({"type": kind, "id": self._next_id(), **given, "requestId": request})

    # Connecting and losing connections.

    def _hurry(self) -> None:
        """Ends any wait for a connection, unless an earlier bid is already setting the pace."""
        if self.is_live or len(self._bids) > 0:
            return
        self._spare.hurry()
        if self._is_waiting:
            self._abandon()
            self._is_early = True
            self._connect()

    def _connect(self) -> None:
        self._is_waiting = False
        try:
            token = self._token() if callable(self._token) else self._token
        except Exception:
            self._retry_token()
            return

        if inspect.isawaitable(token):
            self._fetching = asyncio.create_task(self._fetch_token(token))
        else:
            self._connect_with(token)

    async def _fetch_token(self, pending: Awaitable[str | None]) -> None:
        try:
            async with asyncio.timeout(TOKEN_S):
                token = await pending
            # The application's function may have caught the cancellation by `_end`.
            if self.state.name != "closed":
                self._connect_with(token)
        except Exception:
            self._retry_token()

    def _retry_token(self) -> None:
        logging.getLogger("martillo").exception("the token could not be read")
        if self.state.name != "closed":
            self._lose("token_unavailable")

    def _connect_with(self, token: str | None) -> None:
        token = token and token.strip()
        self._last_token = token
        if token is not None and not re.fullmatch(r"[\w.~+-]*", token, re.ASCII):
            # No handshake could carry it.
            self._later(0, lambda: self._end("token"))
            return
        self._received_ms = monotonic_ms()
        self._line = self._dial(self._attempt_url, token, self._failures)

    def _dial_spare(self, failures: int) -> Line:
        if failures == 0:
            self._addresses.postpone(self.url)
        return self._dial(self._addresses.take(), self._read_spare_token(), failures)

    def _read_spare_token(self) -> str | None:
        """The spare cannot wait for the application. Without a token at hand, it takes that of the open connection."""
        try:
            token = self._token() if callable(self._token) else self._token
            if inspect.iscoroutine(token):
                token.close()
            elif not inspect.isawaitable(token):
                self._last_token = token and token.strip()
        except Exception:
            logging.getLogger("martillo").exception("the token could not be read")
        return self._last_token

    def _dial(self, url: str, token: str | None, failures: int) -> Line:
        """Opens a socket, for the session itself or as its spare."""
        line = Line(url, token, self._on_line_frame, self._on_line_lost)
        self._tasks.add(line.task)
        line.task.add_done_callback(self._tasks.discard)

        # The kernel of a frozen server still accepts connections, so only a timeout reveals it. A server that has opened
        # the socket is alive, and gets longer to send `hello`. It may have thousands of tokens to verify first.
        def check_opened() -> None:
            if line.is_opened:
                return
            if line is not self._line or self.other_urls or self._is_urgent():
                self._on_line_lost(line, "connection_lost", "soon")
            else:
                self._later(CHECK_S, check_opened)

        def check_greeted() -> None:
            if not line.is_greeted:
                self._on_line_lost(line, "connection_lost", "soon")

        self._later(OPEN_S * (1 + failures // ATTEMPTS_PER_TIMEOUT), check_opened)
        self._later(HELLO_S, check_greeted)
        return line

    def _is_urgent(self) -> bool:
        """Whether a lost second could cost the bidder a lot."""
        now_ms = self.now_ms()
        return len(self._bids) > 0 or any(watch.is_near_close(now_ms) for watch in self._watches.values())

    def _on_line_frame(self, line: Line, frame: Frame | None) -> None:
        if line is not self._line:
            self._spare.on_frame(line, frame)
        elif frame is not None:
            self._on_frame(frame)
        # A peer that does not speak the protocol ends the session only at an address that the caller chose.
        elif self.state.name != "open" and line.url in self._addresses.given:
            self._end("not_a_house")
        else:
            self._lose("connection_lost")

    def _on_line_lost(self, line: Line, reason: str, retry: str) -> None:
        if line is not self._line:
            self._spare.on_lost(line, retry != "soon")
        elif retry == "never":
            self._end(reason)
        else:
            self._lose(reason, retry == "later")

    def _lose(self, reason: str, is_late: bool = False) -> None:
        """Abandons the socket, and schedules the next attempt."""
        was_open = self.state.name == "open"
        was_early = self._is_early
        # A lost connection is usually replaced immediately, so only a failed attempt is an error.
        error = None if was_open else self._explain_failure(reason)
        self._abandon()
        self._failures += 0 if was_open or was_early else 1
        self._attempt_url = self._addresses.take()

        now_s = monotonic_ms() / 1000
        backoff_s = max(0.0, self._due_s - now_s) if was_early and not is_late else self._choose_delay(reason, is_late)
        self._due_s = now_s + backoff_s

        # More attempts would only burden an overloaded server, or the application's source of tokens.
        may_hurry = len(self._bids) > 0 and not is_late and reason != "token_unavailable"
        pause_s = min(backoff_s, BID_RETRY_S * (1 + random.random())) if may_hurry else backoff_s
        self._is_early = pause_s < backoff_s
        self._is_waiting = True
        self._later(pause_s, self._connect)
        self._enter(State("reconnecting" if self._was_open else "connecting", reason, pause_s * 1000, error))

    def _explain_failure(self, reason: str) -> ClientError:
        line = self._line
        if line is None:
            return ClientError("unreachable", "the token could not be fetched")

        failure = str(line.failure or "") or ("no Martillo server responded" if reason == "connection_lost" else reason)
        error = ClientError("unreachable", f"cannot connect to {line.socket_url} ({failure}); still trying")
        error.__cause__ = line.failure

        # A program with a wrong address would otherwise wait in silence.
        if not self._was_open and self.state.error is None:
            logging.getLogger("martillo").warning("%s", error)
        return error

    def _choose_delay(self, reason: str, is_late: bool) -> float:
        # A refused bid keeps its lot open only for the recovery time.
        if reason == "overloaded" and len(self._bids) > 0:
            return min(self._backoff.next(True), URGENT_STEP_S_MAX * (1 + random.random()) / 2)

        was_steady = self.state.name == "open" and monotonic_ms() - self._opened_ms >= STEADY_MS
        if is_late or not was_steady:
            return self._backoff.next(is_late, URGENT_STEP_S_MAX if self._is_urgent() else TOP_S)
        # After a drain, clients have already left at random times. A pending bid must not wait either.
        return self._backoff.soon(self._spread_s if reason != "drain" and len(self._bids) == 0 else None)

    def _move(self, line: Line, hello: Frame) -> None:
        """Continues on the spare connection, whose server has sent `hello`."""
        reason = "cut_off" if self._is_cut_off else "heartbeat"
        former = self._line if len(self._bids) > 0 else None
        if former is not None:
            self._line = None
        self._abandon()
        if former is not None:
            self._spare.keep_former(former)

        self._line = line
        self._attempt_url = line.url
        self._received_ms = monotonic_ms()
        self._enter(State("reconnecting", reason, 0))
        self._on_hello(hello)

    def _later(self, delay_s: float, fire: Callable[[], None]) -> None:
        """Starts a timer that is cancelled when the socket closes."""

        def run() -> None:
            self._timers.discard(timer)
            fire()

        timer = asyncio.get_running_loop().call_later(max(0.0, delay_s), run)
        self._timers.add(timer)

    def _abandon(self, code: int = ABANDONED) -> None:
        for timer in self._timers:
            timer.cancel()
        self._timers.clear()
        self._is_waiting = self._is_early = False
        self._spare.close()
        if self._line is not None:
            self._line.close(code)
        self._line = None
        self._is_silent = self._is_cut_off = False
        self._probe = None
        self._asked.clear()
        self._waiting.clear()
        self._refreshing.clear()
        self._left = SUBSCRIBES_MAX
        for watch in list(self._watches.values()):
            watch.asked()
        self._set_live(False)

    def _end(self, reason: str) -> None:
        if self._fetching is not None:
            self._fetching.cancel()
        self._abandon(DONE if reason == "owner" else ABANDONED)
        for watch in self._watches.values():
            watch.end()
        self._watches.clear()
        self._enter(State("closed", reason))
        self._bids.close(f"the session is closed ({reason})", "closed" if reason == "token" else "unreachable")

    def _set_live(self, is_live: bool) -> None:
        if is_live == self.is_live:
            return
        self.is_live = is_live
        for watch in list(self._watches.values()):
            watch.set_live(is_live)
            self._confirm(watch)

    def _enter(self, state: State) -> None:
        self.state = state
        if state.name in ("open", "closed"):
            self._is_first.set()
        self._callbacks.notify(self._on_state, state)

    def _closed(self) -> ClientError:
        return ClientError("closed", f"the session is closed ({self.state.reason})")

    # Frames.

    def _next_id(self) -> int:
        self._frame_id += 1
        return self._frame_id

    def _send(self, frame: Frame) -> bool:
        """Returns False if no socket is open. Bids and watches are sent again after `hello`."""
        if self.state.name != "open" or self._line is None:
            return False
        self._line.send(frame)
        return True

    def _on_frame(self, frame: Frame) -> None:
        kind = frame["type"]
        self._received_ms = monotonic_ms()
        self._received_count += 1
        self._is_silent = False
        if self.state.name != "open":
            if kind == "hello":
                self._on_hello(frame)
            return

        if kind == "server_status":
            self._take_status(frame)
        self._set_live(not self._is_cut_off)
        if kind in PRIVATE_EVENTS:
            self._on_own(frame)
        elif kind in PUBLIC_EVENTS or kind == "resync":
            watch = self._watches.get(frame["auctionId"])
            if watch is not None and (watch.resync(frame) if kind == "resync" else watch.event(frame, self._can_refresh)):
                self._subscribe(watch)
            self._settle(watch)
        elif kind == "refresh":
            self._refresh(self._watches.get(frame["auctionId"]), frame.get("seq"))
        elif kind in ("bid_accepted", "bid_rejected"):
            self._bids.answered(frame)
        elif kind in ("subscribed", "resumed"):
            watch = self._answered(frame["replyTo"])
            if watch is not None and self._watches.get(watch.auction_id) is watch:
                self._on_subscribed(watch, frame) if kind == "subscribed" else watch.resumed(frame)
                self._settle(watch)
        elif kind == "time":
            self._on_time(frame)
        elif kind == "error":
            self._on_error(frame)
        elif kind == "server_status":
            self._spare.review(self._spread_s)
        # A server that is cut off sends `drain` for older clients. This session leaves when it has found a better one.
        elif kind == "drain" and not self._is_cut_off:
            # Leave at a random time in the first half of the grace period, so that clients do not all move together.
            self._later(frame["graceMs"] / 2000 * random.random(), lambda: self._lose("drain"))

    def _take_status(self, frame: Frame) -> None:
        self._is_cut_off = frame.get("cutOff", False)
        if "otherUrls" in frame:
            self._addresses.learn(frame["otherUrls"], self.url)

    def _on_hello(self, hello: Frame) -> None:
        for timer in self._timers:
            timer.cancel()
        self._timers.clear()
        self._backoff.reset()
        self._is_early = False
        self._was_open = True
        self._opened_ms = monotonic_ms()
        self._clock.greeted(hello["serverTime"])
        self._failures = 0
        self._can_refresh = hello.get("canRefresh", False)
        self._has_bursts = hello.get("hasBursts", False)
        self.url = self._attempt_url
        self._take_status(hello)
        self._enter(State("open", "hello"))
        self._set_live(not self._is_cut_off)
        # Bids go first, because they are more urgent than watches.
        self._bids.resend()
        for watch in self._watches.values():
            self._enqueue(watch)
        self._recheck_hidden_bids()
        self._samples_left = SYNC_BURST
        self._sync_time()
        every_s = min(15.0, max(1.0, hello["heartbeatMs"] / 3000))
        self._later(every_s, lambda: self._keep_alive(every_s, max(hello["heartbeatMs"], 3000 * every_s)))
        self._check_server_later(0, None)

    def _on_own(self, frame: Frame) -> None:
        watch = self._watches.get(frame["auctionId"])
        is_new = watch is None or watch.heard(frame)
        self._settle(watch)
        # This event names only one of the sale's lots.
        if frame.get("what") == "conditions":
            for other in self._watches.values():
                if has_stake((other.auction or {}).get("you")):
                    self._refresh(other, None)
        if is_new:
            self._callbacks.notify(self._on_private, frame)

    def _on_accepted(self, frame: Frame) -> None:
        watch = self._watches.get(frame["auctionId"])
        if watch is not None:
            watch.accepted(frame)
            self._settle(watch)

    def _on_error(self, error: Frame) -> None:
        if self._bids.failed(error):
            return
        watch = self._answered(error.get("replyTo", 0))
        if watch is None or self._watches.get(watch.auction_id) is not watch:
            return
        if error["code"] in RETRIED_ERRORS:
            watch.asked()
            pause_s = error.get("retryAfterMs", REPEAT_S * 1000 * (1 + random.random())) / 1000
            self._later(pause_s, lambda: self._subscribe(watch))
        else:
            del self._watches[watch.auction_id]
            watch.refused(error["code"], error["message"])

    # Watches: at most SUBSCRIBES_MAX `subscribe` frames are sent every TURN_S seconds.

    def _on_subscribed(self, watch: Subscription, frame: Frame) -> None:
        watch.subscribed(frame)
        if watch.unconfirmed_count > 0:
            step_s = min(CONFIRM_S_MAX, REPEAT_S * watch.unconfirmed_count)
            self._later(step_s * (1 + random.random()), lambda: self._confirm(watch))

    def _confirm(self, watch: Subscription) -> None:
        """Requests another snapshot if no leader confirmed the last one. A server that is cut off is not asked."""
        is_watched = self._watches.get(watch.auction_id) is watch
        if self.is_live and is_watched and watch.unconfirmed_count > 0 and not watch.is_asking:
            self._enqueue(watch)

    def _refresh(self, watch: Subscription | None, seq: int | None) -> None:
        if watch is not None:
            watch.own.on_refresh(seq)
            self._settle(watch)

    def _recheck_hidden_bids(self) -> None:
        """A sealed or absentee bid has no events, so a server cannot tell when another server has changed it."""

        def read() -> None:
            for watch in self._watches.values():
                if watch.auction is not None and find_standing(watch.auction) == "bid":
                    self._refresh(watch, None)
            self._recheck_hidden_bids()

        self._later(HIDDEN_BID_S * (1 + random.random()), read)

    def _settle(self, watch: Subscription | None) -> None:
        """Reads a standing again, if it is still in doubt after a moment."""
        if watch is None or not watch.needs_refresh or watch in self._refreshing:
            return
        self._refreshing.add(watch)

        def read() -> None:
            self._refreshing.discard(watch)
            if watch.needs_refresh and watch.auction_id not in self._waiting:
                self._enqueue(watch, True)

        self._later(REFRESH_S * (1 + random.random()), read)

    def _enqueue(self, watch: Subscription, is_quiet: bool = False) -> None:
        self._waiting[watch.auction_id] = (watch, is_quiet)
        self._subscribe_waiting()

    def _subscribe_waiting(self) -> None:
        for auction_id, (watch, is_quiet) in list(self._waiting.items()):
            if self._left == 0 or len(self._asked) >= UNANSWERED_MAX:
                return
            del self._waiting[auction_id]
            if self._watches.get(auction_id) is not watch or (is_quiet and not watch.needs_refresh):
                continue
            self._left -= 1
            self._subscribe(watch, is_quiet)
            if self._left == SUBSCRIBES_MAX - 1:
                self._later(TURN_S, self._next_turn)

    def _answered(self, frame_id: Any) -> Subscription | None:
        watch = self._asked.pop(frame_id, None)
        self._subscribe_waiting()
        return watch

    def _next_turn(self) -> None:
        self._left = SUBSCRIBES_MAX
        self._subscribe_waiting()

    def _subscribe(self, watch: Subscription, is_quiet: bool = False) -> None:
        if self._watches.get(watch.auction_id) is not watch:
            return
        watch.asked(is_quiet)
        frame_id = self._next_id()
        frame: Frame = {"type": "subscribe", "id": frame_id, "auctionId": watch.auction_id}
        if self._can_refresh:
            frame["wantsRefresh"] = True
        if self._has_bursts:
            frame["acceptsBursts"] = True
        if self._send(frame if watch.since is None else {**frame, "since": watch.since}):
            self._asked[frame_id] = watch

        def check() -> None:
            if frame_id in self._asked:
                watch.note_late()

        if is_quiet:
            self._later(QUIET_S_MAX, check)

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
        count = self._received_count
        self._sync_time()
        self._later(every_s / 2, lambda: self._check_probe(count))
        self._later(every_s, lambda: self._keep_alive(every_s, silence_ms_max))

    def _check_probe(self, count: int) -> None:
        """`count` is the number of frames that had arrived when the probe was sent."""
        if self._received_count > count:
            return
        # Another server can take over now. With one address, the fault is more likely in the client's own network.
        self._is_silent |= len(self.other_urls) > 0
        self._set_live(False)

    def _check_server_later(self, quiet: int, unanswered: int | None) -> None:
        count = self._received_count

        def check() -> None:
            if self._received_count > count:
                self._check_server(0, None)
            else:
                self._check_server(quiet + 1, None if unanswered is None else unanswered + 1)

        self._later(CHECK_S, check)

    def _check_server(self, quiet: int, unanswered: int | None) -> None:
        """Probes the server while a bid is pending or a lot is about to close, and looks for another if it is silent.

        `quiet` counts the intervals since the last frame, and `unanswered` those since the first probe after it.
        """
        is_waiting = len(self._bids) > 0
        if unanswered is None and (is_waiting or (quiet >= QUIET_CHECKS_MAX and self._is_urgent())):
            unanswered = 0
            self._sync_time()
        self._check_server_later(quiet, unanswered)

        limit = UNANSWERED_CHECKS_WITH_BID_MAX if is_waiting and self.other_urls else UNANSWERED_CHECKS_MAX
        if unanswered is not None and unanswered >= limit:
            self._is_silent = True
            self._set_live(False)
        self._spare.review(self._spread_s)
