/**
 * The two kinds of sale, their default increments, and where a bid can come from. This file has no schemas, so the state
 * machine and the web pages can import it.
 *
 * Source: docs/internals/spec.md LIVE1, LIVE2.
 */
import { digitsOf, type IncrementTable } from '../money.ts'

export const saleModes = ['silent', 'live'] as const
export type SaleMode = (typeof saleModes)[number]

/** Chooses the lots that have no section. No section can have this id. */
export const otherLots = '~'
/** Sections of a sale. */
export const sectionsMax = 30
export const sectionIdPattern = /^[\w-]{1,40}$/

/** `absentee` is any bid left before the lot opened, online or with a clerk. */
export const bidSources = ['online', 'absentee', 'room', 'telephone'] as const
export type BidSource = (typeof bidSources)[number]

/** The `opensAt` of a live lot that has not been called, and the `closesAt` of every live lot: the last day of the year 9999. */
export const uncalledAtMs = 253_402_214_400_000
export const noDeadlineMs = uncalledAtMs + 86_399_000

/** A smaller change of a sale's times is part of running the evening. The pages show it, and no message does. */
export const announcedMoveMs = 3_600_000

type Bands = readonly (readonly [from: number, step: number])[]

/** In whole units of the currency. */
const bandsByMode: Readonly<Record<SaleMode, Bands>> = {
  silent: [
    [0, 1],
    [10, 5],
    [100, 10],
    [250, 25],
    [1_000, 50],
    [2_500, 100],
    [5_000, 250],
    [10_000, 500],
  ],
  live: [
    [0, 2],
    [20, 5],
    [100, 10],
    ...[100, 1_000, 10_000, 100_000].flatMap(
      (unit): Bands => [
        [2 * unit, unit / 5],
        [5 * unit, unit / 2],
        [10 * unit, unit],
      ],
    ),
  ],
}

/** The default increments of a sale, in minor units. As in `defaultIncrements`, a currency without decimals counts in hundreds. */
export function incrementsForMode(mode: SaleMode, currency: string): IncrementTable {
  const perUnit = 10 ** (digitsOf(currency) || 2)
  return bandsByMode[mode].map(([from, step]) => ({ from: from * perUnit, step: step * perUnit }))
}

export interface SaleCloses {
  readonly closesAtMs?: number
  readonly sections?: readonly { readonly closesAtMs?: number }[]
}

/** The different times at which a sale and its sections close, earliest first. */
export function listCloses(sale: SaleCloses): number[] {
  const times = [sale, ...(sale.sections ?? [])].flatMap(({ closesAtMs }) => closesAtMs ?? [])
  return [...new Set(times)].sort((a, b) => a - b)
}
