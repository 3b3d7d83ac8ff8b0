/** Reads the fields that an operation's declarations name. */
import type { FieldName } from '../../../protocol/operations/effects.ts'

/** The fields of a request's or a response's body. */
export type Fields = Readonly<Record<string, unknown>>

export type FieldSources = Readonly<Partial<Record<'path' | 'body' | 'response', unknown>>>

export function readField(sources: FieldSources, name: FieldName): unknown {
  const [source, field] = name.split('.') as [keyof FieldSources, string]
  return (sources[source] as Fields | undefined)?.[field]
}
