/** The performance page's chapters on a full room. */
import { sum } from 'es-toolkit'
import { z } from 'zod'
import type { Costs } from '../room/room.ts'
import type { EndingCosts } from '../room/room-short.ts'
import {
  count,
  defineChapter,
  format,
  formatMeasured,
  formatMebibytes,
  formatTime,
  spread,
} from './chapter.ts'

const phase = z.object({ ms: count, cpuMs: count, requests: z.record(z.string(), count), socketReads: count })
const costs: z.ZodType<Costs> = z.object({
  arrivalCpuMs: count,
  biddingCpuMs: count,
  bidP99Ms: count,
  restartWithBiddingCpuMs: count,
  restartCpuMs: z.number(),
  currentMs: count,
  ownBytes: count,
})
const generator = z.object({ share: count, lateP99Ms: count, isOverloaded: z.boolean() })
const evening = z.object({
  costs,
  failedReads: count,
  failedSteps: count,
  generator,
  phone: z.object({ firstVisitBytes: count, returnBytes: count, idleRequests: count }).optional(),
  phases: z.object({
    arrival: phase,
    lastMinute: phase,
    restart: phase.extend({ recovery: z.object({ current: spread, visits: spread }) }),
    close: phase,
    invoices: phase,
  }),
})
type Evening = z.infer<typeof evening>

const formatRequests = ({ requests, socketReads }: z.infer<typeof phase>, guests: number): string =>
  `${format(sum(Object.values(requests)) / guests)} + ${format(socketReads / guests)}`

function describeGenerator(build: string, { generator }: Pick<Evening, 'generator'>): string {
  const load = `For ${build}, the load generator used up to ${format(100 * generator.share)}% of a core and was ${formatTime(generator.lateP99Ms)} late at p99.`
  return generator.isOverloaded
    ? `${load} **It was overloaded, so those times include its own delays.**`
    : load
}

function describePhone({ phone }: Evening): string {
  if (phone === undefined) return 'No browser was measured.'
  return `In Chromium, with generated photos, a first visit took ${format(phone.firstVisitBytes / 1_000)} kB and a return to the catalogue ${format(phone.returnBytes / 1_000)} kB. The idle page made ${phone.idleRequests} requests.`
}

function describeHouse(weeks: number, returning: number): string {
  if (weeks === 0) return 'The house is new.'
  return `The house has held ${weeks} weekly sales, and ${format(returning)} of the guests are its customers. Both versions open the same data.`
}

export const room = defineChapter(
  z.object({
    guests: count,
    lots: count,
    seconds: count,
    weeks: count.optional(),
    returning: count.default(0),
    baseline: z.string(),
    now: evening,
    before: evening,
    ratios: costs,
  }),
  ({ baseline, before, guests, lots, now, ratios, returning, seconds, weeks }) => {
    const formatPerGuest = (ms: number): string => formatTime(ms / guests)
    const compareCost = (title: string, name: keyof Costs, write = formatTime): string[] => [
      title,
      write(now.costs[name]),
      write(before.costs[name]),
      formatMeasured(ratios[name]),
    ]
    const showBoth = (title: string, write: (one: Evening) => string): string[] => [
      title,
      write(now),
      write(before),
      '–',
    ]
    const listCpuSeconds = ({ phases }: Evening): number[] =>
      [phases.arrival, phases.lastMinute, phases.restart, phases.close].map(({ cpuMs }) => cpuMs / 1_000)
    const { lastMinute } = now.phases
    const setting =
      weeks === undefined
        ? ''
        : `
${describeHouse(weeks, returning)} Twenty office pages are open in Chromium.
The kill comes a few seconds before all lots close, so every lot is extended. **The extension is raised from 30 s, so that a slower recovery can be timed too.**`

    return {
      title: 'A full room',
      text: `A silent auction with ${format(guests)} guests and ${format(lots)} lots, on one process. Each guest watches 20 lots and, every 30 s, opens one, bids and returns to the catalogue.
That took ${formatMeasured((100 * lastMinute.cpuMs) / lastMinute.ms)}% of one core. After ${seconds} s of bidding, the server is killed and started again, and the guests bid for another ${seconds} s while their pages reconnect.
Recovery is timed from when the server listens again, and a page that is not current after 150 s counts as failed at that time. Release ${baseline} played the same evening with its own pages.${setting}

Some of the guests run the pages' code, and the others replay their requests on other lots. None loads pictures. **The limits on registrations are raised.**
${describeGenerator('this version', now)}
${describeGenerator(`release ${baseline}`, before)}
${describePhone(now)}`,
      comparison: {
        heads: ['Measurement', 'This version', `Release ${baseline}`, 'Ratio'],
        rows: [
          compareCost('Arrival: CPU for each guest', 'arrivalCpuMs', formatPerGuest),
          showBoth('Arrival: HTTP requests + reads over the socket, for each guest', ({ phases }) =>
            formatRequests(phases.arrival, guests),
          ),
          compareCost('Bidding: CPU', 'biddingCpuMs'),
          compareCost('Bidding: p99 of a bid', 'bidP99Ms'),
          compareCost('Restart: CPU, including the bidding', 'restartWithBiddingCpuMs'),
          compareCost('Restart: CPU beyond that of the bidding before', 'restartCpuMs'),
          showBoth('Restart: time until half the pages are current', ({ phases }) =>
            formatTime(phases.restart.recovery.current.p50Ms),
          ),
          compareCost('Restart: time until 99% of the pages are current', 'currentMs'),
          showBoth('Restart: p99 of opening a lot and bidding', ({ phases }) =>
            formatTime(phases.restart.recovery.visits.p99Ms),
          ),
          showBoth(
            'Restart and bidding: HTTP requests + reads over the socket, for each guest',
            ({ phases }) => formatRequests(phases.restart, guests),
          ),
          showBoth('Close and invoice: CPU for each guest', ({ phases }) =>
            formatPerGuest(phases.close.cpuMs + phases.invoices.cpuMs),
          ),
          compareCost('Peak memory', 'ownBytes', formatMebibytes),
          showBoth('Failed reads', ({ failedReads }) => format(failedReads)),
          showBoth("Failed bids or pages, among the guests who run the pages' code", ({ failedSteps }) =>
            format(failedSteps),
          ),
        ],
        picture: {
          title: 'Server CPU, in seconds',
          placeName: 'phase',
          places: ['Arrival', 'Bidding', 'Restart and bidding', 'Close'],
          series: [
            { name: 'This version', values: listCpuSeconds(now) },
            { name: `Release ${baseline}`, values: listCpuSeconds(before) },
          ],
        },
      },
    }
  },
)

const endingCosts: z.ZodType<EndingCosts> = z.object({
  biddingCpuMs: count,
  socketWrites: count,
  bidP99Ms: count,
  outbidP99Ms: count,
  currentMs: count,
  closeCpuMs: count,
  ownBytes: count,
})
const ending = z.object({ costs: endingCosts, failed: count, generator })

export const roomShort = defineChapter(
  z.object({
    guests: count,
    lots: count,
    seconds: count,
    baseline: z.string(),
    now: ending,
    before: ending,
    ratios: endingCosts,
  }),
  ({ baseline, before, guests, lots, now, ratios, seconds }) => {
    const compare = (title: string, name: keyof EndingCosts, write = formatTime): string[] => [
      title,
      write(now.costs[name]),
      write(before.costs[name]),
      formatMeasured(ratios[name]),
    ]
    return {
      title: "A room's last minute, restart and close",
      text: `One process serves ${format(guests)} guests and ${format(lots)} lots, without office pages. Each guest shows 20 cards and, every 30 s, opens one and bids.
After ${seconds} s, just before the close, the server is killed and started again. The guests bid for another ${seconds} s, and then all lots close. Each version runs its own pages' code.
**The limits on registrations and the extension after a failure are raised.**
${describeGenerator('this version', now)}
${describeGenerator(`release ${baseline}`, before)}`,
      comparison: {
        heads: ['Measurement', 'This version', `Release ${baseline}`, 'Ratio'],
        rows: [
          compare('Bidding: CPU', 'biddingCpuMs'),
          compare('Bidding: socket writes', 'socketWrites', format),
          compare("Bidding: p99 of a bid's reply", 'bidP99Ms'),
          compare('Bidding: p99 of "outbid"', 'outbidP99Ms'),
          compare('Restart: time until 99% of the pages are current', 'currentMs'),
          compare('Close: CPU', 'closeCpuMs'),
          compare('Peak memory', 'ownBytes', formatMebibytes),
          ['Failed reads, bids or pages', format(now.failed), format(before.failed), '–'],
        ],
      },
    }
  },
)

const restart = z.object({
  guests: count,
  failedReads: count,
  failedSteps: count,
  recovery: z.object({ current: spread, visits: spread }),
})

export const roomSize = defineChapter(
  z.object({
    lots: count,
    rounds: count,
    recoveryMs: count,
    largest: count,
    generator,
    runs: z.array(restart),
  }),
  (figures) => {
    const { largest, lots, recoveryMs, rounds, runs } = figures
    const found =
      largest === 0
        ? 'No room recovered'
        : `A room of ${format(largest)} guests recovered in ${rounds} of ${rounds} runs`

    return {
      title: 'How large a room recovers in time',
      text: `${found}: 99% of its pages were current within the default extension of ${formatTime(recoveryMs)}, and nothing failed.
Each row is the last minute and the restart of [a full room](#a-full-room), with the same settings, ${format(lots)} lots and a new server. After a run that does not recover, the room gets smaller.
${describeGenerator('these runs', figures)}`,
      comparison: {
        heads: [
          'Guests',
          'Half the pages are current',
          '99% are current',
          'Opening a lot and bidding, median',
          'p99',
          'Failures',
        ],
        rows: runs.map(({ failedReads, failedSteps, guests, recovery: { current, visits } }) => [
          format(guests),
          ...[current.p50Ms, current.p99Ms, visits.p50Ms, visits.p99Ms].map(formatTime),
          format(failedReads + failedSteps),
        ]),
      },
    }
  },
)
