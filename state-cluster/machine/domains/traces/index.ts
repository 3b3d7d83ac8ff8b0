/**
 * The domain of traces: which request of a client a notification comes from.
 *
 * `mark_trace` stands before a command that is followed. What that command puts into the outbox has its trace context, so that
 * one trace goes from the client's request to the webhook. Spans are written by the processes.
 *
 * Invariant: no rule and no reply depends on it; it keeps nothing of its own.
 * Source: docs/reference/spec.md TRACE3; W3C Trace Context, "traceparent".
 */
import { corrupt, text, type VariantOf, variant } from '../../../../lib/wire/codec.ts'
import type { ApplyContext, Domain, Reply } from '../../domain.ts'

/** `00-` trace id `-` span id `-` flags */
const contextLength = 55

const markTrace = variant('mark_trace', 160, { trace: text(contextLength) })
type MarkTrace = VariantOf<typeof markTrace>

declare module '../../domain.ts' {
  interface CommandTypes {
    readonly mark_trace: MarkTrace
  }
}

function run(context: ApplyContext, { trace }: MarkTrace): Reply {
  context.followNext(trace)
  return { ok: true, type: 'done' }
}

export const traces: Domain = {
  name: 'traces',
  firstCode: 160,
  commands: [{ ...markTrace, run, feature: () => 'traces', mayRepeat: true }],
  replies: [],
  parts: () => ({}),
  rowKinds: [],
  rows: () => [],
  loader: () => ({ load: () => corrupt('rows: none of traces'), finish: () => [] }),
}
