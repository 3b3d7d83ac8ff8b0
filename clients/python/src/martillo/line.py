"""One WebSocket connection of a session, from the attempt to open it until it is closed."""

import asyncio
import json
import re
from collections.abc import Callable
from urllib.parse import quote_from_bytes, urlsplit

import websockets

from .codes import CLOSE_CODES
from .proxies import find_proxy
from .watches import Frame

SUBPROTOCOL = "martillo.v1.json"
MESSAGE_BYTES_MAX = 16 * 1024 * 1024
BROKEN = ("connection_lost", "soon")

# The close codes of a client that leaves on purpose, and of one that gives up a socket but still wants a connection.
DONE = 1000
ABANDONED = 4000


class _ConnectWithoutRedirects(websockets.connect):
    """The token travels as a subprotocol, which the library would take along to any host."""

    def process_redirect(self, exc: Exception) -> Exception:
        return exc


class Line:
    """Starts to connect immediately. No callback is called after `close`.

    `on_frame` gets None for anything that is not Martillo's protocol. `on_lost` gets the reason, and when to retry.
    """

    def __init__(
        self,
        url: str,
        token: str | None,
        on_frame: Callable[[Line, Frame | None], None],
        on_lost: Callable[[Line, str, str], None],
    ) -> None:
        self.url = url
        self.is_opened = False
        self.is_greeted = False
        self.socket_url = f"{re.sub('^http', 'ws', url)}/ws"
        # Why the socket could not be opened.
        self.failure: Exception | None = None
        self._on_frame = on_frame
        self._on_lost = on_lost
        self._outbox: asyncio.Queue[Frame] = asyncio.Queue()
        self._is_closed = False
        self._close_code = DONE
        self.task = asyncio.create_task(self._run(token))

    def send(self, frame: Frame) -> None:
        self._outbox.put_nowait(frame)

    def close(self, code: int = DONE) -> None:
        self._close_code = code
        # A task that cancelled itself would interrupt its own closing handshake.
        if not self._is_closed and asyncio.current_task() is not self.task:
            self.task.cancel()
        self._is_closed = True

    async def _run(self, token: str | None) -> None:
        offered = [SUBPROTOCOL, *([] if token is None else [f"bearer.{token}"])]
        try:
            socket = await _ConnectWithoutRedirects(
                self.socket_url,
                proxy=_find_proxy_url(self.socket_url),
                subprotocols=[websockets.Subprotocol(name) for name in offered],
                open_timeout=None,
                ping_interval=None,
                close_timeout=1,
                max_size=MESSAGE_BYTES_MAX,
            )
        except (OSError, ValueError, websockets.WebSocketException) as error:
            # The library's message about a proxy has its password.
            is_about_proxy = isinstance(error, websockets.InvalidProxy)
            self.failure = OSError("the proxy setting is not valid") if is_about_proxy else error
            self._report_loss(*BROKEN)
            return

        self.is_opened = True
        writer = asyncio.create_task(self._write(socket))
        try:
            await self._read(socket)
        except websockets.ConnectionClosed as closed:
            code = closed.rcvd.code if closed.rcvd is not None else 1006
            self._report_loss(*CLOSE_CODES.get(code, BROKEN))
        finally:
            self._is_closed = True
            writer.cancel()
            await socket.close(self._close_code)

    async def _read(self, socket: websockets.ClientConnection) -> None:
        if socket.subprotocol != SUBPROTOCOL and not self._is_closed:
            self._on_frame(self, None)
        while not self._is_closed:
            frame = _decode(await socket.recv())
            self.is_greeted |= frame is not None and frame["type"] == "hello"
            for one in _unpack(frame):
                if not self._is_closed:
                    self._on_frame(self, one)

    async def _write(self, socket: websockets.ClientConnection) -> None:
        try:
            while True:
                await socket.send(json.dumps(await self._outbox.get(), separators=(",", ":")))
        except websockets.ConnectionClosed:
            # `_read` reports the close code.
            return

    def _report_loss(self, reason: str, retry: str) -> None:
        if not self._is_closed:
            self._on_lost(self, reason, retry)


def _find_proxy_url(socket_url: str) -> str | None:
    """Returns the proxy of this server's HTTP requests, in the form that `websockets` accepts."""
    address = urlsplit(socket_url)
    proxy = find_proxy("https" if address.scheme == "wss" else "http", address.netloc)
    if proxy is None:
        return None

    user, _, password = (quote_from_bytes(part, safe="") for part in proxy.login.partition(b":"))
    login = f"{user}:{password}@" if proxy.login else ""
    return f"{proxy.scheme}://{login}{proxy.host}"


def _decode(message: str | bytes) -> Frame | None:
    try:
        frame = json.loads(message)
    except ValueError:
        return None
    return frame if isinstance(frame, dict) and "type" in frame else None


def _unpack(frame: Frame | None) -> list[Frame | None]:
    """Returns the events of a burst as they would have come alone, or else the frame itself."""
    if frame is None or frame["type"] != "burst":
        return [frame]
    events: list[Frame | None] = []
    for shape, *values in frame["rows"]:
        kind, *names = frame["shapes"][shape]
        events.append({"type": kind, "auctionId": frame["auctionId"], **dict(zip(names, values))})
    return events
