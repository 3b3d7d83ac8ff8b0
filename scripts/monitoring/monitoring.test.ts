/**
 * Checks that the alerts and the dashboard use metrics that exist, and that the runbook covers the alerts. It
 * runs each role and scrapes its metrics as Prometheus would.
 */
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { parse } from 'yaml'
import { knownVariables, type RoleName, roles } from '../../cmd/roles.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import { createMetrics } from '../../lib/runtime/metrics.ts'
import { Door } from '../../tests/chaos/door.ts'
import { startLocalQueue, variablesOf } from '../../tests/support/local-queue.ts'
import { freePort, removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { listMetrics } from '../documents/metrics-page.ts'

const root = join(import.meta.dirname, '../..')
const read = (path: string): string => readFileSync(join(root, path), 'utf8')

interface Rule {
  readonly alert: string
  readonly expr: string
  readonly annotations: { readonly runbook: string }
}

const { spec } = parse(read('k8s/components/monitoring/alerts.yaml')) as {
  spec: { groups: readonly { rules: readonly Rule[] }[] }
}
const rules = spec.groups.flatMap((group) => group.rules)
const { panels } = JSON.parse(read('k8s/components/monitoring/dashboard.json')) as {
  panels: readonly { title: string; targets: readonly { expr: string }[] }[]
}

/** Metrics that come from the kubelet and kube-state-metrics. */
const ofOthers = /^(kubelet|kube)_/

const cleanUps: (() => unknown)[] = []
afterAll(async () => {
  for (const cleanUp of cleanUps.reverse()) await cleanUp()
})

let exposed = ''
const exposedBy = new Map<RoleName, string>()
beforeAll(async () => {
  const folder = temporaryFolder()
  cleanUps.push(() => removeFolder(folder))
  const queue = await startLocalQueue()
  cleanUps.push(() => queue.stop())
  const port = await freePort()
  // The AWS SDK reads the environment of the process itself.
  for (const [name, value] of Object.entries(variablesOf(queue))) vi.stubEnv(name, value)
  cleanUps.push(() => vi.unstubAllEnvs())
  const orders = await Door.open((_, response) => response.end('{"answer":[]}'))
  cleanUps.push(() => orders.close())
  const env = {
    ...variablesOf(queue),
    MARTILLO_CLUSTER_SECRET: randomBytes(32).toString('base64url'),
    MARTILLO_JWT_SECRET: randomBytes(32).toString('base64url'),
    MARTILLO_MEMBERS: `1=127.0.0.1:${port}`,
    MARTILLO_STATE_NODES: `127.0.0.1:${port}`,
    MARTILLO_NODE_ID: '1',
    // A service starts, and has its metrics, while everything that it needs is down, except orders.
    MARTILLO_PAYMENTS_DATABASE_URL: 'postgres://127.0.0.1:1/payments',
    MARTILLO_PAYMENTS_URL: 'http://127.0.0.1:1',
    MARTILLO_AFTER_SALE_TOKEN: randomBytes(32).toString('base64url'),
    MARTILLO_AFTER_SALE_SERVICES: ['orders', 'payments', 'distribution', 'delivery']
      .map((name) => `${name}=${name === 'orders' ? orders.url : 'http://127.0.0.1:1'}`)
      .join(','),
    MARTILLO_BACKUP_TO: join(folder, 'backup'),
    MARTILLO_LOG_LEVEL: 'error',
    MARTILLO_DRAIN_GRACE_MS: '0',
  }
  const known = await knownVariables()
  for (const name of [
    'state',
    'monitor',
    'server',
    'notifier',
    'payments',
  ] as const satisfies readonly RoleName[]) {
    const metrics = createMetrics({ withProcess: true })
    const role = await roles[name].load()
    const overrides = name === 'notifier' ? {} : { port: name === 'state' ? port : 0 }
    const running = await role.start(
      { env: { ...env, MARTILLO_DATA_DIR: join(folder, name) }, known, overrides },
      {
        clock: systemClock,
        metrics,
        onProgress: () => undefined,
        onFatal: (error) => {
          throw error
        },
      },
    )
    cleanUps.push(() => running.stop())
    exposedBy.set(name, await metrics.text())
    exposed += exposedBy.get(name)
  }
})

/** What an expression reads: names of series, with the label values that it asks for. */
function seriesIn(expr: string): readonly { readonly name: string; readonly values: readonly string[] }[] {
  return [...expr.matchAll(/\b([a-z]+_[a-z_]+)(?:\{([^}]*)\})?(?=[[)\s]|$)/g)]
    .filter(([, name = '']) => !/^(histogram_quantile|label_values)$/.test(name))
    .map(([, name = '', matchers = '']) => ({
      name,
      values: [...matchers.matchAll(/(\w+)=~?"([^"$]+)"/g)].flatMap(([, label, value = '']) =>
        value.split('|').map((one) => `${label}="${one}"`),
      ),
    }))
}

function missingIn(expr: string): readonly string[] {
  const series = seriesIn(expr)
  expect(series.length, expr).toBeGreaterThan(0)
  return series
    .filter(({ name }) => !ofOthers.test(name))
    .flatMap(({ name, values }) => {
      const lines = exposed
        .split('\n')
        .filter((line) => line.startsWith(`${name}{`) || line.startsWith(`${name} `))
      if (lines.length === 0) return [name]
      return values
        .filter((value) => !lines.some((line) => line.includes(value)))
        .map((value) => `${name}{${value}}`)
    })
}

test('METRIC1: every alert and every panel reads metrics that the roles have', () => {
  expect(rules.length).toBeGreaterThan(10)
  const exprs = [
    ...rules.map(({ expr }) => expr),
    ...panels.flatMap(({ targets }) => targets.map(({ expr }) => expr)),
  ]
  expect(exprs.flatMap(missingIn)).toEqual([])
  expect(missingIn('rate(martillo_server_bid_total[5m]) > 0'), 'a misspelt one is missing').toHaveLength(1)
  expect(missingIn('rate(martillo_server_bids_total{outcome="lost"}[5m])')).toHaveLength(1)
})

test('the metrics page lists what each role serves', () => {
  for (const [role, text] of exposedBy) {
    const served = [...text.matchAll(/^# TYPE (martillo_\w+)/gm)].map(([, name = '']) => name)
    const listed = listMetrics().filter(({ servedBy }) => servedBy.includes(role))
    const names = listed.map(({ name }) => name)
    expect(
      served.filter((name) => !names.includes(name)),
      `${role}: not on the page`,
    ).toEqual([])
    const always = listed.filter(({ only }) => only === undefined).map(({ name }) => name)
    expect(
      always.filter((name) => !served.includes(name)),
      `${role}: not served`,
    ).toEqual([])
  }
})

test('every alert has its entry in the runbook, and every entry its alert', () => {
  const entries = [...read('docs/operating/alerts.md').matchAll(/^## (Martillo\w+)$/gm)].map(
    ([, name]) => name,
  )
  expect(rules.map(({ alert }) => alert)).toEqual(entries)
  for (const { alert, annotations } of rules)
    expect(annotations.runbook).toBe(`docs/operating/alerts.md#${alert.toLowerCase()}`)
})
