/**
 * Requests between members: HTTP over connections of the member port. The path names the handler, and a failure is a
 * status with `{ code, message }`.
 */
import { Agent, type ClientRequestArgs, createServer, type IncomingMessage, request } from 'node:http'
import type { Socket } from 'node:net'
import type { Duplex, Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { jsonOf } from '../../lib/runtime/log-search.ts'

/** Bytes of a request between members, or of a response that is not a stream. A larger one fails. */
const callBytesMax = 64 * 2 ** 20

/** `code` is that of the handler's error, or `unreachable` if there was no response. */
export class CallError extends Error {
  readonly code: string
  readonly retryable = true

  constructor(code: string, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}

export const encodeJson = (value: unknown): Buffer => Buffer.from(JSON.stringify(value))

/** Rejects with CallError. */
export async function readBody(stream: Readable): Promise<Buffer> {
  const chunks: Buffer[] = []
  let bytes = 0
  try {
    for await (const chunk of stream) {
      bytes += chunk.length
      if (bytes > callBytesMax) throw new Error(`a body has more than ${callBytesMax} bytes`)
      chunks.push(chunk)
    }
  } catch (cause) {
    throw new CallError('unreachable', (cause as Error).message, { cause })
  }
  return Buffer.concat(chunks)
}

export const decodeJson = (body: Buffer): unknown => jsonOf(body.toString())

export interface Route {
  /** Calls with the same pool share their connections. */
  readonly pool: string
  readonly connect: (signal: AbortSignal) => Promise<Socket>
}

type RoutedArgs = ClientRequestArgs & { readonly route: Route; readonly cancel: AbortSignal }

export class CallClient extends Agent {
  constructor() {
    super({ keepAlive: true, maxFreeSockets: 4 })
  }

  override getName(args?: ClientRequestArgs): string {
    return (args as RoutedArgs).route.pool
  }

  override createConnection(
    args: ClientRequestArgs,
    done?: (error: Error | null, socket: Duplex) => void,
  ): undefined {
    const { cancel, route } = args as RoutedArgs
    route.connect(cancel).then(
      (socket) => done?.(null, socket),
      (error: Error) => done?.(error, undefined as never),
    )
  }

  /** The signal also ends the response. Rejects with CallError. */
  async call(route: Route, handler: string, body: Uint8Array, signal: AbortSignal): Promise<Readable> {
    const args: RoutedArgs = {
      agent: this,
      method: 'POST',
      path: `/${handler}`,
      route,
      signal,
      cancel: signal,
    }
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(args, resolve)
        .on('error', (cause) => {
          const reason = signal.aborted ? `${route.pool} did not respond in time` : cause.message
          reject(new CallError('unreachable', reason, { cause }))
        })
        .end(body)
    })
    if (response.statusCode === 200) return response

    const { code = 'failed', message = 'the call failed' } = Object(decodeJson(await readBody(response)))
    throw new CallError(code, message)
  }
}

export type CallResult = Uint8Array | AsyncIterable<Uint8Array>

/** Returns the function that hands over a connection, with its caller. */
export function serveCalls<Caller>(
  respond: (handler: string, body: Buffer, caller: Caller) => Promise<CallResult>,
): (socket: Socket, caller: Caller) => void {
  const callers = new WeakMap<Socket, Caller>()
  const server = createServer(async (incoming, response) => {
    try {
      const caller = callers.get(incoming.socket) as Caller
      const result = await respond(incoming.url?.slice(1) ?? '', await readBody(incoming), caller)
      if (result instanceof Uint8Array) response.end(result)
      else await pipeline(result, response)
    } catch (error) {
      // A broken connection tells the caller that a stream is not whole.
      if (response.headersSent) return void response.destroy()
      const { code, message } = Object(error)
      response.writeHead(500).end(encodeJson({ code, message }))
    }
  })
  // The caller closes idle connections, so that none is closed just as it is used again.
  server.keepAliveTimeout = 0

  return (socket, caller) => {
    callers.set(socket, caller)
    server.emit('connection', socket)
  }
}
