/**
 * The server's metrics.
 *
 * Every label has a fixed set of values, such as the protocol's codes. An id, amount or address is never a
 * label.
 * Source: docs/internals/style.md, "Configuration, logs, metrics".
 */

import type { Metrics } from '../../lib/runtime/metrics.ts'
import { rejections } from '../../protocol/rejection-codes.ts'
import { abandonedCode, closeCodes } from '../../protocol/socket/close-codes.ts'
import { frameErrors } from '../../protocol/socket/frame-errors.ts'

export type ServerMetrics = ReturnType<typeof serverMetrics>

export function serverMetrics(
  metrics: Metrics,
  read: {
    readonly sockets: () => number
    readonly subscriptions: () => number
    readonly ready: () => boolean
    readonly unreachableSales?: () => number
    /** Gets the latency of every bid and order. */
    readonly onLatency?: (seconds: number) => void
  },
) {
  metrics.gauge({
    name: 'martillo_server_open_sockets',
    help: 'Open WebSockets',
    read: read.sockets,
  })
  metrics.gauge({
    name: 'martillo_server_subscriptions',
    help: 'Auctions watched, summed over all sockets',
    read: read.subscriptions,
  })
  metrics.gauge({
    name: 'martillo_server_ready_ratio',
    help: '1 while a leader is reachable and the server is not draining, else 0',
    read: () => (read.ready() ? 1 : 0),
  })
  metrics.gauge({
    name: 'martillo_server_unreachable_sales_items',
    help: 'Sales and single items that stay open because all or most of their lost bidders are still missing',
    read: () => read.unreachableSales?.() ?? 0,
  })
  return {
    requests: metrics.counter({
      name: 'martillo_server_http_requests_total',
      help: 'HTTP responses, by status class',
      labels: { status: ['2xx', '3xx', '4xx', '5xx'] },
    }),
    requestSeconds: metrics.histogram({
      name: 'martillo_server_http_request_seconds',
      help: 'Time from an HTTP request to its response',
    }),
    liveReadRuns: metrics.counter({
      name: 'martillo_server_live_read_runs_total',
      help: 'Responses computed for live reads, changed or not, by audience',
      labels: { audience: ['staff', 'public', 'account'] },
    }),
    liveReadMisses: metrics.counter({
      name: 'martillo_server_live_read_misses_total',
      help: 'Changes to live reads and boards that only the slow audit found. Each is a bug, and reached its readers late',
    }),
    frames: metrics.counter({ name: 'martillo_server_frames_total', help: 'Frames received' }),
    frameErrors: metrics.counter({
      name: 'martillo_server_frame_errors_total',
      help: 'Frames answered with an error, by code',
      labels: { code: Object.keys(frameErrors) },
    }),
    ...commandMetrics(metrics, read.onLatency),
    events: metrics.counter({
      name: 'martillo_server_events_total',
      help: 'Events received from the state nodes',
    }),
    stateReads: metrics.counter({
      name: 'martillo_server_state_reads_total',
      help: 'Reads of the replicated state for requests, sockets and live reads',
    }),
    resyncs: metrics.counter({
      name: 'martillo_server_resyncs_total',
      help: 'Times that a slow reader got the latest price instead of every price',
    }),
    rateLimited: metrics.counter({
      name: 'martillo_server_rate_limited_total',
      help: 'Requests refused by a rate limit, by kind',
      labels: { what: ['request', 'registration', 'frame', 'bid', 'sign_in'] },
    }),
    closes: metrics.counter({
      name: 'martillo_server_closes_total',
      help: 'WebSockets closed, by close code',
      labels: { code: [...Object.keys(closeCodes), '1000', '1005', '1006', String(abandonedCode)] },
    }),
    authorityFailures: metrics.counter({
      name: 'martillo_server_authority_failures_total',
      help: "Failed attempts to fetch the identity provider's public keys",
    }),
    ...cardMetrics(metrics),
    faults: metrics.counter({
      name: 'martillo_server_faults_total',
      help: 'Handlers that failed; each is logged with its error',
    }),
    conducted: metrics.counter({
      name: 'martillo_server_conducts_total',
      help: 'Committed owner heartbeats',
    }),
    conductLateSeconds: metrics.histogram({
      name: 'martillo_server_conduct_late_seconds',
      help: 'How long after its due time a deadline, such as the close of an auction, was proposed',
    }),
    notifications: metrics.counter({
      name: 'martillo_server_notifications_total',
      help: 'Notifications accepted by the queue',
    }),
    notificationFailures: metrics.counter({
      name: 'martillo_server_notification_failures_total',
      help: 'Times that the queue refused notifications; they are retried',
    }),
    notificationsDropped: metrics.counter({
      name: 'martillo_server_notifications_dropped_total',
      help: 'Notifications dropped because the webhook of their recipient is too far behind',
    }),
  }
}

/** The metrics of bids and orders. */
function commandMetrics(metrics: Metrics, onLatency?: (seconds: number) => void) {
  const latency = (options: { readonly name: string; readonly help: string }) => {
    const histogram = metrics.histogram(options)
    return {
      observe(seconds: number): void {
        histogram.observe(seconds)
        onLatency?.(seconds)
      },
    }
  }
  const outcome = ['accepted', ...Object.keys(rejections), 'unavailable', 'overloaded', 'draining']
  return {
    bids: metrics.counter({
      name: 'martillo_server_bids_total',
      help: 'Bids answered, by outcome',
      labels: { outcome },
    }),
    bidSeconds: latency({
      name: 'martillo_server_bid_seconds',
      help: 'Time from receiving a bid to its durable response',
    }),
    orders: metrics.counter({
      name: 'martillo_server_orders_total',
      help: 'Orders, replacements and cancellations answered, by outcome',
      labels: { outcome },
    }),
    orderSeconds: latency({
      name: 'martillo_server_order_seconds',
      help: 'Time from receiving an order to its durable response',
    }),
  }
}

function cardMetrics(metrics: Metrics) {
  return {
    cardPayments: metrics.counter({
      name: 'martillo_server_card_payments_total',
      help: 'Stripe payments that this server recorded',
    }),
    stripeFailures: metrics.counter({
      name: 'martillo_server_stripe_failures_total',
      help: 'Requests to Stripe that failed or timed out. A declined card does not count',
    }),
    stripeWebhooks: metrics.counter({
      name: 'martillo_server_stripe_webhooks_total',
      help: "Requests to Stripe's webhook, by outcome",
      labels: { outcome: ['accepted', 'ignored', 'forged'] },
    }),
    reconciliations: metrics.counter({
      name: 'martillo_server_stripe_reconciliations_total',
      help: 'Complete passes over the new events at Stripe. One server at a time makes them',
    }),
  }
}
