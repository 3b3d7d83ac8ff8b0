/**
 * Connects to the ports of members. The identity in the TLS handshake says who calls whom, and for what:
 *
 *   member.KEY.FROM.RUN.TO.CHANNEL     a member. RUN is random for each start, and TO is 0 for whoever listens there
 *   guest.KEY.INVITATION               a machine that asks to join
 */
import type { TLSSocket } from 'node:tls'
import { TransportError } from '../../lib/wire/errors.ts'
import { connectWithKey } from '../../lib/wire/psk.ts'
import { type Dial, parseAddress } from '../../lib/wire/stream.ts'
import { wrapTrustedSocket } from '../../lib/wire/tcp.ts'
import type { Route } from './calls.ts'
import { derivePortKey, nameKey } from './keys.ts'
import { listKeys, type MemberFile, nameMember, parseMemberName } from './member-file.ts'

/** `state`: Raft and the link. `monitor`: a server's heartbeats. `calls`: requests, as HTTP. */
const channels = ['state', 'monitor', 'calls'] as const
export type Channel = (typeof channels)[number]

export interface MemberCaller {
  readonly kind: 'member'
  readonly keyName: string
  readonly nodeId: number
  readonly run: string
  readonly to: number
  readonly channel: Channel
}

export interface GuestCaller {
  readonly kind: 'guest'
  readonly keyName: string
  readonly invitationId: string
}

export type Caller = MemberCaller | GuestCaller

export const formatGuest = (keyName: string, invitationId: string): string =>
  `guest.${keyName}.${invitationId}`

export function parseCaller(identity: string): Caller | undefined {
  const [kind, keyName = '', third = '', run = '', to = '', name] = identity.split('.')
  if (kind === 'guest') return { kind, keyName, invitationId: third }

  const channel = channels.find((one) => one === name)
  if (kind !== 'member' || channel === undefined || !/^\d{1,9} \d{1,9}$/.test(`${third} ${to}`))
    return undefined
  return { kind, keyName, nodeId: Number(third), run, to: Number(to), channel }
}

/** A member at its known address, or whoever listens at `address`. */
export interface Destination {
  readonly nodeId?: number
  readonly address?: string
}

export interface NetworkOptions {
  readonly run: string
  readonly readFile: () => MemberFile
  /** Where this member's own port is reached from this machine. */
  readonly localAddress: string
}

export class MemberNetwork {
  readonly #options: NetworkOptions

  constructor(options: NetworkOptions) {
    this.#options = options
  }

  /** Throws TransportError for a member that is not known. */
  findAddress({ address, nodeId = 0 }: Destination): string {
    const file = this.#options.readFile()
    if (address !== undefined) return address
    if (nodeId === file.nodeId) return this.#options.localAddress

    const member = file.members.find((one) => one.nodeId === nodeId)
    if (member === undefined) throw new TransportError('connect_failed', `${nameMember(nodeId)} is no member`)
    return member.address
  }

  /** Rejects with TransportError. */
  async connect(to: Destination, channel: Channel, signal: AbortSignal): Promise<TLSSocket> {
    const { readFile, run } = this.#options
    const { nodeId } = readFile()
    const keys = listKeys(readFile())
    const address = parseAddress(this.findAddress(to))

    // While the key is being changed, the other side may have only the old one, or only the new one.
    for (let at = keys.length - 1; ; at--) {
      const key = keys[at] ?? ''
      const identity = ['member', nameKey(key), nodeId, run, to.nodeId ?? 0, channel].join('.')
      try {
        return await connectWithKey(address, { identity, psk: derivePortKey(key) }, signal)
      } catch (error) {
        if (at <= 0 || (error as TransportError).code !== 'untrusted') throw error
      }
    }
  }

  /** The route of calls. Throws TransportError for a member that is not known. */
  route(to: Destination): Route {
    const name = to.nodeId === undefined ? 'the member' : nameMember(to.nodeId)
    return {
      pool: `${name} at ${this.findAddress(to)}`,
      connect: (signal) => this.connect(to, 'calls', signal),
    }
  }

  /** Dials the addresses that `nameInRaft` gives. */
  dial(channel: Channel): Dial {
    return ({ host }, done) => {
      const cancelling = new AbortController()
      const { signal } = cancelling
      this.connect({ nodeId: parseMemberName(host) ?? 0 }, channel, signal).then(
        (socket) => (signal.aborted ? socket.destroy() : done(wrapTrustedSocket(socket, true))),
        (error: Error) => signal.aborted || done(error),
      )
      return () => cancelling.abort()
    }
  }
}
