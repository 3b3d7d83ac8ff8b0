"""Sends one HTTP request over a connection that is kept for the next. All clients of a process share the connections.

Proxies and trusted certificates come from the environment, as for `urllib`. Source: docs/internals/spec.md CLIENT14.
"""

import os
import ssl
import time
import weakref
from base64 import b64encode
from collections.abc import Mapping
from functools import lru_cache
from http.client import HTTPException
from typing import Any, NamedTuple
from urllib.parse import urljoin, urlsplit
from urllib.request import Request

import urllib3
from urllib3.util.ssl_ import create_urllib3_context

from .proxies import find_proxy

# Further concurrent requests to one server open connections that are not kept.
KEPT_CONNECTIONS_MAX = 64
SERVERS_MAX = 32
# A connection can die without a word to either side, and a request on it then hangs. So a server's connections are
# trusted only just after it has responded.
SILENT_S_MAX = 1
# Even while some are busy, a router forgets the others after a few idle minutes.
KEPT_S_MAX = 60
# No server closes a connection that is younger than this.
RECENT_S_MAX = 1
REDIRECTS = urllib3.BaseHTTPResponse.REDIRECT_STATUSES
REDIRECTS_MAX = 10

# The callers decide what is sent again, because only they know whether that is safe.
_NO_RETRIES = urllib3.Retry(connect=False, read=False, other=0, respect_retry_after_header=False)


class Response(NamedTuple):
    status: int
    body: bytes
    headers: Mapping[str, str]


class WatchedRequest(Request):
    """Tells another thread that its response has begun, so that a long download is not taken for silence."""

    is_answered = False
    pool: "_Pool | None" = None

    def leave_pool(self) -> None:
        """Call when a copy has won. The request's connection is probably dead, and so are those that are kept with it."""
        if self.pool is not None:
            self.pool.has_failed = True


class CopiedRequest(Request):
    """Takes a new connection. Its original may only be slow, so the kept connections stay."""


def send(request: Request, timeout_s: float, *, is_repeatable: bool) -> Response:
    """Blocks until the whole response has arrived. Raises `OSError` or `HTTPException` if it does not.

    A server may close an idle connection just as a request leaves on it. So a request that cannot be sent again only
    takes a connection that was opened within the last second, which no server closes yet.
    """
    first = request
    response = _send_once(request, timeout_s, is_repeatable, first)
    for _ in range(REDIRECTS_MAX):
        location = request.get_method() == "GET" and response.status in REDIRECTS and response.headers.get("Location")
        redirected = location and _redirect(request, location)
        if not redirected:
            break
        request = redirected
        response = _send_once(request, timeout_s, is_repeatable, first)
    return response


def _redirect(request: Request, location: str) -> Request | None:
    """Returns None if `location` is not a web address. The token stays with its host, and never leaves TLS."""
    old = urlsplit(request.full_url)
    try:
        new = urlsplit(urljoin(request.full_url, location))
    except ValueError:
        return None
    if new.scheme not in ("http", "https") or not new.hostname:
        return None

    redirected = Request(new._replace(fragment="").geturl(), headers=request.headers, method="GET")
    if new.hostname != old.hostname or new.scheme not in (old.scheme, "https"):
        redirected.remove_header("Authorization")
        redirected.remove_header("Cookie")
    return redirected


def _send_once(request: Request, timeout_s: float, is_repeatable: bool, first: Request) -> Response:
    """Each server has its own proxy and certificates, so urllib3 must not follow a redirect with those of this one."""
    pool = None
    try:
        if isinstance(first, CopiedRequest):
            pool = _Pool(request.type, request.host)
        else:
            pool = _find_server(request.type, request.host).find_pool(is_repeatable)
        if isinstance(first, WatchedRequest):
            first.pool = pool

        response = pool.open(request, timeout_s)
        if isinstance(first, WatchedRequest) and response.status not in REDIRECTS:
            first.is_answered = True
        body = response.read()
        pool.heard_at_s = time.time()
        return Response(response.status, body, response.headers)
    except urllib3.exceptions.HTTPError as error:
        # The pool's other connections have probably broken too, and a retry must not take one of them.
        if pool is not None:
            pool.has_failed = True
        raise _find_cause(error) from None


class _Pool:
    """Connections to one server. They close when the pool is replaced and the last of its requests has ended."""

    def __init__(self, scheme: str, host: str) -> None:
        # These times are the wall clock's, because the monotonic clock stands still while a computer sleeps.
        self.opened_at_s = self.heard_at_s = time.time()
        self.has_failed = False
        self._manager = _create_manager(scheme, host)
        weakref.finalize(self, self._manager.clear)
        is_proxied = isinstance(self._manager, urllib3.ProxyManager)
        self._direct = None if is_proxied else self._manager.connection_from_url(f"{scheme}://{host}")

    def is_trusted(self, age_s_max: float) -> bool:
        now_s = time.time()
        is_heard = 0 <= now_s - self.heard_at_s < SILENT_S_MAX
        return is_heard and now_s - self.opened_at_s < age_s_max and not self.has_failed

    def open(self, request: Request, timeout_s: float) -> urllib3.BaseHTTPResponse:
        """The manager parses the address and looks up its connections each time, so only proxies use it."""
        method = request.get_method()
        options: dict[str, Any] = {
            "body": request.data,
            "headers": dict(request.header_items()),
            "timeout": timeout_s,
            "retries": _NO_RETRIES,
            "redirect": False,
            "preload_content": False,
        }
        if self._direct is None:
            return self._manager.urlopen(method, request.full_url, **options)
        return self._direct.urlopen(method, request.selector, assert_same_host=False, **options)


def _create_manager(scheme: str, host: str) -> urllib3.PoolManager:
    options: dict[str, Any] = {"maxsize": KEPT_CONNECTIONS_MAX}
    if scheme == "https":
        paths = ssl.get_default_verify_paths()
        versions = tuple((path, os.stat(path).st_mtime_ns) for path in (paths.cafile, paths.capath) if path)
        options["ssl_context"] = _load_certificates(versions)

    proxy = find_proxy(scheme, host)
    if proxy is None:
        return urllib3.PoolManager(**options)

    # urllib3 would spell the login in Latin-1, but urllib spells it in UTF-8.
    headers = {"Proxy-Authorization": f"Basic {b64encode(proxy.login).decode()}"} if proxy.login else {}
    return urllib3.ProxyManager(f"{proxy.scheme}://{proxy.host}", proxy_headers=headers, **options)


class _Server:
    """Has one pool for the requests that are safe to repeat, and one for the others."""

    def __init__(self, scheme: str, host: str) -> None:
        self._scheme = scheme
        self._host = host
        self._pools: dict[bool, _Pool] = {}

    def find_pool(self, is_repeatable: bool) -> _Pool:
        pool = self._pools.get(is_repeatable)
        if pool is None or not pool.is_trusted(KEPT_S_MAX if is_repeatable else RECENT_S_MAX):
            pool = self._pools[is_repeatable] = _Pool(self._scheme, self._host)
        return pool


@lru_cache(SERVERS_MAX)
def _find_server(scheme: str, host: str) -> _Server:
    return _Server(scheme, host)


@lru_cache(1)
def _load_certificates(_versions: tuple[tuple[str, int], ...]) -> ssl.SSLContext:
    """Reading the root certificates costs as much as a hundred requests, so it happens only when their files change."""
    context = create_urllib3_context()
    context.load_default_certs()
    # A private authority may name its server only in the certificate's subject.
    context.hostname_checks_common_name = True
    return context


def _find_cause(error: Exception) -> Exception:
    """Finds the standard library's error behind one of urllib3, whose `__cause__` may lead nowhere."""
    cause: BaseException | None = error
    while cause is not None and not isinstance(cause, (OSError, HTTPException)):
        cause = cause.__context__ or cause.__cause__
    return cause or OSError(str(error))


# Two processes that share a connection would read each other's responses. Windows cannot fork.
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_find_server.cache_clear)
