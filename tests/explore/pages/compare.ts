/** Compares the text of two tabs. This file has every part of a page that may depend on when it was opened. */
import { difference } from 'es-toolkit'
import type { PageNode } from './dom.ts'
import type { PageWindow } from './window.ts'

/** These forms keep their starting values, so that nothing changes under somebody who is typing. */
const pagesWithStillForms = /^#\/(edit\/|office\/new-sale)/

/** Such a form loads once. If that is refused, the page keeps the reason of that time beside "Try again". */
const omitFailureReason = (text: string): string => text.replace(/^(The request failed):.*$/m, '$1')

/** Toasts, the auctioneer's calls, words for screen readers, and the ticking ages of bids. */
const isPassing = (node: PageNode): boolean =>
  node.getAttribute('id') === 'toasts' ||
  node.hasClass('rostrum') ||
  (node.hasClass('visually-hidden') && node.getAttribute('aria-live') !== undefined) ||
  node.hasClass('history-when')

/** A device asks once how to reach its bidder, and a fresh page is on a new device. */
const isAskedOnce = (node: PageNode): boolean => node.hasClass('reach-prompt')

/** A page that has shown the auctioneer's note beside its lot does not repeat it as an announcement (EVENING1). */
const isLotNote = (node: PageNode): boolean => node.hasClass('announcement') && /^Lot \S+: /.test(node.text)

const readWonLot = (node: PageNode): string | undefined =>
  node.localName === 'mark' ? /^You won lot (\S+)$/.exec(node.text)?.[1] : undefined

/** Only a page that saw the previous lot says who won it. So that news is compared with the purchases, and not with a fresh page. */
export const listWonLots = ({ body }: PageWindow): string[] =>
  body.findAll((node) => readWonLot(node) !== undefined).map((node) => readWonLot(node) as string)

/** A page stays with the lot that it features, where a fresh one may choose another. */
const isFeatured = (node: PageNode): boolean =>
  ['front', 'room-lot', 'desk-main', 'desk-lot'].some((name) => node.hasClass(name))

const findFeaturedLot = ({ main }: PageWindow): string | undefined =>
  main
    .findAll(isFeatured)
    .at(-1)
    ?.text.match(/.*\bLot \S+/)?.[0]

/** The notice that arrived last is on top, and hides the others. */
const hasFoldedNotices = ({ body }: PageWindow): boolean =>
  body.findAll((node) => node.hasClass('notice-stack')).some(({ text }) => /Show \d+ more/.test(text))

const quote = (lines: readonly string[]): string => JSON.stringify(lines.slice(0, 8)).slice(0, 400)

/** Returns undefined if both tabs show the same. */
export function describeDifference(open: PageWindow, fresh: PageWindow): string | undefined {
  const featured = [open, fresh].map(findFeaturedLot)
  const featuresOther = !featured.includes(undefined) && featured[0] !== featured[1]
  const isFolded = hasFoldedNotices(open)
  const hasStillForm = pagesWithStillForms.test(open.location.hash)
  const isLeftOut = (node: PageNode): boolean =>
    isPassing(node) ||
    isAskedOnce(node) ||
    isLotNote(node) ||
    readWonLot(node) !== undefined ||
    (featuresOther && isFeatured(node)) ||
    (isFolded && node.hasClass('notice')) ||
    (hasStillForm && node.localName === 'form')

  const readLines = ({ body }: PageWindow): string[] => {
    const text = body.readText(isLeftOut)
    return (hasStillForm ? omitFailureReason(text) : text).split('\n')
  }

  const openLines = readLines(open)
  const freshLines = readLines(fresh)
  // These lists keep their order when their data changes, so that no card or row moves under a finger.
  if (
    open.main.findAll((node) => ['browse', 'cell-acts', 'row-opener'].some((name) => node.hasClass(name)))
      .length > 0
  )
    for (const lines of [openLines, freshLines]) lines.sort()

  const at = [...openLines, ''].findIndex((line, index) => line !== (freshLines[index] ?? ''))
  if (at === -1) return undefined

  const before = quote(openLines.slice(Math.max(0, at - 2), at))
  return [
    `after ${before}, it has ${quote(openLines.slice(at, at + 2))} for ${quote(freshLines.slice(at, at + 2))}`,
    `only on the open page: ${quote(difference(openLines, freshLines))}`,
    `only on the fresh page: ${quote(difference(freshLines, openLines))}`,
  ].join('\n     ')
}
