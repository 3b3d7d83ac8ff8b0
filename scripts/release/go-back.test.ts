/**
 * Finds what would keep the last release from starting again after an upgrade, by reading the source. That release
 * really runs on this build's data in older-orders, order-services and member-upgrade in tests/e2e, and in tests/chaos/upgrade.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { type EventType, eventTypes } from '../../services/after-sale/schema/events.ts'
import { root } from '../../tests/support/processes.ts'
import { lastRelease, readPart } from '../../tests/support/releases.ts'

/**
 * A service parks the order of an event whose type it does not know. So a type that the last release lacks is published only
 * once a new feature is on, which this table names.
 */
const featuresOfNewerEvents: Partial<Record<EventType, string>> = {}

const files: [name: string, text: string][] = JSON.parse(readPart(lastRelease().version, 'build').toString())
const releasedCode = files.map(([, text]) => text).join('\n')
const isReleased = (word: string): boolean => new RegExp(`\\b${word}: `).test(releasedCode)

function listNumberedMigrations(): string[] {
  const folder = join(root, 'services/after-sale')
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts') && !name.endsWith('.test.ts'))
    .flatMap((name) => [
      ...readFileSync(join(folder, name), 'utf8').matchAll(/: Migration =\s*([`'])(.*?)\1/gs),
    ])
    .map(([, , statements]) => String(statements))
}

test('COMPAT4: every numbered migration is one of the last release, so a new one must be an addition', () => {
  const migrations = listNumberedMigrations()
  expect(migrations.length).toBeGreaterThan(10)
  expect(migrations.filter((statements) => !releasedCode.includes(statements))).toEqual([])
})

test('COMPAT4: every event that the last release does not know waits for a feature that it does not know', () => {
  const newerEvents = eventTypes.filter((type) => !isReleased(type))
  expect(newerEvents.sort()).toEqual(Object.keys(featuresOfNewerEvents).sort())
  expect(Object.values(featuresOfNewerEvents).filter(isReleased)).toEqual([])
})
