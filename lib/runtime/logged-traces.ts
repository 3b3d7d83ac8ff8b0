/**
 * Writes one log line for each span of a traced request.
 *
 * Every line has the trace id, and the server's line also has the request id, so a search can join them.
 * Untraced requests log nothing, and the number of lines per second is limited.
 *
 * Source: docs/internals/spec.md LOG6.
 */
import { randomBytes } from 'node:crypto'
import type { Clock } from './clock.ts'
import type { Logger } from './logger.ts'
import { passingTraces, type Traces } from './traces.ts'

/** One request can cause a webhook for each of thousands of buyers. */
export const linesPerSecondMax = 500

const hex = (bytes: number): string => randomBytes(bytes).toString('hex')

export function loggedTraces(inner: Traces, logger: Logger, clock: Clock): Traces {
  let second = 0
  let count = 0
  let omitted = 0
  function log(event: string, facts: object): void {
    const now = Math.floor(clock.monotonicMs() / 1_000)
    count = now === second ? count + 1 : 1
    second = now
    if (count > linesPerSecondMax) omitted += 1
    else {
      logger.info(event, { ...facts, ...(omitted > 0 && { omitted }) })
      omitted = 0
    }
  }
  return {
    begin(name, facts) {
      let span = inner.begin(name, facts)
      if (facts.isWanted)
        span ??= passingTraces.begin(name, { ...facts, parent: `00-${hex(16)}-${hex(8)}-01` })
      if (span === undefined || facts.isQuiet) return span
      const { context } = span
      const startMs = facts.startMs ?? clock.nowMs()
      const isRequest = facts.kind === 'server'
      return {
        context,
        end(outcome) {
          span.end(outcome)
          log(isRequest ? 'request' : name, {
            ...(isRequest && { operation: name }),
            ...facts.attributes,
            ...outcome?.attributes,
            fault: outcome?.fault,
            durationMs: Math.max(0, Math.round(clock.nowMs() - startMs)),
            trace: context.slice(3, 35),
          })
        },
      }
    },
    close: () => inner.close(),
  }
}
