/** Saved stories in which staff come back to results after later work. */
import { consignorRules } from '../laws/consignors.ts'
import { reopeningRules } from '../laws/reopenings.ts'
import { type SavedStory, writeStory } from './saved-stories.ts'

/** Ann takes her lot home unpaid. Cy pays for one, returns it and is refunded. The price of Bob's lot is corrected. */
export const closeUndoneLate: SavedStory = {
  title: 'a close that is undone after later work',
  moves: writeStory([
    { name: 'win' },
    { name: 'takeLotHome', lot: '1' },
    { name: 'win', guest: 'cy' },
    { name: 'payAtDesk', guest: 'cy' },
    { name: 'refundLot', lot: '2' },
    { name: 'win', guest: 'bob' },
    { name: 'correctPrice', lot: '3', fixed: { price: 9_000 } },
    { name: 'undoClose' },
  ]),
  rules: [reopeningRules.left, reopeningRules.cancelled, reopeningRules.corrected],
}

/** The rate changes between two sales, and the first price is then corrected. The consignor's code goes to a newcomer. */
export const termsChangedInMidSale: SavedStory = {
  title: "a consignor's terms and code that change in mid-sale",
  moves: writeStory([
    { name: 'sellConsignedLot' },
    { name: 'changeRate' },
    { name: 'sellConsignedLot' },
    { name: 'correctEarliestPrice' },
    { name: 'changeCode' },
    { name: 'reuseCode' },
    { name: 'sellConsignedLot' },
  ]),
  rules: [
    consignorRules.listed,
    consignorRules.proceeds,
    consignorRules.inherited,
    consignorRules.present,
    consignorRules.repriced,
  ],
}
