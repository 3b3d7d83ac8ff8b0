/** The network of one tab. Every address leads to the explored server, whose port changes when it restarts. */
import { WebSocket } from 'ws'
import type { Json } from '../steps.ts'

/** What happens to one of a page's reads, over HTTP or over the socket. */
export interface Mishap {
  /** The response to a delayed read is computed at once, and arrives after `recover`. */
  readonly kind: 'fail' | 'delay'
  /** Counts the page's reads from 1. */
  readonly at: number
}

/** A closed tab runs no more code, so its requests never end. */
const hang = (): Promise<never> => new Promise(() => {})

export class Network {
  readCount = 0
  /** Counts the responses to reads, over HTTP and over the socket, by path. */
  readonly receivedBytes = new Map<string, number>()
  /** The read that met the mishap. */
  struckPath: string | undefined
  readonly #server: { readonly url: string }
  readonly #mishap: Mishap | undefined
  /** Each open socket, with the ids of the frames that await a response. */
  readonly #sockets = new Map<WebSocket, Set<unknown>>()
  readonly #held: (() => void)[] = []
  #requestsInFlight = 0
  #state: 'online' | 'offline' | 'closed' = 'online'

  constructor(server: { readonly url: string }, mishap: Mishap | undefined) {
    this.#server = server
    this.#mishap = mishap
  }

  get isBusy(): boolean {
    return this.#requestsInFlight > 0 || [...this.#sockets.values()].some(({ size }) => size > 0)
  }

  /** Drops the socket, and fails every request until `recover`. */
  disconnect(): void {
    this.#state = 'offline'
    for (const socket of this.#sockets.keys()) socket.terminate()
  }

  /** Delivers delayed responses. Returns whether the network was disconnected. */
  recover(): boolean {
    for (const deliver of this.#held.splice(0)) deliver()
    if (this.#state !== 'offline') return false
    this.#state = 'online'
    return true
  }

  close(): void {
    this.disconnect()
    this.#state = 'closed'
  }

  async fetch(address: string, request: RequestInit = {}): Promise<Response> {
    const { pathname, search } = new URL(address, this.#server.url)
    const path = pathname + search
    const mishap = (request.method ?? 'GET') === 'GET' ? this.#countRead(path) : undefined
    try {
      if (mishap === 'fail' || this.#state !== 'online') throw new TypeError('Failed to fetch')
      const response = await this.#exchange(path, request)
      if (mishap === 'delay') await new Promise<void>((resolve) => this.#held.push(resolve))
      return response
    } finally {
      if (this.#state === 'closed') await hang()
    }
  }

  async #exchange(path: string, request: RequestInit): Promise<Response> {
    this.#requestsInFlight++
    try {
      const response = await fetch(this.#server.url + path, request)
      const body = await response.arrayBuffer()
      this.#countBytes(path, body.byteLength)
      return new Response(body.byteLength === 0 ? null : body, response)
    } finally {
      this.#requestsInFlight--
    }
  }

  #countBytes(path: string, count: number): void {
    this.receivedBytes.set(path, (this.receivedBytes.get(path) ?? 0) + count)
  }

  #countRead(path: string): Mishap['kind'] | undefined {
    if (++this.readCount !== this.#mishap?.at) return undefined
    this.struckPath = path
    return this.#mishap.kind
  }

  /** Returns as much of a browser's WebSocket as the client uses. */
  openSocket(address: string, subprotocols: string[]): object {
    const { pathname, search } = new URL(address)
    const socket = new WebSocket(this.#server.url.replace('http', 'ws') + pathname + search, subprotocols)
    const awaited = new Set<unknown>(['hello'])
    const readPaths = new Map<unknown, string>()
    this.#sockets.set(socket, awaited)

    let delayedId: unknown
    // A socket keeps its order, so everything behind a delayed response waits too.
    let arrivals = Promise.resolve()
    const emit = (handler: string, event: object): void => {
      arrivals = arrivals.then(() => (this.#state === 'closed' ? undefined : page[handler]?.(event)))
    }
    const passes = ({ id, path, type }: Json): boolean => {
      const mishap = type === 'read' ? this.#countRead(path) : undefined
      if (mishap === 'fail') {
        const refusal = { type: 'error', replyTo: id, code: 'unavailable', message: 'no leader is reachable' }
        emit('onmessage', { data: JSON.stringify(refusal) })
        return false
      }
      if (mishap === 'delay') delayedId = id
      if (id !== undefined) awaited.add(id)
      if (type === 'read') readPaths.set(id, path)
      return true
    }
    const page: Json = {
      close: (code?: number, reason?: string) => socket.close(code, reason),
      send(text: string): void {
        const frame = JSON.parse(text)
        if (frame.type === 'batch') frame.frames = frame.frames.filter(passes)
        if (frame.frames?.length === 0)
          emit('onmessage', { data: JSON.stringify({ type: 'batched', replyTo: frame.id }) })
        else if (passes(frame)) socket.send(JSON.stringify(frame))
      },
    }

    socket.on('error', () => {})
    socket.on('open', () => {
      page.protocol = socket.protocol
      emit('onopen', {})
    })
    socket.on('message', (bytes) => {
      const data = String(bytes)
      for (const frame of [JSON.parse(data)].flat()) {
        const { readId, replyTo, type } = frame
        const path = readPaths.get(readId ?? replyTo)
        if (path !== undefined) this.#countBytes(path, Buffer.byteLength(JSON.stringify(frame)))

        awaited.delete(replyTo ?? type)
        if (delayedId !== undefined && replyTo === delayedId)
          arrivals = new Promise((resolve) => this.#held.push(resolve))
      }
      emit('onmessage', { data })
    })
    socket.on('close', (code, reason) => {
      this.#sockets.delete(socket)
      emit('onclose', { code, reason: String(reason) })
    })
    if (this.#state !== 'online') socket.terminate()
    return page
  }
}
