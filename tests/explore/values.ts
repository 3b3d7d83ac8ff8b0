/** Draws awkward values from JSON schemas, and from what the walk has seen. */
import { memoize, range } from 'es-toolkit'
import { z } from 'zod'
import type { Random } from '../../lib/runtime/random.ts'
import { fieldHints } from './hints.ts'
import { type Pool, toKind } from './pool.ts'
import { type Json, receiverUrl } from './steps.ts'

const toJsonSchema = memoize(
  (schema: z.ZodType): Json => z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }),
)

const hourMs = 3_600_000
export const moneyName = /^(amount|reserve|buyNow|balance)$|(^p|P)rice$|Bid$/
const texts = ['A clock', 'Ñandú & "Sons" <b>', '=1+1', 'مزاد 拍卖 🔨', "O'Neil, Jr.; 50%", '__proto__', '0']
/** A text with a pattern is the first of these that fits. */
const shapedTexts = ['one', '1', 'USD', '#a1b2c3', '#/', receiverUrl, 'a'.repeat(64), 'a'.repeat(43)]
/** Optional fields that mostly lead to a refusal, or keep later steps from getting anywhere. */
const rareFields = new Set([
  'session',
  ...[
    'expect',
    'version',
    'conditionsVersion',
    'after',
    'dryRun',
    'currency',
    'quantity',
    'multiplier',
    'replaces',
    'related',
  ],
  ...[
    'needsApproval',
    'requiresCard',
    'limit',
    'opensAt',
    'closesEveryMs',
    'reserveVisibility',
    'conditions',
  ],
])

export class Values {
  readonly random: Random
  /** The narrowest first: the lot, the sale, everything. */
  readonly #pools: readonly Pool[]
  readonly #startedMs: number
  /** The chance of each optional field. */
  readonly #fullness: number
  #lastAmount: number | undefined
  #hasJumped = false

  constructor(random: Random, pools: readonly Pool[], startedMs: number, fullness: number) {
    this.random = random
    this.#pools = pools
    this.#startedMs = startedMs
    this.#fullness = fullness
  }

  /** A value that was seen under one of these names, if any. */
  recall(...names: readonly string[]): Json {
    for (const pool of this.#pools)
      for (const name of names) {
        const value = pool.pick(toKind(name), this.random)
        if (value !== undefined) return value
      }
    return undefined
  }

  /** Like `recall`, without preferring the current lot or sale. */
  recallAnywhere(name: string): Json {
    return this.#pools.at(-1)?.pick(toKind(name), this.random)
  }

  drawFrom(schema: z.ZodType, name = ''): Json {
    return this.draw(toJsonSchema(schema), name)
  }

  draw(schema: Json, name: string): Json {
    const { random } = this
    const options: Json[] | undefined = schema.anyOf ?? schema.oneOf
    if (options?.some(({ type }) => type === 'null') && random.chance(0.1)) return null
    if ('const' in schema) return schema.const
    if (schema.enum !== undefined) return random.pick(schema.enum)
    if (Object.hasOwn(fieldHints, name)) return fieldHints[name]?.(this)
    if (options !== undefined)
      return this.draw(random.pick(options.filter(({ type }) => type !== 'null')), name)
    switch ([schema.type].flat()[0]) {
      case 'object':
        return this.#drawObject(schema)
      case 'array':
        return this.#drawList(schema, name)
      case 'boolean':
        return random.chance(0.65)
      case 'integer':
      case 'number':
        return this.#drawNumber(schema, name)
      default:
        return this.#drawText(schema, name)
    }
  }

  #drawObject({ properties = {}, required = [] }: Json): Json {
    const isDrawn = (name: string): boolean =>
      required.includes(name) ||
      this.random.chance(
        this.#fullness * (rareFields.has(name) ? 0.08 : name === 'draft' || name === 'deposit' ? 0.25 : 1),
      )
    const fields = Object.keys(properties)
      .filter(isDrawn)
      .map((name) => [name, this.draw(properties[name], name)])
    return Object.fromEntries(fields.filter(([, value]) => value !== undefined))
  }

  #drawList({ items = {}, minItems = 0 }: Json, name: string): Json[] {
    const length = Math.max(minItems, this.random.pick([0, 1, 1, 1, 2, 3]))
    const list = [...new Set(range(length).map(() => this.draw(items, name)))]
    // A table of bands starts at 0 and rises.
    return list.map((one, at) => (typeof one?.from === 'number' ? { ...one, from: at * 10_000 } : one))
  }

  #drawNumber({ maximum = Number.MAX_SAFE_INTEGER, minimum = 0, type }: Json, name: string): number {
    const { random } = this
    const clamp = (value: number): number => Math.min(maximum, Math.max(minimum, value))
    // No timer may fire during a walk, or the same seed would take another path on a slower machine.
    if (name.endsWith('Ms')) return clamp(random.pick([6 * hourMs, 7 * hourMs + 1, 24 * hourMs, maximum]))
    if (/^at$|At$|Until$/.test(name) || minimum > 10 ** 11)
      return this.#startedMs + ((/^(open|start)/.test(name) ? 48 : 96) + random.below(48)) * hourMs
    if (random.chance(0.03))
      return random.pick([minimum, maximum, maximum - 1, clamp(2 ** 32), clamp(10 ** 15)])
    if (/basisPoints/i.test(name))
      return clamp(
        type === 'number' && random.chance(0.8) ? random.below(10_000) / 10 : random.pick([0, 333, 2_500]),
      )
    if (moneyName.test(name) && name !== 'balance') return clamp(this.#drawAmount(name))
    const seen = this.recall(name)
    return clamp(
      typeof seen === 'number' && random.chance(0.8) ? seen : random.pick([1, 1, 2, 3, 7, 100, 250, 1_000]),
    )
  }

  /** Rules change where two amounts meet, so most amounts lie at or next to a known one. Within a request they rise, often in close pairs. */
  #drawAmount(name: string): number {
    const { random } = this
    const [pool] = this.#pools
    if (this.#lastAmount !== undefined) {
      this.#hasJumped = random.chance(this.#hasJumped ? 0.3 : 0.8)
      this.#lastAmount += random.below(this.#hasJumped ? 20_000 : 2)
    } else {
      const known = [pool?.list('askingBid').at(-1), pool?.pick('money', random)].filter(
        (one) => one !== undefined,
      )
      const isFresh = known.length === 0 || name === 'openingBid' || random.chance(0.15)
      this.#lastAmount = isFresh
        ? random.pick([1, 100, 999, 1_000, 12_345])
        : random.pick(known) + random.pick([0, 0, 0, 1, 1, 2, -1])
    }
    return this.#lastAmount as number
  }

  #drawText({ maxLength, pattern }: Json, name: string): string {
    const { random } = this
    const shape = new RegExp(pattern ?? '')
    const seen = this.recall(name === 'after' ? 'next' : name)
    const isReference = pattern !== undefined || /(Id|s)$/.test(name)
    if (typeof seen === 'string' && shape.test(seen) && random.chance(isReference ? 0.95 : 0.1)) return seen
    const today = new Date(this.#startedMs).toISOString()
    if (pattern !== undefined)
      return [...shapedTexts, today.slice(0, 10), today.slice(0, 7)].find((one) => shape.test(one)) ?? ''
    if (maxLength !== undefined && random.chance(0.05)) return 'é'.repeat(maxLength)
    return random.pick(texts) + random.pick(['', ` ${random.below(1_000)}`])
  }
}
