/**
 * Schemas of export pages, report downloads, report progress and log lines.
 *
 * Invariant: times are epoch milliseconds, except in log lines, which are returned as they were written.
 * Source: docs/guides/reports.md; docs/operating/logs.md.
 */
import { z } from 'zod'
import { parseCalendarPeriod } from '../values/calendar.ts'
import { count, instantMs, line, list } from '../values/fields.ts'

/** 200 of GET /exports/:table. */
export const exportBody = z.strictObject({
  columns: list(z.string()),
  rows: list(list(z.union([z.string(), z.number(), z.null()]))).describe('May be empty before the end'),
  head: z
    .strictObject({ group: count, timeline: count, position: count })
    .describe('The last event of the group when the export reached that group'),
  next: z.string().exactOptional().describe('Cursor of the next page; absent at the end'),
  waitedMs: count.describe('How long the server delayed this page to protect bids'),
  serverTime: instantMs,
})
export type ExportBody = z.infer<typeof exportBody>

export const reportQueries = {
  reportFile: z.object({
    period: z
      .string()
      .refine(
        (text) => parseCalendarPeriod('month', text, 'UTC') ?? parseCalendarPeriod('day', text, 'UTC'),
        {
          error: 'must be a month or a day, such as 2026-11 or 2026-11-20',
        },
      )
      .exactOptional()
      .describe(
        "A month or a day in the organisation's time zone, so far if it is running. Default: this month",
      ),
    format: z
      .enum(['csv', 'csv-bom'], { error: 'must be csv or csv-bom' })
      .default('csv')
      .describe('`csv-bom` adds the byte-order mark that Excel needs for accents'),
  }),
}

/** Body of POST /report-runs. */
export const reportRun = z.object({
  file: line(255),
  state: z.enum(['running', 'throttled', 'done', 'failed']),
  rows: count,
  bytes: count,
  sha256: z
    .string()
    .regex(/^[0-9a-f]{64}$/, { error: 'must be 64 hex digits' })
    .exactOptional(),
  detail: line(500).exactOptional().describe('Where the file is, or why the run failed'),
})
export type ReportRun = z.infer<typeof reportRun>

/** 200 of GET /report-runs: the newest run first. */
export const reportRunsBody = z.strictObject({
  runs: list(z.strictObject({ ...reportRun.shape, updatedAt: instantMs })),
})
export type ReportRunsBody = z.infer<typeof reportRunsBody>

/** 200 of GET /log-lines: the newest matching lines, oldest first. */
export const logLinesBody = z.strictObject({
  lines: list(
    z.looseObject({
      time: z.string(),
      level: z.string(),
      role: z.string(),
      event: z.string(),
      process: z.string(),
    }),
  ),
  isTruncated: z.boolean().describe('Older lines may match too'),
  unreachable: list(z.strictObject({ process: z.string(), reason: z.string() })),
})
export type LogLinesBody = z.infer<typeof logLinesBody>
