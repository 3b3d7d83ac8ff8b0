"""Runs this client for the conformance suite (clients/conformance/README.md).

It reads one JSON command per line, and prints each of the session's events and results as one line of JSON.
"""

import asyncio
import json
import sys
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).parent / "src"))

from martillo import (
    ClientError,
    Event,
    House,
    ProblemError,
    Refused,
    Session,
    Snapshot,
    Watch,
    find_standing,
    parse_amount,
)


def say(said: str, **fields: Any) -> None:
    print(json.dumps({"said": said, **fields}), flush=True)


def say_current(is_current: bool) -> None:
    say("current", isCurrent=is_current)


class Driver:
    def __init__(self) -> None:
        self.session: Session | None = None
        self.tasks: set[asyncio.Task[None]] = set()

    def start(self, work: Any) -> None:
        task = asyncio.create_task(work)
        self.tasks.add(task)
        task.add_done_callback(self.tasks.discard)

    async def connect(self, order: dict[str, Any]) -> None:
        self.session = Session(
            order["url"],
            token=order.get("token"),
            other_urls=order.get("otherUrls", ()),
            bid_patience_s=order.get("bidPatienceMs", 60_000) / 1000,
            on_state=lambda state: say(
                "state", name=state.name, reason=state.reason, retryInMs=state.retry_in_ms
            ),
            on_private=lambda frame: say(
                "private", auctionId=frame["auctionId"], seq=frame["seq"], type=frame["type"]
            ),
        )
        self.house = House(order["url"], order.get("token"), session=self.session)
        await self.session.__aenter__()

    async def follow(self, watch: Watch) -> None:
        auction_id = watch.auction_id
        async for heard in watch:
            if isinstance(heard, Refused):
                say("refused", auctionId=auction_id, code=heard.code)
                continue
            fields = {"auctionId": auction_id, "seq": heard.auction["seq"], "auction": heard.auction}
            fields["standing"] = find_standing(heard.auction)
            if isinstance(heard, Snapshot):
                say("snapshot", missed=heard.missed, **fields)
            elif isinstance(heard, Event):
                say("event", type=heard.event["type"], **fields)

    async def bid_over_http(self, order: dict[str, Any]) -> None:
        try:
            await self.house.post("/bids", {"auctionId": order["auctionId"], "amount": order["amount"]})
            say("answer", outcome="accepted")
        except ProblemError as problem:
            say("answer", outcome="rejected", code=problem.code)

    async def bid(self, order: dict[str, Any]) -> None:
        assert self.session is not None
        request_id = order["requestId"]
        try:
            answer = await self.session.place_bid(order["auctionId"], order["amount"], request_id=request_id)
        except ClientError as error:
            say("answer", requestId=request_id, outcome="failed", code=error.code)
            return
        if answer["type"] == "bid_accepted":
            say("answer", requestId=request_id, outcome="accepted")
        else:
            say("answer", requestId=request_id, outcome="rejected", code=answer["code"])

    async def obey(self, order: dict[str, Any]) -> None:
        what = order["do"]
        if what == "connect":
            await self.connect(order)
        elif what == "decode":
            say("decoded", frame=json.loads(order["text"]))
        elif what == "amount":
            try:
                say("amount", minor=parse_amount(order["text"], order["currency"]))
            except ValueError:
                say("amount", minor=None)
        elif what == "reset":
            if self.session is not None:
                await self.session.close()
            self.session = None
            say("ready")
        elif self.session is not None:
            if what == "watch":
                self.start(self.follow(self.session.watch(order["auctionId"], on_current=say_current)))
            elif what == "unwatch":
                self.session.unwatch(order["auctionId"])
            elif what == "bid":
                self.start(self.bid(order))
            elif what == "bid_over_http":
                self.start(self.bid_over_http(order))
            elif what == "time":
                say("time", serverMs=self.session.now_ms())


async def main() -> None:
    driver = Driver()
    reader = asyncio.StreamReader()
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), sys.stdin)
    while line := await reader.readline():
        await driver.obey(json.loads(line))


asyncio.run(main())
