/** The parts of a sale's page that only a live lot needs. They load together. Source: docs/internals/spec.md LIVE16. */
import '../../lot/win.css'
import './live.css'

export { LatestBids } from './latest-bids.tsx'
export { NextLots, OwnTurn } from './next-lots.tsx'
