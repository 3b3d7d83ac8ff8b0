"""Codes of the protocol. Made by `npm run tool -- documents`: do not edit."""

# WebSocket close codes: why the server closed the socket, and when to reconnect.
CLOSE_CODES: dict[int, tuple[str, str]] = {
    1001: ("going_away", "soon"),
    1008: ("policy", "never"),
    1009: ("frame_too_large", "later"),
    1011: ("internal", "soon"),
    1012: ("restart", "soon"),
    1013: ("overloaded", "later"),
    4401: ("token", "never"),
    4408: ("heartbeat", "soon"),
    4413: ("slow_reader", "soon"),
    4429: ("rate", "later"),
}

# Errors after which the same frame may be sent again.
RETRIED_ERRORS = frozenset(
    {
        "draining",
        "internal",
        "outcome_unknown",
        "overloaded",
        "rate_limited",
        "unavailable",
    }
)

PUBLIC_EVENTS = frozenset(
    {
        "asking_bid_set",
        "auction_cancelled",
        "auction_edited",
        "auction_extended",
        "auction_opened",
        "auction_passed",
        "auction_paused",
        "auction_resumed",
        "auction_sold",
        "bid_placed",
        "bid_retracted",
        "bids_opened",
        "lot_reopened",
        "reveal_started",
    }
)

PRIVATE_EVENTS = frozenset(
    {
        "leading",
        "lost",
        "offer_made",
        "outbid",
        "ranked",
        "reveal_due",
        "terms_corrected",
        "won",
    }
)

# The paths of the writes that their idempotency key does not protect.
UNKEYED_WRITES = r"\/((buyers|invoices|statements)\/[^/]+\/(invitation|send)|mail\/test|email\/start|endpoints\/[^/]+\/rotate|house(\/clock|\/setup\/mail)?|tokens\/(revoke|end-others)|guest-links|sign-out)(\?|$)"

# Decimal places of the currencies that do not have two.
MINOR_DIGITS: dict[str, int] = {
    "BHD": 3,
    "BIF": 0,
    "CLF": 4,
    "CLP": 0,
    "DJF": 0,
    "GNF": 0,
    "IQD": 3,
    "ISK": 0,
    "JOD": 3,
    "JPY": 0,
    "KMF": 0,
    "KRW": 0,
    "KWD": 3,
    "LYD": 3,
    "OMR": 3,
    "PYG": 0,
    "RWF": 0,
    "TND": 3,
    "UGX": 0,
    "UYI": 0,
    "UYW": 4,
    "VND": 0,
    "VUV": 0,
    "XAF": 0,
    "XOF": 0,
    "XPF": 0,
}
