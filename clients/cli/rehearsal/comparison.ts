/**
 * Compares a recorded sale with its rehearsal, as a table and as a chart.
 *
 * Both sides cover the same auctions. An unsold auction counts as a price of zero.
 */
import { addCapped } from '../../../protocol/money.ts'
import { formatAmount } from '../amounts.ts'
import { table } from '../table.ts'
import { clip, plain } from '../text.ts'
import type { AuctionResult } from './rehearsal.ts'

export function comparisonOf(results: readonly AuctionResult[]) {
  const sum = (of: (result: AuctionResult) => number): number =>
    results.map(of).reduce((a, b) => addCapped(a, b), 0)
  return {
    event: 'comparison',
    auctions: results.length,
    sold: sum(({ price }) => Number(price !== undefined)),
    sameWinner: sum(({ recorded, winner }) => Number(winner === recorded.winner)),
    recordedTotal: sum(({ recorded }) => recorded.price),
    obtainedTotal: sum(({ price }) => price ?? 0),
    extensions: sum(({ extensions }) => extensions),
    lateBids: sum(({ bidsRefused }) => bidsRefused['auction_closed'] ?? 0),
  }
}

const percent = new Intl.NumberFormat('en', {
  style: 'percent',
  signDisplay: 'exceptZero',
  maximumFractionDigits: 1,
})

export function comparisonText(results: readonly AuctionResult[], currency: string): string {
  const { auctions, extensions, lateBids, obtainedTotal, recordedTotal, sameWinner, sold } =
    comparisonOf(results)
  const prices = (before: number, after: number | undefined): string[] => [
    formatAmount(before, currency),
    after === undefined ? 'not sold' : formatAmount(after, currency),
    after === undefined || before === 0 ? '' : percent.format(after / before - 1),
  ]
  const rows = results
    .toSorted((a, b) => a.recorded.id.localeCompare(b.recorded.id, 'en', { numeric: true }))
    .map(({ price, recorded, winner = '' }) => [
      clip(plain(recorded.id), 32),
      ...prices(recorded.price, price),
      winner === recorded.winner ? 'same' : clip(plain(winner), 24),
    ])
  const amounts = ['RECORDED', 'REHEARSED', 'CHANGE'].map((title) => ({ title, isRight: true }))
  return [
    table(
      [{ title: 'AUCTION' }, ...amounts, { title: 'WINNER' }],
      [...rows, ['total', ...prices(recordedTotal, obtainedTotal)]],
    ),
    `${sold} of ${auctions} sold, ${sameWinner} to the same winner; extensions: ${extensions}; bids after the close: ${lateBids}`,
  ].join('\n\n')
}

/** A scatter plot in SVG: a point above the diagonal sold for more in the rehearsal. It has no text from the file. */
export function comparisonPicture(results: readonly AuctionResult[], currency: string): string {
  const highest = results.reduce((most, { price = 0, recorded }) => Math.max(most, price, recorded.price), 4)
  const unit = 10 ** Math.floor(Math.log10(highest / 4))
  const step = Math.ceil(highest / 4 / unit) * unit
  const x = (amount: number): number => Math.round(130 + (110 * amount) / step)
  const y = (amount: number): number => Math.round(500 - (110 * amount) / step)
  const grid = [0, 1, 2, 3, 4]
    .map((at) => at * step)
    .flatMap((amount) => [
      `<path d="M130 ${y(amount)}H570M${x(amount)} 60V500" stroke="#e3ddd3"/>`,
      `<text x="122" y="${y(amount) + 4}" text-anchor="end">${formatAmount(amount, currency)}</text>`,
      `<text x="${x(amount)}" y="520">${formatAmount(amount, currency)}</text>`,
    ])
  const points = results.map(({ price = 0, recorded, winner }) => {
    const look = winner === recorded.winner ? 'fill="#12664f" opacity=".6"' : 'fill="none" stroke="#a8391f"'
    return `<circle cx="${x(recorded.price)}" cy="${y(price)}" r="4" ${look}/>`
  })
  return [
    '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 640 560" font-family="sans-serif" font-size="12" text-anchor="middle">',
    '<title>Recorded and rehearsed prices</title><rect width="640" height="560" fill="#fff"/>',
    '<text x="350" y="34">Filled: same winner. Hollow: another winner, or not sold.</text>',
    '<text x="350" y="546">Recorded price</text><text transform="translate(20 280) rotate(-90)">Rehearsed price</text>',
    ...grid,
    '<path d="M130 500L570 60" stroke="#6a645b" stroke-dasharray="4"/>',
    ...points,
    '</svg>\n',
  ].join('\n')
}
