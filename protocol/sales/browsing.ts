/** The responses with which a page shows part of a large catalogue. Source: docs/reference/protocol.md, "Browsing a catalogue". */
import { z } from 'zod'
import { auctionView } from '../auctions/auction-view.ts'
import { signInMethods } from '../http/page-answers.ts'
import { amount, count, instantMs } from '../values/fields.ts'
import { saleBody } from './sale-answers.ts'

const sectionSummary = z.strictObject({
  id: z.string().describe('`~` stands for the lots without a section'),
  count: count.describe('Withdrawn lots do not count'),
  scheduled: count,
  over: count,
  closesAt: instantMs.exactOptional().describe('When its next timed lot closes'),
})
export type SectionSummary = z.infer<typeof sectionSummary>

const liveSummary = z.strictObject({
  uncalled: z
    .string()
    .describe('The live lots that wait for their call, in catalogue order, such as `4..24,24A`'),
  current: z.string().exactOptional().describe('The lot that is being called'),
  lastCalled: z.string().exactOptional().describe('The lot that the auctioneer called last'),
  lastCalledAt: instantMs.exactOptional().describe('When the auctioneer last called a lot'),
})
export type LiveSummary = z.infer<typeof liveSummary>

const summary = z.strictObject({
  version: z.string().describe('Changes when a lot is added, or when its text changes'),
  count,
  scheduled: count,
  open: count,
  over: count,
  sold: count,
  withdrawn: count.exactOptional().describe('Part of `over`, and absent if 0'),
  hammer: amount.describe('The sum of the hammer prices'),
  first: z.string().exactOptional().describe('The number of the first lot'),
  front: z
    .string()
    .exactOptional()
    .describe(
      'The next lot to close, or else to open. In a silent auction, only a live lot that is being called',
    ),
  closesAt: instantMs.exactOptional().describe('When the next timed lot closes, leaving out paused ones'),
  sections: z.array(sectionSummary).exactOptional().describe('The sections that have lots'),
  live: liveSummary.exactOptional().describe('Present while a live lot has not ended'),
})
export type CatalogueSummary = z.infer<typeof summary>

export const catalogueIndex = z.strictObject({
  summary,
  lots: z.string().describe('The numbers of all matching lots in order, such as `1..24,24A,B1..9`'),
})
export type CatalogueIndex = z.infer<typeof catalogueIndex>

const texts = { title: true, tags: true, item: true } as const

export const cardTexts = z.strictObject({
  lots: z
    .array(auctionView.pick({ id: true, ...texts }))
    .describe('`item` has only the first picture and the estimate'),
})
export type CardTexts = z.infer<typeof cardTexts>

export const cardPrices = z.strictObject({ lots: z.array(auctionView.omit(texts)) })
export type CardPrices = z.infer<typeof cardPrices>

export const firstScreen = z.strictObject({
  site: signInMethods.describe('As from `GET /sign-in`'),
  sale: saleBody.describe('As from `GET /sales/:id`, but the count of `paddles` may be out of date'),
  goal: amount.exactOptional().describe('As from `GET /sales/:id/giving`'),
  index: catalogueIndex,
  cards: z
    .array(auctionView)
    .describe('The first 24 lots. `item` has only the first picture and the estimate'),
})
export type FirstScreen = z.infer<typeof firstScreen>
