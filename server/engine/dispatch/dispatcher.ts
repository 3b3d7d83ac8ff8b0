/**
 * Runs an operation as its entry in `protocol/operations` declares:
 *
 *   read barrier ──► sellers' standings ──► merged owner ──► link scope ──► guard (loads the resource) ──► target
 *     ──► merged ids ──► rules ──► handler ──► audit event
 *
 * An operation without a resource, such as a bid, costs no read here.
 */
import { assert } from '../../../lib/runtime/assert.ts'
import { type OperationId, operations } from '../../../protocol/operations/index.ts'
import type { Operation } from '../../../protocol/operations/operation.ts'
import type { Fields } from '../access/fields.ts'
import { type Admitted, type Guard, type Guards, refuseFields } from '../access/guards.ts'
import { confineToSale } from '../access/link-confinement.ts'
import type { AnyRule, Policy } from '../access/rules.ts'
import { hasRole } from '../auth/auth.ts'
import { expireAfter } from '../dependencies.ts'
import { problemAnswer } from '../http/answers.ts'
import { type Call, type Handlers, type Outcome, type Route, routeOf } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { AuditLog } from './audit.ts'
import { withReadBarrier } from './barrier.ts'
import { NamedPeople } from './named-people.ts'

type Handler = (call: Call, body: unknown, resource: unknown) => Outcome

/** An operation without a handler gets no route. Rules run in the order of `policies`. */
export function buildRoutes(handlers: Partial<Handlers>, policies: readonly Policy[]): readonly Route[] {
  const auditLog = new AuditLog()
  return (Object.keys(operations) as OperationId[]).flatMap((id) => {
    const handler = handlers[id] as Handler | undefined
    return handler === undefined ? [] : buildRoute(id, handler, policies, auditLog)
  })
}

function refuseUnknownPart({ parts = {} }: Operation, { params }: Call): HttpAnswer | undefined {
  for (const [name, allowed] of Object.entries(parts))
    if (!allowed.includes(params[name] ?? ''))
      return problemAnswer('not_found', { detail: `${name} must be one of ${allowed.join(', ')}` })
  return undefined
}

function buildRoute(
  id: OperationId,
  handler: Handler,
  policies: readonly Policy[],
  auditLog: AuditLog,
): Route {
  const operation: Operation = operations[id]
  const { audit, live, resource: kind } = operation
  const guard: Guard<unknown> | undefined = policies
    .map(({ guards }) => guards?.[kind as keyof Guards])
    .find(Boolean)
  assert(guard !== undefined, `a policy has the guard of the resource ${kind}`)
  const rules = policies
    .flatMap((policy) => [audit !== 'none' && policy.ruleOfEffects?.(audit), policy.rules?.[id]])
    .filter(Boolean) as AnyRule[]
  // Streams and exports have no resource, and their handlers check the words in their paths themselves.
  if (operation.parts !== undefined && kind !== 'none')
    rules.unshift((call) => refuseUnknownPart(operation, call))

  const amounts = audit === 'none' ? 'none' : audit.amounts
  const meter = amounts === 'none' ? undefined : policies.map(({ meters }) => meters?.[amounts]).find(Boolean)
  const owedMeter = policies.map((policy) => policy.owedMeter).find(Boolean)
  const people = new NamedPeople(operation, policies)
  const prepareCaller = policies.map((policy) => policy.prepareCaller).find(Boolean)
  const noteOwnCaller = policies.map((policy) => policy.noteOwnCaller).find(Boolean)
  const recheckCaller = policies.map((policy) => policy.recheckCaller).find(Boolean)

  function handle(call: Call, body: unknown, admitted: Admitted): Outcome {
    if (live?.pollMs !== undefined) expireAfter(call, live.pollMs)
    if (audit === 'none' || people.isIgnored(call)) return handler(call, body, admitted.resource)
    const act = { id, operation, audit, meter, owedMeter, call, body: Object(body), admitted }
    const recorded = auditLog.record(act, () => handler(call, body, admitted.resource))
    const isOwn = hasRole(call.identity, 'operator') || call.identity?.isProviderStaff
    return isOwn ? recorded.then((answer) => noteCaller(call, answer)) : recorded
  }
  async function noteCaller(call: Call, answer: HttpAnswer): Promise<HttpAnswer> {
    if (answer.status < 300) await noteOwnCaller?.(call)
    return answer
  }
  async function applyRules(call: Call, body: unknown, admitted: Admitted): Promise<HttpAnswer> {
    for (const rule of rules) {
      const refusal = await rule(call, body, admitted.resource)
      if (refusal) return refusal
    }
    return handle(call, body, admitted)
  }
  function proceed(call: Call, body: unknown, decision: Admitted | HttpAnswer): Outcome {
    if ('status' in decision) return decision
    const refusal = operation.fieldPermissions && refuseFields(call, operation, body as Fields, decision)
    if (refusal) return refusal

    const needsMatch = operation.target !== undefined && decision.isGranted && call.target === undefined
    return needsMatch ? matchTarget(call, body, decision) : resolveFields(call, body, decision)
  }
  async function matchTarget(call: Call, body: unknown, admitted: Admitted): Promise<HttpAnswer> {
    const request = await people.matchTarget(call, body, admitted.resource)
    if (request === undefined) return resolveFields(call, body, admitted)
    if ('status' in request) return request

    // The guard loads the person whom the path names, so it runs again if that has changed.
    return request.call.params === call.params
      ? resolveFields(request.call, request.body, admitted)
      : dispatch(request.call, request.body)
  }
  function resolveFields(call: Call, body: unknown, decision: Admitted): Outcome {
    if (people.hasFields && decision.isGranted)
      return people
        .resolveFields(call, body, decision.homeId)
        .then((resolved) => applyRules(resolved.call, resolved.body, decision))
    return rules.length === 0 ? handle(call, body, decision) : applyRules(call, body, decision)
  }
  const dispatch = (call: Call, body: unknown): Outcome => {
    const decision = guard(call, operation, body)
    return decision instanceof Promise
      ? decision.then((later) => proceed(call, body, later))
      : proceed(call, body, decision)
  }
  function confine(given: Call, body: unknown): Outcome {
    const call = people.resolveOwner(given)
    return call.identity?.link === undefined
      ? dispatch(call, body)
      : confineToSale(operation, call, body, dispatch)
  }
  function prepare(call: Call, body: unknown): Outcome {
    const { identity } = call
    if (prepareCaller === undefined || !hasRole(identity, 'seller') || hasRole(identity, 'operator'))
      return confine(call, body)
    return prepareCaller(call).then(() => confine(call, body))
  }

  const needsStanding = operation.permission !== 'bids.place' && !operation.isProbe
  return routeOf(id, operation, withReadBarrier(operation, needsStanding ? prepare : confine, recheckCaller))
}
