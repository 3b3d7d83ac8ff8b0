/**
 * Compares the network policies with the connections that each role makes according to its settings.
 *
 * Between Martillo's pods, the policies must allow exactly those connections. To the outside, they may allow
 * only what is needed. Source: ARCHITECTURE.md; the Kubernetes API, NetworkPolicy.
 */
import { isIn, networks } from '../../lib/runtime/networks.ts'
import { parseAddress } from '../../lib/wire/stream.ts'
import { type K8sObject, type Labels, type Selector, selects, type Workload } from './objects.ts'
import { acmeSolver, portOf, targetOf } from './references.ts'
import type { Process } from './settings.ts'

interface Peer {
  readonly podSelector?: Selector
  readonly namespaceSelector?: Selector
  readonly ipBlock?: { readonly cidr: string; readonly except?: readonly string[] }
}

interface Rule {
  readonly from?: readonly Peer[]
  readonly to?: readonly Peer[]
  readonly ports?: readonly { readonly port: string | number; readonly protocol?: string }[]
}

interface PolicySpec {
  readonly podSelector: Selector
  readonly policyTypes: readonly ('Ingress' | 'Egress')[]
  readonly ingress?: readonly Rule[]
  readonly egress?: readonly Rule[]
}

/** The other side of a connection: a pod of ours, one of another namespace, or an address. */
interface Other {
  readonly labels?: Labels
  readonly namespace?: Labels
  /** Pods have an address too, so an `ipBlock` rule may admit them. */
  readonly address?: string
}

/** The proxies through which the components route clients. */
const proxies: readonly Other[] = [
  { namespace: { 'kubernetes.io/metadata.name': 'ingress-nginx' } },
  { namespace: { 'kubernetes.io/metadata.name': 'envoy-gateway-system' } },
  {
    namespace: { 'kubernetes.io/metadata.name': 'kube-system' },
    labels: { 'app.kubernetes.io/name': 'traefik' },
  },
]

/** A typical pod address. */
const podAddress = '10.244.3.7'
const publicAddress = '198.51.100.7'
const namesService: Other = { namespace: { 'kubernetes.io/metadata.name': 'kube-system' } }

function isPeer({ podSelector, namespaceSelector, ipBlock }: Peer, other: Other): boolean {
  if (ipBlock !== undefined)
    return (
      other.address !== undefined &&
      isIn(networks([ipBlock.cidr]), other.address) &&
      !isIn(networks(ipBlock.except ?? []), other.address)
    )
  if (namespaceSelector !== undefined)
    return other.namespace !== undefined && selects(namespaceSelector, other.namespace)
  return other.labels !== undefined && selects(podSelector ?? {}, other.labels)
}

class Policies {
  readonly #specs: readonly PolicySpec[]

  constructor(objects: readonly K8sObject[]) {
    this.#specs = objects.filter(({ kind }) => kind === 'NetworkPolicy').map(({ spec }) => spec as PolicySpec)
  }

  /** Whether a pod may be reached by (`Ingress`) or reach (`Egress`) the other side; `port` is that of the accepting side. */
  allows(
    type: 'Ingress' | 'Egress',
    pod: Labels,
    other: Other,
    port: { number: number; name?: string },
  ): boolean {
    const own = this.#specs.filter(
      (spec) => spec.policyTypes.includes(type) && selects(spec.podSelector, pod),
    )
    if (own.length === 0) return true
    return own.some((spec) =>
      ((type === 'Ingress' ? spec.ingress : spec.egress) ?? []).some(({ from, to, ports }) => {
        const peers = type === 'Ingress' ? from : to
        const isHere = peers === undefined || peers.some((peer) => isPeer(peer, other))
        return (
          isHere &&
          (ports === undefined || ports.some((one) => one.port === port.number || one.port === port.name))
        )
      }),
    )
  }
}

interface Target {
  readonly workload: Workload
  readonly port: number
}

/** Host and port of everything that a process connects to, as its settings name them. */
function dialledBy({ role, container, config, env }: Process): readonly { host: string; port: number }[] {
  const listed = (key: string): readonly string[] => (config[key] as readonly string[] | undefined) ?? []
  const [verb, ...args] = container.args ?? []
  const isCommand = role === undefined && verb !== 'create-queues'
  const services = listed('afterSaleServices').map((entry) => entry.replace(/^\w+=/, ''))
  const queue = services.length > 0 && role !== 'server' ? '' : (env['AWS_ENDPOINT_URL_SQS'] ?? '')
  const backupNodes = role === 'server' ? listed('backupNodes') : []
  const overHttp = (isCommand ? args.flatMap((arg) => arg.split(',')) : [queue, ...services, ...backupNodes])
    .filter((text) => text.startsWith('http://'))
    .map((url) => new URL(url))
    .map(({ hostname, port }) => ({ host: hostname, port: Number(port) }))
  if (role === 'state') return listed('members').map((member) => parseAddress(member.replace(/^\d+=/, '')))
  if (role === 'monitor') return listed('stateNodes').map(parseAddress)
  if (role === 'server' || role === 'orders' || role === 'notifier')
    return [...[...listed('stateNodes'), ...listed('monitors')].map(parseAddress), ...overHttp]
  return overHttp
}

export function networkFaults(
  processes: readonly Process[],
  workloads: readonly Workload[],
  objects: readonly K8sObject[],
): readonly string[] {
  const faults = new Set<string>()
  const policies = new Policies(objects)
  const wanted = new Map<string, Set<string>>()
  for (const process of processes) {
    const { workload } = process
    for (const { host, port } of dialledBy(process)) {
      const target = targetOf({ name: host, port }, objects)
      if (typeof target === 'string') faults.add(`${workload.title}: ${host}:${port}: ${target}`)
      else wanted.getOrInsertComputed(workload.title, () => new Set()).add(keyOf(target))
    }
    for (const fault of outsideFaults(process, policies, objects)) faults.add(`${workload.title}: ${fault}`)
  }
  for (const source of workloads)
    for (const workload of workloads)
      for (const port of workload.pod.containers.flatMap(({ ports = [] }) => ports)) {
        const key = keyOf({ workload, port: port.containerPort })
        const isWanted = wanted.get(source.title)?.has(key) === true
        const to = { number: port.containerPort, ...(port.name !== undefined && { name: port.name }) }
        const open = [
          policies.allows('Egress', source.labels, { labels: workload.labels, address: podAddress }, to),
          policies.allows('Ingress', workload.labels, { labels: source.labels, address: podAddress }, to),
        ]
        if (isWanted && open.includes(false))
          faults.add(`${source.title}: no network policy lets it reach ${key}`)
        // Both ends must block an unwanted connection, so that neither relies on the other's policy.
        if (!isWanted && open.includes(true))
          faults.add(`${source.title}: a network policy lets it reach ${key}, which it never does`)
      }
  return [...faults]
}

function keyOf({ workload, port }: Target): string {
  return `${workload.title}:${port}`
}

/** Checks external connections: DNS, the queue, mail, Stripe, webhooks and clients. */
function outsideFaults(
  { workload, role, container, config }: Process,
  policies: Policies,
  objects: readonly K8sObject[],
): readonly string[] {
  const { labels } = workload
  const faults: string[] = []
  const reaches = (other: Other, number: number): boolean =>
    policies.allows('Egress', labels, other, { number })
  if (!reaches(namesService, 53)) faults.push('no network policy lets it ask for names')
  const usesQueue = (role === 'server' || role === 'notifier') && config['sqsEndpointUrl'] === undefined
  if (usesQueue && !reaches({ address: publicAddress }, 443))
    faults.push('no network policy lets it reach its queue')
  const bucket = role === 'state' ? config['backupTo'] : config['pictures']
  const isAtAws = (config[role === 'state' ? 'backupS3Endpoint' : 'picturesS3Endpoint'] ?? '') === ''
  if (String(bucket).startsWith('s3://') && isAtAws && !reaches({ address: publicAddress }, 443))
    faults.push('no network policy lets it reach its bucket')
  // Its address is usually in a secret, so the manifests do not show whether mail is set up.
  if (
    (role === 'server' || role === 'notifier') &&
    ![465, 587].every((port) => reaches({ address: publicAddress }, port))
  )
    faults.push('no network policy lets it reach a mail server')
  if ((role === 'server' || role === 'payments') && !reaches({ address: publicAddress }, 443))
    faults.push('no network policy lets it reach Stripe')
  if (role === 'notifier' && !reaches({ address: publicAddress }, 8443))
    faults.push('no network policy lets it reach webhooks')
  if (role === 'notifier' && reaches({ address: podAddress }, 8443))
    faults.push('network policies let webhooks be inside the cluster')
  const monitoring: Other = { namespace: { 'kubernetes.io/metadata.name': 'monitoring' } }
  const health = portOf(container, 'health')
  const isScraped = health !== undefined && objects.some(({ kind }) => kind === 'PodMonitor')
  if (isScraped && !policies.allows('Ingress', labels, monitoring, { number: health, name: 'health' }))
    faults.push('no network policy lets Prometheus in')
  const isPublished = objects.some(({ kind }) => kind === 'Ingress' || kind === 'HTTPRoute')
  const http = portOf(container, 'http')
  if (role === 'server' && isPublished && http !== undefined) {
    const proxy = proxies.find((other) =>
      policies.allows('Ingress', labels, other, { number: http, name: 'http' }),
    )
    const usesCertManager = objects.some(({ metadata }) =>
      Object.keys(metadata.annotations ?? {}).some((key) => key.startsWith('cert-manager.io/')),
    )
    if (proxy === undefined) faults.push('no network policy lets clients in')
    else if (
      usesCertManager &&
      !policies.allows('Ingress', acmeSolver.labels, proxy, { number: acmeSolver.port })
    )
      faults.push("no network policy lets its proxy reach cert-manager's solver")
  }
  return faults
}
