import { readFileSync } from 'node:fs'
import { range } from 'es-toolkit'
import { expect, test } from 'vitest'
import { oldestPeer } from '../../lib/wire/oldest-peer.ts'
import { featureNameOf } from '../machine/index.ts'
import { lastFeatures, refuseLostHold } from './lost-hold.ts'

/** A group with the features up to `last`, or a new group. */
const createGroup = (last: number | undefined) => ({
  listStoredFeatures: () => (last === undefined ? undefined : range(1, last + 1)),
})

test.each([
  ['data of that release', '0.12.0', [54, 54]],
  ['data of its patch release', '0.12.1', [54]],
  ['older data, which that release opens too', '0.12.0', [49]],
  ['data without any feature', '0.2.0', [0]],
])('COMPAT19 a hold that cannot be kept refuses the start on %s', (_, hold, groups) => {
  expect(() => refuseLostHold(hold, groups.map(createGroup))).toThrow(`the way back to ${hold}`)
})

test.each([
  ['there is none', undefined, [54]],
  ['it can be kept', oldestPeer.release, [54]],
  ['the next release has switched', '0.11.0', [54]],
  ['one group has switched', '0.12.0', [62, 54]],
  ['the folder is new', '0.12.0', [undefined]],
])('COMPAT19 a hold stops no start if %s', (_, hold, groups) => {
  expect(() => refuseLostHold(hold, groups.map(createGroup))).not.toThrow()
})

test('COMPAT19 every release before the oldest peer is listed, with the last feature that the documentation gives it', () => {
  const page = readFileSync(new URL('../../docs/operating/compatibility.md', import.meta.url), 'utf8')
  const rows = [...page.matchAll(/^\| (\d+\.\d+)\.0 \|.*?(?:`(\w+)`|none) \|$/gm)]
  const earlier = rows.slice(
    0,
    rows.findIndex(([, release]) => `${release}.0` === oldestPeer.release),
  )

  expect(
    [...lastFeatures].map(([release, last]) => [release, last === 0 ? undefined : featureNameOf(last)]),
  ).toEqual(earlier.map(([, release, name]) => [release, name]))
})
