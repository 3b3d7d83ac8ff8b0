/**
 * A market: assets, and the accounts of those who trade in its books.
 *
 * Invariant: for each asset, the accounts' balances add up to deposits minus withdrawals.
 * Source: docs/internals/spec.md FUNDS1.
 */

import { count, id, list, type Plain, record, text } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { Stored } from '../../core/changes.ts'
import { keys, type TouchedKeys } from '../../core/keys.ts'
import { type Account, keyOf } from './order.ts'

export const marketKind = 97

/** key: its ordinal */
export const marketRow = record('market', {
  id: id(),
  feesTo: id<SubjectId>(),
  assets: list(text()),
  /** The sum of all accounts' balances, for each asset. */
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

  /** The account that receives the fees. It is opened before the market's first book. */
  get fees(): Account {
    return this.accounts.get(this.feesTo) as Account
  }

  /** Returns the index of an asset, adding the asset if it is new. */
  assetOf(name: string): number {
    const at = this.assets.indexOf(name)
    if (at !== -1) return at
    this.totals.push(0)
    return this.assets.push(name) - 1
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.exchange)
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
