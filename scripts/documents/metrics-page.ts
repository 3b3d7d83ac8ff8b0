/**
 * Generates docs/reference/metrics.md by running the code that declares metrics against a recording registry.
 *
 * scripts/monitoring/monitoring.test.ts compares the result with what running processes serve.
 */

import { type RoleName, roleNames } from '../../cmd/roles.ts'
import { lostSpansMetric } from '../../cmd/wiring/traces.ts'
import { measureBackup } from '../../deployment/backup/continuous-backup.ts'
import { measureDrill } from '../../deployment/backup/drill-mode.ts'
import { measureHealth } from '../../deployment/members/health.ts'
import { logFailuresMetric } from '../../deployment/process/logs.ts'
import { countReassignments, measureMonitor } from '../../deployment/process/monitoring.ts'
import { linkCounter, measureNode } from '../../deployment/process/node-metrics.ts'
import { rareCounters } from '../../deployment/process/rare-events.ts'
import {
  createMetrics,
  type LabelValues,
  type MetricOptions,
  type Metrics,
} from '../../lib/runtime/metrics.ts'
import { serverMetrics } from '../../server/engine/metrics.ts'
import { measureOrderServices } from '../../server/office/after-sale/health.ts'
import { measureIntents } from '../../server/office/intents.ts'
import { measureSiteWebhooks } from '../../server/office/marketplace/site-webhooks.ts'
import { backlogGauges, deadLetterGauge, orderCounters } from '../../services/after-sale/after-sale.ts'
import { notifierCounters } from '../../services/notifier/counters.ts'
import { afterSaleRoles, formatCode, formatRoles, formatRoleTables, generatedNote } from './markdown.ts'

interface Source {
  readonly topic: string
  readonly servedBy: readonly RoleName[]
  /** The condition under which the metrics exist. Absent: always. */
  readonly only?: string
  declare(metrics: Metrics): unknown
}

/** Stands in for the functions that supply values, because nothing is scraped here. */
function unread(): never {
  throw new Error('a metric was read while it was being declared')
}

const sources: readonly Source[] = [
  {
    topic: 'Servers',
    servedBy: ['start', 'server'],
    declare: (metrics) => serverMetrics(metrics, { sockets: unread, subscriptions: unread, ready: unread }),
  },
  { topic: 'Servers', servedBy: ['start', 'server'], declare: (metrics) => measureIntents(metrics, unread) },
  {
    topic: 'Servers',
    servedBy: ['start', 'server'],
    declare: (metrics) => measureSiteWebhooks(metrics, unread),
  },
  { topic: 'Servers', servedBy: ['server'], declare: linkCounter },
  { topic: 'State nodes', servedBy: ['state'], declare: (metrics) => measureNode(metrics, unread) },
  { topic: 'State nodes', servedBy: ['start', 'state'], declare: rareCounters },
  {
    topic: 'Members',
    servedBy: ['start'],
    only: 'as a member',
    declare: (metrics) => measureHealth(metrics, unread),
  },
  { topic: 'Monitors', servedBy: ['monitor'], declare: (metrics) => measureMonitor(metrics, unread) },
  { topic: 'Monitors', servedBy: ['monitor'], declare: countReassignments },
  { topic: 'Notifications', servedBy: ['start', 'notifier'], declare: notifierCounters },
  { topic: 'Notifications', servedBy: ['server'], only: 'with a queue', declare: notifierCounters },
  {
    topic: 'Backup',
    servedBy: ['start', 'state', 'server'],
    only: 'with a continuous backup',
    declare: (metrics) =>
      measureBackup(metrics, {
        lagMs: unread,
        isRestorable: unread,
        snapshotAgeMs: unread,
        checkedAtMs: unread,
      }),
  },
  {
    topic: 'Backup',
    servedBy: ['start', 'state', 'server', 'notifier', ...afterSaleRoles],
    declare: (metrics) => measureDrill(metrics, unread),
  },
  {
    topic: 'After-sale services',
    servedBy: ['start', ...afterSaleRoles],
    declare: (metrics) => [
      orderCounters(metrics),
      backlogGauges(metrics, {} as never),
      deadLetterGauge(metrics, unread),
    ],
  },
  {
    topic: 'After-sale services',
    servedBy: ['start', 'server'],
    only: 'with after-sale services',
    declare: measureOrderServices,
  },
  { topic: 'Logs and traces', servedBy: roleNames, declare: (metrics) => metrics.counter(logFailuresMetric) },
  {
    topic: 'Logs and traces',
    servedBy: ['start', 'state', 'server', 'notifier'],
    only: 'with a trace collector',
    declare: (metrics) => metrics.counter(lostSpansMetric),
  },
]

interface Listed extends MetricOptions<LabelValues>, Omit<Source, 'declare'> {
  readonly type: string
}

export function listMetrics(): readonly Listed[] {
  const listed: Listed[] = []
  for (const { declare, ...source } of sources) {
    const real = createMetrics({ withProcess: false })
    const record = <Options extends MetricOptions<LabelValues>>(type: string, options: Options): Options => {
      listed.push({ ...source, ...options, type })
      return options
    }
    declare({
      ...real,
      counter: (options) => real.counter(record('counter', options)),
      gauge: (options) => real.gauge(record('gauge', options)),
      histogram: (options) => real.histogram(record('histogram', options)),
    })
  }
  return listed
}

/** Longer lists of label values are protocol codes, which have their own page. */
const shownValues = 12

function formatLabels(labels: LabelValues = {}): string {
  return Object.entries(labels)
    .map(([name, values]) => {
      const shown =
        values.length <= shownValues ? values.join(', ') : `${values[0]}, and other [codes](codes.md)`
      return `${formatCode(name)}: ${shown}`
    })
    .join('; ')
}

export function writeMetricsPage(): string {
  const listed = listMetrics()
  const sections = [...new Set(listed.map(({ topic }) => topic))].map((topic) => {
    const rows = new Map<string, string[]>()
    for (const metric of listed.filter((one) => one.topic === topic)) {
      const { name, type, labels, help, servedBy, only } = metric
      const roles = formatRoles(servedBy) + (only === undefined ? '' : ` (${only})`)
      const allRoles = [...(rows.get(name)?.slice(-1) ?? []), roles].join(', ')
      rows.set(name, [formatCode(name), type, formatLabels(labels), help.replace(/\.?$/, '.'), allRoles])
    }
    const head = ['name', 'type', 'labels', 'meaning', 'served by']
    return `## ${topic}\n\n${formatRoleTables('Served by', head, [...rows.values()])}`
  })
  return `# Metrics

${generatedNote}

\`martillo start\` and servers serve Prometheus metrics at \`/metrics\`, to \`MARTILLO_OPERATOR_NETWORKS\` or with an operator's token.
Every separate process also serves them on its \`MARTILLO_HEALTH_PORT\`, if that is [set](settings.md#health-logs-and-traces).
[Alerts](../operating/alerts.md) says what to watch.

Every series starts at zero. Each label has a fixed list of values, and any other value counts as \`other\`. The usual \`process_…\` and
\`nodejs_…\` metrics are served too. The event loop's lag is sampled every 100 ms, so a shorter stall can be missed. "After-sale" stands for the five after-sale services; \`start\` has their metrics with \`--after-sale\`.

${sections.join('\n\n')}
`
}
