/** Schemas of incidents: requests that failed because of a bug. Source: docs/operating/failures.md, "Incidents". */
import { z } from 'zod'
import { auctionId, instantMs, list } from '../values/fields.ts'

const text = z.string()

const incidentBody = z.strictObject({
  id: text.describe('Also in the failed response and in the log'),
  kind: z
    .enum(['command', 'request'])
    .describe('A `command` was set aside. A `request` or job failed on this server, and holds nothing back'),
  at: instantMs,
  source: text.describe('The type of the command, or the part of the server that failed'),
  held: z.boolean().describe('Similar commands are refused until staff resume'),
  paused: z.boolean().describe('A lot is paused because of this incident'),
  job: z
    .literal(true)
    .exactOptional()
    .describe('`source` is a background job, which is parked while the incident is held'),
  lots: z.number().int().exactOptional().describe('How many lots of the sale it concerns, if more than one'),
  auctionId: auctionId.exactOptional(),
  saleId: text.exactOptional(),
  title: text.exactOptional().describe('The title of the lot or sale'),
})
export type IncidentBody = z.infer<typeof incidentBody>

/** 200 of the operations on incidents. */
export const incidentsBody = z.strictObject({ incidents: list(incidentBody).describe('The oldest first') })
export type IncidentsBody = z.infer<typeof incidentsBody>

const unfinishedWork = z.strictObject({
  id: text,
  kind: text.describe(
    'Such as `transfer` (a set-off or a payment on account), `merge_people`, `copy_sale` or `move_lots`',
  ),
  startedAt: instantMs,
  personId: text.exactOptional(),
  saleId: text.exactOptional(),
  title: text.exactOptional().describe("The person's name or the sale's title"),
})
export type UnfinishedWork = z.infer<typeof unfinishedWork>

/** 200 of the operations on unfinished work. */
export const unfinishedWorkBody = z.strictObject({ work: list(unfinishedWork).describe('The oldest first') })
export type UnfinishedWorkBody = z.infer<typeof unfinishedWorkBody>
