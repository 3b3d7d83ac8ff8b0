/**
 * A market: assets, and the accounts of those who trade in its books.
 *
 * Invariant: of each asset, the accounts have together what was deposited and not withdrawn.
 * Source: docs/reference/spec.md FUNDS1.
 */

import { count, id, list, type Plain, record, text } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { Stored } from '../../changes.ts'
import { type Account, keyOf } from './order.ts'

export const marketKind = 97

/** key: its ordinal */
export const marketRow = record('market', {
  id: id(),
  feesTo: id<SubjectId>(),
  assets: list(text()),
  /** Of each asset: what the accounts have together. */
  totals: list(count),
})

export class Market extends Stored {
  readonly ordinal: number
  readonly id: string
  readonly feesTo: SubjectId
  readonly assets: string[] = []
  readonly totals: number[] = []
  readonly accounts = new Map<SubjectId, Account>()

  constructor(ordinal: number, marketId: string, feesTo: SubjectId) {
    super()
    this.ordinal = ordinal
    this.id = marketId
    this.feesTo = feesTo
  }

  /** The account that gets the fees. It is there before the first book. */
  get fees(): Account {
    return this.accounts.get(this.feesTo) as Account
  }

  /** The place of an asset, which is a new one if there was none. */
  assetOf(name: string): number {
    const at = this.assets.indexOf(name)
    if (at !== -1) return at
    this.totals.push(0)
    return this.assets.push(name) - 1
  }

  rowKind(): number {
    return marketKind
  }

  rowKey(): string {
    return keyOf(this.ordinal)
  }

  rowValue(): readonly Plain[] {
    return [this.id, this.feesTo, this.assets, this.totals]
  }
}
