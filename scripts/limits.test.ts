/**
 * Holds docs/reference/limits.md against the code.
 *
 * A bound is a limit of the machine, a number among the settings of server and notifier, a constant of the contract,
 * or a constant `…Max` of server or notifier. Each has a row with its value, and no row is of nothing.
 *
 * Invariant: values are read from the code that uses them, and never from the page.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { fixSection } from '../clients/fix/config.ts'
import { variableOf } from '../lib/runtime/config.ts'
import * as contract from '../protocol/limits.ts'
import { serverSection } from '../server/config.ts'
import { notifierConfig } from '../services/notifier/config.ts'
import { slowAfterMs } from '../services/notifier/gate.ts'
import {
  addressFactor,
  allowances,
  slotsQuick,
  slotsSlow,
  slowShares,
  waitingFactor,
} from '../services/notifier/parties.ts'
import { limits } from '../state-cluster/machine/index.ts'

const root = fileURLToPath(new URL('..', import.meta.url))
const page = readFileSync(join(root, 'docs/reference/limits.md'), 'utf8')

/** Settings that are no bounds. */
const otherSettings = new Set(['port', 'fixPort'])

type Bounds = Map<string, readonly number[]>

function filesIn(folder: string): readonly string[] {
  return readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.tsx?$/.test(name) && !/\.test\.ts$|contract\.ts$|(^|\/)testing\//.test(name))
    .map((name) => join(root, folder, name))
}

/** Constants `…Max` with a number, as `64 * 1024` or `10_000`. */
function constantsIn(folder: string): [string, number][] {
  const found: [string, number][] = []
  for (const file of filesIn(folder))
    for (const [, name = '', text = ''] of readFileSync(file, 'utf8').matchAll(
      /^(?:export )?const (\w+Max) = ([\d_]+(?: \* [\d_]+)*)$/gm,
    ))
      found.push([
        name,
        text.split(' * ').reduce((product, part) => product * Number(part.replaceAll('_', '')), 1),
      ])
  return found
}

function settingsOf(
  settings: Readonly<Record<string, Parameters<typeof variableOf>[1]>>,
): [string, number][] {
  return Object.entries(settings).flatMap(([key, setting]): [string, number][] => {
    const value = setting.is.safeParse(undefined).data
    return typeof value === 'number' && !otherSettings.has(key) ? [[variableOf(key, setting), value]] : []
  })
}

function boundsOf(...entries: readonly (readonly [string, number])[]): Bounds {
  const bounds: Bounds = new Map()
  for (const [name, value] of entries) bounds.set(name, [...(bounds.get(name) ?? []), value].sort())
  return bounds
}

/** The rows of a section: name, value, who, what then. */
function rowsOf(section: string): readonly (readonly string[])[] {
  const text = page.split(/^## /m).find((part) => part.startsWith(section)) ?? ''
  return text
    .split('\n')
    .filter((line) => line.startsWith('| `'))
    .map((line) => line.split('|').map((cell) => cell.trim()))
}

function pageBounds(section: string): Bounds {
  return boundsOf(
    ...rowsOf(section).map(([, name = '', value = '']): [string, number] => [
      name.replaceAll('`', ''),
      Number(value.replaceAll(',', '')),
    ]),
  )
}

test('LIMIT5 every limit of the machine is in docs/reference/limits.md, with its value', () => {
  expect(pageBounds('State of a group')).toEqual(boundsOf(...Object.entries(limits)))
})

test('LIMIT5 every number among the settings of a server is there, with its default', () => {
  expect(pageBounds('Settings of a server')).toEqual(boundsOf(...settingsOf(serverSection.settings)))
})

test('LIMIT5 every bound of the contract is there', () => {
  expect(pageBounds('Frames, bodies and terms')).toEqual(boundsOf(...Object.entries(contract)))
})

test('LIMIT5 every constant of a server that is a bound is there', () => {
  expect(pageBounds('Inside a server')).toEqual(boundsOf(...constantsIn('server')))
})

test('LIMIT5 every setting and constant of the notifier that is a bound is there', () => {
  const named = { slotsQuick, slotsSlow, waitingFactor, addressFactor, slowShares, slowAfterMs }
  const code = boundsOf(
    ...settingsOf(notifierConfig.settings),
    ...constantsIn('services/notifier'),
    ...Object.entries(named),
  )
  expect(pageBounds('Webhooks')).toEqual(code)
  const text = page.replaceAll(',', '')
  for (const { burstBytes, bytesPerSecond } of Object.values(allowances)) {
    expect(text).toContain(String(burstBytes))
    expect(text).toContain(String(bytesPerSecond))
  }
})

test('LIMIT5 every setting and constant of the gateway for FIX that is a bound is there', () => {
  const code = boundsOf(...settingsOf(fixSection.settings), ...constantsIn('clients/fix'))
  expect(pageBounds('Traders by FIX')).toEqual(code)
})

test('LIMIT5 every row says who can fill the bound, and what happens then', () => {
  const rows = page.split('\n').filter((line) => line.startsWith('| `'))
  expect(rows.length).toBeGreaterThan(100)
  for (const row of rows) {
    const [, , , who = '', then = ''] = row.split('|').map((cell) => cell.trim())
    expect(who, row).not.toBe('')
    expect(then, row).not.toBe('')
  }
})
