/**
 * Codec combinators: one description of a value gives its encoder, decoder and type.
 *
 * A codec converts a value to plain data and back, and records become tuples. Log entries, rows, events, link
 * frames and heartbeats all use codecs. tuples.ts and the storage layer turn the plain data into bytes.
 *
 * `decode(encode(value))` equals `value`, except that −0 becomes 0. Invalid input throws `CodecError`. A
 * released code or field must keep its meaning and position, and new fields are `added` at the end.
 *
 * Source: docs/internals/spec.md ENTRY1, HASH4, PEER7, COMPAT6.
 */

/** The data that rows, log entries and frames are made of. Only frames may contain bytes. */
export type Plain = null | boolean | number | string | Uint8Array | readonly Plain[]

/** Data that this version cannot have written: it is damaged, hostile or from a newer version. */
export class CodecError extends Error {
  override readonly name = 'CodecError'
  /** `newer_data` means an unknown code or field that a newer version may have written. */
  readonly code: 'corrupt_data' | 'newer_data'
  readonly retryable = false

  constructor(what: string, code: CodecError['code'] = 'corrupt_data') {
    super(what)
    this.code = code
  }
}

/** Throws `corrupt_data`. `what` describes the value and what is wrong with it. */
export function corrupt(what: string): never {
  throw new CodecError(what)
}

/** Throws `newer_data`. */
function newer(what: string): never {
  throw new CodecError(`${what}: a newer version may know it`, 'newer_data')
}

/** Runs a decoder, and returns `undefined` instead of throwing `newer_data`. Other errors are rethrown. */
export function knownHere<T>(decode: () => T): T | undefined {
  try {
    return decode()
  } catch (error) {
    if (error instanceof CodecError && error.code === 'newer_data') return undefined
    throw error
  }
}

const unknownCode = (what: string, code: unknown): never =>
  Number.isSafeInteger(code)
    ? newer(`${what}code ${String(code)} is not known`)
    : corrupt(`${what}code ${String(code)} is none`)

export interface Codec<T> {
  encode(value: T): Plain
  /** Throws `CodecError`. */
  decode(value: unknown): T
}

/** May be absent from a record. */
export interface OptionalCodec<T> extends Codec<T | undefined> {
  readonly isOptional: true
}

export type ValueOf<C> = C extends Codec<infer T> ? T : never

// ── Single values ────────────────────────────────────────────────────────────────────────────────────────

function checked<T extends Plain>(what: string, isSo: (value: unknown) => boolean): Codec<T> {
  return {
    encode: (value) => value,
    decode: (value) => (isSo(value) ? (value as T) : corrupt(`not ${what}`)),
  }
}

/** A safe integer from `min` to `max`. */
export function integer(min = 0, max: number = Number.MAX_SAFE_INTEGER): Codec<number> {
  return {
    encode: (value) => value,
    decode(value) {
      if (!Number.isSafeInteger(value) || (value as number) < min || (value as number) > max)
        corrupt(`not an integer from ${min} to ${max}`)
      return (value as number) + 0
    },
  }
}

/** A safe integer that is not negative: the common case. */
export const count: Codec<number> = integer()

/** Any number, for values that are validated later. */
export const number: Codec<number> = {
  encode: (value) => value,
  decode: (value) => (typeof value === 'number' ? value + 0 : corrupt('not a number')),
}

export const flag: Codec<boolean> = checked('true or false', (value) => typeof value === 'boolean')

/** A field that is `true` or absent. */
export const mark: Codec<true> = checked('true', (value) => value === true)

/** At most `max` UTF-16 units. */
export function text<T extends string = string>(max: number = Number.MAX_SAFE_INTEGER): Codec<T> {
  return checked(
    `text of at most ${max} characters`,
    (value) => typeof value === 'string' && value.length <= max,
  )
}

/** No id is longer. */
const idLengthMax = 128

/**
 * Ids are 1 to 128 printable ASCII characters, because they become parts of keys on disk. Their exact syntax
 * is checked where requests enter the system.
 */
export function isIdText(value: unknown): value is string {
  if (typeof value !== 'string' || value.length === 0 || value.length > idLengthMax) return false
  for (let at = 0; at < value.length; at++) {
    const code = value.charCodeAt(at)
    if (code < 0x20 || code > 0x7e) return false
  }
  return true
}

export function id<T extends string = string>(): Codec<T> {
  return checked('an id', isIdText)
}

/** At most `max` bytes. They are copied, so that their frame can be freed. */
export function bytes(max: number): Codec<Uint8Array> {
  return {
    encode: (value) => value,
    decode: (value) =>
      value instanceof Uint8Array && value.length <= max
        ? new Uint8Array(value)
        : corrupt(`not at most ${max} bytes`),
  }
}

/** Any plain value, to be decoded later by another codec. */
export const any: Codec<unknown> = { encode: (value) => value as Plain, decode: (value) => value }

/** One of a closed set of words, by its stable code. */
export function word<Word extends string>(codes: Readonly<Record<Word, number>>): Codec<Word> {
  const words = new Map<unknown, Word>(
    Object.entries<number>(codes).map(([name, code]) => [code, name as Word]),
  )
  if (words.size < Object.keys(codes).length) throw new Error('two words have one code')
  return {
    encode: (value) => codes[value],
    decode: (value) => words.get(value) ?? unknownCode('', value),
  }
}

// ── Values made of others ────────────────────────────────────────────────────────────────────────────────

/** At most `max` items. */
export function list<T>(item: Codec<T>, max: number = Number.MAX_SAFE_INTEGER): Codec<readonly T[]> {
  return {
    encode: (values) => values.map((value) => item.encode(value)),
    decode(values) {
      if (!Array.isArray(values) || values.length > max) return corrupt(`not a list of at most ${max}`)
      return values.map((value) => item.decode(value))
    },
  }
}

export function pair<A, B>(first: Codec<A>, second: Codec<B>): Codec<readonly [A, B]> {
  return {
    encode: ([a, b]) => [first.encode(a), second.encode(b)],
    decode: (value) =>
      Array.isArray(value) && value.length === 2
        ? [first.decode(value[0]), second.decode(value[1])]
        : corrupt('not a pair'),
  }
}

/** `null` stands for absent. */
export function optional<T>(codec: Codec<T>): OptionalCodec<T> {
  return {
    isOptional: true,
    encode: (value) => (value === undefined ? null : codec.encode(value)),
    decode: (value) => (value === null ? undefined : codec.decode(value)),
  }
}

/**
 * An optional field that was added after the others, at the end: while it is absent it is not written, and older
 * tuples are read without it.
 */
export function added<T>(codec: Codec<T>): OptionalCodec<T> {
  return { ...optional(codec), isAdded: true } as OptionalCodec<T>
}

/** Builds a codec that converts values to and from the type of another codec. `from` may throw `CodecError`. */
export function mapped<T, Inner>(
  codec: Codec<Inner>,
  { to, from }: { readonly to: (value: T) => Inner; readonly from: (inner: Inner) => T },
): Codec<T> {
  return { encode: (value) => codec.encode(to(value)), decode: (value) => from(codec.decode(value)) }
}

// ── Records ──────────────────────────────────────────────────────────────────────────────────────────────

/** Fields by name, in the order in which they are written. */
export type Shape = Readonly<Record<string, Codec<unknown>>>

type Flat<T> = { readonly [Name in keyof T]: T[Name] }

export type RecordOf<S extends Shape> = Flat<
  {
    readonly [Name in keyof S as S[Name] extends OptionalCodec<unknown> ? never : Name]: ValueOf<S[Name]>
  } & {
    readonly [Name in keyof S as S[Name] extends OptionalCodec<unknown> ? Name : never]?: Exclude<
      ValueOf<S[Name]>,
      undefined
    >
  }
>

export interface RecordCodec<T> extends Codec<T> {
  /** The field names in order. May be absent in a hand-written codec. */
  readonly names?: readonly string[]
  /** The tuple of the fields, after `code` where one is given. */
  encode(value: T, code?: number): readonly Plain[]
  /** Reads the fields from `from` to the end of the tuple into `begun`, and returns that. */
  take(tuple: readonly unknown[], from: number, begun?: object): T
}

/** A hand-written record codec, for speed. `take` works as in `RecordCodec`. */
export function spelled<T>(
  what: string,
  fields: Pick<RecordCodec<T>, 'encode' | 'names' | 'take'>,
): RecordCodec<T> {
  return {
    ...fields,
    decode: (value) => (Array.isArray(value) ? fields.take(value, 0) : corrupt(`${what}: not a tuple`)),
  }
}

/** A record as a tuple of its fields, no more and no fewer. `what` names it in errors. */
export function record<S extends Shape>(what: string, shape: S): RecordCodec<RecordOf<S>> {
  return tupleOf(what, shape, false)
}

/**
 * A record that is sent between processes and never stored. Unknown trailing fields from a newer version are
 * skipped. Do not use it for rows or log entries, where skipping would make replicas diverge.
 */
export function message<S extends Shape>(what: string, shape: S): RecordCodec<RecordOf<S>> {
  return tupleOf(what, shape, true)
}

function tupleOf<S extends Shape>(what: string, shape: S, mayGrow: boolean): RecordCodec<RecordOf<S>> {
  const names = Object.keys(shape)
  const codecs = Object.values(shape)
  const isAdded = codecs.map((codec) => 'isAdded' in codec)
  const least = isAdded.lastIndexOf(false) + 1
  return spelled(what, {
    names,
    encode(value, code) {
      const tuple: Plain[] = code === undefined ? [] : [code]
      let end = tuple.length + least
      for (let at = 0; at < names.length; at++) {
        const field = (value as Readonly<Record<string, unknown>>)[names[at] as string]
        tuple.push((codecs[at] as Codec<unknown>).encode(field))
        if (field !== undefined && at >= least) end = tuple.length
      }
      // Setting a length calls into V8's runtime.
      if (end < tuple.length) tuple.length = end
      return tuple
    },
    take(tuple, from, begun = {}) {
      const given = tuple.length - from
      if (given < least) corrupt(`${what}: ${given} fields`)
      if (given > names.length && !mayGrow) newer(`${what}: ${given} fields`)
      const length = Math.min(given, names.length)
      const result = begun as Record<string, unknown>
      let at = 0
      try {
        for (; at < length; at++) {
          const value = (codecs[at] as Codec<unknown>).decode(tuple[from + at])
          if (value !== undefined) result[names[at] as string] = value
        }
      } catch (error) {
        if (error instanceof CodecError)
          throw new CodecError(`${what}, ${names[at]}: ${error.message}`, error.code)
        throw error
      }
      return result as RecordOf<S>
    },
  })
}

// ── Records of several types ─────────────────────────────────────────────────────────────────────────────

/** A type of record: its name in the field `type`, and the stable code that begins its tuple. */
export interface Variant<T extends Typed = Typed> {
  readonly type: string
  readonly code: number
  /** The codec of the fields after the code. Its `take` receives an object with `type` already set. */
  readonly fields: RecordCodec<T>
}

interface Typed {
  readonly type: string
}

/** A variant whose fields are those of `shape`. */
export function variant<Type extends string, S extends Shape>(
  type: Type,
  code: number,
  shape: S,
): Variant<Flat<{ readonly type: Type } & RecordOf<S>>> {
  return {
    type,
    code,
    fields: record(type, shape) as RecordCodec<Flat<{ readonly type: Type } & RecordOf<S>>>,
  }
}

export type VariantOf<V> = V extends Variant<infer T> ? T : never

export interface UnionCodec<T> extends Codec<T> {
  encode(value: T): readonly Plain[]
  /** `begun` supplies fields that are not in the tuple because its location implies them. */
  decode(value: unknown, begun?: object): T
}

/** One of several types of records, each with its own code. */
export function union<T extends Typed>(what: string, variants: readonly Variant<T>[]): UnionCodec<T> {
  const byType = new Map<string, Variant<T>>()
  const byCode: (Variant<T> | undefined)[] = []
  for (const one of variants) {
    if (byType.has(one.type) || byCode[one.code] !== undefined)
      throw new Error(`${what}: ${one.type} is there twice`)
    byType.set(one.type, one)
    byCode[one.code] = one
  }
  return {
    encode(value) {
      const { code, fields } = byType.get(value.type) ?? corrupt(`${what}: ${value.type} is not known`)
      return fields.encode(value, code)
    },
    decode(value, begun) {
      if (!Array.isArray(value)) return corrupt(`${what}: not a tuple`)
      const code: unknown = value[0]
      const known = typeof code === 'number' ? byCode[code] : undefined
      const { type, fields } = known ?? unknownCode(`${what}: `, code)
      return fields.take(value, 1, { type, ...begun })
    },
  }
}
