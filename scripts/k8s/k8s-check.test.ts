/**
 * Tests the manifest checks. Each case makes one mistake in a rendered copy of the overlay `dev`, which the
 * checks must report. Skipped if neither kubectl nor kustomize is installed.
 */
import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { openHealth } from '../../cmd/wiring/health.ts'
import { createMetrics } from '../../lib/runtime/metrics.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { hasTool } from '../../tests/support/processes.ts'
import { faultsOf } from './check.ts'
import { type K8sObject, workloadsOf } from './objects.ts'
import { probeRoutes } from './pods.ts'
import { manifests, objectsIn, render, renderer, renderWith } from './render.ts'
import { unknownFields } from './schemas.ts'

const isHere = renderer() !== undefined || hasTool('kubectl', 'kubectl', ['version', '--client'])

type Change = (object: Record<string, unknown>) => void
type Path = readonly (string | number)[]

/** Returns the object that holds the last part of a path. */
function holderOf(object: unknown, path: Path): Record<string | number, unknown> {
  return path.slice(0, -1).reduce((holder: unknown, part) => {
    const next = (holder as Record<string | number, unknown>)[part]
    if (next === undefined) throw new Error(`the manifest has no ${path.join('.')}`)
    return next
  }, object) as Record<string | number, unknown>
}

/** Sets a value. `undefined` deletes it, and throws if it does not exist. */
const set =
  (path: Path, value?: unknown): Change =>
  (object) => {
    const holder = holderOf(object, path)
    const last = path.at(-1) as string | number
    if (value !== undefined) holder[last] = value
    else if (last in holder) delete holder[last]
    else throw new Error(`the manifest has no ${path.join('.')}`)
  }

const pod: Path = ['spec', 'template', 'spec']
const container: Path = [...pod, 'containers', 0]
const state = 'StatefulSet/martillo-state'
const server = 'Deployment/martillo-server'
const notifier = 'Deployment/martillo-notifier'
const settings = 'ConfigMap/martillo-settings'

/** Each case: its name, the object to change, the change, and the expected message. */
const mistakes: readonly (readonly [what: string, title: string, change: Change, fault: RegExp])[] = [
  [
    'a value of the wrong kind',
    server,
    set([...container, 'ports', 0, 'containerPort'], '8080'),
    /must be integer/,
  ],
  [
    'servers that cannot mail sign-in codes',
    'NetworkPolicy/martillo-mail',
    set(['spec', 'egress'], []),
    /martillo-server: no network policy lets it reach a mail server/,
  ],
  [
    'servers that cannot charge cards',
    'NetworkPolicy/martillo-stripe',
    set(['spec', 'egress'], []),
    /martillo-server: no network policy lets it reach Stripe/,
  ],
  [
    'a notifier that is killed while it loads',
    notifier,
    set([...container, 'startupProbe']),
    /no startupProbe/,
  ],
  [
    'servers that offer no backup',
    settings,
    set(['data', 'MARTILLO_BACKUP_NODES']),
    /martillo-server: backupNodes is missing/,
  ],
  [
    'a removed version',
    'PodDisruptionBudget/martillo-state',
    set(['apiVersion'], 'policy/v1beta1'),
    /no cluster serves policy\/v1beta1/,
  ],
  [
    'a ConfigMap that is not there',
    server,
    set([...container, 'envFrom', 0, 'configMapRef', 'name'], 'settings'),
    /no ConfigMap settings/,
  ],
  [
    'a key that a Secret has not',
    server,
    set([...container, 'env', 2, 'valueFrom', 'secretKeyRef', 'key'], 'jwt'),
    /has no key jwt/,
  ],
  [
    'a service account that is not there',
    state,
    set([...pod, 'serviceAccountName'], 'state'),
    /no ServiceAccount state/,
  ],
  ['a governing service that is not there', state, set(['spec', 'serviceName'], 'state'), /no Service state/],
  [
    'a selector that selects nothing',
    'Service/martillo-server',
    set(['spec', 'selector', 'app.kubernetes.io/component'], 'web'),
    /Service martillo-server selects no pods/,
  ],
  [
    'a port that no container has',
    'Service/martillo-server',
    set(['spec', 'ports', 0, 'targetPort'], 'web'),
    /has no port web/,
  ],
  [
    'an ingress to a port that is not there',
    'Ingress/martillo',
    set(['spec', 'rules', 0, 'http', 'paths', 0, 'backend', 'service', 'port'], { number: 8080 }),
    /has no port 8080/,
  ],
  [
    'an autoscaler of nothing',
    'HorizontalPodAutoscaler/martillo-server',
    set(['spec', 'scaleTargetRef', 'name'], 'server'),
    /no Deployment server/,
  ],
  [
    'a probe of a route that is not there',
    server,
    set([...container, 'readinessProbe', 'httpGet', 'path'], '/healthz'),
    /readinessProbe asks for \/healthz/,
  ],
  [
    'a probe of a port that is not there',
    state,
    set([...container, 'livenessProbe', 'httpGet', 'port'], 'admin'),
    /livenessProbe asks port admin/,
  ],
  [
    'a restart at every election',
    server,
    set([...container, 'livenessProbe', 'httpGet', 'path'], '/readyz'),
    /an election would restart every pod/,
  ],
  [
    'a misspelt variable',
    settings,
    set(['data', 'MARTILLO_STATE_NODE'], 'a:1'),
    /did you mean MARTILLO_STATE_NODES/,
  ],
  [
    'a value out of range',
    settings,
    set(['data', 'MARTILLO_DRAIN_GRACE_MS'], '20s'),
    /MARTILLO_DRAIN_GRACE_MS must be an integer/,
  ],
  [
    'a variable of another role',
    notifier,
    set([...container, 'env', 0, 'name'], 'MARTILLO_MONITOR_ID'),
    /MARTILLO_MONITOR_ID is no setting of this role/,
  ],
  ['a required variable that is missing', settings, set(['data', 'SQS_QUEUE_URL']), /sqsQueueUrl is missing/],
  [
    'a founder that the list does not name',
    state,
    set(['spec', 'replicas'], 4),
    /members do not name this node/,
  ],
  ['nodes that are numbered from 0', state, set(['spec', 'ordinals']), /nodeId is missing/],
  [
    'a secret that everybody can read',
    settings,
    set(['data', 'MARTILLO_HEALTH_TOKEN'], 'x'.repeat(50)),
    /MARTILLO_HEALTH_TOKEN is a secret/,
  ],
  [
    'a secret file that no volume has',
    settings,
    set(['data', 'MARTILLO_CLUSTER_SECRET_FILE'], '/run/secret'),
    /clusterSecretFile is \/run\/secret/,
  ],
  [
    'a volume that cannot be written',
    state,
    set([...container, 'volumeMounts', 0, 'readOnly'], true),
    /where no volume can be written/,
  ],
  [
    'a health port that only the pod reaches',
    settings,
    set(['data', 'MARTILLO_HEALTH_HOST'], '127.0.0.1'),
    /which no other pod reaches/,
  ],
  [
    'a container port that the role does not listen on',
    state,
    set([...container, 'ports', 0, 'containerPort'], 7001),
    /the role listens on 7000/,
  ],
  [
    'a peer whose name leads nowhere',
    settings,
    set(['data', 'MARTILLO_STATE_NODES'], 'martillo-state-9:7000'),
    /there is no Service martillo-state-9/,
  ],
  [
    'variables that Kubernetes adds',
    state,
    set([...pod, 'enableServiceLinks']),
    /enableServiceLinks is not false/,
  ],
  [
    'a stop that is cut short',
    server,
    set([...pod, 'terminationGracePeriodSeconds'], 30),
    /its settings let it stop in 60 s/,
  ],
  [
    'a start that is cut short',
    'StatefulSet/martillo-monitor',
    set([...container, 'startupProbe', 'failureThreshold'], 30),
    /it may wait 300 s/,
  ],
  [
    'a budget that gives up the majority',
    'PodDisruptionBudget/martillo-state',
    set(['spec', 'maxUnavailable'], 2),
    /which ends the majority/,
  ],
  [
    'a budget that holds up every drain',
    'PodDisruptionBudget/martillo-state',
    set(['spec', 'maxUnavailable'], 0),
    /may ever be moved/,
  ],
  [
    'a connection that no policy allows',
    'NetworkPolicy/martillo-monitor',
    set(['spec', 'egress'], []),
    /no network policy lets it reach StatefulSet\/martillo-state:7000/,
  ],
  [
    'a notifier that cannot look up removed buyers',
    'NetworkPolicy/martillo-notifier',
    set(['spec', 'egress', 1, 'ports', 0, 'port'], 7001),
    /martillo-notifier: no network policy lets it reach StatefulSet\/martillo-state:7000/,
  ],
  [
    'a bucket that no policy lets it reach',
    settings,
    set(['data', 'MARTILLO_BACKUP_TO'], 's3://backups/martillo'),
    /martillo-state: no network policy lets it reach its bucket/,
  ],
  [
    'a policy that allows too much',
    'NetworkPolicy/martillo-state',
    set(['spec', 'ingress', 0], {}),
    /which it never does/,
  ],
  [
    'webhooks inside the cluster',
    'NetworkPolicy/martillo-notifier',
    set(['spec', 'egress', 0, 'to', 0, 'ipBlock', 'except']),
    /let webhooks be inside the cluster/,
  ],
  [
    'an image that may change',
    server,
    set([...container, 'image'], 'martillo:latest'),
    /is not a certain one/,
  ],
  [
    'a container that may run as root',
    notifier,
    set([...pod, 'securityContext', 'runAsNonRoot']),
    /may run as root/,
  ],
  ['memory without a bound', state, set([...container, 'resources', 'limits']), /has no memory limit/],
]

/** Generated names end in a hash. */
const titleOf = ({ kind, metadata }: K8sObject): string =>
  `${kind}/${metadata.name.replace(/-[0-9a-z]{10}$/, '')}`

describe.skipIf(!isHere)('manifests', () => {
  const objects = isHere ? render(`${manifests}/overlays/dev`) : []

  test('the overlay for one machine has no fault', async () => {
    expect(await faultsOf(objects)).toEqual([])
  })

  test.for(mistakes)('%s is found', async ([, title, change, fault]) => {
    const copy = structuredClone(objects) as K8sObject[]
    const changed = copy.filter((object) => titleOf(object) === title)
    expect(changed, `one ${title}`).toHaveLength(1)
    change(changed[0] as unknown as Record<string, unknown>)
    expect((await faultsOf(copy)).join('\n')).toMatch(fault)
  })

  test('a misspelt field is found, wherever it is', () => {
    const copy = structuredClone(objects) as K8sObject[]
    for (const object of copy) {
      if (titleOf(object) === server) set([...container, 'readynessProbe'], {})(object as never)
      if (titleOf(object) === 'Ingress/martillo') set(['spec', 'rules', 0, 'hosts'], [])(object as never)
    }
    expect(unknownFields(objects)).toEqual([])
    const found = unknownFields(copy).join('\n')
    expect(found).toMatch(/Deployment\/martillo-server: .*readynessProbe/)
    expect(found).toMatch(/Ingress\/martillo: .*hosts/)
  })

  test('the manifest that restores a volume has no fault', async () => {
    const text = readFileSync(`${manifests}/restore.yaml`, 'utf8')
    const names = {
      NODE: '1',
      FILE: 'martillo.backup',
      CLUSTER: 'again',
      PURPOSE: 'live',
      IMAGE: 'martillo:1',
    }
    const filled = Object.entries(names).reduce(
      (filling, [word, name]) => filling.replaceAll(word, name),
      text,
    )
    const others = renderWith('dev', (own) => [...own, 'backup'])
    expect(await faultsOf([...others, ...objectsIn(filled)])).toEqual([])
  })

  test.for(['uat', 'prd'])('%s serves its public URL over HTTPS and stores pictures', async (name) => {
    const all = [...render(`${manifests}/overlays/${name}`), ...render(`${manifests}/gateways/${name}`)]
    const find = (title: string) => all.find((object) => titleOf(object) === title)
    expect(await faultsOf(all, true)).toEqual([])
    const { MARTILLO_PUBLIC_URL: url = '', MARTILLO_PICTURES: pictures } = find(settings)?.data ?? {}
    const { hostname, protocol } = new URL(url)
    expect([protocol, pictures]).toEqual(['https:', expect.stringMatching(/^s3:/)])
    expect(find('Gateway/martillo')?.spec).toMatchObject({
      listeners: [{ hostname }, { name: 'https', protocol: 'HTTPS', hostname }],
    })
    expect(find('HTTPRoute/martillo')?.spec).toMatchObject({
      parentRefs: [{ sectionName: 'https' }],
      hostnames: [hostname],
    })
    const blocked = all.filter(({ metadata }) => metadata.name !== 'martillo-acme-solver')
    expect((await faultsOf(blocked)).join()).toContain("cert-manager's solver")
  })

  test.for(['uat', 'prd'])("%s's gateway holds a room, also when it loses a proxy", (name) => {
    const specs = render(`${manifests}/gateways/${name}`).map((object) => [titleOf(object), object.spec])
    expect(Object.fromEntries(specs)).toMatchObject({
      'Gateway/martillo': { infrastructure: { parametersRef: { kind: 'EnvoyProxy', name: 'martillo' } } },
      'EnvoyProxy/martillo': {
        provider: { kubernetes: { envoyDeployment: { replicas: 3 }, envoyPDB: { minAvailable: 2 } } },
      },
      'BackendTrafficPolicy/martillo': {
        targetRefs: [{ kind: 'HTTPRoute', name: 'martillo' }],
        circuitBreaker: { maxConnections: 50_000, maxParallelRequests: 50_000, maxPendingRequests: 50_000 },
        timeout: { http: { connectionIdleTimeout: '5s' } },
      },
    })
  })

  test('the trial links to a reserved name, serves the earlier name too, and lets every role be killed', async () => {
    const all = render(`${manifests}/trial`)
    const find = (title: string) => all.find((object) => titleOf(object) === title)
    expect(await faultsOf(all)).toEqual([])
    expect(find(settings)?.data?.['MARTILLO_PUBLIC_URL']).toBe('http://martillo.test')
    expect(find('Ingress/martillo')?.spec).toMatchObject({
      rules: [{ host: 'subastas.com' }, { host: 'martillo.test' }],
    })

    const spared = workloadsOf(all).filter(({ pod }) => !pod.shareProcessNamespace)
    expect(spared.map(({ name }) => name)).toEqual(['martillo-queue'])
  })

  test('old backups are deleted only after a new one has succeeded', () => {
    const workloads = workloadsOf(render(`${manifests}/overlays/prd`))
    expect(workloads.find(({ name }) => name === 'martillo-backup')?.pod).toMatchObject({
      initContainers: [{ args: ['state', 'backup', '/backups', '--health', expect.stringMatching(/,.+,/)] }],
      containers: [{ command: expect.arrayContaining(['-delete']) }],
    })
  })

  test('production takes images by digest alone', async () => {
    expect((await faultsOf(objects, true)).join('\n')).toContain('is not named by its digest')
  })
})

test('HEALTH6: what the checks take for routes of probes is answered', async () => {
  const health = await openHealth(
    { healthHost: '127.0.0.1', healthPort: 0, healthNames: [] },
    {
      metrics: createMetrics({ withProcess: false }),
      tokens: () => [],
      isReady: () => true,
      status: () => ({}),
    },
  )
  const house = await TestHouse.open()
  try {
    for (const path of probeRoutes['health'] ?? [])
      expect((await fetch(`${health?.url}${path}`)).status).toBe(200)
    for (const path of probeRoutes['http'] ?? [])
      expect((await fetch(`${house.server.url}${path}`)).status).toBe(200)
  } finally {
    health?.close()
    await house.close()
  }
})
