"""The error for a request that the server has refused."""

from typing import Any


class ProblemError(Exception):
    """The server refused a request.

    `code` is the stable error code, `problem` is the whole response body, and `key` is the idempotency key of a write.
    """

    def __init__(self, problem: dict[str, Any]) -> None:
        super().__init__(problem.get("detail") or problem["title"])
        self.problem = problem
        self.code: str = problem["code"]
        self.key: str | None = None
