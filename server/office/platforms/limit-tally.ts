/** Adds up the rows of a preview, which the import sells one after the other. Source: docs/internals/spec.md LIVE9. */

import { hash } from 'node:crypto'
import type { GuestResult } from '../../../protocol/office/guests.ts'
import type { PlatformResult, ResultsTally } from '../../../protocol/office/platform-results.ts'
import type { ResultWeight } from '../../../state-cluster/index.ts'

/** A tally travels with each batch, so its keys are short, and hold no personal data. */
const toKey = (buyer: unknown): string => hash('sha256', JSON.stringify(buyer), 'base64url').slice(0, 10)

export interface WeighedRow {
  readonly row: PlatformResult
  readonly buyer: GuestResult
  readonly weight: ResultWeight
}

/** All rows of a buyer who is new have the same details. */
const findKey = ({ buyer, row, weight }: WeighedRow): string =>
  toKey(weight.holderId ?? buyer.id ?? [row.buyer, row.buyerNumber])

export class LimitTally {
  /** By buyer: what the earlier rows have added to the amount that counts towards their limit. It can be negative. */
  readonly #added: Map<string, number>

  constructor(earlier: ResultsTally = {}) {
    this.#added = new Map(Object.entries(earlier))
  }

  /** Whether the buyer's limit has room for this row, after the rows that were added. */
  admits(weighed: WeighedRow): boolean {
    const { checked, freed, holderId, left } = weighed.weight
    const replaced = freed !== undefined && freed.holderId === holderId ? freed.amount : 0
    return left === undefined || checked - replaced <= left - (this.#added.get(findKey(weighed)) ?? 0)
  }

  add(weighed: WeighedRow): void {
    const { freed, left } = weighed.weight
    if (left !== undefined) this.#change(findKey(weighed), weighed.row.hammerPrice)
    if (freed !== undefined) this.#change(toKey(freed.holderId), -freed.amount)
  }

  /** `undefined` if no row has concerned a limit. */
  describe(): ResultsTally | undefined {
    return this.#added.size === 0 ? undefined : Object.fromEntries(this.#added)
  }

  #change(key: string, amount: number): void {
    this.#added.set(key, (this.#added.get(key) ?? 0) + amount)
  }
}
