"""The addresses of a deployment's servers: those that the caller gave, and those that a server announced.

The address that was used longest ago is tried next. Source: docs/internals/spec.md CLIENT17, CLIENT46.
"""

import random
import re
from collections.abc import Sequence

ANNOUNCED_MAX = 16


class Addresses:
    def __init__(self, given: Sequence[str]) -> None:
        if any("://" not in url for url in given):
            raise ValueError("a server's URL must begin with http:// or https://")
        # A socket's own address, `ws://HOST/ws`, names its server too.
        self.given = [re.sub(r"^(ws.+[^/])/ws$", r"\1", url.rstrip("/")) for url in given]
        self.queue = list(dict.fromkeys(self.given))

    def take(self) -> str:
        """Returns the address for the next attempt."""
        url = self.queue[0]
        self.postpone(url)
        return url

    def postpone(self, url: str) -> None:
        """Has all other addresses tried before this one."""
        self.queue = [*(other for other in self.queue if other != url), url]

    def learn(self, announced: Sequence[str], source: str) -> None:
        """Replaces the announced addresses with those that the server at `source` has named."""
        # The token goes to these addresses, so a client that has encryption never gives it up.
        is_secure = source.lower().startswith(("https:", "wss:"))
        schemes = ("https://",) if is_secure else ("https://", "http://")
        urls = [url for url in announced if url.startswith(schemes)][:ANNOUNCED_MAX]
        queue = [url for url in self.queue if url == source or url in self.given or url in urls]

        # A random order spreads the clients of a failed server over the others.
        added = [url for url in urls if url not in queue]
        random.shuffle(added)
        self.queue = [*added, *queue]
