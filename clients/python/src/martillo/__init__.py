"""The Python client for the Martillo auction server: bids, live auction watches and HTTP calls."""

lazy from . import models
from .amounts import format_amount, parse_amount
from .api import Api
from .bids import ClientError
from .http import House, ProblemError, pages, path_of
from .session import Session, State
from .standing import find_standing
from .watches import Event, Refused, Snapshot, Watch

__all__ = [
    "Api",
    "ClientError",
    "Event",
    "House",
    "ProblemError",
    "Refused",
    "Session",
    "Snapshot",
    "State",
    "Watch",
    "find_standing",
    "format_amount",
    "pages",
    "parse_amount",
    "path_of",
]
