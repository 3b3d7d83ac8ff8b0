/**
 * Checks a running server's responses against the protocol.
 *
 * `TestHouse.ask` passes every response through it, so each server test is also a contract test. A status,
 * code or field that `protocol/operations` does not declare is an error. Source: docs/internals/spec.md
 * HTTP30.
 */
import { memoize } from 'es-toolkit'
import { problemBody, statusesOf } from '../../protocol/http/problems.ts'
import { operations } from '../../protocol/operations/index.ts'
import { type Operation, problemsOf } from '../../protocol/operations/operation.ts'

export interface GivenAnswer {
  readonly method: string
  /** The path, including the query string. */
  readonly path: string
  readonly status: number
  readonly body: unknown
}

const shapes = Object.entries(operations).map(([id, operation]) => ({
  id,
  operation: operation as Operation,
  shape: new RegExp(`^${operation.path.replace(/:\w+/g, '[^/]*')}/?$`),
}))

/** A schema is compiled at its first use, which costs more than the request that it checks. */
const findProblemSchema = memoize((operation: Operation) => problemBody(problemsOf(operation)))

/**
 * Describes how a response violates the protocol. Returns `undefined` if it is valid or belongs to no
 * operation (pages, unknown paths).
 */
export function answerFault({ body, method, path, status }: GivenAnswer): string | undefined {
  const [bare = ''] = path.split('?')
  const found = shapes.find(({ operation, shape }) => operation.method === method && shape.test(bare))
  // A 304 has no body to check.
  if (found === undefined || status === 304) return undefined
  const { id, operation } = found
  if (status === operation.status) {
    // The response to any write may name the fields that it ignored.
    const { ignoredFields: _ignored, ...own } = Object(body)
    const fault = operation.answer?.safeParse(operation.body === undefined ? body : own).error
    return fault && `${id}: its answer is not that of the contract: ${fault.message}`
  }
  const read = findProblemSchema(operation).safeParse(body)
  if (!read.success) return `${id}: status ${status} with ${JSON.stringify(body)}: ${read.error.message}`
  return statusesOf(read.data.code).includes(status) ? undefined : `${id}: ${read.data.code} with ${status}`
}
