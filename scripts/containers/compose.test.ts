/**
 * Checks compose.yaml with the same rules as the manifests in k8s/: each service has valid settings for its
 * role, and every address in them names another service.
 *
 * Source: docs/internals/spec.md CONFIG1 to CONFIG7.
 */
import { expect, test } from 'vitest'
import type { K8sObject, Workload } from '../k8s/objects.ts'
import { processesOf, settingFaults } from '../k8s/settings.ts'
import { parseCompose, composeText as text } from './compose.ts'

function faultsIn(compose: string, shell: NodeJS.ProcessEnv = {}): Promise<readonly string[]> {
  const services = parseCompose(compose, shell).services
  const names = Object.keys(services)
  // Presents each service's variables as a ConfigMap, so that the Kubernetes checks can read them.
  const objects = Object.entries(services).map(([name, { environment = {} }]): K8sObject => {
    const data = Object.fromEntries(Object.entries(environment).map(([key, value]) => [key, String(value)]))
    return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data }
  })
  const workloads = Object.entries(services).map(([name, service]): Workload => {
    const { image = '', command = [], volumes = [] } = service
    const mounts = volumes.map((volume) => volume.split(':') as [string, string])
    const volumeMounts = mounts.map(([volume, mountPath]) => ({ name: volume, mountPath }))
    const pod = {
      containers: [{ name, image, args: command, envFrom: [{ configMapRef: { name } }], volumeMounts }],
    }
    const none = { labels: {}, replicas: 1, minReadySeconds: 0, ordinals: [], claims: [] }
    return { title: name, kind: 'service', name, pod, serviceName: undefined, ...none }
  })
  return processesOf(workloads, objects).then((processes) =>
    processes.flatMap((process) => {
      const lists = [
        process.env['MARTILLO_MEMBERS'],
        process.env['MARTILLO_STATE_NODES'],
        process.env['MARTILLO_MONITORS'],
        process.env['MARTILLO_BACKUP_NODES'],
        process.env['MARTILLO_AFTER_SALE_SERVICES'],
        process.env['MARTILLO_PULSAR_URL'],
      ]
      const hosts = lists.flatMap((list) =>
        [...(list ?? '').matchAll(/([\w-]+):\d+/g)].map(([, host]) => host),
      )
      const unknown = hosts.filter((host) => !names.includes(host as string))
      const settings = settingFaults(process, objects)
      return [
        // Plain-text secrets are allowed here, because compose.yaml is only for one machine.
        ...settings.filter((fault) => !fault.includes('secretKeyRef')),
        ...unknown.map((host) => `${process.workload.title}: there is no service ${host}`),
      ]
    }),
  )
}

test('CONFIG1: every service of compose.yaml has the settings that its role needs', async () => {
  expect(await faultsIn(text)).toEqual([])
  expect((await faultsIn(text.replace('MARTILLO_NODE_ID: 2', 'MARTILLO_NODE: 2'))).join()).toContain(
    'MARTILLO_NODE ',
  )
  expect((await faultsIn(text.replace('monitor-1:7100,', 'monitor-9:7100,'))).join()).toContain('monitor-9')
  expect((await faultsIn(text.replace('volumes: ["state-2:/data"]', ''))).join()).toContain(
    'state-2: dataDir',
  )
})

test('every service of compose.yaml is restarted when it exits', () => {
  for (const [name, { restart }] of Object.entries(parseCompose(text, {}).services))
    expect(restart, name).toBe('unless-stopped')
})

test('every after-sale service of compose.yaml has a database that is created', async () => {
  const used = [...text.matchAll(/_DATABASE_URL: .*@postgres:5432\/(\w+)/g)].map(([, name]) => name)
  const created = [...text.matchAll(/CREATE DATABASE (\w+);/g)].map(([, name]) => name)
  expect(new Set(used)).toEqual(new Set(created))
  const faults = await faultsIn(text.replace(/MARTILLO_ORDERS_DATABASE_URL: .*/, ''))
  expect(faults.join()).toContain('ordersDatabaseUrl')
})

test("the command for Pulsar in compose.yaml gives the services the broker's web address", async () => {
  const check = (url: string) => faultsIn(text, { MARTILLO_PULSAR_URL: url })
  expect(await check(/MARTILLO_PULSAR_URL=(\S+)/.exec(text)?.[1] ?? 'missing')).toEqual([])
  for (const wrong of ['pulsar://pulsar:6650', 'ws://pulsar:8080/tenant', 'ws://pulsar:8080?token=secret'])
    expect((await check(wrong)).join()).toContain("must be the broker's web address")
})

test('compose.yaml passes the public URL, mail, Stripe and the hold to the services that use them', async () => {
  const shell = {
    MARTILLO_PUBLIC_URL: 'https://bids.example.org',
    MARTILLO_SMTP_URL: 'smtps://mail.example.org',
    MARTILLO_MAIL_FROM: 'bids@example.org',
    MARTILLO_STRIPE_KEY: 'sk_test_1',
    HOLD_MARTILLO_UPGRADE: '0.13.0',
  }
  const services = Object.entries(parseCompose(text, shell).services)
  const listUsers = (name: keyof typeof shell): string[] =>
    services.flatMap(([service, { environment }]) => (environment?.[name] === shell[name] ? service : []))
  const servers = ['house', 'server-1', 'server-2']
  expect(await faultsIn(text, shell)).toEqual([])
  expect(listUsers('MARTILLO_PUBLIC_URL')).toEqual(servers)
  expect(listUsers('MARTILLO_SMTP_URL')).toEqual([...servers, 'notifier'])
  expect(listUsers('MARTILLO_STRIPE_KEY')).toEqual([...servers, 'payments'])
  expect(listUsers('HOLD_MARTILLO_UPGRADE').toSorted()).toEqual([...servers, 'state-1', 'state-2', 'state-3'])
})

test("the cluster's servers share their pictures, and state nodes accept the names that backups use", () => {
  const services = parseCompose(text, {}).services
  for (const { environment = {}, volumes } of [services['server-1'] ?? {}, services['server-2'] ?? {}]) {
    expect(volumes).toContain(`pictures:${environment['MARTILLO_PICTURES']}`)
    for (const url of String(environment['MARTILLO_BACKUP_NODES']).split(',')) {
      const { hostname } = new URL(url)
      expect(services[hostname]?.environment?.['MARTILLO_HEALTH_NAMES']).toContain(hostname)
    }
  }
})

test("each of the cluster's servers tells its clients the published address of both", () => {
  const servers = Object.entries(parseCompose(text, {}).services).filter(([name]) =>
    name.startsWith('server-'),
  )
  const urls = servers.map(([name, { ports }]) => `${name}=http://${ports?.[0]?.replace(/:8080$/, '')}`)
  expect(servers.map(([, { environment }]) => environment?.['MARTILLO_SERVER_URLS'])).toEqual([
    urls.join(),
    urls.join(),
  ])
})
