/** Recognises a sale that was called off. It has no schemas, so pages can import it. Source: docs/internals/spec.md WHOLE6. */

interface LotCounts {
  readonly count: number
  /** A server of release 0.11.0 does not count them. */
  readonly withdrawn?: number
}

/** A sale is called off while every one of its lots is withdrawn, so reopening or adding a lot takes that back. */
export const isCalledOff = (lots: LotCounts | undefined): boolean =>
  lots !== undefined && lots.count > 0 && lots.withdrawn === lots.count

export const isEveryLotWithdrawn = (lots: readonly { readonly status: string }[]): boolean =>
  isCalledOff({ count: lots.length, withdrawn: lots.filter(({ status }) => status === 'cancelled').length })
