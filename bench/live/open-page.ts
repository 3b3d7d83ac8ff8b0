/** A socket that holds the live reads of one page, and can tell when a change has reached them. */
import { once } from 'node:events'
import { WebSocket } from 'ws'

export type Shows = (body: string) => boolean

export class OpenPage {
  /** How often the server has said that this page is behind. */
  behindCount = 0
  readonly #socket: WebSocket
  readonly #bodies = new Map<string, string>()
  readonly #parts = new Map<number, string>()
  readonly #paths: readonly string[]
  readonly #waiting = new Set<(path: string) => void>()
  readonly #replies = new Map<string, (type: string) => void>()

  private constructor(socket: WebSocket, paths: readonly string[]) {
    this.#socket = socket
    this.#paths = paths
    socket.on('message', (data) => this.#receive(String(data)))
  }

  /** Resolves once every read has its first response. */
  static async open(url: string, token: string, paths: readonly string[]): Promise<OpenPage> {
    const headers = { authorization: `Bearer ${token}` }
    const socket = new WebSocket(`${url.replace('http', 'ws')}/ws`, 'martillo.v1.json', { headers })
    await once(socket, 'message')

    const page = new OpenPage(socket, paths)
    for (const [id, path] of paths.entries())
      socket.send(JSON.stringify({ type: 'read', id, path, live: true }))
    await Promise.all(paths.map((path) => page.waitFor(path, () => true)))
    return page
  }

  findBody(path: string): string | undefined {
    return this.#bodies.get(path)
  }

  waitFor(path: string, shows: Shows): Promise<void> {
    return new Promise((resolve) => {
      const check = (changed: string): void => {
        if (changed !== path || !shows(this.#bodies.get(path) as string)) return
        this.#waiting.delete(check)
        resolve()
      }
      this.#waiting.add(check)
    })
  }

  /** Resolves with whether the bid was accepted. */
  bid(auctionId: string, amount: number): Promise<boolean> {
    const id = crypto.randomUUID()
    this.#socket.send(JSON.stringify({ type: 'place_bid', id, requestId: id, auctionId, amount }))
    return new Promise((resolve) => this.#replies.set(id, (type) => resolve(type === 'bid_accepted')))
  }

  close(): void {
    this.#socket.terminate()
  }

  #receive(json: string): void {
    const { behind, body, readId, replyTo, text, type } = JSON.parse(json)
    const id = readId ?? replyTo
    const path = this.#paths[id]
    if (behind) this.behindCount += 1

    if (path === undefined) {
      this.#replies.get(id)?.(type)
      this.#replies.delete(id)
    } else if (type === 'read_part') this.#parts.set(id, (this.#parts.get(id) ?? '') + text)
    else {
      this.#bodies.set(path, (this.#parts.get(id) ?? '') + (body ?? json))
      this.#parts.delete(id)
      for (const check of this.#waiting) check(path)
    }
  }
}
