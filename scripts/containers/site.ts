/**
 * Runs the pods of an overlay on one network, behind an ingress.
 *
 * StatefulSets and Deployments are started and rolled as their Kubernetes controllers would. The containers
 * and the network are removed by `close`, or when this process exits.
 *
 * Source: the Kubernetes API, "Workloads".
 */
import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pause } from '../../tests/chaos/load.ts'
import { removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { type K8sObject, type Workload, workloadsOf } from '../k8s/objects.ts'
import type { PodName } from '../k8s/settings.ts'
import { Ingress } from './ingress.ts'
import { Pod, type Site } from './pod.ts'
import { podman, removeAll } from './podman.ts'

interface Scaler {
  readonly minReplicas: number
  readonly scaleTargetRef: { readonly name: string }
}

/** Called before each pod of a rolling update is replaced. */
type Between = (pod: Pod) => Promise<void>

export class RunningSite {
  readonly folder = temporaryFolder()
  readonly faults: string[] = []
  readonly pods: Pod[] = []
  ingress: Ingress | undefined
  #site: Site
  readonly #onExit: () => void

  private constructor(network: string, objects: readonly K8sObject[]) {
    this.#onExit = () => {
      this.ingress?.kill()
      removeAll(network)
    }
    process.on('exit', this.#onExit)
    this.#site = {
      network,
      folder: this.folder,
      objects,
      fault: (text) => void this.faults.push(text),
      turned: () => this.#leadClients(),
    }
  }

  static async open(objects: readonly K8sObject[]): Promise<RunningSite> {
    const network = `martillo-${randomBytes(3).toString('hex')}`
    await podman('network', 'create', network)
    const site = new RunningSite(network, objects)
    site.ingress = await Ingress.open(join(site.folder, 'ingress'))
    return site
  }

  get #objects(): readonly K8sObject[] {
    return this.#site.objects
  }

  /** Pods that start from now on have these settings too, as after an `apply`. */
  configure(settings: Readonly<Record<string, string>>): void {
    const objects = this.#objects.map((object) =>
      object.kind === 'ConfigMap' && object.metadata.name.startsWith('martillo-settings')
        ? { ...object, data: { ...object.data, ...settings } }
        : object,
    )
    this.#site = { ...this.#site, objects }
  }

  workload(name: string): Workload {
    const found = workloadsOf(this.#objects).find((workload) => workload.name === `martillo-${name}`)
    if (found === undefined) throw new Error(`the overlay has no martillo-${name}`)
    return found
  }

  /** Returns a workload's pods, sorted by name. */
  podsOf(name: string): readonly Pod[] {
    const { title } = this.workload(name)
    return this.pods
      .filter(({ workload }) => workload.title === title)
      .sort((a, b) => (a.name < b.name ? -1 : 1))
  }

  /** Starts all pods of a workload concurrently, without waiting for readiness. */
  async start(name: string, image: string): Promise<void> {
    const workload = this.workload(name)
    const { ordinals } = workload
    const scaler = this.#objects.find(
      ({ kind, spec }) =>
        kind === 'HorizontalPodAutoscaler' && (spec as Scaler).scaleTargetRef.name === workload.name,
    )
    const count = (scaler?.spec as Scaler | undefined)?.minReplicas ?? workload.replicas
    const names: readonly PodName[] =
      ordinals.length > 0
        ? ordinals.map((ordinal) => ({ name: `${workload.name}-${ordinal}`, ordinal }))
        : Array.from({ length: count }, () => this.#newName(workload))
    await Promise.all(names.map((podName) => this.#add(podName, workload, image)))
  }

  #newName({ name }: Workload): PodName {
    return { name: `${name}-${randomBytes(4).toString('hex')}` }
  }

  async #add(name: PodName, workload: Workload, image: string): Promise<Pod> {
    const pod = new Pod(name, workload, this.#site)
    this.pods.push(pod)
    await pod.start(image)
    return pod
  }

  /** Starts a pod of a StatefulSet again: the same name and volume, another address. */
  async replace(pod: Pod, image: string): Promise<Pod> {
    this.pods.splice(this.pods.indexOf(pod), 1)
    const ordinal = pod.workload.kind === 'StatefulSet' ? Number(pod.name.split('-').at(-1)) : undefined
    const name = ordinal === undefined ? this.#newName(pod.workload) : { name: pod.name, ordinal }
    const next = await this.#add(name, pod.workload, image)
    if (next.address === pod.address) this.faults.push(`${next.name} has the address that it had before`)
    return next
  }

  /** Runs a Job from the overlay, or from `objects`, to completion. */
  async runJob(name: string, image: string, objects = this.#objects): Promise<void> {
    const workload = workloadsOf(objects).find((one) => one.name === `martillo-${name}`)
    if (workload === undefined) throw new Error(`there is no Job martillo-${name}`)
    await new Pod(this.#newName(workload), workload, this.#site).untilDone(image)
  }

  /** Stops a workload's pods gracefully, and returns them. */
  async stop(name: string): Promise<readonly Pod[]> {
    const pods = this.podsOf(name)
    await Promise.all(pods.map((pod) => pod.stop()))
    for (const pod of pods) this.pods.splice(this.pods.indexOf(pod), 1)
    return pods
  }

  /** Performs a rolling update of a workload to another image. */
  async roll(name: string, image: string, between: Between): Promise<void> {
    const { kind, minReadySeconds } = this.workload(name)
    const old = [...this.podsOf(name)].reverse()
    for (const pod of old) {
      await between(pod)
      if (kind === 'StatefulSet') {
        await pod.stop()
        await (await this.replace(pod, image)).untilReady()
      } else {
        const next = await this.#add(this.#newName(pod.workload), pod.workload, image)
        await next.untilReady()
        await pause(minReadySeconds * 1_000)
        await pod.stop()
        this.pods.splice(this.pods.indexOf(pod), 1)
      }
    }
  }

  #leadClients(): void {
    const ready = this.podsOf('server').filter(({ isReady }) => isReady)
    this.ingress?.leadTo(ready.map((pod) => `${pod.address}:${pod.portOf('http')}`))
  }

  /** Returns the logs of all of a workload's pods, including those that have exited. */
  async logOf(name: string): Promise<string> {
    const past = readdirSync(this.folder).filter((file) => file.startsWith(`martillo-${name}-`))
    const living = await Promise.all(this.podsOf(name).map((pod) => pod.log()))
    return [...past.map((file) => readFileSync(join(this.folder, file), 'utf8')), ...living].join('\n')
  }

  async close({ keep = false } = {}): Promise<void> {
    await this.ingress?.close()
    if (keep) for (const pod of this.pods) await pod.kill().catch(() => undefined)
    this.#onExit()
    process.off('exit', this.#onExit)
    if (!keep) removeFolder(this.folder)
  }
}
