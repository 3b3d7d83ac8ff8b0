/** Opens a server's port, connects it to the socket gateway and the HTTP routes, and reloads renewed certificates. */

import { followChanges } from '../../lib/runtime/changes.ts'
import { isLoopback } from '../../lib/runtime/networks.ts'
import { raiseOpenFiles } from '../../lib/runtime/process-limits.ts'
import type { Scheduler } from '../../lib/runtime/scheduler.ts'
import { TokenBucket } from '../../lib/runtime/token-bucket.ts'
import { messageBytesMax } from '../../protocol/limits.ts'
import type { ClientLimits } from './auth/client-limits.ts'
import type { Http } from './http/http.ts'
import type { EngineOptions } from './server-options.ts'
import { openEdge } from './transport/open-edge.ts'
import type { ConnectionGate, Edge, EdgeHandlers } from './transport/socket.ts'
import { readTls, type TlsPair } from './transport/tls-files.ts'
import type { Gateway } from './ws/gateway.ts'
import type { SocketSession } from './ws/socket-session.ts'

type ListenerOptions = Pick<EngineOptions, 'config' | 'clock' | 'logger'>

export interface Receivers {
  readonly gateway: Gateway
  readonly http: Http
  readonly clientLimits: ClientLimits
  readonly scheduler: Scheduler
  readonly fault: EdgeHandlers<SocketSession>['fault']
}

export interface Listener {
  readonly edge: Edge
  /** Where clients connect, such as `http://127.0.0.1:8080`. */
  readonly url: string
  close(): void
}

export async function listen(options: ListenerOptions, receivers: Receivers): Promise<Listener> {
  const { serverTlsCert: certFile, serverTlsKey: keyFile } = options.config
  const tls =
    certFile === undefined || keyFile === undefined ? undefined : await readTls({ certFile, keyFile })
  const edge = await openPort(options, receivers, tls)
  const stopFollowingTls = tls === undefined ? undefined : followTls(options, edge, tls)
  warnOfPlainText(options)
  return {
    edge,
    url: urlOf(edge, options.config.serverTlsCert === undefined ? 'http' : 'https'),
    close: () => {
      stopFollowingTls?.()
      edge.close()
    },
  }
}

function urlOf({ host, port }: Edge, scheme: string): string {
  if (host === '0.0.0.0') return `${scheme}://127.0.0.1:${port}`
  if (host === '::') return `${scheme}://[::1]:${port}`
  return `${scheme}://${host.includes(':') ? `[${host}]` : host}:${port}`
}

function followTls({ clock, logger }: ListenerOptions, edge: Edge, tls: TlsPair): () => void {
  return followChanges(tls, {
    clock,
    read: () => readTls(tls),
    take: async (pair) => {
      await edge.renew(pair)
      logger.info('tls_renewed', { certFile: tls.certFile })
    },
    refused: (error) => logger.warn('tls_unusable', { error }),
  })
}

function openPort(
  { config, clock, logger }: ListenerOptions,
  { gateway, http, clientLimits, scheduler, fault }: Receivers,
  tls: TlsPair | undefined,
): Promise<Edge> {
  const handlers: EdgeHandlers<SocketSession> = {
    http: (exchange) => http.answer(exchange),
    upgrade: (request) => gateway.upgrade(request),
    open: (session, socket) => gateway.open(session, socket),
    message: (session, bytes, isBinary) => gateway.message(session, bytes, isBinary),
    drain: (session) => gateway.drained(session),
    dropped: (session, bytes, isBinary) => gateway.dropped(session, bytes, isBinary),
    ping: (session) => gateway.control(session),
    pong: (session) => gateway.control(session),
    close: (session, code) => gateway.closed(session, code),
    fault,
  }
  return openEdge<SocketSession>(
    { carrier: config.carrier, onSlowCarrier: (reason) => logger.info('slow_carrier', { reason }) },
    {
      host: config.host,
      port: config.port,
      socketPath: '/ws',
      messageBytesMax,
      bufferedBytesMax: config.bufferedBytesMax,
      messageTimeoutMs: config.bodyTimeoutMs,
      idleTimeoutSeconds: backstopSeconds(config.heartbeatMs),
      clock,
      onAccept: () => scheduler.noteAccepted(),
      connections: createGate({ config, clock, logger }, clientLimits),
      ...(tls === undefined ? {} : { tls }),
    },
    handlers,
  )
}

/** Admits connections, and warns once a minute while file descriptors are short. */
function createGate({ clock, logger }: ListenerOptions, clientLimits: ClientLimits): ConnectionGate {
  const warnings = new TokenBucket({ perSecond: 1 / 60, burst: 1 }, clock.monotonicMs())
  return {
    opened(peerAddress) {
      const nowMs = clock.monotonicMs()
      const mayStay = clientLimits.connectionOpened(peerAddress, nowMs)
      if (clientLimits.areFilesShort && warnings.take(nowMs) === 0) {
        const limit = clientLimits.filesMax
        const remedy = `the server's limit on open files is ${limit}, and every client needs one: ${raiseOpenFiles}`
        logger.warn('open_files_short', { limit, sockets: clientLimits.socketCount, remedy })
      }
      return mayStay
    },
    closed: () => clientLimits.connectionClosed(),
  }
}

/** Warns when other machines can reach the port and no certificate or TLS proxy is configured. */
function warnOfPlainText({ config, logger }: ListenerOptions): void {
  const isEncrypted = config.serverTlsCert !== undefined || config.trustedProxies.length > 0
  if (isEncrypted || isLoopback(config.host)) return
  const remedy =
    'tokens and bids cross the network as plain text: configure a certificate (MARTILLO_SERVER_TLS_CERT, ' +
    '…_KEY), run behind a TLS proxy (docs/operating/running-behind-a-proxy.md) listed in ' +
    'MARTILLO_TRUSTED_PROXIES, or listen on 127.0.0.1'
  logger.warn('no_tls', { host: config.host, remedy })
}

/**
 * The transport's own idle timeout: three heartbeats, clamped to its valid range. Our timeout, which sends a
 * close code, fires first.
 */
function backstopSeconds(heartbeatMs: number): number {
  return Math.min(960, Math.max(8, Math.ceil((3 * heartbeatMs) / 1000)))
}
