/**
 * Request bodies that create, edit and publish a sale, and the private fields of a lot.
 *
 * Source: docs/reference/protocol.md, "Sales".
 */

import { z } from 'zod'
import { imageFault } from '../auctions/lot-details.ts'
import {
  auctioneersMax,
  closesEveryMsMin,
  conditionsLengthMax,
  endpointLengthMax,
  imageSideMax,
  privateFieldsMax,
  privateHeadingLengthMax,
  privateLengthMax,
  reasonLengthMax,
  saleDescriptionLengthMax,
  softCloseMsMax,
  titleLengthMax,
} from '../limits.ts'
import { eveningBodies } from '../office/evening.ts'
import { timeZoneError } from '../office/organisation.ts'
import {
  amount,
  charges,
  currency,
  durationMs,
  increments,
  integer,
  line,
  softClose,
  subjectId,
  timestampMs,
  voidWrittenBids,
} from '../values/fields.ts'
import { visibleTextFault } from '../values/visible-text.ts'
import { cardFeeBasisPointsMax, collectionLengthMax, selfPaddlesFromMax } from './guest-terms.ts'
import { lotBatch } from './lot-batch.ts'
import { saleModes } from './sale-modes.ts'
import { chosenSection as section, sections } from './sections.ts'
import { unlessReconnecting } from './unless-reconnecting.ts'

/** Text that may span several lines. Line breaks come out as `\n`. */
function paragraphs(lengthMin: number, lengthMax: number) {
  const error = `must be text of ${lengthMin} to ${lengthMax} characters`
  const findFault = (text: string): string | undefined => visibleTextFault(text.replace(/[\n\t]/g, ' '))
  return z
    .string({ error })
    .overwrite((text) => text.replace(/\r\n?/g, '\n').trim())
    .min(lengthMin, { error })
    .max(lengthMax, { error })
    .refine((text) => findFault(text) === undefined, {
      error: ({ input }) => `must be text that can be read, but it ${findFault(String(input))}`,
    })
}

export const privateFields = z
  .record(z.string(), paragraphs(0, privateLengthMax), { error: 'must be an object of texts' })
  .superRefine((fields, context) => {
    const fault = findPrivateFault(Object.entries(fields))
    if (fault !== undefined) context.addIssue({ code: 'custom', message: fault })
  })
  .describe(
    'Texts that only staff see, by heading: `consignor`, `donor`, `cost`, `location`, `notes` or any other. An edit replaces them all',
  )

/** Returns what is wrong with a lot's private fields, or `undefined` if they are valid. It never repeats a value. */
function findPrivateFault(fields: readonly (readonly [string, string])[]): string | undefined {
  if (fields.length > privateFieldsMax) return `must have at most ${privateFieldsMax} headings`
  const isHeading = (heading: string): boolean =>
    heading.trim() !== '' && heading.length <= privateHeadingLengthMax && !visibleTextFault(heading)
  if (!fields.every(([heading]) => isHeading(heading)))
    return `must have headings of 1 to ${privateHeadingLengthMax} characters, each on one line`
  const length = fields.reduce((sum, [heading, text]) => sum + heading.length + text.length, 0)
  return length > privateLengthMax
    ? `must have at most ${privateLengthMax} characters in all, headings included`
    : undefined
}

const yesOrNo = z.boolean({ error: 'must be true or false' })
const title = line(titleLengthMax)
const needsApproval = yesOrNo.describe("Bidders need the seller's approval")
const auctioneers = z
  .array(subjectId, { error: 'must be an array of subjects' })
  .max(auctioneersMax, { error: `must have at most ${auctioneersMax} subjects` })
  .describe('Subjects who may manage the lots as the seller can')

export const coverPicture = z
  .object(
    {
      url: z.string({ error: 'must be text' }),
      thumbnail: line(endpointLengthMax).exactOptional(),
      width: integer(1, imageSideMax, 'pixels').exactOptional(),
      height: integer(1, imageSideMax, 'pixels').exactOptional(),
      alt: title.exactOptional(),
    },
    { error: 'must be {url, thumbnail?, width?, height?, alt?}' },
  )
  .superRefine((picture, context) => {
    const fault = imageFault(picture)
    if (fault !== undefined)
      context.addIssue({ code: 'custom', message: `must be a picture: ${fault.slice(1)}` })
  })
  .describe("A picture like those in a lot's `item.images`")

const videoError = `must be an http or https address of up to ${endpointLengthMax} characters, without a user name`

export const guestTerms = {
  selfPaddlesFrom: integer(1, selfPaddlesFromMax, '').describe(
    'The first paddle number for bidders who register themselves. Default: they share the automatic numbers',
  ),
  plausibleAmount: amount.describe(
    "A guest's pledges wait for staff once they add up to more. Default: about 10,000 US dollars",
  ),
  refusesImplausibleBids: yesOrNo.describe(
    'A bidder without a limit cannot bid more than the highest of `plausibleAmount`, ten times the opening bid, and the asking bid',
  ),
  collection: paragraphs(1, collectionLengthMax).describe('Where and when buyers collect their lots'),
  cardFee: z
    .object(
      { basisPoints: integer(0, cardFeeBasisPointsMax, ''), fixed: integer(0, 1_000_000_000, 'minor units') },
      { error: 'must be {basisPoints, fixed}' },
    )
    .describe(
      'The fee that guests may cover with a donation. Default: 2.9% and about 0.30 US dollars if the sale asks for donations. Two zeros turn the offer off',
    ),
}

/** The terms that a sale can do without. In an edit, `null` removes them. */
export const optionalTerms = {
  ...guestTerms,
  showsDonors: yesOrNo.describe(
    'Shows the name in the private field `donor` on the pages and table cards of lots',
  ),
  showsCollection: yesOrNo.describe(
    'Lets every visitor read `collection`. Otherwise only staff and winners get it',
  ),
  place: line(titleLengthMax),
  description: paragraphs(1, saleDescriptionLengthMax).describe('Introduces the sale to bidders'),
  conditions: paragraphs(1, conditionsLengthMax).describe('The conditions of sale'),
  charges,
  limit: amount.describe('Default limit on what a bidder may owe; it can be overridden per bidder'),
  deposit: z
    .object({ least: amount, multiple: integer(1, 1_000, '') }, { error: 'must be {least, multiple}' })
    .describe(
      'Bidders who have deposited at least `least` may owe `multiple` times their deposit, up to `limit`',
    ),
  closesEveryMs: integer(closesEveryMsMin, softCloseMsMax, 'milliseconds').describe(
    'The time between the closes of two lots. Without `extendsAlone`, a soft close moves the later lots too',
  ),
  extendsAlone: yesOrNo.describe(
    "A late bid extends only its own lot and that lot's `closingGroup`. It is fixed after the first bid",
  ),
  timeZone: z
    .string({ error: timeZoneError })
    .min(1, { error: timeZoneError })
    .max(64, { error: timeZoneError })
    .describe("The IANA time zone in which the sale's times are entered and shown"),
  opensAt: timestampMs.describe('When the lots open that name no time of their own'),
  closesAt: timestampMs.describe('When the first lot closes. The others follow in catalogue order'),
  softClose: softClose.describe('The soft close of the lots that name none of their own'),
  requiresCard: yesOrNo.describe('A paddle waits until its bidder has saved a card, or the staff approve it'),
  allowsLowerMaximum: yesOrNo.describe(
    'The leader of a lot may lower their maximum once, before its soft close or its call',
  ),
  showsAdvanceBids: yesOrNo.describe(
    'Live lots take public maximum bids before they are called. Otherwise those bids stay secret until the call. It is fixed once a lot is published',
  ),
  consignorsMayBid: yesOrNo.describe(
    'Consignors may bid on their own lots. Bidders are told so. It is fixed after the first bid',
  ),
  mode: z
    .enum(saleModes, { error: 'must be silent or live' })
    .describe(
      'In a `live` sale, lots open when the auctioneer calls them and have no deadline. It is fixed once a lot is published',
    ),
  increments: increments.describe('The increments of the lots that name none. Default: those of the `mode`'),
  sections,
  coverPicture,
  videoUrl: z
    .string({ error: videoError })
    .max(endpointLengthMax, { error: videoError })
    .regex(
      /^https?:\/\/(?:[a-z\d][a-z\d.-]*|\[[\da-f:]+\])(?::\d{1,5})?(?:[/?][\w!$%&()*+,./:;=?@[\]~-]*)?$/i,
      { error: videoError },
    )
    .describe('The public WHEP or HLS address of the video'),
}

type OptionalTerms = typeof optionalTerms
export const removableSaleTerms: readonly string[] = Object.keys(optionalTerms)

function mapOptionalTerms(change: (schema: z.ZodType) => z.ZodType): unknown {
  return Object.fromEntries(Object.entries(optionalTerms).map(([name, schema]) => [name, change(schema)]))
}

const mayBeAbsent = mapOptionalTerms((schema) => schema.exactOptional()) as {
  [Name in keyof OptionalTerms]: z.ZodExactOptional<OptionalTerms[Name]>
}
const mayBeNull = mapOptionalTerms((schema) => schema.nullable().exactOptional()) as {
  [Name in keyof OptionalTerms]: z.ZodExactOptional<z.ZodNullable<OptionalTerms[Name]>>
}

const version = integer(1, Number.MAX_SAFE_INTEGER, '')
  .exactOptional()
  .describe("The request is refused with `state_changed` unless this is the sale's current version")
const reason = line(reasonLengthMax).exactOptional()

export const saleBodies = {
  ...eveningBodies,
  /** POST /sales */
  createSale: z.object({
    title,
    currency: currency.exactOptional(),
    needsApproval: needsApproval.default(false),
    auctioneers: auctioneers.default([]),
    ...mayBeAbsent,
    draft: yesOrNo.exactOptional().describe('Only staff see the sale and its lots until it is published'),
  }),
  /** PATCH /sales/:id */
  editSale: z
    .object({
      title: title.exactOptional(),
      currency: currency.exactOptional(),
      needsApproval: needsApproval.exactOptional(),
      auctioneers: auctioneers.exactOptional(),
      ...mayBeNull,
      clearMissingBids: yesOrNo
        .exactOptional()
        .describe(
          'Removes `missingBids` for good, and with it the notice to bidders. Send no other change with it',
        ),
      moveAll: yesOrNo
        .exactOptional()
        .describe(
          'A new `closesAt`, or `opensAt` of a live sale, moves all times that the request does not name. Default: true if that would leave sections behind by a day or more',
        ),
      voidWrittenBids,
      version,
      reason,
    })
    .describe('Omitted fields are unchanged, and `null` removes an optional one'),
  /** POST /sales/:id/lots/batch */
  batchLots: lotBatch,
  /** POST /sales/:id/pause and /resume */
  controlSale: z.object({ version, reason }),
  /** POST /sales/:id/close */
  closeSale: z.object({
    withdraw: z
      .boolean({ error: 'must be true or false' })
      .exactOptional()
      .describe('Calls the sale off: every lot that has not ended is withdrawn, and nothing more is sold'),
    unlessReconnecting,
    section,
    version,
    reason,
  }),
  /** POST /sales/:id/extend */
  extendSale: z.object({ byMs: durationMs, section, version, reason }),
  /** POST /sales/:id/move */
  moveSale: z.object({
    from: timestampMs
      .exactOptional()
      .describe(
        'Any time of the sale, such as its first close. If omitted, only the lots that an interruption has postponed come forward: the first closes at `to`, or at its former time if that is later',
      ),
    to: timestampMs.describe(
      "What that time becomes. All others move as far, on the clocks of the sale's time zone",
    ),
    version,
    reason,
  }),
  /** POST /sales/:id/reopen */
  reopenSale: z.object({
    forMs: durationMs.describe('No lot closes sooner than this from now'),
    endedWithinMs: durationMs.default(3_600_000).describe('Lots that ended longer ago stay closed'),
    section,
    version,
    reason: line(reasonLengthMax),
  }),
  /** POST /sales/:id/publish */
  publishSale: z.object({ version, reason }),
} as const
