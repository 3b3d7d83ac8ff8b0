/**
 * The generated files: the API documents, the clients' calls, and the pictures for `martillo demo`.
 *
 * `npm run tool -- documents` writes them, and a test checks that they are up to date. A document's version
 * is the date of its last change. Source: docs/operating/compatibility.md, "What we promise".
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  type NotificationKind,
  notificationKinds,
  notificationSchemas,
  schemaPathOf,
} from '../../protocol/auctions/notifications.ts'
import { asyncApi } from './asyncapi.ts'
import { generateRoutes } from './calls.ts'
import { drawings } from './drawings.ts'
import { openApi } from './openapi.ts'
import { pythonCodes } from './python.ts'
import { generatePythonCalls } from './python-calls.ts'
import { type Json, schemaOf } from './schemas.ts'

const root = join(import.meta.dirname, '../..')
/** The folder from which the server serves its documents. */
const served = 'clients/web/public'

const textOf = (document: Json): string => `${JSON.stringify(document, null, 2)}\n`

const withVersion = (document: Json, version: string): Json => ({
  ...document,
  info: { ...(document['info'] as Json), version },
})

export const textAt = (path: string): string => readFileSync(join(root, path), 'utf8')

/** Returns a document's text. If the content has changed, its version becomes `day` (such as 2026-12-21). */
function dated(path: string, document: Json, day: string): string {
  let kept = ''
  try {
    kept = textAt(path)
  } catch {
    return textOf(withVersion(document, day))
  }
  const { version } = (JSON.parse(kept) as { info: { version: string } }).info
  const same = textOf(withVersion(document, version))
  return kept === same ? kept : textOf(withVersion(document, day))
}

/** Every file: its path from the root of the project, and its text. */
export function files(day: string): ReadonlyMap<string, string> {
  const schemas = Object.keys(notificationKinds).map((name) => {
    const kind = name as NotificationKind
    const schema = schemaOf(notificationSchemas(kind).data, 'output', 'open')
    const dialect = 'https://json-schema.org/draft/2020-12/schema'
    return [served + schemaPathOf(kind), textOf({ $schema: dialect, title: kind, ...schema })] as const
  })
  const pictures = [...drawings()].map(
    ([name, text]) => [`${served}/pictures/demo/${name}.svg`, text] as const,
  )
  const document = openApi()
  const python = generatePythonCalls(document)
  return new Map([
    [`${served}/openapi.json`, dated(`${served}/openapi.json`, document, day)],
    [`${served}/asyncapi.json`, dated(`${served}/asyncapi.json`, asyncApi(), day)],
    ['clients/python/src/martillo/codes.py', pythonCodes()],
    ['clients/python/src/martillo/api.py', python.api],
    ['clients/python/src/martillo/models.py', python.models],
    ['clients/core/api/routes.ts', generateRoutes()],
    ...schemas,
    ...pictures,
  ])
}
