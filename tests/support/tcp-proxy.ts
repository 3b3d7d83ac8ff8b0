/** A TCP proxy on loopback that injects network faults. Without a fault it forwards bytes in order and unchanged. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import type { Address } from '../../lib/wire/stream.ts'

/** Picks, by their first bytes, the connections that a partition applies to. */
type Selector = (first: Buffer) => boolean

interface Link {
  readonly client: Socket
  readonly target: Socket
  isSelected?: boolean
  isDead?: boolean
}

export class TcpProxy {
  readonly #target: Address
  readonly #selects: Selector
  readonly #server = createServer({ noDelay: true }, (client) => this.#join(client))
  readonly #links = new Set<Link>()
  #isHeld = false
  #droppedBytes = 0
  /** A partition: bytes are dropped silently in both directions, and the sockets stay open. */
  stuck = false
  /** Changes the bytes that go to the target. */
  tamper: ((chunk: Buffer) => Buffer) | undefined
  connections = 0
  /** The bytes that clients have sent into connections that `kill` has ended. */
  bytesIntoDead = 0

  private constructor(target: Address, selects: Selector) {
    this.#target = target
    this.#selects = selects
  }

  /** `target` is an address, or a URL with a port on loopback. */
  static async open(target: Address | string, selects: Selector = () => true): Promise<TcpProxy> {
    const address =
      typeof target === 'string' ? { host: '127.0.0.1', port: Number(new URL(target).port) } : target
    const proxy = new TcpProxy(address, selects)
    await once(proxy.#server.listen(0, '127.0.0.1'), 'listening')
    return proxy
  }

  get address(): Address {
    return { host: '127.0.0.1', port: (this.#server.address() as AddressInfo).port }
  }

  /** The same URL with the proxy's port. */
  reroute(url: string): string {
    return Object.assign(new URL(url), { port: String(this.address.port) }).href
  }

  /** Stops reading from the target, on new connections too, so that the target sees a client that does not read. */
  set hold(isHeld: boolean) {
    this.#isHeld = isHeld
    for (const { target } of this.#links) target[isHeld ? 'pause' : 'resume']()
  }

  /** Ends a partition by resetting its connections. Returns the number of bytes that it dropped. */
  heal(): number {
    const droppedBytes = this.#droppedBytes
    this.#droppedBytes = 0
    this.stuck = false
    for (const link of this.#links) if (link.isSelected) destroy(link)
    return droppedBytes
  }

  /** Ends every open connection without a word to either side, as a change of route does. New connections work. */
  kill(): void {
    for (const link of this.#links) link.isDead = true
  }

  /** Resets every open connection. */
  cut(): void {
    for (const link of this.#links) destroy(link)
  }

  async close(): Promise<void> {
    this.cut()
    await new Promise((resolve) => this.#server.close(resolve))
  }

  #join(client: Socket): void {
    this.connections++
    const target = connect({ host: this.#target.host, port: this.#target.port, noDelay: true })
    const link: Link = { client, target }
    this.#links.add(link)
    this.#forward(link, client, target)
    this.#forward(link, target, client)
    if (this.#isHeld) target.pause()
  }

  #forward(link: Link, from: Socket, to: Socket): void {
    from.on('error', () => from.destroy())
    from.on('close', () => {
      if (to.destroyed) this.#links.delete(link)
      else if (link.isDead) return
      else if (!this.stuck || link.isSelected === false) to.destroySoon()
    })
    from.on('data', (chunk: Buffer) => {
      link.isSelected ??= this.#selects(chunk)
      if (link.isDead) this.bytesIntoDead += from === link.client ? chunk.length : 0
      else if (this.stuck && link.isSelected) this.#droppedBytes += chunk.length
      else to.write(from === link.client ? (this.tamper?.(chunk) ?? chunk) : chunk)
    })
  }
}

function destroy({ client, target }: Link): void {
  client.destroy()
  target.destroy()
}
