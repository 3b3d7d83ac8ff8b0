"""Bids through our Python client with coroutines as its callbacks, and prints what they see.

usage: python_callbacks.py URL OPERATOR_TOKEN
"""
import asyncio
import sys

from martillo import House, Session


async def main(url, operator_token):
    terms = {"title": "A clock", "openingBid": 100, "durationMs": 3_600_000}
    lot = (await House(url, operator_token).post("/auctions", terms))["id"]
    ann, ben = [(await House(url).post("/buyers", {"name": name}))["token"] for name in ("Ann", "Ben")]
    failures = [OSError("the shop is down")]
    has_lost_lead = asyncio.Event()

    async def fetch_token():
        if failures:
            raise failures.pop()
        return ann

    async def on_state(state):
        if state.name == "open":
            # The next event must wait for this callback, and survive its failure.
            await has_lost_lead.wait()
            print("open")
            raise ValueError("a slip")
        if state.name == "closed":
            await asyncio.sleep(0.01)
            print("closed")

    async def bid_again():
        print("outbid")
        print((await session.place_bid(lot, 9_000))["you"]["status"])
        await session.close()

    def on_private(event):
        if event["type"] == "outbid":
            asyncio.get_running_loop().call_later(0.05, has_lost_lead.set)
            return bid_again()

    session = Session(url, token=fetch_token, on_state=on_state, on_private=on_private)
    async with session, Session(url, token=ben) as rival:
        watch = session.watch(lot)
        await session.place_bid(lot, 1_000)
        await rival.place_bid(lot, 5_000)
        async for _ in watch:
            pass


asyncio.run(main(*sys.argv[1:]))
