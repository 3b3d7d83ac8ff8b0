/** Reads the notices of matching auctions, and their corrections, from the mailbox and the browsers. */

import type { ReceivedMail } from '../../support/mail-server.ts'
import type { ShownPush } from '../../support/push-service.ts'
import type { View } from '../stories/view.ts'
import type { Episode } from './episode.ts'
import { isMail, listLinkedIds, phrases } from './mail-kinds.ts'

export interface Notice {
  /** `mail`, or the name of a browser. */
  readonly channel: string
  readonly readerId: string
  /** Absent for the daily notice. */
  readonly saleId: string | undefined
  readonly says: 'matches' | 'change' | 'end'
  /** The lots that it names: by id in mail, and by title in push. */
  readonly lots: readonly string[]
  readonly text: string
  /** For a report. */
  readonly label: string
}

export const isMatchPush = ({ kind }: ShownPush): boolean => kind === 'MATCHING_AUCTIONS'

export const isRunning = ({ status }: { readonly status: string }): boolean =>
  ['scheduled', 'open', 'paused'].includes(status)

export const hasRunningLot = (view: View, saleId: string): boolean =>
  view.findSale(saleId)?.lots.some(isRunning) === true

function classify(heading: string): Notice['says'] {
  if (/^(Called off|Ended early): /.test(heading)) return 'end'
  return /^(New date|New place|Going ahead|Closing earlier): /.test(heading) ? 'change' : 'matches'
}

/** The news of an end links to no sale, and a copy has the title of its original. Late news is of a sale that had ended before. */
function findEndedSale({ after, before }: Episode): string | undefined {
  const ended = before.realSales.map(({ id }) => id).filter((id) => !hasRunningLot(after, id))
  return ended.find((id) => hasRunningLot(before, id)) ?? ended.findLast((id) => id in before.announced)
}

function readMail(episode: Episode, { subject, text, to }: ReceivedMail): Notice {
  const people = [episode.after, episode.before].flatMap((view) => Object.values(view.people))
  const holders = people.filter((person) => person?.email === to)
  const reader = holders.find(({ interests }) => interests.length > 0) ?? holders[0]

  const says = classify(subject)
  const saleId = says === 'end' ? findEndedSale(episode) : listLinkedIds(text, phrases.saleLink)[0]
  const lots = listLinkedIds(text, phrases.lotLink)
  return {
    channel: 'mail',
    readerId: reader?.id ?? to,
    saleId,
    says,
    lots,
    text,
    label: `${to} "${subject}"`,
  }
}

function readPush({ browser, heading = '', path = '', text = '' }: ShownPush): Notice {
  const says = classify(heading)
  const [saleId] = listLinkedIds(path, phrases.saleLink)
  // The other lines state a fact, as in `Place: …`, or that there are more lots, or that some close earlier.
  const lots =
    says === 'matches' ? text.split('\n').filter((line) => !/: |^…$|^Some lots that match/.test(line)) : []
  const readerId = browser.slice(0, browser.lastIndexOf('.'))
  return { channel: browser, readerId, saleId, says, lots, text, label: `${browser} "${heading}"` }
}

export const listNotices = (episode: Episode): Notice[] => [
  ...episode.mail
    .filter((mail) => isMail(mail, 'matches', 'saleChange', 'saleEnd'))
    .map((mail) => readMail(episode, mail)),
  ...episode.pushes.filter(isMatchPush).map(readPush),
]

/** Reads a line such as `Bidding closes: Sat, Jan 9, 7:19 PM UTC`. It has no year, so the one nearest to `nearMs` is taken. */
export function readTime({ text }: Notice, label: string, nearMs: number): number | undefined {
  const [, day, time] = new RegExp(`^(?:${label}): \\w+, (\\w+ \\d+),? (?:at )?(.+)$`, 'm').exec(text) ?? []
  if (day === undefined) return undefined

  const year = new Date(nearMs).getUTCFullYear()
  const times = [year - 1, year, year + 1].map((one) =>
    Date.parse(`${day} ${one} ${time?.replace(/\s/g, ' ')}`),
  )
  return times.sort((one, other) => Math.abs(one - nearMs) - Math.abs(other - nearMs))[0]
}
