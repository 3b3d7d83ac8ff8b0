/**
 * Loads uWebSockets.js. No other file names its package.
 *
 * Its binary for Linux needs glibc 2.38. For older systems, the build writes a copy that needs 2.36
 * (scripts/build/uws-copy.ts).
 *
 * Source: docs/internals/spec.md EDGE1; docs/internals/dependencies.md, "uWebSockets.js".
 */
import { createRequire } from 'node:module'
import type { TemplatedApp, us_listen_socket, us_socket } from '@uwsjs/core'
import { headerBytesMax } from '../../../protocol/limits.ts'

export type {
  HttpRequest as NativeRequest,
  HttpResponse as NativeResponse,
  us_listen_socket,
  us_socket,
  WebSocket,
  WebSocketBehavior,
} from '@uwsjs/core'

/** The typings lack the form of `listen` with a host and options. */
export type NativeApp = Omit<TemplatedApp, 'listen'> & {
  listen(host: string, port: number, options: number, done: (socket: us_listen_socket | false) => void): void
}

/** The part of uWebSockets.js that Martillo uses. */
export interface Native {
  App(): NativeApp
  SSLApp(options: { readonly cert_file_name: string; readonly key_file_name: string }): NativeApp
  us_listen_socket_close(listener: us_listen_socket): void
  us_socket_local_port(socket: us_socket): number
  readonly LIBUS_LISTEN_EXCLUSIVE_PORT: number
}

export class EdgeUnavailableError extends Error {
  readonly code = 'edge_unavailable'
  readonly retryable = false
}

const distFolder = import.meta.url.endsWith('.ts') ? '../../../dist' : '.'

function requireBinary(load: (name: string) => unknown): unknown {
  try {
    return load('@uwsjs/core')
  } catch (error) {
    // The copy removes only this obstacle, so a system with another C library never opens it.
    if (!String(error).includes('GLIBC_2.38')) throw error
    return load(`${distFolder}/uws-glibc-2.36.node`)
  }
}

/** Throws `EdgeUnavailableError`, which names the remedy. Tests replace `load`. */
export function loadNative(load: (name: string) => unknown = createRequire(import.meta.url)): Native {
  // The library reads this when it is loaded; its default is 4 KiB.
  process.env['UWS_HTTP_MAX_HEADERS_SIZE'] = String(headerBytesMax)
  try {
    return requireBinary(load) as Native
  } catch (cause) {
    const detail = String(cause).replaceAll(/\s+/g, ' ')
    throw new EdgeUnavailableError(
      `uWebSockets.js does not load on Node ${process.versions.node} (${process.platform} ${process.arch}). ` +
        'It needs Node 26, and on Linux glibc 2.36 (x64) or 2.38 (Arm). Install Martillo with the Node that runs it, ' +
        `or set MARTILLO_SERVER_CARRIER=node. ${detail}`,
      { cause },
    )
  }
}
