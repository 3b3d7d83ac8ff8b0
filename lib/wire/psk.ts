/**
 * TLS 1.3 with a pre-shared key, which encrypts a connection and authenticates both sides without certificates.
 *
 * The dialling side names the key by an identity. The identity travels unencrypted, but the handshake fails if it is
 * changed, so the accepting side may rely on what it says.
 *
 * Source: RFC 8446, 2.2 and 4.2.11; docs/internals/spec.md MEMBERS3.
 */
import type { Socket } from 'node:net'
import { connect, createSecureContext, createServer, type TLSSocket } from 'node:tls'
import { TransportError } from './errors.ts'
import { Newcomers } from './newcomers.ts'
import { type Address, formatAddress, type StreamServer } from './stream.ts'
import { keepAliveMs, listening, remoteOf, tlsHandshakeMsMax } from './tcp.ts'

/** OpenSSL uses a pre-shared key only with a SHA-256 suite. Without authorities, no certificate can stand in for it. */
const suite = { minVersion: 'TLSv1.3', ciphers: 'TLS_AES_128_GCM_SHA256', ca: [] as string[] } as const

export interface PreSharedKey {
  readonly identity: string
  readonly psk: Buffer
}

/** Rejects with TransportError: `connect_failed` if nothing responds, or `untrusted` if the other side lacks the key. */
export function connectWithKey(address: Address, key: PreSharedKey, signal: AbortSignal): Promise<TLSSocket> {
  const remote = formatAddress(address)
  const socket = connect({
    ...address,
    secureContext: createSecureContext(suite),
    pskCallback: () => key,
    checkServerIdentity: () => undefined,
  })
  socket.setNoDelay(true)
  socket.setKeepAlive(true, keepAliveMs)

  return new Promise((resolve, reject) => {
    let isReached = false
    const fail = (error: TransportError): void => {
      signal.removeEventListener('abort', abort)
      socket.destroy()
      reject(error)
    }
    const abort = (): void => fail(new TransportError('connect_failed', `${remote} did not respond in time`))
    const end = (cause?: Error): void =>
      fail(
        isReached
          ? new TransportError('untrusted', `${remote} does not know the key`, { cause })
          : new TransportError('connect_failed', `${remote}: ${cause?.message ?? 'closed'}`, { cause }),
      )
    const close = (): void => end()

    if (signal.aborted) abort()
    signal.addEventListener('abort', abort)
    socket.on('error', end).once('close', close)
    socket.once('connect', () => {
      isReached = true
    })
    socket.once('secureConnect', () => {
      // A handshake without the key is a full one, in which the other side has proved nothing that counts here.
      if (!socket.isSessionReused()) return end()
      signal.removeEventListener('abort', abort)
      socket.off('close', close)
      resolve(socket)
    })
  })
}

/** Whether the other side refused the key in the handshake. A proxy or a dying process merely closes the connection. */
export function isKeyRefusal(error: unknown): boolean {
  const { cause, code } = Object(error)
  return code === 'untrusted' && /^ERR_SSL_.*ALERT/.test(Object(cause).code)
}

export interface KeyListener<Caller> {
  /** Returns the key of an identity and what the identity says, or `undefined` to refuse the connection. */
  readonly identify: (identity: string) => { readonly psk: Buffer; readonly caller: Caller } | undefined
  readonly accept: (socket: TLSSocket, caller: Caller) => void
}

/** Rejects with TransportError `connect_failed` if the address cannot be listened on. */
export function listenWithKeys<Caller>(
  address: Address,
  { accept, identify }: KeyListener<Caller>,
): Promise<StreamServer> {
  const callers = new WeakMap<TLSSocket, Caller>()
  const newcomers = new Newcomers()
  /** Keyed by remote address and port, which the raw and the secure socket have in common. */
  const shaking = new Map<string, () => void>()

  const server = createServer({
    ...suite,
    handshakeTimeout: tlsHandshakeMsMax,
    noDelay: true,
    keepAlive: true,
    keepAliveInitialDelay: keepAliveMs,
    pskCallback(socket, identity) {
      // A client may offer several identities. Only the first counts, so that the key in use is always the caller's.
      const found = callers.has(socket) ? undefined : identify(identity)
      if (found !== undefined) callers.set(socket, found.caller)
      return found?.psk ?? null
    },
  })
  server.on('connection', (raw: Socket) => {
    const remote = remoteOf(raw)
    const leave = newcomers.add(remote, () => raw.destroy())
    shaking.set(remote, leave)
    raw.once('close', () => {
      leave()
      if (shaking.get(remote) === leave) shaking.delete(remote)
    })
  })
  server.on('tlsClientError', (_, socket) => socket.destroy())
  server.on('secureConnection', (socket) => {
    shaking.get(remoteOf(socket))?.()
    socket.on('error', () => socket.destroy())

    // A session that was resumed from a ticket has shown no key.
    const caller = callers.get(socket)
    if (caller === undefined || !socket.isSessionReused()) socket.destroy()
    else accept(socket, caller)
  })
  return listening(server, address)
}
