/** Encodes a change to some fields of a record. */
import { any, type Codec, list, mapped, pair, type Shape, word } from '../../../lib/wire/codec.ts'

/** The fields to change. `null` removes an optional field. */
export type Patch<T> = {
  readonly [Name in keyof T]?: T[Name] | (undefined extends T[Name] ? null : never)
}

/** Writes pairs of a field's position in `shape` and its value. Append new fields, so that positions never change. */
export function patchCodec<T>(shape: Shape): Codec<Patch<T>> {
  const names = Object.keys(shape) as (keyof T & string)[]
  const positions = Object.fromEntries(names.map((name, at) => [name, at]))
  const codecOf = (name: string): Codec<unknown> => shape[name] as Codec<unknown>
  return mapped(list(pair(word(positions), any)), {
    to: (patch) =>
      names
        .filter((name) => patch[name] !== undefined)
        .map((name) => [name, codecOf(name).encode(patch[name] ?? undefined)] as const),
    from: (pairs) =>
      Object.fromEntries(
        pairs.map(([name, value]) => [name, codecOf(name).decode(value) ?? null]),
      ) as Patch<T>,
  })
}
