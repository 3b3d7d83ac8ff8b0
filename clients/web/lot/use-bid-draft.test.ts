import { h, render } from 'preact'
import { expect, it } from 'vitest'
import type { BidContext } from '../auction/bid-words.ts'
import { useBidDraft } from './use-bid-draft.ts'

it('TAP1 gives the tap guard a Dutch price, which an outage can set back', () => {
  const auction = { id: 'tulips', format: 'dutch', currency: 'USD', schedule: { floor: 5_000 } }
  const stakes: unknown[] = []
  function Form({ least }: { readonly least: number }): null {
    const context = { auction, you: { status: 'none' }, least } as BidContext
    stakes.push(useBidDraft(context, undefined, false).stake.amount)
    return null
  }

  // A component without output needs no document.
  const root = {} as Element
  for (const least of [89_000, 93_000]) render(h(Form, { least }), root)
  expect(stakes).toEqual([89_000, 93_000])
})
