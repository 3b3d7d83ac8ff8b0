/**
 * Picks arguments for an operation from its schemas: ordinary values, and values that are out of range.
 */
import { z } from 'zod'
import type { Random } from '../../../lib/runtime/random.ts'
import { httpBodies } from '../../../protocol/http/http-bodies.ts'
import { httpQueries } from '../../../protocol/http/http-queries.ts'
import type { Operation } from '../../../protocol/operations/operation.ts'

export const pick = <T>(random: Random, values: readonly T[]): T => values[random.below(values.length)] as T

/** Storage keys have 48 bits, and the codecs take safe integers. */
const largeNumbers = [1_000, 2 ** 31, 2 ** 32, 2 ** 48 - 1, 2 ** 48, 10 ** 15 - 1, Number.MAX_SAFE_INTEGER]

/** A number at or just past the end of a history with `last` events, or far past it. */
export function pickEdge(random: Random, last: number): number {
  return pick(random, random.chance(0.5) ? [0, last, last + 1, last + 2] : largeNumbers)
}

export const oddIds = ['unknown', '0', ':', 'a:', ':1', 'a:b:c', '__proto__', 'x'.repeat(128)]
export const malformedTexts = ['-1', '1.5', '9'.repeat(16), '1e9', 'x'.repeat(300), '\0', 'é', ' ']

/** One example for each shape of cursor, id and word. A schema selects the ones that it accepts. */
const samples = [
  '0',
  '1',
  '2',
  '3',
  '50',
  '0-0.0-0',
  '0-1',
  '0.1',
  'buy-1-1',
  'sell-1-1',
  '0.0.1.0.0.',
  'ann',
  'USD',
]

/** Replaces one number in a cursor or a numeral. */
export function distort(random: Random, text: string, last: number): string {
  const parts = text.split(/(\d+)/)
  if (parts.length === 1) return pick(random, oddIds)
  parts[1 + 2 * random.below((parts.length - 1) / 2)] = random.chance(0.1)
    ? '9'.repeat(16)
    : String(pickEdge(random, last))
  return parts.join('')
}

interface Parameter {
  readonly name: string
  readonly isRequired: boolean
  readonly accepted: readonly string[]
}

const parametersByQuery = new Map(
  Object.entries(httpQueries).map(([query, { shape }]) => [
    query,
    Object.entries<z.ZodType>(shape).map(([name, schema]): Parameter => {
      const { enum: words = [], const: word } = z.toJSONSchema(schema, { unrepresentable: 'any' })
      const accepted = [...samples, ...words, word].filter(
        (value): value is string => typeof value === 'string' && schema.safeParse(value).success,
      )
      return {
        name,
        accepted: accepted.length > 0 ? accepted : samples,
        isRequired: !z.object({ value: schema }).safeParse({}).success,
      }
    }),
  ]),
)

const parametersOf = ({ query }: Operation): readonly Parameter[] => parametersByQuery.get(query ?? '') ?? []

/** The required parameters alone. */
export function plainQuery(operation: Operation): URLSearchParams {
  const required = parametersOf(operation).filter(({ isRequired }) => isRequired)
  return new URLSearchParams(required.map(({ name }): [string, string] => [name, '1']))
}

export function ordinaryQuery(random: Random, operation: Operation): URLSearchParams {
  const chosen = parametersOf(operation).filter(({ isRequired }) => isRequired || random.chance(0.4))
  return new URLSearchParams(
    chosen.map(({ name, accepted }): [string, string] => [name, pick(random, accepted)]),
  )
}

/** An ordinary query in which one parameter is out of range. Most such values pass the schema, and so reach the state. */
export function outOfRangeQuery(random: Random, operation: Operation, last: number): URLSearchParams {
  const query = ordinaryQuery(random, operation)
  const { name, accepted } = pick(random, parametersOf(operation))
  const value = random.chance(0.1)
    ? pick(random, malformedTexts)
    : distort(random, pick(random, accepted), last)
  query.set(name, value)
  return query
}

/** A body for a command on a lot, or `undefined` if the operation is not one. */
export function lotCommandBody(
  random: Random,
  { body, path }: Operation,
  auctionId: string,
): object | undefined {
  if (body === undefined) return undefined
  const { shape } = httpBodies[body]
  if (!path.startsWith('/auctions/:id/') && !('auctionId' in shape)) return undefined
  const number = (): number => (random.chance(0.7) ? 1_000 * (1 + random.below(30)) : pickEdge(random, 1))
  const fields = {
    auctionId,
    amount: number(),
    byMs: number(),
    paddle: pick(random, [1, 2, number()]),
    text: 'Going once',
    commitment: 'b'.repeat(64),
    nonce: 'a'.repeat(32),
  }
  return Object.fromEntries(Object.entries(fields).filter(([name]) => name in shape))
}
