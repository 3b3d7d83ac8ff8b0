/**
 * Where a search continues. It searches a stretch of sales and single items at a time, and shows all the matches of one
 * stretch, page by page, before it goes on to the next.
 */

export interface SearchCursor {
  /** The sales before this stretch. */
  readonly salesDone: number
  /** Where its ended single items begin. Absent in the first stretch, and once none is left. */
  readonly itemsAfter?: string | undefined
  /** The matches of each kind that earlier pages of this stretch have shown. */
  readonly shown: number
  /** The stretch is short, because its first page had a person or an invoice. */
  readonly isShallow: boolean
}

export function readCursor(text = '0'): SearchCursor {
  const [stretch = '', shown = '0', shallow] = text.split('-')
  const [salesDone, itemsAfter] = stretch.split('_')
  return { salesDone: Number(salesDone), itemsAfter, shown: Number(shown), isShallow: shallow !== undefined }
}

export function writeCursor({ isShallow, itemsAfter, salesDone, shown }: SearchCursor): string {
  const stretch = itemsAfter === undefined ? `${salesDone}` : `${salesDone}_${itemsAfter}`
  return shown === 0 ? stretch : `${stretch}-${shown}${isShallow ? '-s' : ''}`
}
