/** Ada, the buyer of `martillo cluster --demo` who has a webhook. Ada bids once on each auction, and is soon outbid. */
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { RequestId } from '../../../protocol/ids.ts'
import type { Io } from '../io.ts'
import { createReceiver, describeNotification } from '../listen.ts'
import type { Target } from '../target.ts'
import { isOperational, persist } from './crowd.ts'

interface NotifiedBuyer {
  bidOn(auction: AuctionView): void
  stop(): void
}

/** `onNotified` receives each notification once, after its signature was verified. */
export async function startNotifiedBuyer(
  target: Target,
  onNotified: (kind: string, text: string) => void,
  io: Io,
): Promise<NotifiedBuyer> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`
  const key = randomUUID() as RequestId
  const ada = await persist(() => target.http().registerBuyer({ name: 'Ada', endpoint }, key))
  const receive = createReceiver(
    { secret: ada.webhookSecret ?? '' },
    (event) => onNotified(event.data.kind, describeNotification(event)),
    { ...io, stderr: { write: () => true } },
  )
  server.on('request', (request, response) => receive(request, response).catch(() => response.destroy()))
  const http = target.http(ada.token)
  const ignoreRefusal = (error: unknown): void => {
    if (!isOperational(error)) throw error
  }
  return {
    bidOn: ({ askingBid, id }) =>
      void http.placeBid({ auctionId: id, amount: askingBid + 500 }).catch(ignoreRefusal),
    stop() {
      server.closeAllConnections()
      server.close()
    },
  }
}
