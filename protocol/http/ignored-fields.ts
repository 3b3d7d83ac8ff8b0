/**
 * Finds the fields of a write that the server does not know.
 *
 * Such fields are accepted, so that a newer client can talk to an older server. The response names them, because a misspelled
 * `reserve` must not vanish unnoticed. Source: docs/reference/protocol.md, "Unknown fields"; docs/internals/spec.md WIRE6.
 *
 * The web page loads this file at startup, so it must not import zod; the schema is in ignored-fields-schema.ts.
 */
import { hasOwn } from '../values/built-ins.ts'

/** These limits keep the response header below 4 KiB, the smallest default buffer of common proxies. */
export const fieldsMax = 20
const pathLengthMax = 100
const headerLengthMax = 2_000

export const ignoredFieldsHeader = 'Ignored-Fields'

type Fields = Readonly<Record<string, unknown>>

const hasFields = (value: unknown): value is Fields => typeof value === 'object' && value !== null

/**
 * Compares a request with what its schema made of it, and returns the paths that were dropped, or `undefined` if there are
 * none. A field whose value is null counts as absent. The depth of `given` must already be limited.
 */
export function findIgnoredFields(given: object, parsed: object): readonly string[] | undefined {
  const found: string[] = []
  collect(given as Fields, parsed as Fields, '', found)
  return found.length === 0 ? undefined : found
}

function collect(given: Fields, parsed: Fields, prefix: string, found: string[]): void {
  for (const name of Object.keys(given)) {
    if (found.length === fieldsMax) return
    const value = given[name]
    if (!hasOwn(parsed, name)) {
      // A list may get shorter without losing anything: repeated tags are merged.
      if (value !== null && !Array.isArray(given))
        found.push((prefix + name).slice(0, pathLengthMax).replace(/\p{Cs}/gu, '\uFFFD'))
    } else if (hasFields(value) && hasFields(parsed[name]))
      collect(value, parsed[name], `${prefix}${name}.`, found)
  }
}

/** The value of the header: percent-encoded paths, separated by commas. */
export function writeIgnoredFields(paths: readonly string[]): string {
  const text = paths.map(encodeURIComponent).join(', ')
  return text.length <= headerLengthMax ? text : text.slice(0, text.lastIndexOf(', ', headerLengthMax))
}

export function readIgnoredFields(header: string): readonly string[] {
  return header.split(',').map((path) => {
    try {
      return decodeURIComponent(path.trim())
    } catch {
      return path.trim()
    }
  })
}
