/**
 * The prototype's server. Its argument is the leader's port.
 *
 * It accepts frames of the public protocol, reads only their ids, and forwards one block of bids per
 * event-loop iteration. A bid gets its response once the leader has confirmed the block.
 */
import { connect } from 'node:net'
import { systemClock } from '../../lib/runtime/clock.ts'
import { openEdge } from '../../server/engine/transport/open-edge.ts'
import type { Socket } from '../../server/engine/transport/socket.ts'
import { readBlocks, writeBlock } from './blocks.ts'

interface Session {
  socket?: Socket
}

interface Bid {
  readonly session: Session
  readonly id: number
}

const leader = connect(Number(process.argv[2]), '127.0.0.1')
const text = new TextDecoder()
let gathered: Uint8Array[] = []
let bids: Bid[] = []
const blocks = new Map<number, readonly Bid[]>()
let blockCount = 0

function take(session: Session, bytes: Uint8Array): void {
  const message = text.decode(bytes)
  const { id } = JSON.parse(message) as { readonly id: number }
  if (bids.length === 0) setImmediate(flush)
  bids.push({ session, id })
  gathered.push(Buffer.from(message, 'latin1'))
}

function flush(): void {
  const number = ++blockCount
  const head = Buffer.alloc(4)
  head.writeUInt32BE(number)
  writeBlock(leader, Buffer.concat([head, ...gathered]))
  blocks.set(number, bids)
  gathered = []
  bids = []
}

readBlocks(leader, (block) => {
  const number = block.readUInt32BE(0)
  for (const { session, id } of blocks.get(number) ?? [])
    session.socket?.send(`{"type":"bid_accepted","replyTo":${id}}`)
  blocks.delete(number)
})

const edge = await openEdge<Session>(
  { carrier: 'auto', onSlowCarrier: () => undefined },
  {
    host: '127.0.0.1',
    port: 0,
    socketPath: '/ws',
    messageBytesMax: 16 * 1024,
    bufferedBytesMax: 1024 * 1024,
    idleTimeoutSeconds: 120,
    messageTimeoutMs: 10_000,
    clock: systemClock,
  },
  {
    http: () => ({ status: 404, headers: {}, body: '' }),
    upgrade: () => ({ accept: true, subprotocol: 'martillo.v1.json', session: {} }),
    open: (session, socket) => {
      session.socket = socket
    },
    message: take,
    drain: () => undefined,
    dropped: () => {
      throw new Error('a client of the bench did not read fast enough')
    },
    ping: () => undefined,
    pong: () => undefined,
    close: () => undefined,
    fault: (error) => {
      throw error
    },
  },
)
process.on('disconnect', () => process.exit(0))
process.send?.({ port: edge.port })
