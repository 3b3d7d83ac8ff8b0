/** One namespace of one cluster, through kubectl. Every call names both, so the current context never matters. */
import { setTimeout as pause } from 'node:timers/promises'
import { type CommandLine, type Component, type Platform, type ReadyPod, runCommand } from './platform.ts'

interface ContainerState {
  readonly terminated?: { readonly exitCode: number }
}

interface ListedPod {
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string }
  readonly spec: { readonly shareProcessNamespace?: boolean }
  readonly status: {
    readonly podIP?: string
    readonly containerStatuses?: readonly {
      readonly ready: boolean
      readonly restartCount: number
      readonly state?: ContainerState & { readonly waiting?: object }
      readonly lastState?: ContainerState
    }[]
  }
}

const workloads: Readonly<Record<Component, string>> = {
  queue: 'deployment/martillo-queue',
  state: 'statefulset/martillo-state',
  monitor: 'statefulset/martillo-monitor',
  server: 'deployment/martillo-server',
  notifier: 'deployment/martillo-notifier',
}

/** With fewer ready Pods, a kill would test an outage instead of a failover. */
const readyMin: Readonly<Record<Component, number>> = {
  queue: 1,
  state: 3,
  monitor: 2,
  server: 2,
  notifier: 1,
}

const startTimeoutS = 600
const exitTimeoutS = 60
const logLinesShown = 20

export class Kubernetes implements Platform {
  readonly #kubectl: CommandLine

  constructor(context: string, namespace: string) {
    this.#kubectl = ['kubectl', `--context=${context}`, `--namespace=${namespace}`]
  }

  run(...args: readonly string[]): Promise<string> {
    return runCommand([...this.#kubectl, ...args])
  }

  /** Rejects unless the deployment has the component `chaos`. This also keeps the test away from production. */
  async checkPrepared(): Promise<void> {
    const servers = await this.#list('server')
    if (servers.length === 0) throw new Error('Martillo does not run in this namespace')

    const policy = await this.run(
      'get',
      'networkpolicy/martillo-chaos-webhooks',
      '--ignore-not-found',
      '--output=name',
    )
    if (policy === '' || !servers.some(({ spec }) => spec.shareProcessNamespace))
      throw new Error('this deployment lacks the component `chaos`: use one from `npm run k8s:minikube`')
  }

  async waitUntilReady(): Promise<void> {
    for (const component of Object.keys(workloads) as Component[]) await this.#waitForPods(component)
  }

  async listReady(component: Component): Promise<readonly ReadyPod[]> {
    return (await this.#list(component)).flatMap(({ metadata: { deletionTimestamp, name }, status }) => {
      const [container] = status.containerStatuses ?? []
      if (deletionTimestamp !== undefined || !container?.ready || status.podIP === undefined) return []

      return {
        name,
        address: status.podIP,
        enter: [...this.#kubectl, 'exec', '--stdin', name, `--container=${component}`, '--'] as const,
        waitForExit: () =>
          poll(`${name} did not exit`, exitTimeoutS, () => this.#readExitCode(name, container.restartCount)),
        replace: async () => {
          await this.run('delete', 'pod', name, '--now', `--timeout=${startTimeoutS}s`)
          await this.#waitForPods(component)
        },
      }
    })
  }

  async #list(component: Component): Promise<readonly ListedPod[]> {
    const selector = `app.kubernetes.io/name=martillo,app.kubernetes.io/component=${component}`
    return JSON.parse(await this.run('get', 'pods', `--selector=${selector}`, '--output=json')).items
  }

  /** The kubelet restarts a container by itself, which moves the exit into its last state. */
  async #readExitCode(name: string, restartsBefore: number): Promise<number | undefined> {
    const { status }: ListedPod = JSON.parse(await this.run('get', 'pod', name, '--output=json'))
    const { lastState, restartCount = 0, state } = status.containerStatuses?.[0] ?? {}
    const hasMovedOn = restartCount > restartsBefore || state?.waiting !== undefined
    return (hasMovedOn ? lastState : state)?.terminated?.exitCode
  }

  async #waitForPods(component: Component): Promise<void> {
    try {
      await this.#waitForRollout(component)
    } catch (error) {
      const reasons = await this.#explainFailure().catch(({ message }: Error) => message)
      throw new Error(`${reasons}\n\n${workloads[component]} is not ready: ${(error as Error).message}`, {
        cause: error,
      })
    }
  }

  /** Covers the Pods of all components, because one often waits for another. */
  async #explainFailure(): Promise<string> {
    // A container that never started has no log, and kubectl's error says why.
    const show = (...args: string[]): Promise<string> =>
      this.run(...args).catch(({ message }: Error) => message)
    const pods: readonly ListedPod[] = JSON.parse(await this.run('get', 'pods', '--output=json')).items

    // A Pod that could not be created, or a volume that is not bound, is explained only here.
    const parts = [
      'Warnings:',
      await show('get', 'events', '--field-selector=type=Warning,involvedObject.kind!=Pod'),
    ]
    for (const { metadata, status } of pods) {
      const { name } = metadata
      const [container] = status.containerStatuses ?? []
      if (container?.ready) continue

      const logs = ['logs', name, `--tail=${logLinesShown}`]
      parts.push(
        `\nEvents of ${name}:`,
        await show('get', 'events', `--field-selector=involvedObject.name=${name}`),
      )
      parts.push(`Last log lines of ${name}:`, await show(...logs, '--all-containers', '--ignore-errors'))
      if (container?.restartCount) parts.push('Before its last restart:', await show(...logs, '--previous'))
    }
    return parts.join('\n')
  }

  async #waitForRollout(component: Component): Promise<void> {
    await this.run('rollout', 'status', workloads[component], `--timeout=${startTimeoutS}s`)

    // A rollout is complete with one server, before the autoscaler has added the second.
    const least = readyMin[component]
    await poll(`${workloads[component]} did not reach ${least} ready Pods`, startTimeoutS, async () =>
      (await this.listReady(component)).at(least - 1),
    )
  }
}

/** Reads once a second, because each read starts kubectl. */
async function poll<Value>(
  failure: string,
  timeoutS: number,
  read: () => Promise<Value | undefined>,
): Promise<Value> {
  for (const endMs = performance.now() + timeoutS * 1_000; performance.now() < endMs; await pause(1_000)) {
    const value = await read()
    if (value !== undefined) return value
  }
  throw new Error(`${failure} within ${timeoutS} s`)
}
