/**
 * The ports of a local cluster: those of docs/operating/cluster.md, plus a shift.
 *
 * The nodes' addresses are in the Raft log, so a data folder keeps the shift of its first start.
 */
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:net'
import { range } from 'es-toolkit'
import { CliFailure, exitCodes } from '../../clients/cli/index.ts'
import { locateShift } from '../wiring/cluster-folder.ts'

export const loopback = '127.0.0.1'

const listPorts = (shift: number) => ({
  /** With `--members`, these are the members' ports. */
  nodes: range(7101 + shift, 7104 + shift),
  /** With `--chaos`, the nodes listen here, behind relays on their usual ports. */
  relayedNodes: range(7104 + shift, 7107 + shift),
  nodeHealth: range(7301 + shift, 7304 + shift),
  monitors: range(7201 + shift, 7203 + shift),
  monitorPages: range(8201 + shift, 8203 + shift),
  servers: range(9081 + shift, 9083 + shift),
  memberServers: range(9081 + shift, 9084 + shift),
  notifierHealth: [7601 + shift],
})
export type Ports = ReturnType<typeof listPorts>

/** Finds free ports, and holds port 7100 + shift until the process exits, so that no other cluster takes them. */
export async function reservePorts(data: string, wanted: number | undefined): Promise<Ports> {
  const file = locateShift(data)
  const kept = existsSync(file) ? Number.parseInt(readFileSync(file, 'utf8'), 10) : undefined
  if (kept !== undefined && !(kept > -7_100 && kept < 56_000))
    throw new CliFailure(exitCodes.usage, `${file} must hold the --shift of the first start`)
  if (kept !== undefined && wanted !== undefined && kept !== wanted)
    throw new CliFailure(exitCodes.usage, `${data} was created with --shift ${kept}, which cannot change`)
  const fixed = kept ?? wanted
  let busyPort: number | undefined
  for (const shift of fixed === undefined ? range(0, 100, 10) : [fixed]) {
    const ports = listPorts(shift)
    const lock = await tryListening(7100 + shift)
    busyPort = lock === undefined ? 7100 + shift : await findBusy(Object.values(ports).flat())
    if (lock !== undefined && busyPort === undefined) {
      writeFileSync(file, `${shift}\n`)
      lock.unref()
      return ports
    }
    lock?.close()
  }
  const advice =
    kept === undefined
      ? 'choose others with --shift'
      : 'is it already running? If not, use another --data folder'
  throw new CliFailure(
    exitCodes.refused,
    `the cluster in ${data} needs port ${busyPort}, which is in use: ${advice}`,
  )
}

async function findBusy(ports: readonly number[]): Promise<number | undefined> {
  for (const port of ports) {
    const server = await tryListening(port)
    if (server === undefined) return port
    await once(server.close(), 'close')
  }
  return undefined
}

function tryListening(port: number): Promise<Server | undefined> {
  const server = createServer((socket) => socket.destroy()).listen(port, loopback)
  return once(server, 'listening').then(
    () => server,
    () => undefined,
  )
}
