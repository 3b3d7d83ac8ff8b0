/**
 * Converts the zod schemas in `protocol/` to JSON Schema.
 *
 * Published schemas are open, so that responses can gain fields. Strict schemas, for tests, reject unknown
 * fields. Source: JSON Schema 2020-12; docs/operating/compatibility.md, "What we promise".
 */
import { z } from 'zod'

export type Json = { [name: string]: unknown }

export type Openness = 'open' | 'strict'

/** Converts `auctionView` to `AuctionView`, and `place_bid` to `PlaceBid`. */
export const nameOf = (id: string): string =>
  id.replace(/(?:^|_)([a-z])/g, (_match, letter: string) => letter.toUpperCase())

/** The objects that a module exports as zod schemas, sorted by name: runtimes list exports in different orders. */
export function exportedSchemas(module: object): Record<string, z.ZodType> {
  const schemas = Object.entries(module).filter(([, value]) => value instanceof z.ZodObject)
  const named = schemas.map(([name, schema]) => [nameOf(name), schema as z.ZodType] as const)
  return Object.fromEntries(named.sort(([a], [b]) => (a < b ? -1 : 1)))
}

/** Builds schemas for `components.schemas`, which refer to each other. Use `input` for what clients send. */
export function componentsOf(
  named: Readonly<Record<string, z.ZodType>>,
  io: 'input' | 'output',
  openness: Openness,
): Record<string, Json> {
  const registry = z.registry<{ id: string }>()
  for (const [id, schema] of Object.entries(named)) registry.add(schema, { id })
  const uri = (id: string): string => `#/components/schemas/${id}`
  const { schemas } = z.toJSONSchema(registry, { io, uri })
  const { __shared: _json, ...own } = schemas as Record<string, Json>
  return Object.fromEntries(
    Object.entries(own).map(([id, schema]) => [id, cleaned(schema, openness) as Json]),
  )
}

/** Builds a self-contained schema. */
export function schemaOf(schema: z.ZodType, io: 'input' | 'output', openness: Openness): Json {
  const { $schema: _dialect, ...rest } = z.toJSONSchema(schema, { io })
  return cleaned(rest, openness) as Json
}

/** Only values of any kind (`z.json()`) are recursive, and these need no definition. */
const isAnyJson = (ref: unknown): boolean => typeof ref === 'string' && /__shared|\$defs/.test(ref)

function cleaned(value: unknown, openness: Openness): unknown {
  if (Array.isArray(value)) return value.map((one) => cleaned(one, openness))
  if (typeof value !== 'object' || value === null) return value
  const { $defs: _defs, $id: _id, $schema: _dialect, readOnly: _readOnly, ...rest } = value as Json
  if (isAnyJson(rest['$ref'])) delete rest['$ref']
  if (openness === 'open' && rest['additionalProperties'] === false) delete rest['additionalProperties']
  return Object.fromEntries(Object.entries(rest).map(([name, one]) => [name, cleaned(one, openness)]))
}
