/**
 * Sets a release's version in package.json, package-lock.json and CHANGELOG.md. Nothing is written unless all
 * three can be updated.
 *
 * release-keep.ts stores the release fixture, and the maintainer commits and tags. Source:
 * https://keepachangelog.com; docs/operating/compatibility.md.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const unreleased = '## Unreleased\n'

/**
 * `date` has the form 2026-12-01. Throws if the changelog already has this version, or has no unreleased
 * changes.
 */
export function cutRelease(folder: string, version: string, date: string): void {
  const read = (file: string): string => readFileSync(join(folder, file), 'utf8')
  const changelog = read('CHANGELOG.md')
  if (changelog.includes(`\n## ${version} `)) throw new Error(`CHANGELOG.md has ${version} already`)
  if (!changelog.includes(unreleased)) throw new Error('CHANGELOG.md has nothing that is unreleased')
  const cut = changelog.replace(unreleased, `${unreleased}\n## ${version} (${date})\n`)
  const project = JSON.parse(read('package.json'))
  const lock = JSON.parse(read('package-lock.json'))
  project.version = version
  lock.version = version
  lock.packages[''].version = version
  writeFileSync(join(folder, 'CHANGELOG.md'), cut)
  for (const [file, content] of [
    ['package.json', project],
    ['package-lock.json', lock],
  ])
    writeFileSync(join(folder, file), `${JSON.stringify(content, null, 2)}\n`)
}
