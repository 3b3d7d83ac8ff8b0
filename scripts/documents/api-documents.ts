/**
 * The documents that a server publishes: OpenAPI, AsyncAPI and the notifications' schemas. The build writes them into dist/web.
 *
 * A document's version is the date of its last change. The build cannot know that, so `npm run tool -- documents` records it
 * in api-versions.json, with the hash of the content. Source: docs/operating/compatibility.md, "What we promise".
 */
import { hash } from 'node:crypto'
import {
  type NotificationKind,
  notificationKinds,
  notificationSchemas,
  schemaPathOf,
} from '../../protocol/auctions/notifications.ts'
import versions from './api-versions.json' with { type: 'json' }
import { asyncApi } from './asyncapi.ts'
import { openApi } from './openapi.ts'
import { type Json, schemaOf } from './schemas.ts'

type VersionedPath = keyof typeof versions

const versioned: Readonly<Record<VersionedPath, () => Json>> = {
  '/openapi.json': openApi,
  '/asyncapi.json': asyncApi,
}
const versionedPaths = Object.keys(versioned) as VersionedPath[]

const formatJson = (document: object): string => `${JSON.stringify(document, null, 2)}\n`

function formatWithVersion(path: VersionedPath): string {
  const document = versioned[path]()
  return formatJson({ ...document, info: { ...(document['info'] as Json), version: versions[path].version } })
}

function formatSchema(kind: NotificationKind): string {
  const schema = schemaOf(notificationSchemas(kind).data, 'output', 'open')
  return formatJson({ $schema: 'https://json-schema.org/draft/2020-12/schema', title: kind, ...schema })
}

/** Returns each document's text by its path on the server. */
export function generateApiDocuments(): ReadonlyMap<string, string> {
  const kinds = Object.keys(notificationKinds) as NotificationKind[]
  return new Map([
    ...versionedPaths.map((path) => [path, formatWithVersion(path)] as const),
    ...kinds.map((kind) => [schemaPathOf(kind), formatSchema(kind)] as const),
  ])
}

/** Returns the text of api-versions.json. A document whose content has changed gets `day`, such as 2026-12-21. */
export function generateApiVersions(day: string): string {
  const records = versionedPaths.map((path) => {
    const sha256 = hash('sha256', formatJson(versioned[path]()))
    return [path, sha256 === versions[path].sha256 ? versions[path] : { version: day, sha256 }]
  })
  return formatJson(Object.fromEntries(records))
}
