/**
 * Checks for pods: security, probes, shutdown time and disruption budgets.
 *
 * A pod that passes meets the `restricted` pod security standard, probes routes that its role serves, and has
 * a grace period long enough for its shutdown settings. Source: docs/operating/running.md.
 */
import { deadlines } from '../../deployment/process/settings.ts'
import {
  type Container,
  type K8sObject,
  type PodSpec,
  type Selector,
  selects,
  titleOf,
  type Workload,
} from './objects.ts'
import { portOf } from './references.ts'
import type { Process } from './settings.ts'

/** The valid probe paths by port name. A test requests them from a real server and health port. */
export const probeRoutes: Readonly<Record<string, readonly string[]>> = {
  http: ['/up', '/livez', '/readyz'],
  health: ['/up', '/livez', '/readyz'],
  sqs: ['/health'],
}

export function podFaults({ title, pod, kind }: Workload, isByDigest: boolean): readonly string[] {
  const containers = [...(pod.initContainers ?? []), ...pod.containers]
  const faults = [
    ...securityFaults(pod),
    ...containers.flatMap((container) => containerFaults(container, isByDigest)),
    ...pod.containers.flatMap((container) => probeFaults(container, kind.endsWith('Job'))),
  ]
  return faults.map((fault) => `${title}: ${fault}`)
}

function securityFaults(pod: PodSpec): readonly string[] {
  const faults: string[] = []
  if (pod.enableServiceLinks !== false)
    faults.push(
      'enableServiceLinks is not false: variables such as MARTILLO_SERVER_PORT stop release 0.9.0 and earlier',
    )
  if (pod.automountServiceAccountToken !== false)
    faults.push('it gets a token for the API server, and needs none')
  const { runAsNonRoot, runAsUser = 0, seccompProfile } = pod.securityContext ?? {}
  if (runAsNonRoot !== true || runAsUser === 0) faults.push('it may run as root')
  if (seccompProfile?.type !== 'RuntimeDefault') faults.push('it has no seccompProfile RuntimeDefault')
  return faults
}

function containerFaults(container: Container, isByDigest: boolean): readonly string[] {
  const { name, image, securityContext = {}, resources = {} } = container
  const faults: string[] = []
  if (
    securityContext.allowPrivilegeEscalation !== false ||
    securityContext.capabilities?.drop?.includes('ALL') !== true
  )
    faults.push(`container ${name} may gain privileges`)
  if (securityContext.readOnlyRootFilesystem !== true) faults.push(`container ${name} can write to its image`)
  if (resources.limits?.['memory'] === undefined) faults.push(`container ${name} has no memory limit`)
  if (resources.requests?.['cpu'] === undefined) faults.push(`container ${name} requests no CPU`)
  if (isByDigest ? !/@sha256:[0-9a-f]{64}$/.test(image) : /(:latest|^[^:@]+)$/.test(image))
    faults.push(`image ${image} is not ${isByDigest ? 'named by its digest' : 'a certain one'}`)
  return faults
}

function probeFaults(container: Container, isJob: boolean): readonly string[] {
  const { startupProbe, livenessProbe, readinessProbe } = container
  const faults: string[] = []
  if (!isJob && readinessProbe === undefined) faults.push(`container ${container.name} has no readinessProbe`)
  if (livenessProbe !== undefined && startupProbe === undefined)
    faults.push(`container ${container.name} has no startupProbe, so a slow start gets it killed`)
  for (const [name, probe] of Object.entries({ startupProbe, livenessProbe, readinessProbe })) {
    if (probe?.httpGet === undefined) continue
    const { path, port } = probe.httpGet
    if (portOf(container, port) === undefined)
      faults.push(`${name} asks port ${port}, which the container has not`)
    else if (probeRoutes[port]?.includes(path) !== true)
      faults.push(`${name} asks for ${path}, which port ${port} does not answer`)
    if (name === 'livenessProbe' && path === '/readyz')
      faults.push('livenessProbe asks for /readyz: an election would restart every pod')
  }
  return faults
}

/** How long the role may take to exit after SIGTERM, according to its settings, in ms. */
function stopMs({ role, config }: Process): number {
  const ms = (key: string): number => Number(config[key] ?? 0)
  if (role === 'server') return ms('drainGraceMs') + deadlines.stopDeadlineMs
  if (role === 'notifier') return ms('notifierStopGraceMs') + deadlines.stopDeadlineMs
  return deadlines.stopDeadlineMs
}

export function timeFaults(process: Process): readonly string[] {
  const { workload, container, role, config } = process
  if (role === undefined || process.faults.length > 0) return []
  const faults: string[] = []
  const { terminationGracePeriodSeconds: graceS = 30 } = workload.pod
  const needS = (container.lifecycle?.preStop?.sleep?.seconds ?? 0) + stopMs(process) / 1_000
  if (graceS < needS)
    faults.push(`terminationGracePeriodSeconds is ${graceS}, and its settings let it stop in ${needS} s`)
  const { startupProbe: probe } = container
  const startS = (probe?.periodSeconds ?? 10) * (probe?.failureThreshold ?? 3)
  const waitS = Number(config['stateWaitMs'] ?? 0) / 1_000
  if (role === 'monitor' && startS <= waitS)
    faults.push(`startupProbe gives it ${startS} s, and it may wait ${waitS} s for a state node`)
  return faults.map((fault) => `${workload.title}: ${fault}`)
}

interface BudgetSpec {
  readonly maxUnavailable?: number
  readonly minAvailable?: number
  readonly selector: Selector
}

/**
 * A disruption budget must neither block node maintenance forever nor allow losing a majority of the state
 * nodes.
 */
export function budgetFaults(object: K8sObject, workloads: readonly Workload[]): readonly string[] {
  if (object.kind !== 'PodDisruptionBudget') return []
  const { selector, maxUnavailable, minAvailable = 0 } = object.spec as BudgetSpec
  return workloads.flatMap(({ labels, replicas, title, kind, pod }) => {
    if (!selects(selector, labels)) return []
    const away = maxUnavailable ?? replicas - minAvailable
    if (away < 1) return [`${titleOf(object)}: no pod of ${title} may ever be moved`]
    const isState = kind === 'StatefulSet' && pod.containers.some(({ args }) => args?.[0] === 'state')
    return isState && replicas - away <= replicas / 2
      ? [`${titleOf(object)}: ${away} of ${replicas} state nodes may be away, which ends the majority`]
      : []
  })
}
