/** A relay to a local server that delays every byte, and that a test can break. Setting up a connection takes no time. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'

export interface SlowLine {
  readonly url: string
  /** Drops every connection, and then refuses this many new ones. */
  cut(refusals?: number): void
  close(): void
}

/** `loses` sees what the server sends. If it returns true, those bytes are lost with their connection. */
export async function openSlowLine(
  serverUrl: string,
  roundTripMs: number,
  loses: (bytes: Buffer) => boolean = () => false,
): Promise<SlowLine> {
  const sockets = new Set<Socket>()
  const later = (act: () => void): void => void setTimeout(act, roundTripMs / 2)
  let refusalsLeft = 0

  function relay(near: Socket): void {
    const far = connect({ host: '127.0.0.1', port: Number(new URL(serverUrl).port), noDelay: true })
    sockets.add(near)
    near.on('error', () => undefined).on('data', (bytes) => later(() => far.write(bytes)))
    near.on('close', () => {
      sockets.delete(near)
      later(() => far.destroy())
    })
    far.on('error', () => undefined).on('close', () => later(() => near.end()))
    far.on('data', (bytes: Buffer) => {
      if (!near.destroyed && loses(bytes)) near.destroy()
      else later(() => near.write(bytes))
    })
  }

  const listener = createServer({ noDelay: true }, (near) => {
    if (refusalsLeft === 0) return relay(near)
    refusalsLeft -= 1
    // Refusing only once a request arrives makes each refusal cost its client exactly one attempt.
    near.on('error', () => undefined).once('data', () => near.destroy())
  })
  await once(listener.listen(0, '127.0.0.1'), 'listening')

  function cut(refusals = 0): void {
    refusalsLeft = refusals
    for (const socket of sockets) socket.destroy()
  }
  return {
    url: `http://127.0.0.1:${(listener.address() as AddressInfo).port}`,
    cut,
    close() {
      listener.close()
      cut()
    },
  }
}
