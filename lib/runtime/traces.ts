/**
 * The interface for distributed tracing.
 *
 * A span is one step of a request, and its context is passed to whatever that step causes. Without an
 * exporter, a client's sampled context is passed on unchanged. otlp.ts is the exporting implementation. An
 * untraced request creates no span.
 *
 * Source: W3C Trace Context, "traceparent"; docs/internals/spec.md TRACE1 to TRACE5.
 */

export type TraceAttributes = Readonly<Record<string, string | number | boolean>>

export interface Span {
  /** The W3C `traceparent` (55 characters) to pass to the work that this span causes. */
  readonly context: string
  /** Ends the span. Call it once. `fault` says why the step failed. */
  end(facts?: { readonly fault?: string | undefined; readonly attributes?: TraceAttributes }): void
}

export interface SpanFacts {
  /** `server`: it answers a request; `client`: it makes one. */
  readonly kind: 'server' | 'client' | 'internal'
  /** The context of the parent span, if there is one. */
  readonly parent?: string | undefined
  /** Begin a trace if there is no parent, whatever the sampling rate. */
  readonly isWanted?: boolean
  /** The step gets no log line. */
  readonly isQuiet?: boolean
  /** Epoch ms; default now. */
  readonly startMs?: number
  readonly attributes?: TraceAttributes
}

export interface Traces {
  /** Starts a span, or returns `undefined` if the request is not traced. */
  begin(name: string, facts: SpanFacts): Span | undefined
  /** Flushes the remaining spans, with a timeout. Never rejects. */
  close(): Promise<void>
}

const shape = /^00-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}$/

/** Whether this is a valid `traceparent` with the `sampled` flag set. */
export function isFollowed(context: string | undefined): context is string {
  return context !== undefined && shape.test(context) && (Number.parseInt(context.slice(-2), 16) & 1) === 1
}

/** The implementation without an exporter, which only passes contexts on. */
export const passingTraces: Traces = {
  begin: (_, { parent }) => (isFollowed(parent) ? { context: parent, end: () => undefined } : undefined),
  close: async () => undefined,
}
