/**
 * The notifier's metrics. Every series starts at zero and has a fixed set of label values.
 * Source: docs/internals/spec.md METRIC1, METRIC2.
 */
import type { Metrics } from '../../lib/runtime/metrics.ts'
import type { Outcome } from './delivery.ts'
import type { PostFailure } from './webhook.ts'

const outcomes: readonly Outcome[] = ['delivered', 'repeated', 'without_endpoint', 'dead_lettered']
const results: readonly ('ok' | PostFailure)[] = [
  'ok',
  'endpoint_invalid',
  'address_refused',
  'gone',
  'status',
  'timeout',
  'network',
  'unconfirmed',
  'deferred',
  'stopped',
]

const mailResults: typeof results = ['ok', 'gone', 'status', 'network', 'deferred', 'held', 'stopped']

export type Counters = ReturnType<typeof createCounters>

const countersByRegistry = new WeakMap<Metrics, Counters>()

/** Buyers' and sites' webhooks share these counters, and a registry takes each name once. */
export const notifierCounters = (metrics: Metrics): Counters =>
  countersByRegistry.getOrInsertComputed(metrics, createCounters)

function createCounters(metrics: Metrics) {
  return {
    sent: metrics.counter({
      name: 'martillo_notifications_sent_total',
      help: 'Notifications accepted by the queue or by in-process delivery.',
    }),
    refused: metrics.counter({
      name: 'martillo_notifications_refused_total',
      help: 'Notifications that the queue rejected permanently.',
    }),
    settled: metrics.counter({
      name: 'martillo_notifications_settled_total',
      help: 'Finished notifications, by outcome.',
      labels: { outcome: outcomes },
    }),
    attempts: metrics.counter({
      name: 'martillo_webhook_attempts_total',
      help: "Requests to buyers' and the site's webhooks, by result.",
      labels: { result: results },
    }),
    mailAttempts: metrics.counter({
      name: 'martillo_mail_attempts_total',
      help: 'Attempts to send an e-mail notice, by result.',
      labels: { result: mailResults },
    }),
  }
}
