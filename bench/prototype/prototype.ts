/**
 * A minimal prototype of the bid path: WebSocket, server and three disks.
 *
 * It has no rules, elections or state, so comparing with it shows what the rest of Martillo costs.
 */
import { join } from 'node:path'
import { freePort, removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { Child } from '../child.ts'
import type { Contender } from '../contender.ts'
import { LoadProcess } from '../load/load.ts'
import { cpuMsOf } from '../usage.ts'

const nodeFile = join(import.meta.dirname, 'node.ts')
const serverFile = join(import.meta.dirname, 'server.ts')

export async function openPrototype(bidders: number): Promise<Contender> {
  const folder = temporaryFolder()
  const children: Child[] = []
  const load = await LoadProcess.start()
  const close = async (): Promise<void> => {
    load.stop()
    for (const child of children) child.stop()
    removeFolder(folder)
  }
  try {
    const ports = [await freePort(), await freePort(), await freePort()].map(String)
    const [leaderPort, ...followerPorts] = ports as [string, ...string[]]
    for (const port of followerPorts)
      children.push((await Child.start(nodeFile, [port, join(folder, port)]))[0])
    children.push((await Child.start(nodeFile, [leaderPort, join(folder, leaderPort), ...followerPorts]))[0])
    const [server, { port }] = await Child.start<{ readonly port: number }>(serverFile, [leaderPort])
    children.push(server)
    await load.connect({ urls: [`http://127.0.0.1:${port}`], bidders })
    return {
      name: 'prototype',
      async run(inFlight, ms) {
        const pids = children.map(({ pid }) => pid)
        const before = cpuMsOf(pids)
        const report = await load.bid({ auctionIds: ['lot'], ms, pace: { inFlight } })
        const after = cpuMsOf(pids)
        return { ...report, cpuMs: before === undefined || after === undefined ? undefined : after - before }
      },
      close,
    }
  } catch (error) {
    await close()
    throw error
  }
}
