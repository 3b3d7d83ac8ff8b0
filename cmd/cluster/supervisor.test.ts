import { expect, it, onTestFinished } from 'vitest'
import type { LocalCluster } from './local-cluster.ts'
import { type Death, Supervisor } from './supervisor.ts'

it('names the role that a process had, even if the cluster noticed its death first', async () => {
  let exit = (_end: object): void => undefined
  const ended = new Promise((resolve) => {
    exit = resolve
  })
  let status = 'leader'
  const cluster = {
    all: [{ name: 'node-1', isRunning: true, ended: () => ended }],
    readView: async () => ({ nodes: [{ id: 1, status }], monitors: [], servers: [], failovers: [] }),
  } as unknown as LocalCluster

  const deaths: Death[] = []
  const supervisor = new Supervisor(cluster, {
    died: async (death) => void deaths.push(death),
    restarted: () => undefined,
    failedToStart: () => undefined,
  })
  onTestFinished(() => supervisor.stop())

  status = 'down'
  await expect.poll(() => supervisor.view?.nodes[0]?.status, { timeout: 20_000 }).toBe('down')
  exit({ signal: 'SIGKILL' })
  await expect.poll(() => deaths).toMatchObject([{ role: 'leader', takeover: expect.any(Promise) }])
})
