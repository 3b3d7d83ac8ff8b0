/** Kills and freezes members, whole or one of their two processes, and brings them back. */
import { type Machine, untilSafe } from '../support/members.ts'
import { listProcessTree, signalTree } from '../support/process-tree.ts'
import { until } from '../support/processes.ts'

export type MemberFault = 'kill' | 'freeze' | 'freeze its server' | 'freeze its replica'

/** Returns the function that strikes, so that a test can time it closely. */
export function prepareFault({ house }: Machine, fault: MemberFault): () => void {
  const [server, replica] = listProcessTree(house.process.pid as number) as [number, number]
  const victims = {
    kill: [server, replica],
    freeze: [server, replica],
    'freeze its server': [server],
    'freeze its replica': [replica],
  }[fault]
  return () => {
    for (const pid of victims) process.kill(pid, fault === 'kill' ? 'SIGKILL' : 'SIGSTOP')
  }
}

/** Resolves when each of the members sees all three at work again. */
export async function healMembers(all: readonly Machine[], killed: readonly Machine[]): Promise<void> {
  for (const machine of all) {
    if (killed.includes(machine)) await machine.stop('SIGKILL').then(() => machine.start())
    else signalTree(machine.house.process.pid as number, 'SIGCONT')
  }
  for (const machine of all) await untilSafe(machine)
}

/** Returns the members with the leader first. */
export async function sortByRole(all: readonly Machine[]): Promise<readonly [Machine, ...Machine[]]> {
  let leader: Machine | undefined
  await until('a member leads', async () => {
    const { members } = await (all[0] as Machine).list()
    leader = all.find(({ name }) => members.some((one) => one.isLeader && one.name === name))
    return leader !== undefined
  })
  return [leader as Machine, ...all.filter((one) => one !== leader)]
}
