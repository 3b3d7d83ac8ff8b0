/** Schemas of the jobs in a sale, and of its history of staff actions. */
import { z } from 'zod'
import { saleJobs } from '../http/permissions.ts'
import { currency, instantMs, list, subjectId } from '../values/fields.ts'
import { matchedPerson } from '../values/named-person.ts'
import { actDetails } from './act-details.ts'

export const jobs = z
  .array(z.enum(saleJobs, { error: `must be one of ${saleJobs.join(', ')}` }), {
    error: 'must be an array of jobs',
  })
  .max(saleJobs.length, { error: `must have at most ${saleJobs.length} jobs` })

export const saleStaffBody = z.strictObject({
  staff: list(
    z.strictObject({
      id: subjectId,
      name: z.string().exactOptional().describe('Present for invited staff'),
      jobs: list(z.enum(saleJobs)),
      isAuctioneer: z.boolean().describe("The person is in the sale's `auctioneers`. Setting jobs ends that"),
    }),
  ),
  available: list(z.strictObject({ id: subjectId, name: z.string() })).describe(
    'Invited staff without a job here. Empty unless the caller may give jobs, and is an operator or invited too',
  ),
  matched: matchedPerson,
})
export type SaleStaffBody = z.infer<typeof saleStaffBody>

const { home: _, ...shownDetails } = actDetails

const historyEntry = z.strictObject({
  id: z.string(),
  at: instantMs,
  act: z.string().describe('For example, `record_payment`'),
  line: z.string().exactOptional().describe('The act in English, such as `Recorded a payment`'),
  actor: subjectId.exactOptional().describe('Absent if the server acted by itself'),
  actorName: z.string().exactOptional(),
  object: z.string().exactOptional(),
  lot: z.string().exactOptional(),
  paddle: z.int().exactOptional(),
  invoice: z.string().exactOptional().describe("The invoice's number"),
  ...shownDetails,
  personName: z.string().exactOptional(),
  isPersonErased: z.literal(true).exactOptional(),
  reason: z.string().exactOptional(),
})
export type HistoryEntry = z.infer<typeof historyEntry>

export const saleHistoryBody = z.strictObject({
  currency,
  entries: list(historyEntry).describe('The oldest comes first'),
  next: z.string().exactOptional().describe('Pass as `after` to continue, even if this page is empty'),
})
export type SaleHistoryBody = z.infer<typeof saleHistoryBody>
