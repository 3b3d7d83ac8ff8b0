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
POOLS_MAX = 32
# A connection can die without a word to either side, and a request on it then hangs. So a server's connections are
# trusted only just after it has responded.
SILENT_S_MAX = 1
# Even while some are busy, a router forgets the others after a few idle minutes.
KEPT_S_MAX = 60
REDIRECTS = urllib3.BaseHTTPResponse.REDIRECT_STATUSES
REDIRECTS_MAX = 10

# The callers decide what is sent again, because only they know whether that is safe.
_NO_RETRIES = urllib3.Retry(connect=False, read=False, other=0, respect_retry_after_header=False)

# Times here are the wall clock's, because the monotonic clock stands still while a computer sleeps.
_kept_since_s = time.time()


class Response(NamedTuple):
    status: int
    body: bytes
    headers: Mapping[str, str]


class WatchedRequest(Request):
    """Tells another thread that its response has begun, so that a long download is not taken for silence."""

    is_answered = False


def send(request: Request, timeout_s: float, *, is_repeatable: bool) -> Response:
    """Blocks until the whole response has arrived. Raises `OSError` or `HTTPException` if it does not.

    A server may close an idle connection just as a request leaves on it. So a request that cannot be sent again only
    takes a connection that was opened within the same second, which no server closes yet.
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


def _send_once(request: Request, timeout_s: float, is_repeatable: bool, watched: Request) -> Response:
    """Each server has its own proxy and certificates, so urllib3 must not follow a redirect with those of this one."""
    key = (request.type, request.host)
    try:
        pool = _find_trusted_pool(*key) if is_repeatable else _find_recent_pool(*key, int(time.monotonic()))
        response = pool.open(request, timeout_s)
        if isinstance(watched, WatchedRequest) and response.status not in REDIRECTS:
            watched.is_answered = True
        body = response.read()
        pool.heard_at_s = time.time()
        return Response(response.status, body, response.headers)
    except urllib3.exceptions.HTTPError as error:
        # The other connections have probably broken too, and a retry must not take one of them.
        forget_connections()
        raise _find_cause(error) from None


class _Pool:
    """The connections to one server."""

    def __init__(self, scheme: str, host: str) -> None:
        self.heard_at_s = time.time()
        self._manager = _create_manager(scheme, host)
        weakref.finalize(self, self._manager.clear)
        is_proxied = isinstance(self._manager, urllib3.ProxyManager)
        self._direct = None if is_proxied else self._manager.connection_from_url(f"{scheme}://{host}")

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


def _find_trusted_pool(scheme: str, host: str) -> _Pool:
    pool = _find_kept_pool(scheme, host)
    now_s = time.time()
    if 0 <= now_s - pool.heard_at_s < SILENT_S_MAX and now_s - _kept_since_s < KEPT_S_MAX:
        return pool

    forget_connections()
    return _find_kept_pool(scheme, host)


@lru_cache(POOLS_MAX)
def _find_kept_pool(scheme: str, host: str) -> _Pool:
    return _Pool(scheme, host)


@lru_cache(1)
def _find_recent_pool(scheme: str, host: str, _second: int) -> _Pool:
    return _Pool(scheme, host)


@lru_cache(1)
def _load_certificates(_versions: tuple[tuple[str, int], ...]) -> ssl.SSLContext:
    """Reading the root certificates costs as much as a hundred requests, so it happens only when their files change."""
    context = create_urllib3_context()
    context.load_default_certs()
    # A private authority may name its server only in the certificate's subject.
    context.hostname_checks_common_name = True
    return context


def forget_connections() -> None:
    """Requests in flight go on. A pool's connections close when the last of its requests has ended."""
    global _kept_since_s
    _find_kept_pool.cache_clear()
    _find_recent_pool.cache_clear()
    _kept_since_s = time.time()


def _find_cause(error: Exception) -> Exception:
    """Finds the standard library's error behind one of urllib3, whose `__cause__` may lead nowhere."""
    cause: BaseException | None = error
    while cause is not None and not isinstance(cause, (OSError, HTTPException)):
        cause = cause.__context__ or cause.__cause__
    return cause or OSError(str(error))


# Two processes that share a connection would read each other's responses. Windows cannot fork.
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=forget_connections)
