/**
 * The live table of `martillo watch` on a terminal.
 *
 * It redraws in place, so the last state stays in the scrollback. The table is cut to fit the terminal, and
 * control characters are removed from sellers' text.
 * Source: no-color.org.
 */
import widthOf from 'string-width'
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import { isEnded, viewAt } from '../core/index.ts'
import { formatBid } from './amounts.ts'
import type { Io } from './io.ts'
import { describeStanding } from './standing.ts'
import { durationText, plain } from './text.ts'

export const sparkLength = 12
const bars = '▁▂▃▄▅▆▇█'
const soonMs = 30_000
const colours = { none: 0, dim: 2, red: 31, green: 32, yellow: 33 } as const

export interface WatchedLot {
  view?: AuctionView
  /** The latest prices, oldest first. */
  prices: readonly number[]
  isCurrent: boolean
}

function sparkline(prices: readonly number[]): string {
  const low = Math.min(...prices)
  const range = Math.max(...prices) - low || 1
  return prices.map((price) => bars[Math.round(((price - low) / range) * (bars.length - 1))]).join('')
}

/** Cuts text to a number of terminal columns. */
function cut(text: string, columns: number): string {
  if (widthOf(text) <= columns) return text
  const kept = [...text].slice(0, columns)
  while (kept.length > 0 && widthOf(kept.join('')) >= columns) kept.pop()
  return `${kept.join('')}…`
}

function stateOf(view: AuctionView, isCurrent: boolean, nowMs: number): readonly [string, number] {
  if (isEnded(view)) return [view.status, view.status === 'sold' ? colours.green : colours.dim]
  if (!isCurrent) return ['out of date', colours.yellow]
  if (view.live && view.status !== 'paused')
    return view.status === 'open' ? ['live', colours.none] : ['not called yet', colours.dim]
  if (view.status === 'scheduled') return [`opens in ${durationText(view.opensAt - nowMs)}`, colours.dim]
  if (view.status === 'paused') return ['paused', colours.yellow]
  const leftMs = view.closesAt - nowMs
  return [
    leftMs > 0 ? `${durationText(leftMs)} left` : 'closing',
    leftMs < soonMs ? colours.red : colours.none,
  ]
}

function rowsOf(lots: readonly WatchedLot[], nowMs: number) {
  return lots.flatMap(({ isCurrent, prices, view: known }) => {
    if (known === undefined) return []
    const { view } = viewAt(known, nowMs)
    const [state, colour] = stateOf(view, isCurrent, nowMs)
    const price = formatBid(view.price ?? view.askingBid, view)
    const own = view.status === 'passed' ? 'none' : (view.you?.status ?? 'none')
    const status =
      own === 'none' || !(isCurrent || isEnded(view)) ? state : `${state}, ${describeStanding(own, view)}`
    const cells = [view.title, price, String(view.bidCount), status, sparkline(prices)].map(plain)
    return [{ cells, colour, isOver: isEnded(view) }]
  })
}

/** Returns the function that draws the table over the previous one. */
export function watchScreen({ env, stdout }: Io): (lots: readonly WatchedLot[], nowMs: number) => void {
  let drawn: readonly string[] = []
  const painted = (text: string, colour: number): string =>
    env['NO_COLOR'] || colour === colours.none ? text : `\u001B[${colour}m${text}\u001B[0m`
  return (lots, nowMs) => {
    const columns = (stdout.columns || 80) - 1
    const room = Math.max(1, (stdout.rows || 24) - 3)
    const all = rowsOf(lots, nowMs)
    if (all.length === 0) return
    if (all.length > room) all.sort((a, b) => Number(a.isOver) - Number(b.isOver))
    const rows = [
      { cells: ['LOT', 'PRICE', 'BIDS', 'STATUS', 'TREND'], colour: colours.dim },
      ...all.slice(0, room),
    ]
    // Minimum widths keep the columns still while figures change.
    const [title = 0, ...others] = [3, 12, 4, 12, sparkLength].map((least, at) =>
      Math.max(least, ...rows.map(({ cells }) => widthOf(cells[at] ?? ''))),
    )
    const left = others.reduce((rest, width) => rest - width - 2, columns)
    const widths = [Math.min(title, Math.max(8, left)), ...others]
    const lines = rows.map(({ cells, colour }) => {
      const padded = widths.map((width, at) => {
        const text = cut(cells[at] ?? '', width)
        const gap = ' '.repeat(width - widthOf(text))
        return at === 1 || at === 2 ? gap + text : text + gap
      })
      return painted(cut(padded.join('  ').trimEnd(), columns), colour)
    })
    if (all.length > room) lines.push(cut(`and ${all.length - room} more`, columns))
    if (lines.join() === drawn.join()) return
    stdout.write(`${drawn.length === 0 ? '' : `\r\u001B[${drawn.length}A`}\u001B[J${lines.join('\n')}\n`)
    drawn = lines
  }
}
