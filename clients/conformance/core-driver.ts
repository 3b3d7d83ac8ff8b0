/**
 * The conformance driver for clients/core. It reads one JSON command per line, and prints each of the
 * session's events and results as one line of JSON. README.md describes the format.
 */
import { stdin } from 'node:process'
import { createInterface } from 'node:readline'
import { WebSocket } from 'ws'
import {
  type AuctionId,
  ClientError,
  type Connected,
  connect,
  findStanding,
  jsonCodec,
  ProblemError,
  parseAmount,
  type RequestId,
  type WebSocketClass,
} from '../core/index.ts'
import type { Order } from './driver.ts'

type Watching = Extract<Order, { do: 'watch' | 'unwatch' }>

let connected: Connected | undefined
const stops = new Map<string, () => void>()

function say(said: string, fields: object = {}): void {
  console.log(JSON.stringify({ said, ...fields }))
}

function open({ url, ...options }: Omit<Extract<Order, { do: 'connect' }>, 'do'>): void {
  connected = connect(url, { ...options, WebSocket: WebSocket as unknown as WebSocketClass })
  const { session } = connected
  session.on('state', (state) => say('state', state))
  session.on('private', ({ auctionId, seq, type }) => say('private', { auctionId, seq, type }))
}

function watch(auctionId: string): void {
  const stop = connected?.session.watch(
    auctionId as AuctionId,
    (heard) => {
      if (heard.type === 'refused') {
        say('refused', { auctionId, code: heard.code })
        return
      }
      const { auction } = heard
      const view = { auctionId, seq: auction.seq, auction, standing: findStanding(auction) }
      if (heard.type === 'snapshot') say('snapshot', { ...view, missed: heard.missed })
      else say('event', { ...view, type: heard.event.type })
    },
    (isCurrent) => say('current', { isCurrent }),
  )
  if (stop !== undefined) stops.set(auctionId, stop)
}

async function bid(id: string, amount: number, request: string): Promise<void> {
  const requestId = request as RequestId
  try {
    const answer = await connected?.session.placeBid({ auctionId: id as AuctionId, amount, requestId })
    const isAccepted = answer?.type === 'bid_accepted'
    say('answer', {
      requestId,
      outcome: isAccepted ? 'accepted' : 'rejected',
      ...(!isAccepted && { code: answer?.code }),
    })
  } catch (error) {
    say('answer', {
      requestId,
      outcome: 'failed',
      code: error instanceof ClientError ? error.code : String(error),
    })
  }
}

const handlers: Readonly<Record<string, (order: never) => void>> = {
  connect: ({ do: _, ...options }: Extract<Order, { do: 'connect' }>) => open(options),
  watch: ({ auctionId }: Watching) => watch(auctionId),
  unwatch: ({ auctionId }: Watching) => stops.get(auctionId)?.(),
  bid({ amount, auctionId, requestId }: Extract<Order, { do: 'bid' }>) {
    void bid(auctionId, amount, requestId)
  },
  bid_over_http({ amount, auctionId: id }: Extract<Order, { do: 'bid_over_http' }>) {
    const placed = connected?.http.placeBid({ auctionId: id as AuctionId, amount })
    placed?.then(
      () => say('answer', { outcome: 'accepted' }),
      (error: unknown) => {
        const code = error instanceof ProblemError ? error.problem.code : String(error)
        say('answer', { outcome: 'rejected', code })
      },
    )
  },
  time: () => say('time', { serverMs: connected?.session.serverNowMs() }),
  decode: ({ text }: Extract<Order, { do: 'decode' }>) => say('decoded', { frame: jsonCodec.decode(text) }),
  amount({ currency, text }: Extract<Order, { do: 'amount' }>) {
    const read = parseAmount(text, currency)
    say('amount', { minor: read.ok ? read.amount : null })
  },
  reset() {
    connected?.session.close()
    connected = undefined
    say('ready')
  },
}

createInterface({ input: stdin }).on('line', (line) => {
  const order = JSON.parse(line) as Order
  handlers[order.do]?.(order as never)
})
