/** Stands in for an outside service on loopback: it works until it is given a fault, or is made slow. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { Transform } from 'node:stream'

export const faults = ['refuses', 'hangs before its headers', 'hangs after its headers', 'trickles'] as const
export type Fault = (typeof faults)[number]

export interface Protocol {
  readonly scheme: string
  /** The start of a response that announces much more. */
  readonly headers: string | Uint8Array
  /** The server speaks before the client does. */
  readonly greets?: true
  /** Creates the service as it is when it works. `url` is the address that its clients use. */
  createServer(url: string): Server
}

/** The fifth behaviour, which is no fault: the service works, as slowly as its specification allows. */
export interface Slowness {
  /** In order. Each delays one response: the first after a request that contains `after`, or else the next. */
  readonly steps: readonly { readonly after?: string; readonly seconds: number }[]
}

export class StandIn {
  /** The responses that are still to be delayed. */
  slowSteps: Slowness['steps'] = []
  /** How many delayed responses found their client still waiting. */
  awaitedCount = 0
  /** Applies to open connections too, from their next request on. A connection that has stalled stays so. */
  fault: Fault | undefined
  /** How many connections have met a fault. */
  faultCount = 0
  readonly stalled = new Set<Socket>()
  readonly #protocol: Protocol
  readonly #front = createServer({ noDelay: true }, (client) => this.#join(client))
  readonly #clients = new Set<Socket>()
  #service: Server | undefined

  private constructor(protocol: Protocol) {
    this.#protocol = protocol
  }

  static async start(protocol: Protocol): Promise<StandIn> {
    const standIn = new StandIn(protocol)
    await once(standIn.#front.listen(0, '127.0.0.1'), 'listening')
    standIn.#service = protocol.createServer(standIn.url)
    await once(standIn.#service.listen(0, '127.0.0.1'), 'listening')
    return standIn
  }

  get url(): string {
    return `${this.#protocol.scheme}://127.0.0.1:${readPort(this.#front)}`
  }

  /** Sends the next byte of each response that trickles. */
  drip(): void {
    if (this.fault === 'trickles') for (const client of this.stalled) client.write('x')
  }

  /** Ends the connections that have stalled. Without a `fault`, the service then works again. */
  restart(fault?: Fault): void {
    this.fault = fault
    for (const client of this.stalled) client.destroy()
  }

  close(): void {
    for (const client of this.#clients) client.destroy()
    this.#front.close()
    this.#service?.close()
  }

  #join(client: Socket): void {
    const service = connect({ host: '127.0.0.1', port: readPort(this.#service as Server), noDelay: true })
    const responses = this.#delayResponses(client)
    service
      .on('error', () => client.destroy())
      .pipe(responses)
      .pipe(client)
    this.#clients.add(client)
    client.on('error', () => undefined)
    client.on('close', () => {
      service.destroy()
      this.#clients.delete(client)
      this.stalled.delete(client)
    })

    client.on('data', (chunk) => {
      if (this.stalled.has(client)) return
      if (this.fault === undefined) service.write(chunk)
      else this.#fail(client, service)
    })
    if (this.fault !== undefined && this.#protocol.greets) this.#fail(client, service)
  }

  #delayResponses(client: Socket): Transform {
    let request = ''
    client.on('data', (chunk: Buffer) => {
      if (this.slowSteps.length > 0) request += chunk.toString('latin1')
    })

    return new Transform({
      transform: (chunk, _, pass) => {
        const [step, ...later] = this.slowSteps
        if (step === undefined || !request.includes(step.after ?? '')) return pass(null, chunk)
        this.slowSteps = later
        setTimeout(() => {
          if (!client.destroyed) this.awaitedCount += 1
          pass(null, chunk)
        }, 1_000 * step.seconds)
      },
    })
  }

  #fail(client: Socket, service: Socket): void {
    this.faultCount += 1
    service.unpipe().destroy()
    if (this.fault === 'refuses') return void client.resetAndDestroy()

    this.stalled.add(client)
    if (this.fault !== 'hangs before its headers') client.write(this.#protocol.headers)
  }
}

const readPort = (server: Server): number => (server.address() as AddressInfo).port
