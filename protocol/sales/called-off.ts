/** Recognises a sale that was called off. It has no schemas, so pages can import it. Source: docs/internals/spec.md WHOLE6. */

interface LotCounts {
  readonly count: number
  /** Absent if 0. */
  readonly withdrawn?: number
}

export const countWithdrawn = (lots: readonly { readonly status: string }[]): LotCounts => ({
  count: lots.length,
  withdrawn: lots.filter(({ status }) => status === 'cancelled').length,
})

export const isEveryLotWithdrawn = (lots: LotCounts | undefined): boolean =>
  lots !== undefined && lots.count > 0 && lots.withdrawn === lots.count

/** The lots alone do not tell, because a gala may lose its only lot weeks ahead. Reopening or adding a lot takes a call-off back. */
export const isCalledOff = (
  sale: { readonly calledOff?: true } | null | undefined,
  lots: LotCounts | undefined,
): boolean => sale?.calledOff === true && (lots?.count === 0 || isEveryLotWithdrawn(lots))
