/** Passes the read barrier before an operation, so that no handler needs one. Source: docs/internals/design.md. */
import { staleHeader } from '../../../protocol/http/consistency.ts'
import { isLaterPage } from '../../../protocol/operations/effects.ts'
import type { Operation } from '../../../protocol/operations/operation.ts'
import { ClusterError } from '../../../state-cluster/engine.ts'
import type { Policy } from '../access/rules.ts'
import type { Tokens } from '../auth/auth.ts'
import { type CommandGate, notCurrentMessage } from '../auth/command-gate.ts'
import { problemAnswer } from '../http/answers.ts'
import type { Call, Outcome, Route } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'

type Serve = (call: Call, body: unknown) => Outcome

/** A staff act or the start of an export must not rest on stale state. Its audit event needs a leader anyway. */
const needsLeader = ({ allowsOwn, audit, method }: Operation, { query }: Call): boolean =>
  audit !== 'none' && (method !== 'GET' || !(allowsOwn || isLaterPage(query)))

export function withReadBarrier(
  operation: Operation,
  serve: Serve,
  recheckCaller: Policy['recheckCaller'],
): Serve {
  if (operation.skipsBarrier || operation.isProbe) return serve

  const proceed: Serve = (call, body) => recheckCaller?.(call) ?? serve(call, body)
  async function serveAfterBarrier(call: Call, body: unknown): Promise<HttpAnswer> {
    const { cluster } = call
    if (await cluster.confirmReads?.()) return proceed(call, body)
    if (!needsLeader(operation, call)) return markStale(await proceed(call, body))
    // A leader that is known by now may have been elected a moment ago.
    if (cluster.status().ready && (await cluster.confirmReads?.())) return proceed(call, body)
    throw new ClusterError('unavailable', 'no leader confirmed the read barrier')
  }
  return (call, body) => (call.cluster.confirmReads === undefined ? serve : serveAfterBarrier)(call, body)
}

/** A cache would keep the mark, so it must not store a marked response. Content that is addressed by version is never stale. */
function markStale(answer: HttpAnswer): HttpAnswer {
  if (answer.status >= 500 || answer.headers['Cache-Control']?.includes('immutable')) return answer
  return { ...answer, headers: { ...answer.headers, [staleHeader]: 'true', 'Cache-Control': 'no-store' } }
}

/** Makes each write that comes with a token wait at the gate. Returns a GET's route as it is. */
export function withCommandGate(route: Route, gate: CommandGate, tokens: Pick<Tokens, 'recheck'>): Route {
  const { id, operation } = route
  if (operation.method === 'GET') return route

  return {
    id,
    operation,
    handle(call, body) {
      const { identity, request } = call
      // A request that the server makes for a caller has no token of its own.
      if (identity === undefined || !gate.isOn || request.header('authorization') === '')
        return route.handle(call, body)

      return gate.wait().then((isCurrent) => {
        if (!isCurrent) return problemAnswer('unavailable', { detail: notCurrentMessage })
        const check = tokens.recheck({ ok: true, identity })
        return check.ok ? route.handle(call, body) : problemAnswer('token_invalid', { detail: check.message })
      })
    },
  }
}
