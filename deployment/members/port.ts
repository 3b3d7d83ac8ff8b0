/**
 * A member's one port. It decides who may connect, and hands each connection to the replica, the monitor or a call handler.
 *
 *   a member                  everything, but only one run of it at a time (greetings.ts decides which)
 *   another run of a member   may only greet
 *   a removed member          is told so, even with a retired key
 *   a guest                   may only ask to join
 *
 * Source: docs/internals/spec.md MEMBERS3, MEMBERS6.
 */
import { isIP, type Socket } from 'node:net'
import { networkInterfaces } from 'node:os'
import { isLoopback } from '../../lib/runtime/networks.ts'
import { listenWithKeys } from '../../lib/wire/psk.ts'
import {
  type Address,
  type ByteStream,
  formatAddress,
  type Listen,
  parseAddress,
  type StreamServer,
} from '../../lib/wire/stream.ts'
import { wrapTrustedSocket } from '../../lib/wire/tcp.ts'
import { CallError, type CallResult, serveCalls } from './calls.ts'
import { deriveInvitationKey, derivePortKey, nameKey } from './keys.ts'
import { listKeys, type MemberFile, nameMember, wasRemoved } from './member-file.ts'
import { type Caller, type Channel, type GuestCaller, type MemberCaller, parseCaller } from './network.ts'

/** The handlers that any run of a member may call. */
const openHandlers: readonly string[] = ['greet', 'identify']

/**
 * Where a member listens, and where its own processes reach it. A name, or an address that a router or a container
 * forwards, is not one of this machine's, so the port then opens on all of them.
 */
export function planListening(memberAddress: string): { readonly listen: Address; readonly local: string } {
  const { host, port } = parseAddress(memberAddress)
  const own = Object.values(networkInterfaces()).flat()
  if (isLoopback(host) || own.some((one) => one?.address === host))
    return { listen: { host, port }, local: memberAddress }

  const hasIpv6 = isIP(host) !== 4 && own.some((one) => one?.family === 'IPv6')
  return {
    listen: { host: hasIpv6 ? '::' : '0.0.0.0', port },
    local: formatAddress({ host: '127.0.0.1', port }),
  }
}

/** A present or former member of this cluster may call with a key that is too old or too new. */
function isForeign(caller: Caller, { nextNodeId }: MemberFile): boolean {
  return caller.kind === 'member' && caller.to !== 0 && caller.nodeId >= nextNodeId
}

export type ReplicaHandler = (body: Buffer, from: string, caller: MemberCaller) => Promise<CallResult>

export class MemberPort {
  /** Responds to a guest. Until it is set, guests are told to try again. */
  onGuest: ((body: Buffer, guest: GuestCaller) => Promise<CallResult>) | undefined
  /** Responds to calls for which no handler is registered here. */
  onOtherCall: ((handler: string, body: Buffer, from: string) => Promise<CallResult>) | undefined
  /** Called when somebody with an unknown key expects a member here. Anybody can claim that. */
  onForeignCall: (() => void) | undefined

  readonly #readFile: () => MemberFile
  readonly #handlers = new Map<string, ReplicaHandler>()
  readonly #acceptors = new Map<Channel, (stream: ByteStream) => void>()
  readonly #sockets = new Map<Socket, Caller>()
  /** By node id, the run that may connect. */
  readonly #runs = new Map<number, string>()
  readonly #takeCalls = serveCalls<Caller>((handler, body, caller) => this.#respond(handler, body, caller))
  #server: StreamServer | undefined

  constructor(readFile: () => MemberFile, run: string) {
    this.#readFile = readFile
    this.#runs.set(readFile().nodeId, run)
  }

  /** Rejects with TransportError. */
  async open(address: Address): Promise<void> {
    this.#server = await listenWithKeys(address, {
      identify: (identity) => this.#identify(identity),
      accept: (socket, caller) => this.#accept(socket, caller),
    })
  }

  async close(): Promise<void> {
    await this.#server?.close()
    this.#closeWhere(() => true)
  }

  handle(handler: string, respond: ReplicaHandler): void {
    this.#handlers.set(handler, respond)
  }

  /** Lets the replica or the monitor listen on its channel of this port. */
  listen(channel: Channel): Listen {
    return async (address, accept) => {
      this.#acceptors.set(channel, accept)
      return { address, close: async () => void this.#acceptors.delete(channel) }
    }
  }

  findRun(nodeId: number): string | undefined {
    return this.#runs.get(nodeId)
  }

  /** Lets this run of a member connect, and disconnects any other. */
  admitRun(nodeId: number, run: string): void {
    this.#runs.set(nodeId, run)
    this.#closeWhere((caller) => caller.kind === 'member' && caller.nodeId === nodeId && caller.run !== run)
  }

  /** Disconnects members that were removed since they connected. Their calls get the reason instead. */
  closeRemoved(): void {
    const file = this.#readFile()
    this.#closeWhere(
      (caller) => caller.kind === 'member' && caller.channel !== 'calls' && wasRemoved(file, caller.nodeId),
    )
  }

  #closeWhere(isUnwanted: (caller: Caller) => boolean): void {
    for (const [socket, caller] of this.#sockets) if (isUnwanted(caller)) socket.destroy()
  }

  #identify(identity: string): { readonly psk: Buffer; readonly caller: Caller } | undefined {
    const file = this.#readFile()
    const caller = parseCaller(identity)
    if (caller === undefined) return undefined

    // The roster says whether an invitation still counts, whichever key it was made with.
    const mayUseRetired = caller.kind === 'guest' || wasRemoved(file, caller.nodeId)
    const keys = mayUseRetired ? [...listKeys(file), ...file.retiredKeys] : listKeys(file)
    const key = keys.find((one) => nameKey(one) === caller.keyName)
    if (key === undefined) {
      if (isForeign(caller, file)) this.onForeignCall?.()
      return undefined
    }

    const psk = caller.kind === 'guest' ? deriveInvitationKey(key, caller.invitationId) : derivePortKey(key)
    return { psk, caller }
  }

  #accept(socket: Socket, caller: Caller): void {
    this.#sockets.set(socket, caller)
    socket.once('close', () => this.#sockets.delete(socket))
    if (caller.kind === 'guest' || caller.channel === 'calls') {
      this.#takeCalls(socket, caller)
      return
    }

    const accept = this.#acceptors.get(caller.channel)
    if (accept === undefined || this.#findRefusal(caller) !== undefined) socket.destroy()
    else accept(wrapTrustedSocket(socket, false))
  }

  #findRefusal({ nodeId, run, to }: MemberCaller, isGreeting = false): CallError | undefined {
    const file = this.#readFile()
    const name = nameMember(nodeId)
    if (wasRemoved(file, nodeId)) return new CallError('member_removed', `${name} was removed`)
    if (to !== 0 && to !== file.nodeId)
      return new CallError('wrong_member', `this is ${nameMember(file.nodeId)}, not ${nameMember(to)}`)
    if (isGreeting || this.#runs.get(nodeId) === run) return undefined
    return new CallError('not_greeted', `this run of ${name} has not been admitted yet`)
  }

  async #respond(handler: string, body: Buffer, caller: Caller): Promise<CallResult> {
    const notReady = (): never => {
      throw new CallError('unavailable', `${nameMember(this.#readFile().nodeId)} is starting`)
    }
    if (caller.kind === 'guest') return await (this.onGuest ?? notReady)(body, caller)

    const refusal = this.#findRefusal(caller, openHandlers.includes(handler))
    if (refusal !== undefined) throw refusal

    const from = nameMember(caller.nodeId)
    const respond = this.#handlers.get(handler)
    return await (respond?.(body, from, caller) ?? (this.onOtherCall ?? notReady)(handler, body, from))
  }
}
