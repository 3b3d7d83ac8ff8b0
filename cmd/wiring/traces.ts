/**
 * Tracing settings and setup. OpenTelemetry is loaded only if a collector is configured.
 *
 * Source: docs/internals/spec.md TRACE4.
 */

import { chooseOtlpProtocol, otlpProtocolSetting } from '../../deployment/process/otlp-protocol.ts'
import type { RoleOptions } from '../../deployment/process/role.ts'
import { deadlines } from '../../deployment/process/settings.ts'
import { maskAddress } from '../../lib/runtime/address-logins.ts'
import type { Clock } from '../../lib/runtime/clock.ts'
import { type ConfigOf, configSection, integer, isHttpUrl, text } from '../../lib/runtime/config.ts'
import { NoteLimit } from '../../lib/runtime/note-limit.ts'
import type { Service } from '../../lib/runtime/services.ts'
import { passingTraces, type Traces } from '../../lib/runtime/traces.ts'
import type { StateNodeOptions } from '../../state-cluster/index.ts'
import type { FollowedOrders } from './followed-orders.ts'

export const tracesSection = configSection('traces', {
  otlpEndpoint: {
    is: text().refine(isHttpUrl, 'must be an http or https address').optional(),
    env: 'OTEL_EXPORTER_OTLP_ENDPOINT',
    takesLogin: true,
    scope: 'machine',
    doc: 'URL of an OTLP/HTTP trace collector, such as http://collector:4318. Default: traces are not exported',
  },
  otlpProtocol: otlpProtocolSetting,
  otlpTracesProtocol: {
    is: text().optional(),
    env: 'OTEL_EXPORTER_OTLP_TRACES_PROTOCOL',
    scope: 'machine',
    doc: 'Overrides OTEL_EXPORTER_OTLP_PROTOCOL for traces',
  },
  traceEvery: {
    is: integer(0, 1_000_000_000).default(100),
    scope: 'machine',
    doc: 'With a collector, trace one in this many requests, in addition to those whose client asks for a trace. 0 turns sampling off',
  },
})

const notedEveryMs = 60_000

export const lostSpansMetric = {
  name: 'martillo_trace_spans_lost_total',
  help: 'Spans that could not be sent to the trace collector.',
}

type TraceParts = Pick<RoleOptions<unknown>, 'clock' | 'logger' | 'metrics'> &
  Partial<Pick<RoleOptions<unknown>, 'outside'>>

export async function openTraces(
  config: ConfigOf<(typeof tracesSection)['settings']>,
  service: string,
  { clock, logger, metrics, outside }: TraceParts,
): Promise<Traces> {
  const { otlpEndpoint: endpoint, traceEvery: every } = config
  if (endpoint === undefined) return passingTraces
  const { protocol, warning } = chooseOtlpProtocol(config.otlpTracesProtocol ?? config.otlpProtocol)
  if (warning !== undefined) logger.warn('otlp_protocol_unsupported', warning)
  const lost = metrics.counter(lostSpansMetric)
  const notes = new NoteLimit({ clock, everyMs: notedEveryMs, kindsMax: 1 })
  const { otlpTraces } = await import('../../lib/runtime/otlp.ts')
  return otlpTraces({
    endpoint,
    every,
    protocol,
    service,
    random: Math.random,
    onSent: () => outside?.note('trace collector', undefined),
    onLost(count, error) {
      outside?.note('trace collector', error ?? 'it gave no reason')
      lost.add(count)
      const omitted = notes.pass('lost')
      if (omitted !== undefined)
        logger.warn('traces_not_taken', {
          endpoint: maskAddress(endpoint),
          reason: error?.message ?? 'it did not say',
          omitted,
        })
    },
  })
}

/** Wraps `openTraces` as a service. Start it early, so that it stops after the services that use it. */
export function tracesService(
  settings: ConfigOf<(typeof tracesSection)['settings']>,
  service: string,
  parts: TraceParts,
): Service<Traces> {
  return {
    ...deadlines,
    name: 'traces',
    start: () => openTraces(settings, service, parts),
    stop: (traces) => traces.close(),
  }
}

/** Records a span on each node for a traced request, from its entry's timestamp until it is applied. */
export function logSpans(
  traces: Traces,
  clock: Clock,
  orders?: FollowedOrders,
): NonNullable<StateNodeOptions['onTraces']> {
  return (contexts, { atMs, index, isLeader, traced }, groupId) => {
    orders?.applied(traced)
    const startMs = Math.min(atMs, clock.nowMs())
    const facts = { kind: 'internal', startMs, attributes: { groupId, index } } as const
    for (const parent of contexts) traces.begin(isLeader ? 'commit' : 'apply', { ...facts, parent })?.end()
  }
}
