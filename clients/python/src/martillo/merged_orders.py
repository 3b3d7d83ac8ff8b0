"""Decides which of a trading session's waiting requests leave in one batch.

A caller's batch is never split, and a merged batch that arrives twice does no more than one that arrives once.
Source: docs/internals/spec.md CLIENT27.
"""

import json
from collections.abc import Iterable
from typing import Any

ORDER_TYPES = {
    "/orders": "place_order",
    "/orders/replace": "replace_order",
    "/orders/cancel": "cancel_order",
    "/orders/cancel-all": "cancel_orders",
    "/orders/batch": "batch_orders",
}
ENTRIES_MAX = 100
# A body may have 64 KiB. The rest is for the batch's own fields.
ENTRY_BYTES_MAX = 60 * 1024

Body = dict[str, Any]


def find_trading_session(body: Body) -> tuple[str, str]:
    """Order numbers belong to one session of an account, which covers all books of its market."""
    named = [body, *_read_requests(body)[:1]]
    name = next((name for one in named if (name := one.get("marketId") or one.get("bookId"))), "")
    return str(name).split(":")[0], str(body.get("session") or 0)


def places_orders(path: str, body: Body) -> bool:
    """Whether a request can place or replace an order. Only the others are still sent once their moment has passed."""
    requests = _read_requests(body) if path == "/orders/batch" else [{"type": ORDER_TYPES[path]}]
    return not (requests and all(map(_is_cancellation, requests)))


def list_entries(path: str, body: Body) -> list[Body]:
    """The entries that stand for a request in a merged batch, each with its own book.

    There are none if a batch could not carry all that the request says, or would hide that it is malformed.
    """
    fields = {name: value for name, value in body.items() if name != "session"}
    if type(body.get("session") or 0) is not int:
        return []

    if path != "/orders/batch":
        entries = [{**fields, "type": ORDER_TYPES[path]}]
    elif fields.keys() <= {"bookId", "requests"}:
        entries = [_name_book(request, body.get("bookId")) for request in _read_requests(body)]
    else:
        return []
    return entries if all(map(_is_complete, entries)) else []


def add_request_keys(entries: list[Body], key: str) -> list[Body]:
    """Gives each cancel-all the key by which the exchange recognises its repeats, whichever batch carries them.

    It is the key that a server derives from the Idempotency-Key of a request that goes alone.
    """
    return [
        {"requestKey": f"{key}/{at}", **entry} if entry.get("type") == "cancel_orders" else entry
        for at, entry in enumerate(entries)
    ]


def count_mergeable(waiting: Iterable[list[Body]], entries_max: int) -> int:
    """Returns how many of the oldest requests leave together, which is at least one."""
    count = entry_count = size = highest = 0
    for entries in waiting:
        entry_count += len(entries)
        size += len(json.dumps(entries))
        if not entries or entry_count > entries_max or size > ENTRY_BYTES_MAX:
            break
        # Cancellations count too. Otherwise a resent batch would cancel an order that followed its cancellation.
        if any(not _is_cancellation(entry) and _find_reach(entry) <= highest for entry in entries):
            break

        highest = max(highest, *map(_find_reach, entries))
        count += 1
    return max(1, count)


def build_body(path: str, body: Body) -> Body:
    """A batch for several books leaves out its own, so that a server refuses it if it would send all to that book."""
    if path != "/orders/batch":
        return body

    entries = [_name_book(request, body.get("bookId")) for request in _read_requests(body)]
    if all(entry.get("bookId") == body.get("bookId") for entry in entries):
        return body
    return {**{name: value for name, value in body.items() if name != "bookId"}, "requests": entries}


def _read_requests(body: Body) -> list[Body]:
    requests = body.get("requests")
    return requests if isinstance(requests, list) and all(isinstance(one, dict) for one in requests) else []


def _name_book(request: Body, book_id: object) -> Body:
    return request if request.get("type") == "cancel_orders" else {**request, "bookId": request.get("bookId") or book_id}


def _is_complete(entry: Body) -> bool:
    return type(_find_reach(entry)) is int and (entry.get("type") == "cancel_orders" or bool(entry.get("bookId")))


def _is_cancellation(entry: Body) -> bool:
    return entry.get("type") in ("cancel_order", "cancel_orders")


def _find_reach(entry: Body) -> Any:
    """The highest order number that an entry uses or cancels."""
    return entry.get("upTo" if entry.get("type") == "cancel_orders" else "number")
