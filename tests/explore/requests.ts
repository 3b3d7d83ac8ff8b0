/** Draws a request for any operation from its entry in the registry. */
import { checkHttpBody, httpBodies } from '../../protocol/http/http-bodies.ts'
import { httpQueries } from '../../protocol/http/http-queries.ts'
import { type OperationId, operations } from '../../protocol/operations/index.ts'
import type { Operation } from '../../protocol/operations/operation.ts'
import { type Draft, operationHints } from './hints.ts'
import { type Caller, type Json, operator, type Request } from './steps.ts'
import type { Values } from './values.ts'

function drawCaller({ allow }: Operation, params: Json, values: Values): Caller | undefined {
  const { random } = values
  const role = random.pick(allow ?? ([undefined, 'bidder', 'operator'] as const))
  if (role === undefined) return undefined
  if (role === 'operator') return operator
  if (role !== 'bidder') return { role, subject: random.chance(0.95) ? 'sam' : 'sue' }
  return { role, subject: String(params['subject'] ?? values.recall('buyer') ?? 'nobody') }
}

/** A parameter is known by its own name, or by the part of the path before it. */
function drawParams({ parts, path }: Operation, values: Values): Json {
  const params: Json = {}
  for (const [, before = '', name = ''] of path.matchAll(/(?<=([^/]*))\/:(\w+)/g)) {
    const choices = parts?.[name]
    params[name] = choices ? values.random.pick(choices) : (values.recall(before) ?? values.recall(name) ?? 0)
  }
  return params
}

/** Removes an optional field that a refusal names, or else adds one. Returns whether it changed the body. `fixed` fields stay. */
export function repairBody(
  { body: name }: Operation,
  body: Json,
  refusal: string,
  values: Values,
  fixed: object = {},
): boolean {
  const shape: Json = name === undefined ? {} : httpBodies[name].shape
  const named = refusal
    .split(/\W+/)
    .filter((word) => Object.hasOwn(shape, word) && shape[word]._zod.optin === 'optional')
    .filter((field) => !Object.hasOwn(fixed, field))
  const given = named.find((field) => field in body)
  if (given !== undefined) return delete body[given]
  if (named.length === 0 || values.random.chance(0.4)) return false
  const field = values.random.pick(named)
  body[field] = values.drawFrom(shape[field], field)
  return true
}

/** `fixed` replaces fields of the body. */
export function drawRequest(id: OperationId, values: Values, fixed: object = {}): Request {
  const operation: Operation = operations[id]
  const params = drawParams(operation, values)
  const draft: Draft = {
    params,
    caller: drawCaller(operation, params, values),
    query: operation.query === undefined ? {} : values.drawFrom(httpQueries[operation.query]),
    body: operation.body && values.drawFrom(httpBodies[operation.body]),
  }
  operationHints[id]?.(draft, values)
  const { body, caller } = draft
  // A schema's refinements are not part of its JSON form.
  while (operation.body !== undefined) {
    const checked = checkHttpBody(operation.body, body)
    if (checked.ok || !repairBody(operation, body, checked.message, values)) break
  }
  const path = operation.path.replace(/:(\w+)/g, (_, name) =>
    name === 'rest' ? params[name] : encodeURIComponent(params[name]),
  )
  const query = String(new URLSearchParams(draft.query))
  return {
    method: operation.method,
    path: query === '' ? path : `${path}?${query}`,
    caller,
    body: body && { ...body, ...fixed },
    ...(operation.upload && { isUpload: true }),
  }
}
