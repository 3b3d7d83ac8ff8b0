"""The client for the HTTP routes listed in `/openapi.json`.

A write keeps the same Idempotency-Key across retries, so it takes effect once, and its error carries that key. A write
whose response is lost is sent again a few times, and so is any request after status 429 or 503, honouring Retry-After.
Source: docs/reference/spec.md CLIENT14.
"""

from __future__ import annotations

import asyncio
import json
import random
import re
import uuid
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping
from http.client import HTTPException
from typing import Any, Literal, ParamSpec, TypeVar
from urllib.error import HTTPError
from urllib.parse import quote, urlencode
from urllib.request import Request, urlopen

from .bids import ClientError
from .codes import UNKEYED_WRITES
from .timing import monotonic_ms

REPEATS_MAX = 5
RESENDS_MAX = 3
RESEND_BASE_S = 0.25
PAUSE_S_MAX = 10.0
TIMEOUT_S = 30.0

Arguments = ParamSpec("Arguments")
Page = TypeVar("Page", bound=Mapping[str, Any])


class ProblemError(Exception):
    """The server refused a request.

    `code` is the stable error code, `problem` is the whole response body, and `key` is the idempotency key of a write.
    """

    def __init__(self, problem: dict[str, Any]) -> None:
        super().__init__(problem.get("detail") or problem["title"])
        self.problem = problem
        self.code: str = problem["code"]
        self.key: str | None = None


class House:
    """An HTTP client. Example: `await House(url, token).post("/bids", {"auctionId": ..., "amount": 12_500})`."""

    def __init__(self, url: str, token: str | None = None, *, timeout_s: float = TIMEOUT_S) -> None:
        """An attempt fails when the server has sent nothing for `timeout_s` seconds."""
        self._timeout_s = timeout_s
        self._url = url.rstrip("/")
        self._token = token

    async def get(self, path: str, **query: str | int) -> Any:
        return await self.request("GET", path, query=query)

    async def post(self, path: str, body: dict[str, Any], *, key: str | None = None) -> Any:
        """Sends a POST. To retry a request whose outcome is unknown, pass the same idempotency `key` both times."""
        return await self.request("POST", path, body=body, key=key)

    async def delete(self, path: str) -> Any:
        return await self.request("DELETE", path)

    async def request(
        self,
        method: str,
        path: str,
        *,
        query: Mapping[str, object] | None = None,
        body: Mapping[str, object] | bytes | None = None,
        media_type: str = "application/json",
        key: str | None = None,
        headers: Mapping[str, str] | None = None,
        result: Literal["json", "bytes", "text", "none"] = "json",
    ) -> Any:
        """Sends any request. Query parameters that are None are left out."""
        given = {name: _format_parameter(value) for name, value in (query or {}).items() if value is not None}
        if given:
            path += f"?{urlencode(given)}"
        headers = {"Accept": "*/*" if result == "bytes" else "application/json", **(headers or {})}
        if self._token is not None:
            if not (self._token.isascii() and self._token.isprintable()):
                raise ProblemError({"title": "The token is not valid", "status": 401, "code": "token_invalid"})
            headers["Authorization"] = f"Bearer {self._token}"
        if method != "GET":
            key = key or str(uuid.uuid4())
            headers.update({"Content-Type": media_type, "Idempotency-Key": key})
        data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        try:
            status, text = await self._repeat(Request(self._url + path, data, headers, method=method))
            if 200 <= status < 300 and result in ("bytes", "text"):
                return text if result == "bytes" else text.decode()
            return _answer(status, text)
        except (ClientError, ProblemError) as error:
            error.key = key
            raise

    async def _repeat(self, request: Request) -> tuple[int, bytes]:
        """Sends a request until it is decided or has no retries left."""
        is_write = request.method != "GET"
        is_keyed = is_write and not re.search(UNKEYED_WRITES, request.selector)
        began_ms = monotonic_ms()
        repeats = resends = 0
        while True:
            may_resend = is_keyed and resends < RESENDS_MAX
            try:
                status, text, pause_s = await asyncio.to_thread(_ask, request, self._timeout_s)
                # A proxy responds with 502 or 504 when the server dies. The server's own errors are problems.
                is_lost = status in (502, 504) and _read_problem(text) is None
            except (OSError, HTTPException) as error:
                if not may_resend:
                    raise ClientError("unreachable", f"no response from {request.full_url}") from error
                is_lost = True
            if is_lost and may_resend:
                pause_s = RESEND_BASE_S * 2**resends
                resends += 1
            elif status in (429, 503) and repeats < REPEATS_MAX:
                repeats += 1
            else:
                return status, text
            await asyncio.sleep(min(PAUSE_S_MAX, pause_s) * (1 + random.random() / 4))
            if is_write:
                request.add_header("Idempotency-Age", str(max(1, round(monotonic_ms() - began_ms))))


async def pages(
    call: Callable[Arguments, Awaitable[Page]], *args: Arguments.args, **query: Arguments.kwargs
) -> AsyncIterator[Page]:
    """Yields each page of a list, such as `pages(api.list_lots, sale_id)`. A stream is read up to its current end."""
    while True:
        page = await call(*args, **query)
        yield page
        if page.get("next") is None or page.get("isEnd"):
            return
        query["after"] = page["next"]


def path_of(*parts: str) -> str:
    """Builds a URL path, escaping each part. Example: `path_of("auctions", auction_id, "bids")`."""
    return "".join(f"/{quote(part, safe='')}" for part in parts)


def _format_parameter(value: object) -> object:
    return json.dumps(value) if isinstance(value, bool) else value


def _ask(request: Request, timeout_s: float) -> tuple[int, bytes, float]:
    try:
        with urlopen(request, timeout=timeout_s) as response:
            return response.status, response.read(), 0.0
    except HTTPError as refusal:
        with refusal:
            after = refusal.headers.get("Retry-After", "")
            return refusal.code, refusal.read(), float(after) if after.isdigit() else 0.5


def _read_problem(text: bytes) -> dict[str, Any] | None:
    try:
        value = json.loads(text)
    except ValueError:
        return None
    return value if isinstance(value, dict) and "code" in value and "title" in value else None


def _answer(status: int, text: bytes) -> Any:
    if status == 204:
        return None
    try:
        value = json.loads(text)
    except ValueError as error:
        raise ClientError("unexpected_answer", f"the server returned status {status} without JSON") from error
    if 200 <= status < 300:
        return value
    if problem := _read_problem(text):
        raise ProblemError(problem)
    raise ClientError("unexpected_answer", f"the server returned status {status} without a readable error")
