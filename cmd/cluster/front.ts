/**
 * The cluster's one address: passes each TCP connection to the next server that accepts it.
 *
 * It stands in for a load balancer. The servers see every client as local, so it must listen only on loopback.
 */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { maxBy } from 'es-toolkit'
import { CliFailure, exitCodes } from '../../clients/cli/index.ts'
import { loopback } from './ports.ts'

export interface Front {
  readonly url: string
  /** The port of the server that has the most connections from clients. */
  findBusiestPort(): number | undefined
  close(): void
}

export async function openFront(port: number, serverPorts: readonly number[]): Promise<Front> {
  /** Each client's connection, with the port of its server once it has one. */
  const clients = new Map<Socket, number | undefined>()
  let turn = 0
  const listener = createServer({ noDelay: true, allowHalfOpen: true }, (client) => {
    clients.set(client, undefined)
    client.on('close', () => clients.delete(client)).on('error', () => client.destroy())
    const first = turn++ % serverPorts.length
    const ports = [...serverPorts.slice(first), ...serverPorts.slice(0, first)]
    forward(client, ports, (port) => clients.has(client) && clients.set(client, port))
  })
  await once(listener.listen(port, loopback), 'listening').catch((error: NodeJS.ErrnoException) => {
    const why = error.code === 'EADDRINUSE' ? 'is in use' : `cannot be opened (${error.code})`
    throw new CliFailure(exitCodes.refused, `port ${port} ${why}: choose another with --port`)
  })
  return {
    url: `http://${loopback}:${(listener.address() as AddressInfo).port}`,
    findBusiestPort: () =>
      maxBy(serverPorts, (port) => [...clients.values()].filter((one) => one === port).length),
    close() {
      listener.close()
      for (const client of clients.keys()) client.destroy()
    },
  }
}

function forward(
  client: Socket,
  [port, ...others]: readonly number[],
  connected: (port: number) => void,
): void {
  if (port === undefined || client.destroyed) {
    client.destroy()
    return
  }
  const server = connect({ host: loopback, port, noDelay: true })
  const tryNext = (): void => forward(client, others, connected)
  server.once('error', tryNext).once('connect', () => {
    server.off('error', tryNext).on('error', () => client.destroy())
    if (client.destroyed) server.destroy()
    client.on('close', () => server.destroy())
    connected(port)
    client.pipe(server).pipe(client)
  })
}
