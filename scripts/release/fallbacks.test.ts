/** Code for the processes of an earlier release expires together with the support for that release. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, expectTypeOf, test } from 'vitest'
import { oldestPeer } from '../../lib/wire/oldest-peer.ts'
import type { PageFeature } from '../../protocol/http/page-answers.ts'
import { featureNameOf, type NewFeatureName } from '../../state-cluster/machine/core/features.ts'
import { root } from '../../tests/support/processes.ts'
import { isAtLeast, lastRelease, readPart } from '../../tests/support/releases.ts'

const folders = [
  'clients',
  'cmd',
  'deployment',
  'lib',
  'monitor',
  'protocol',
  'server',
  'services',
  'state-cluster',
  'tests/explore',
]

const sources = folders.flatMap((folder) =>
  readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => /(?<!\.test)\.tsx?$/.test(name))
    .map((name) => ({ path: `${folder}/${name}`, text: readFileSync(join(root, folder, name), 'utf8') })),
)

const mark = /Fallback for release (\d+\.\d+\.\d+)/g

function listExpired(oldestRelease: string, files = sources): string[] {
  return files.flatMap(({ path, text }) =>
    [...text.matchAll(mark)]
      .filter(([, version = '']) => !isAtLeast(version, oldestRelease))
      .map(({ index }) => `${path}:${text.slice(0, index).split('\n').length}`),
  )
}

const knowsFeature = (version: string, feature: number): boolean =>
  readPart(version, 'build').includes(`${featureNameOf(feature)}: ${feature}`)

test('COMPAT14: the oldest peer is the last release, and its feature tells it from the release before', () => {
  expect(oldestPeer.release).toBe(lastRelease().version)
  expect(knowsFeature(oldestPeer.release, oldestPeer.feature)).toBe(true)
  expect(knowsFeature(lastRelease(oldestPeer.release).version, oldestPeer.feature)).toBe(false)
})

test('COMPAT14: servers and pages can ask only about features above the floor', () => {
  expectTypeOf<'auction_formats'>().not.toExtend<NewFeatureName>()
  expectTypeOf<'named_acts'>().not.toExtend<NewFeatureName>()
  expectTypeOf<Exclude<PageFeature, NewFeatureName>>().toBeNever()
})

test('COMPAT14: no fallback serves a release that the handshake refuses', () => {
  expect(listExpired(oldestPeer.release)).toEqual([])
})

test('COMPAT14: a fallback is named by its line once its release is too old', () => {
  const files = [{ path: 'a.ts', text: 'first\n// Fallback for release 0.9.0, which lacks this read.' }]
  expect(listExpired('0.9.0', files)).toEqual([])
  expect(listExpired('0.10.0', files)).toEqual(['a.ts:2'])
})

test('COMPAT14: code that goes on without a read of the state nodes names the release that it serves', () => {
  const unmarked = sources
    .filter(({ path }) => !path.startsWith('state-cluster/link/'))
    .filter(({ text }) => /[=!]== 'unsupported'/.test(text) && text.match(mark) === null)
  expect(unmarked.map(({ path }) => path)).toEqual([])
})
