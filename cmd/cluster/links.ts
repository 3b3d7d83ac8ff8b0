/**
 * Relays the connections to the state nodes of a local cluster, so that `--chaos` can cut single links without root.
 *
 * The relay learns who is calling from the handshake. A cut holds bytes back and closes nothing, as a broken network does.
 */
import { once } from 'node:events'
import { connect, createServer, type Server, type Socket } from 'node:net'
import { FrameDecoder } from '../../lib/wire/frame.ts'
import { readIntroduction } from '../../lib/wire/greeting.ts'
import { principalOf } from '../../lib/wire/handshake.ts'
import { frameKinds } from '../../lib/wire/kinds.ts'
import { loopback } from './ports.ts'

/** A process that others reach through `port`, and that itself listens on `ownPort`. */
export interface RelayedProcess {
  readonly name: string
  readonly port: number
  readonly ownPort: number
}

/** Whether bytes from one process to another are held back. Processes are named as in the cluster's output. */
export type Cut = (from: string, to: string) => boolean

interface Link {
  readonly near: Socket
  readonly far: Socket
  readonly callee: string
  /** Empty until the handshake has named it. */
  caller: string
}

export class Links {
  readonly #listeners: Server[] = []
  readonly #links = new Set<Link>()
  #isCut: Cut = () => false

  async open(processes: readonly RelayedProcess[]): Promise<void> {
    for (const one of processes) {
      const listener = createServer({ noDelay: true }, (near) => this.#relay(near, one))
      this.#listeners.push(listener)
      await once(listener.listen(one.port, loopback), 'listening')
    }
  }

  /** Replaces the previous cut. */
  cut(isCut: Cut): void {
    this.#isCut = isCut
    for (const link of this.#links) this.#apply(link)
  }

  heal(): void {
    this.cut(() => false)
  }

  close(): void {
    for (const listener of this.#listeners) listener.close()
    for (const { near } of this.#links) near.destroy()
  }

  #relay(near: Socket, { name, ownPort }: RelayedProcess): void {
    const far = connect({ host: loopback, port: ownPort, noDelay: true })
    const link: Link = { near, far, callee: name, caller: '' }
    this.#links.add(link)

    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      from.on('data', (chunk) => to.write(chunk))
      from.on('error', () => from.destroy())
      from.on('close', () => {
        this.#links.delete(link)
        // A paused socket would not notice that its own peer has gone.
        to.resume().destroySoon()
      })
    }
    findCaller(near, (caller) => {
      link.caller = caller
      this.#apply(link)
    })
  }

  #apply({ callee, caller, far, near }: Link): void {
    near[this.#isCut(caller, callee) ? 'pause' : 'resume']()
    far[this.#isCut(callee, caller) ? 'pause' : 'resume']()
  }
}

/** A connection whose handshake cannot be read, such as one under TLS, is relayed and never cut. */
function findCaller(socket: Socket, found: (name: string) => void): void {
  const decoder = new FrameDecoder()
  const read = (chunk: Buffer): void => {
    try {
      decoder.push(chunk)
      let frame = decoder.next()
      while (frame !== undefined && frame.kind !== frameKinds.hello) frame = decoder.next()
      if (frame === undefined) return
      found(
        principalOf(readIntroduction(frame.body))
          .replace(/^state:/, 'node-')
          .replace(/^\w+:/, ''),
      )
    } catch {
      // The process behind the relay judges the connection.
    }
    socket.off('data', read)
  }
  socket.on('data', read)
}
