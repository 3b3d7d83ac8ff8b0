/**
 * Runs a state node, a server and the five after-sale services as separate processes.
 *
 * Invariant: every process that was started ends with `close`.
 */
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { TestCluster } from './cluster.ts'
import { builtMain, clusterEnv, freePort } from './processes.ts'
import { Station } from './station.ts'

/** Downstream first. */
export const orderServiceNames = ['reporting', 'delivery', 'distribution', 'payments', 'orders'] as const
export type OrderServiceName = (typeof orderServiceNames)[number]

export interface OrderServices {
  readonly url: string
  readonly cluster: TestCluster
  readonly stations: Readonly<Record<OrderServiceName, Station>>
  operatorToken(): string
  close(options?: { readonly keep: boolean }): Promise<void>
}

export async function openOrderServices(
  envOf: (name: OrderServiceName) => Promise<NodeJS.ProcessEnv>,
  houseEnv: NodeJS.ProcessEnv = {},
): Promise<OrderServices> {
  const ports = new Map<OrderServiceName, number>()
  for (const name of orderServiceNames) ports.set(name, await freePort())
  const shared = {
    MARTILLO_AFTER_SALE_SERVICES: [...ports]
      .map(([name, port]) => `${name}=http://127.0.0.1:${port}`)
      .join(','),
    MARTILLO_AFTER_SALE_TOKEN: randomBytes(24).toString('hex'),
  }
  const cluster = await TestCluster.open({ nodes: 1, servers: 1, env: { ...shared, ...houseEnv } })
  const stations = {} as Record<OrderServiceName, Station>
  const close: OrderServices['close'] = async (options) => {
    await Promise.all(Object.values(stations).map((station) => station.kill()))
    await cluster.close(options)
  }
  try {
    for (const [name, port] of ports) {
      const dataDir = join(cluster.folder, name)
      stations[name] = new Station({
        name,
        argv: [builtMain(), name, '--port', String(port), '--data', dataDir, '--json'],
        env: { ...clusterEnv, ...shared, MARTILLO_STATE_NODES: cluster.stateNodes, ...(await envOf(name)) },
        logFile: join(cluster.folder, 'logs', `${name}.log`),
        dataDir,
        address: '127.0.0.1',
        port,
      })
    }
    await Promise.all(Object.values(stations).map((station) => station.start()))
  } catch (error) {
    await close()
    throw error
  }
  return {
    url: cluster.serverUrls[0] as string,
    cluster,
    stations,
    close,
    operatorToken: () => cluster.operatorToken(),
  }
}
