"""Chooses the proxy for a server from the environment, as `urllib` does. Requests and sockets share this rule.

Source: docs/internals/spec.md CLIENT83.
"""

import re
from dataclasses import dataclass, field
from urllib.parse import unquote_to_bytes
from urllib.request import getproxies, proxy_bypass


@dataclass(frozen=True)
class Proxy:
    scheme: str
    # With the port, if the setting has one.
    host: str
    # `user:password`, or empty. It must stay out of logs and errors.
    login: bytes = field(repr=False)


def find_proxy(scheme: str, host: str) -> Proxy | None:
    """`scheme` is the server's, http or https. `host` may have a port."""
    setting = getproxies().get(scheme)
    if setting is None or proxy_bypass(host):
        return None

    # A URL parser would end the login at a "/" or "#" in its password, and name that part in its error.
    prefix = re.match(r"(\w+)://", setting)
    login, _, address = setting[prefix.end() if prefix else 0 :].rpartition("@")
    proxy_scheme = prefix[1].lower() if prefix else "http"

    # urllib asks for a tunnel without TLS, so many settings call a plain proxy "https://".
    if scheme == proxy_scheme == "https":
        proxy_scheme = "http"
    return Proxy(proxy_scheme, address.partition("/")[0], unquote_to_bytes(login))
