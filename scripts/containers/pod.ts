/**
 * Runs one pod of a manifest as a container, as a kubelet would.
 *
 * Environment, volumes, user, memory limit, probes and shutdown follow the manifest. Each start gets a new
 * address, under the names of the Services that select the pod. It reports a fault if a kubelet would have
 * restarted the pod, or if a graceful stop was cut short.
 *
 * Source: the Kubernetes API, PodSpec.
 */
import { execFileSync } from 'node:child_process'
import { appendFileSync, chmodSync, chownSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pause } from '../../tests/chaos/load.ts'
import { until } from '../../tests/support/processes.ts'
import {
  type Container,
  type K8sObject,
  type Labels,
  type Probe,
  servesPodsOf,
  type Workload,
} from '../k8s/objects.ts'
import { portOf } from '../k8s/references.ts'
import { environmentOf, type PodName, secretValue } from '../k8s/settings.ts'
import type { CommandLine } from '../pod-chaos/platform.ts'
import { limits, podman, type Ran, runtime, tryPodman } from './podman.ts'

/** The environment shared by the pods of one chaos test. */
export interface Site {
  readonly network: string
  /** Volumes and logs are below it. */
  readonly folder: string
  readonly objects: readonly K8sObject[]
  /** Reports a problem that fails the test. */
  readonly fault: (text: string) => void
  /** Called when a pod's readiness changes. */
  readonly turned: () => void
}

/** A deliberate misconfiguration of the environment or the data volume. */
export interface Mistake {
  readonly env?: Readonly<Record<string, string>>
  /** Mounts the pod's volume read-only, or a substitute of this size. With `isFull`, one megabyte is free. */
  readonly data?: 'read-only' | { readonly sizeMb: number; readonly isFull?: true }
}

export class Pod {
  readonly name: string
  readonly workload: Workload
  readonly #ordinal: number | undefined
  readonly #site: Site
  readonly #container: Container
  /** Counts starts, so that the probes of an earlier one end. */
  #starts = 0
  #isReady = false
  address = ''

  constructor({ name, ordinal }: PodName, workload: Workload, site: Site) {
    this.name = name
    this.#ordinal = ordinal
    this.workload = workload
    this.#site = site
    this.#container = workload.pod.containers[0] as Container
  }

  get isReady(): boolean {
    return this.#isReady
  }

  /** The container's name. It includes the network, because all tests on a machine share one namespace. */
  get #id(): string {
    return `${this.#site.network}-${this.name}`
  }

  /** Runs the command that follows it in the pod, with standard input attached. */
  get enter(): CommandLine {
    return ['podman', ...runtime, 'exec', '--interactive', this.#id]
  }

  portOf(name: string): number {
    return portOf(this.#container, name) as number
  }

  /** Starts the pod with an image. Only its volume claims persist from earlier starts. */
  async start(image: string): Promise<void> {
    for (const first of this.workload.pod.initContainers ?? [])
      await podman('run', '--rm', ...this.#options(first, this.#volumes(first)), image, ...(first.args ?? []))
    const { args = [] } = this.#container
    const options = this.#options(this.#container, this.#volumes(this.#container))
    await podman('run', '--detach', ...options, image, ...args)
    const format = '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}'
    this.address = await podman('inspect', '--format', format, this.#id)
    this.#starts += 1
    void this.#probe(this.#starts)
  }

  /**
   * Starts a stopped pod with a mistake, and returns its exit code and output. If it keeps running, it is
   * killed after a minute, which gives a different code.
   */
  async startWrong(image: string, { env = {}, data }: Mistake): Promise<Ran> {
    const own = this.#volumes(this.#container)
    const isData = (volume: string): boolean => volume.endsWith(':/data')
    const small = join(this.#site.folder, 'volumes/small')
    if (typeof data === 'object') {
      mkdirSync(small, { recursive: true })
      const { runAsUser, runAsGroup } = this.workload.pod.securityContext ?? {}
      const size = `size=${data.sizeMb}m,uid=${runAsUser},gid=${runAsGroup}`
      execFileSync('mount', ['-t', 'tmpfs', '-o', size, 'tmpfs', small])
      if (data.isFull === true) writeFileSync(join(small, 'other'), Buffer.alloc((data.sizeMb - 1) * 2 ** 20))
    }
    const volumes = own.map((volume) => {
      if (data === undefined || !isData(volume)) return volume
      return data === 'read-only' ? `${volume}:ro` : `${small}:/data`
    })
    const options = this.#options(this.#container, volumes)
    const change = Object.entries(env).flatMap(([name, value]) => ['--env', `${name}=${value}`])
    const { args = [] } = this.#container
    try {
      return await tryPodman('run', '--rm', '--timeout', '60', ...options, ...change, image, ...args)
    } finally {
      if (typeof data === 'object') execFileSync('umount', [small])
    }
  }

  #options(container: Container, volumes: readonly string[]): readonly string[] {
    const { network, objects } = this.#site
    const { command, resources } = container
    const { runAsUser, runAsGroup } = this.workload.pod.securityContext ?? {}
    return [
      ...['--name', this.#id, '--hostname', this.name, '--network', network],
      ...this.#serviceNames().flatMap((name) => ['--network-alias', name]),
      ...['--user', `${runAsUser}:${runAsGroup}`, '--read-only', '--read-only-tmpfs=false'],
      ...['--cap-drop', 'ALL', '--security-opt', 'no-new-privileges', ...limits],
      ...['--memory', (resources?.limits?.['memory'] ?? '').replace(/i$/, '').toLowerCase()],
      ...Object.entries(environmentOf(container, this.#podName, objects)).flatMap(([name, value]) => [
        '--env',
        `${name}=${value}`,
      ]),
      ...volumes.flatMap((volume) => ['--volume', volume]),
      // An init process takes the place of the pod's sandbox as process 1.
      ...(this.workload.pod.shareProcessNamespace ? ['--init'] : []),
      ...(command === undefined ? [] : ['--entrypoint', JSON.stringify(command)]),
    ]
  }

  get #podName(): PodName {
    return this.#ordinal === undefined ? { name: this.name } : { name: this.name, ordinal: this.#ordinal }
  }

  #serviceNames(): readonly string[] {
    return this.#site.objects.flatMap(({ kind, metadata, spec }) => {
      if (kind !== 'Service') return []
      const { selector } = spec as { readonly selector: Labels }
      const named = selector['statefulset.kubernetes.io/pod-name'] ?? this.name
      return named === this.name && servesPodsOf(selector, this.workload) ? [metadata.name] : []
    })
  }

  /**
   * Creates volumes as Kubernetes does: owned by root and the pod's group. A new disk has a folder that only
   * root can read.
   */
  #volumes({ volumeMounts = [] }: Container): readonly string[] {
    const { folder, objects } = this.#site
    const { pod, claims } = this.workload
    const group = pod.securityContext?.runAsGroup ?? 0
    return volumeMounts.map(({ name, mountPath, readOnly = false }) => {
      const volume = pod.volumes?.find((one) => one.name === name)
      const own = `${name}-${this.name}`
      const claim = claims.includes(name) ? own : volume?.persistentVolumeClaim?.claimName
      const path = join(folder, 'volumes', claim ?? own)
      if (claim === undefined) rmSync(path, { recursive: true, force: true })
      mkdirSync(join(path, ...(claim === undefined ? [] : ['lost+found'])), {
        recursive: true,
        mode: 0o700,
      })
      chownSync(path, 0, group)
      chmodSync(path, 0o2775)
      const { secretName = '', items = [] } = volume?.secret ?? {}
      if (items.length > 0) mkdirSync(join(path, '..now'), { mode: 0o755 })
      for (const { key, path: file } of items) {
        const target = join(path, '..now', file)
        writeFileSync(target, secretValue({ name: secretName, key }, objects), { mode: 0o440 })
        chownSync(target, 0, group)
        symlinkSync(join('..now', file), join(path, file))
      }
      return `${path}:${mountPath}${readOnly ? ':ro' : ''}`
    })
  }

  /** Deletes the pod's persistent volumes, as if their disks had failed. */
  loseVolumes(): void {
    for (const claim of this.workload.claims)
      rmSync(join(this.#site.folder, 'volumes', `${claim}-${this.name}`), { recursive: true })
  }

  async #probe(start: number): Promise<void> {
    const { startupProbe, livenessProbe, readinessProbe } = this.#container
    const isOn = (): boolean => this.#starts === start
    if (startupProbe !== undefined)
      await new Promise<void>((resolve) => {
        let isStarted = false
        const turn = (isGood: boolean): void => {
          isStarted = isGood
          if (isGood) resolve()
          else this.#site.fault(`${this.name} would have been restarted: it did not start in time`)
        }
        void this.#watch(startupProbe, () => isOn() && !isStarted, turn)
      })
    if (livenessProbe !== undefined)
      void this.#watch(livenessProbe, isOn, (isGood) => {
        if (!isGood) this.#site.fault(`${this.name} would have been restarted: it did not answer`)
      })
    if (readinessProbe !== undefined) void this.#watch(readinessProbe, isOn, (isGood) => this.#turn(isGood))
  }

  /** Polls a probe while `isOn` holds, and calls `turn` once for each change of its result. */
  async #watch(probe: Probe, isOn: () => boolean, turn: (isGood: boolean) => void): Promise<void> {
    const { initialDelaySeconds = 0, periodSeconds = 10, successThreshold = 1, failureThreshold = 3 } = probe
    await pause(initialDelaySeconds * 1_000)
    let streak = 0
    while (isOn()) {
      const isGood = await this.#answers(probe)
      if (!isOn()) return
      streak = isGood ? Math.max(0, streak) + 1 : Math.min(0, streak) - 1
      if (streak === successThreshold) turn(true)
      if (streak === -failureThreshold) turn(false)
      await pause(periodSeconds * 1_000)
    }
  }

  async #answers({ httpGet, timeoutSeconds = 1 }: Probe): Promise<boolean> {
    if (httpGet === undefined) throw new Error(`${this.name} has a probe that is no request`)
    const url = `http://${this.address}:${this.portOf(String(httpGet.port))}${httpGet.path}`
    return await fetch(url, { signal: AbortSignal.timeout(timeoutSeconds * 1_000) }).then(
      ({ ok }) => ok,
      () => false,
    )
  }

  #turn(isReady: boolean): void {
    if (this.#isReady === isReady) return
    this.#isReady = isReady
    this.#site.turned()
  }

  /** Waits until the pod is ready. Rejects with the end of its log if it has exited. */
  async untilReady(patienceMs = 300_000): Promise<void> {
    const endMs = performance.now() + patienceMs
    for (let looks = 1; !this.#isReady; looks++) {
      await pause(100)
      const isOver = performance.now() > endMs
      if (looks % 20 !== 0 && !isOver) continue
      const state = await podman('inspect', '--format', '{{.State.Status}} {{.State.ExitCode}}', this.#id)
      if (isOver || !state.startsWith('running'))
        throw new Error(`${this.name} is not ready (${state}): ${(await this.log()).slice(-2_000)}`)
    }
  }

  /** Runs a Job until it succeeds, at most ten times. */
  async untilDone(image: string): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      await this.start(image)
      const code = Number(await podman('wait', this.#id))
      const log = await this.#remove()
      if (code === 0) return
      if (attempt === 10) throw new Error(`${this.name} ended with ${code}: ${log}`)
      await pause(1_000)
    }
  }

  /** Runs a command in the pod, like `kubectl exec`. */
  async exec(...command: readonly string[]): Promise<Ran> {
    return await tryPodman('exec', this.#id, ...command)
  }

  /** Like `exec`, but throws if the command fails. Returns its output. */
  async run(...command: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.exec(...command)
    if (code !== 0)
      throw new Error(`${command.join(' ')} in ${this.name} ended with ${code}: ${stderr}${stdout}`)
    return stdout.trim()
  }

  /** Kills the pod without warning. */
  async kill(): Promise<void> {
    this.#starts += 1
    await podman('kill', '--signal', 'KILL', this.#id)
    this.#turn(false)
    await this.#remove()
  }

  /** Waits for the main process to exit, removes the container, and returns the exit code. */
  async waitForExit(): Promise<number> {
    const inspect = (field: string) => podman('inspect', '--format', `{{.State.${field}}}`, this.#id)
    await until(`${this.name} exits`, async () => (await inspect('Running')) === 'false')
    this.#starts += 1
    this.#turn(false)

    const code = Number(await inspect('ExitCode'))
    await this.#remove()
    return code
  }

  /** Stops the pod gracefully: `preStop`, then SIGTERM, within the manifest's grace period. */
  async stop(): Promise<void> {
    const graceS = this.workload.pod.terminationGracePeriodSeconds ?? 30
    const sleepS = this.#container.lifecycle?.preStop?.sleep?.seconds ?? 0
    this.#starts += 1
    // Services drop the pod from now on, whatever its probe reports.
    this.#turn(false)
    await pause(sleepS * 1_000)
    await podman('stop', '--time', String(graceS - sleepS), this.#id)
    const code = await podman('inspect', '--format', '{{.State.ExitCode}}', this.#id)
    if (code !== '0') this.#site.fault(`${this.name} ended with ${code} when it was stopped`)
    await this.#remove()
  }

  async log(): Promise<string> {
    const { stdout, stderr } = await tryPodman('logs', this.#id)
    return stdout + stderr
  }

  async #remove(): Promise<string> {
    const log = await this.log()
    appendFileSync(join(this.#site.folder, `${this.name}.log`), log)
    await podman('rm', '--force', '--time', '0', this.#id)
    return log
  }
}
