/**
 * Encodes a column of values as one PostgreSQL array parameter, for `unnest`.
 *
 * The binary format needs no escaping here and no parsing on the server.
 *
 *   dimensions (1) | flags | element type | length | lower bound (1) | per value: byte length or -1 for null, bytes
 *
 * Invariant: the statement casts the parameter to the same type: `text[]`, `json[]` or `bigint[]`.
 */
import { writeText } from '../schema/codec.ts'

const typeIds = { bigint: 20, text: 25, json: 114 }
const headerBytes = 20

function arrayOf(typeId: number, length: number, valueBytes: number): Buffer {
  const bytes = Buffer.allocUnsafe(headerBytes + 4 * length + valueBytes)
  for (const [at, value] of [1, 0, typeId, length, 1].entries()) bytes.writeInt32BE(value, 4 * at)
  return bytes
}

function strings(typeId: number, values: readonly (string | null)[]): Buffer {
  let valueBytes = 0
  for (const value of values) if (value !== null) valueBytes += 3 * value.length
  const bytes = arrayOf(typeId, values.length, valueBytes)
  let at = headerBytes
  for (const value of values) {
    const length = value === null ? -1 : writeText(bytes, at + 4, value)
    at = bytes.writeInt32BE(length, at) + Math.max(length, 0)
  }
  return bytes.subarray(0, at)
}

export function texts<Row>(rows: readonly Row[], pick: (row: Row) => string | null): Buffer {
  return strings(typeIds.text, rows.map(pick))
}

export function jsons<Row>(rows: readonly Row[], pick: (row: Row) => string): Buffer {
  return strings(typeIds.json, rows.map(pick))
}

/** Fractions are rounded down. */
export function bigints<Row>(rows: readonly Row[], pick: (row: Row) => number | null): Buffer {
  const bytes = arrayOf(typeIds.bigint, rows.length, 8 * rows.length)
  let at = headerBytes
  for (const row of rows) {
    const value = pick(row)
    at = bytes.writeInt32BE(value === null ? -1 : 8, at)
    if (value === null) continue
    at = bytes.writeInt32BE(Math.floor(value / 2 ** 32), at)
    at = bytes.writeUInt32BE(Math.floor(value) >>> 0, at)
  }
  return bytes.subarray(0, at)
}
