/**
 * The traces domain, which links a notification to the client request that caused it.
 *
 * A `mark_trace` command precedes each traced command, whose outbox entries then carry its trace context. One
 * trace therefore spans from the client's request to the webhook. The processes record the spans. The domain
 * has no rows, and no rule or reply depends on it.
 *
 * Source: docs/internals/spec.md TRACE3; W3C Trace Context, "traceparent".
 */
import { text } from '../../../../lib/wire/codec.ts'
import { type ByType, declareCommand } from '../../core/command.ts'
import type { Domain } from '../../core/domain.ts'

/** `00-` trace id `-` span id `-` flags */
const contextLength = 55

const markTraceCommand = declareCommand('mark_trace', 160, { trace: text(contextLength) }).as({
  mayRepeat: true,
  run(context, { trace }) {
    context.followNext(trace)
    return { ok: true, type: 'done' }
  },
})

const commands = [markTraceCommand] as const

declare module '../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
}

export const traces: Domain = {
  name: 'traces',
  firstCode: 160,
  commands,
}
