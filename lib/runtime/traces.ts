/**
 * Traces as a port: what a request causes, from process to process.
 *
 * A span is one step, and its context goes with whatever that step causes. Without an exporter, the context of a client that
 * follows its request is handed on as it came. otlp.ts is the other implementation.
 *
 * Invariant: a request that nobody follows has no span, and costs nothing more than that question.
 * Source: W3C Trace Context, "traceparent"; docs/reference/spec.md TRACE1 to TRACE5.
 */

export type TraceAttributes = Readonly<Record<string, string | number | boolean>>

export interface Span {
  /** For what it causes: W3C `traceparent`, 55 characters. */
  readonly context: string
  /** Once. `fault`: why the step failed. */
  end(facts?: { readonly fault?: string | undefined; readonly attributes?: TraceAttributes }): void
}

export interface SpanFacts {
  /** `server`: it answers a request; `client`: it makes one. */
  readonly kind: 'server' | 'client' | 'internal'
  /** Context of what caused it, where that is known. */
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
  /** `undefined`: nobody follows it. */
  begin(name: string, facts: SpanFacts): Span | undefined
  /** Waits for the last spans for a while. Never rejects. */
  close(): Promise<void>
}

const shape = /^00-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}$/

/** Whether it is a context that its sender follows (the flag `sampled`). */
export function isFollowed(context: string | undefined): context is string {
  return context !== undefined && shape.test(context) && (Number.parseInt(context.slice(-2), 16) & 1) === 1
}

/** No exporter: contexts are handed on. */
export const passingTraces: Traces = {
  begin: (_, { parent }) => (isFollowed(parent) ? { context: parent, end: () => undefined } : undefined),
  close: async () => undefined,
}
