/**
 * Forwards TCP ports from one address to another, so that a network namespace can reach the test's services on loopback.
 *
 * As a program: `port-relay.ts FROM TO PORT…`. It prints a `listening` line when it is ready.
 */
import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'

export const portRelayProgram = import.meta.filename

/** Returns a function that closes the ports and their connections. */
export async function relayPorts(from: string, to: string, ports: readonly number[]): Promise<() => void> {
  const sockets = new Set<Socket>()
  function pipe(source: Socket, sink: Socket): void {
    sockets.add(source)
    source.on('error', () => sink.destroy())
    source.on('close', () => sockets.delete(source))
    source.pipe(sink)
  }

  const servers = ports.map((port) =>
    createServer({ noDelay: true }, (near) => {
      const far = connect({ host: to, port, noDelay: true })
      pipe(near, far)
      pipe(far, near)
    }).listen(port, from),
  )
  await Promise.all(servers.map((server) => once(server, 'listening')))

  return () => {
    for (const server of servers) server.close()
    for (const socket of sockets) socket.destroy()
  }
}

if (process.argv[1] === portRelayProgram) {
  const [from = '', to = '', ...ports] = process.argv.slice(2)
  await relayPorts(from, to, ports.map(Number))
  console.log(JSON.stringify({ event: 'listening', url: `tcp://${from}` }))
}
