/**
 * Accepts the servers' connections to a monitor and passes their heartbeats to the detector.
 *
 * A connection represents only the server named in its hello. It is closed if it breaks the protocol.
 *
 * Source: docs/internals/spec.md WATCH1 and WATCH2.
 */

import type { Logger } from '../lib/runtime/logger.ts'
import { Acceptor } from '../lib/wire/acceptor.ts'
import type { Connection, ConnectionHandlers } from '../lib/wire/connection.ts'
import type { TransportError, TransportErrorCode } from '../lib/wire/errors.ts'
import type { Hello } from '../lib/wire/handshake.ts'
import type { Address, Listen } from '../lib/wire/stream.ts'
import type { Timing } from '../lib/wire/timing.ts'
import type { ServerId } from '../protocol/ids.ts'
import type { Detector } from './detector.ts'
import { decodeServerMessage, heartbeatLimits, monitorHello } from './heartbeat-codec.ts'

export interface ListenerOptions {
  readonly detector: Detector
  readonly timing: Timing
  readonly logger: Logger
  readonly listen: Listen
  readonly address: Address
  /** Identifies this run of the monitor's process. */
  readonly instance: string
  /** The monitor's permanent name. */
  readonly name: string
  /** Called when a connection closes, so that the monitor reacts without waiting for a tick. */
  readonly changed: () => void
}

/** Twice the detector's `serversMax`, because an old connection may briefly outlive its server. */
const connectionsMax = 2_048

/** Ways for a connection to close that are not worth a warning. A port probe connects and closes again. */
const plainEnds: ReadonlySet<TransportErrorCode> = new Set(['closed', 'not_greeted', 'stopped'])

/** Rejects with `TransportError` when the address cannot be listened on. */
export function openListener(options: ListenerOptions): Promise<Acceptor> {
  const { detector, timing, logger, listen, address, instance, name, changed } = options
  let lastConnection = 0

  const ended = (cause: TransportError, remote = ''): void => {
    if (!plainEnds.has(cause.code)) logger.warn('heartbeat_refused', { remote, reason: cause.message })
  }

  const opened = (connection: Connection, theirs: Hello): ConnectionHandlers => {
    const number = ++lastConnection
    const serverId = theirs.serverId as ServerId
    detector.opened(serverId, number)
    logger.info('server_connected', { serverId, instance: theirs.instance })

    return {
      frame(kind, body) {
        const message = decodeServerMessage(kind, body)
        if (message.type === 'heartbeat') detector.received(number, message)
        else detector.leaving(number)
      },
      writable: () => undefined,
      closed(cause) {
        ended(cause, connection.remote)
        detector.closed(number, timing.clock.monotonicMs())
        changed()
      },
    }
  }

  return Acceptor.open({
    listen,
    address,
    timing,
    limits: heartbeatLimits,
    hello: monitorHello(instance, name),
    owners: { heartbeat: { admit: (theirs) => admit(detector, theirs), opened } },
    connectionsMax,
    failed: ended,
  })
}

function admit(detector: Detector, { serverId = '' }: Hello) {
  if (serverId === '') return { code: 'wrong_role', reason: 'a server without an id' } as const
  if (detector.hasRoomFor(serverId as ServerId)) return undefined
  return { code: 'too_many_connections', reason: 'this monitor has reached its limit of servers' } as const
}
