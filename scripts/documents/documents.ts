/**
 * `npm run tool -- documents`: generates the clients' calls and codes, the API documents' versions, and the reference pages for settings, commands, metrics, limits, codes and routes.
 *
 * `npm run tool -- documents --strict FILE` writes an OpenAPI document that refuses fields which it does not know, for the contract test.
 * Invariant: what it writes depends on the code and the day alone. Source: docs/operating/compatibility.md, "What we promise".
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { files } from './files.ts'
import { openApi } from './openapi.ts'
import { referencePages } from './reference-pages.ts'

const [option, target] = process.argv.slice(2)
if (option === '--strict' && target !== undefined) {
  writeFileSync(target, JSON.stringify(openApi('strict')))
} else if (option === undefined) {
  for (const [path, text] of [...files(new Date().toISOString().slice(0, 10)), ...(await referencePages())]) {
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, text)
    console.log(path)
  }
} else {
  console.error('usage: npm run tool -- documents [--strict FILE]')
  process.exitCode = option === '--help' ? 0 : 2
}
