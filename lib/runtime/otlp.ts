/**
 * Sends spans and log lines to a collector by OTLP over HTTP.
 *
 * This is the only file that imports OpenTelemetry, and it is loaded only when a collector is configured. The queues are
 * limited, so an unreachable collector loses data and delays nothing.
 * Source: opentelemetry.io, "OTLP Specification"; docs/internals/spec.md TRACE4.
 */

import {
  type Span as ApiSpan,
  ROOT_CONTEXT,
  SpanKind,
  SpanStatusCode,
  TraceFlags,
  trace,
} from '@opentelemetry/api'
import { OTLPLogExporter } from '@opentelemetry/exporter-logs-otlp-http'
import { OTLPLogExporter as ProtobufLogExporter } from '@opentelemetry/exporter-logs-otlp-proto'
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-http'
import { OTLPTraceExporter as ProtobufTraceExporter } from '@opentelemetry/exporter-trace-otlp-proto'
import { detectResources, envDetector, type Resource, resourceFromAttributes } from '@opentelemetry/resources'
import { BatchLogRecordProcessor, LoggerProvider, type LogRecordExporter } from '@opentelemetry/sdk-logs'
import { BatchSpanProcessor, type SpanExporter, TracerProvider } from '@opentelemetry/sdk-trace'
import { systemClock } from './clock.ts'
import { limitRequests } from './request-deadline.ts'
import { withDeadline } from './services.ts'
import { isFollowed, type Span, type Traces } from './traces.ts'

const waitingMax = 2_048
/** The default of OTEL_EXPORTER_OTLP_TIMEOUT, in OpenTelemetry's "Protocol Exporter" specification. */
const exportTimeoutMs = 10_000
/** A longer wait for the last export would hold up a restart. */
const closeMsMax = 5_000
const gatherMs = 1_000
const kinds = { server: SpanKind.SERVER, client: SpanKind.CLIENT, internal: SpanKind.INTERNAL }

export type OtlpProtocol = 'http/json' | 'http/protobuf'

/** `OTEL_SERVICE_NAME` and `OTEL_RESOURCE_ATTRIBUTES` override the defaults. */
function describeResource(defaults: Readonly<Record<string, string>>): Resource {
  return resourceFromAttributes(defaults).merge(detectResources({ detectors: [envDetector] }))
}

/** An exporter sends nothing more once 30 responses are unfinished. An agent of ours would lose its TLS settings. */
function limitExports(url: string): () => void {
  const { host, pathname, search } = new URL(url)
  return limitRequests(
    (request) => request.getHeader('host') === host && request.path === pathname + search,
    exportTimeoutMs,
  )
}

function closeSoon(provider: { shutdown(): Promise<void> }): Promise<void> {
  const step = {
    work: provider.shutdown(),
    deadlineMs: closeMsMax,
    what: 'the last export',
    clock: systemClock,
  }
  return withDeadline(step).catch(() => undefined)
}

export interface OtlpOptions {
  /** Default: `http/json`. */
  readonly protocol?: OtlpProtocol
  /** Address of the collector, without `/v1/traces`. */
  readonly endpoint: string
  /** The role, for `service.name`. */
  readonly service: string
  /** Trace one in this many of the requests whose client did not ask for a trace. 0 traces none. */
  readonly every: number
  /** Returns a number in [0, 1). */
  readonly random: () => number
  readonly onSent?: () => void
  /** Called with the number of spans that the collector did not accept. */
  readonly onLost: (count: number, error: Error | undefined) => void
}

export function otlpTraces(options: OtlpOptions): Traces {
  const { endpoint, every, onLost, random, service } = options
  const Exporter = options.protocol === 'http/protobuf' ? ProtobufTraceExporter : OTLPTraceExporter
  const url = `${endpoint.replace(/\/$/, '')}/v1/traces`
  const inner = new Exporter({ url, timeoutMillis: exportTimeoutMs })
  const endLimit = limitExports(url)
  const exporter: SpanExporter = {
    export: (spans, done) =>
      inner.export(spans, (result) => {
        if (result.code === 0) options.onSent?.()
        else onLost(spans.length, result.error)
        done(result)
      }),
    shutdown: () => inner.shutdown().finally(endLimit),
  }
  const provider = new TracerProvider({
    resource: describeResource({ 'service.name': `martillo-${service}` }),
    spanProcessors: [
      new BatchSpanProcessor({
        exporter,
        maxQueueSize: waitingMax,
        scheduledDelayMillis: gatherMs,
        exportTimeoutMillis: exportTimeoutMs,
      }),
    ],
  })
  const tracer = provider.getTracer('martillo')
  return {
    begin(name, { attributes = {}, isWanted, kind, parent, startMs }) {
      const isChild = isFollowed(parent)
      if (!isChild && !isWanted && (kind !== 'server' || every === 0 || random() * every >= 1))
        return undefined
      const context = isChild ? trace.setSpanContext(ROOT_CONTEXT, remote(parent)) : ROOT_CONTEXT
      const facts = { kind: kinds[kind], attributes, ...(startMs !== undefined && { startTime: startMs }) }
      return spanOf(tracer.startSpan(name, facts, context))
    },
    close: () => closeSoon(provider),
  }
}

function remote(context: string) {
  const [, traceId = '', spanId = ''] = context.split('-')
  return { traceId, spanId, traceFlags: TraceFlags.SAMPLED, isRemote: true }
}

function spanOf(span: ApiSpan): Span {
  const { spanId, traceId } = span.spanContext()
  return {
    context: `00-${traceId}-${spanId}-01`,
    end({ attributes, fault } = {}) {
      if (attributes !== undefined) span.setAttributes(attributes)
      if (fault !== undefined) span.setStatus({ code: SpanStatusCode.ERROR, message: fault })
      span.end()
    },
  }
}

/** Severity numbers of the OpenTelemetry log data model. */
const severities = { debug: 5, info: 9, warn: 13, error: 17 } as const

interface OtlpLogOptions {
  readonly protocol: OtlpProtocol
  /** The full URL, including its path. */
  readonly url: string
  readonly service: string
  readonly process: string
  readonly onSent?: () => void
  readonly onLost: (error: Error | undefined) => void
}

/** Takes lines as the logger writes them, with secrets already removed. `close` never rejects. */
export function otlpLogs({ onLost, onSent, process, protocol, service, url }: OtlpLogOptions) {
  const Exporter = protocol === 'http/protobuf' ? ProtobufLogExporter : OTLPLogExporter
  const inner = new Exporter({ url, timeoutMillis: exportTimeoutMs })
  const endLimit = limitExports(url)
  const exporter: LogRecordExporter = {
    export: (records, done) =>
      inner.export(records, (result) => {
        if (result.code === 0) onSent?.()
        else onLost(result.error)
        done(result)
      }),
    forceFlush: () => inner.forceFlush(),
    shutdown: () => inner.shutdown().finally(endLimit),
  }
  const provider = new LoggerProvider({
    resource: describeResource({
      'service.name': `martillo-${service}`,
      'service.instance.id': process,
    }),
    processors: [
      new BatchLogRecordProcessor({
        exporter,
        maxQueueSize: waitingMax,
        scheduledDelayMillis: gatherMs,
        exportTimeoutMillis: exportTimeoutMs,
      }),
    ],
  })
  const logger = provider.getLogger('martillo')
  return {
    write(line: string): void {
      const { event, level, time, ...attributes } = JSON.parse(line)
      const severityNumber = severities[level as keyof typeof severities]
      logger.emit({ timestamp: new Date(time), severityNumber, severityText: level, body: event, attributes })
    },
    close: (): Promise<void> => closeSoon(provider),
  }
}
