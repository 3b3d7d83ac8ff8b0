/**
 * The generated files that git holds: the API documents' versions, the clients' calls, and the pictures for `martillo demo`.
 *
 * `npm run tool -- documents` writes them, and a test checks that they are up to date.
 */
import { generateApiVersions } from './api-documents.ts'
import { generateRoutes } from './calls.ts'
import { drawings } from './drawings.ts'
import { openApi } from './openapi.ts'
import { pythonCodes } from './python.ts'
import { generatePythonCalls } from './python-calls.ts'

/** Every file: its path from the root of the project, and its text. `day` is the date of any change. */
export function files(day: string): ReadonlyMap<string, string> {
  const pictures = [...drawings()].map(
    ([name, text]) => [`clients/web/public/pictures/demo/${name}.svg`, text] as const,
  )
  const python = generatePythonCalls(openApi())
  return new Map([
    ['scripts/documents/api-versions.json', generateApiVersions(day)],
    ['clients/python/src/martillo/codes.py', pythonCodes()],
    ['clients/python/src/martillo/api.py', python.api],
    ['clients/python/src/martillo/models.py', python.models],
    ['clients/core/api/routes.ts', generateRoutes()],
    ...pictures,
  ])
}
