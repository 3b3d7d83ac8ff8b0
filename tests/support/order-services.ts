/**
 * Runs a state node, a server and the five after-sale services as separate processes.
 *
 * `close` kills every process that was started.
 */
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { TestCluster } from './cluster.ts'
import { builtMain, clusterEnv, freePort } from './processes.ts'
import { Station } from './station.ts'

/** In the opposite order to the flow of events, so consumers come before their producers. */
export const orderServiceNames = ['reporting', 'delivery', 'distribution', 'payments', 'orders'] as const
export type OrderServiceName = (typeof orderServiceNames)[number]

export interface OrderServices {
  readonly url: string
  readonly cluster: TestCluster
  /** The first process of each service. */
  readonly stations: Readonly<Record<OrderServiceName, Station>>
  /** All processes of each service. If there are several, the last one is a spare that has not been started. */
  readonly processes: Readonly<Record<OrderServiceName, readonly Station[]>>
  operatorToken(): string
  close(options?: { readonly keep: boolean }): Promise<void>
}

export async function openOrderServices(
  envOf: (name: OrderServiceName) => Promise<NodeJS.ProcessEnv>,
  houseEnv: NodeJS.ProcessEnv = {},
  processCount = 1,
): Promise<OrderServices> {
  const ports: (readonly [OrderServiceName, number])[] = []
  const listedCount = processCount === 1 ? 1 : processCount + 1
  for (const name of orderServiceNames)
    for (let at = 0; at < listedCount; at++) ports.push([name, await freePort()])
  const shared = {
    MARTILLO_AFTER_SALE_SERVICES: ports.map(([name, port]) => `${name}=http://127.0.0.1:${port}`).join(','),
    MARTILLO_AFTER_SALE_TOKEN: randomBytes(24).toString('hex'),
  }
  const cluster = await TestCluster.open({ nodes: 1, servers: 1, env: { ...shared, ...houseEnv } })
  const stations = {} as Record<OrderServiceName, Station>
  const processes = {} as Record<OrderServiceName, Station[]>
  const close: OrderServices['close'] = async (options) => {
    await Promise.all(Object.values(processes).flatMap((all) => all.map((station) => station.kill())))
    await cluster.close(options)
  }
  try {
    for (const name of orderServiceNames) {
      const env = {
        ...clusterEnv,
        ...shared,
        MARTILLO_STATE_NODES: cluster.stateNodes,
        ...(await envOf(name)),
      }
      processes[name] = ports
        .filter(([service]) => service === name)
        .map(([, port], at) => {
          const label = at === 0 ? name : `${name}-${at + 1}`
          const dataDir = join(cluster.folder, label)
          return new Station({
            name: label,
            argv: [builtMain(), name, '--port', String(port), '--data', dataDir, '--json'],
            env,
            logFile: join(cluster.folder, 'logs', `${label}.log`),
            dataDir,
            address: '127.0.0.1',
            port,
          })
        })
      stations[name] = processes[name][0] as Station
    }
    // The others would start their work only in the background, once orders responds.
    const { orders, ...others } = processes
    for (const services of [[orders], Object.values(others)])
      await Promise.all(services.flatMap((all) => all.slice(0, processCount).map((one) => one.start())))
  } catch (error) {
    await close()
    throw error
  }
  return {
    url: cluster.serverUrls[0] as string,
    cluster,
    stations,
    processes,
    close,
    operatorToken: () => cluster.operatorToken(),
  }
}
