/**
 * Turns the options of `martillo reports` into plans. An invalid option, or one that would have no effect, is
 * refused before anything is read or written.
 */

import { resolve } from 'node:path'
import { fontFileError, isFontFile } from '../../lib/pdf/settings.ts'
import { isHttpUrl } from '../../lib/runtime/config.ts'
import { isId } from '../../protocol/ids.ts'
import { isVisibleText } from '../../protocol/values/visible-text.ts'
import { parseMoment } from '../core/index.ts'
import {
  cutPeriod,
  type Feed,
  formatCompactTime,
  formats,
  isOver,
  keyColumns,
  lastPeriod,
  type NamedPeriod,
  namePeriod,
  type Plan,
  parsePeriod,
  periodAt,
  reports,
  settleMs,
  sources,
  type Terms,
  type Unit,
} from '../reports/index.ts'
import { usageFailure } from './failure.ts'
import type { Io } from './io.ts'

export interface PeriodOptions {
  readonly month?: string
  readonly day?: string
  readonly from?: string
  readonly to?: string
  readonly soFar?: true
}

export interface ContentOptions {
  readonly format: string
  readonly source?: readonly string[]
  readonly party?: string
  readonly commission?: string
  readonly issuer?: string
}

export const namesOf = (all: readonly { readonly name: string }[]): string =>
  all.map(({ name }) => name).join(', ')

export function named<T extends { readonly name: string }>(what: string, all: readonly T[], name: string): T {
  const found = all.find((one) => one.name === name)
  if (found === undefined) throw usageFailure(`unknown ${what}: ${name} (${namesOf(all)})`)
  return found
}

/** Throws if the period has not ended. With `soFar`, it only needs to have begun. */
export function readPeriod(
  { day, from, month, soFar, to }: PeriodOptions,
  nowMs: number,
  timeZone?: string,
): NamedPeriod {
  if ([month, day, from ?? to].filter((one) => one !== undefined).length > 1)
    throw usageFailure('specify --month, --day, or --from and --to')
  if ((from === undefined) !== (to === undefined)) throw usageFailure('--from and --to must be used together')
  if (soFar && from !== undefined) throw usageFailure('--so-far applies to a month or a day')

  let read = (soFar ? periodAt : lastPeriod)('month', nowMs, timeZone)
  if (month !== undefined) read = readCalendar('month', month, timeZone)
  if (day !== undefined) read = readCalendar('day', day, timeZone)
  if (from !== undefined && to !== undefined) {
    const fromMs = momentOf(from)
    const toMs = momentOf(to)
    read = namePeriod(`${formatCompactTime(fromMs)}-${formatCompactTime(toMs)}`, fromMs, toMs, timeZone)
  }
  if (read.period.fromMs >= read.period.toMs) throw usageFailure('--from must be before --to')
  if (isOver(read.period, nowMs)) return read

  if (!soFar) {
    const instead = from === undefined ? ', or add --so-far' : ''
    throw usageFailure(
      `the period is not over yet: try again ${settleMs / 1_000} seconds after its end${instead}`,
    )
  }
  // The file's name has whole seconds. The next one includes all that happened before the command.
  const cut = cutPeriod(read, nowMs - (nowMs % 1_000) + 1_000)
  if (cut === undefined) throw usageFailure('the period has not begun yet')
  return cut
}

export function readCalendar(unit: Unit, text: string, timeZone?: string): NamedPeriod {
  const read = parsePeriod(unit, text, timeZone)
  if (read === undefined)
    throw usageFailure(`not a ${unit}: ${text} (write it as ${unit === 'month' ? '2026-11' : '2026-11-20'})`)
  return read
}

export function momentOf(text: string): number {
  const moment = parseMoment(text)
  if (moment === undefined || !moment.hasZone || !Number.isInteger(moment.atMs) || moment.atMs < 0)
    throw usageFailure(`not a date and time: ${text} (include the time zone, e.g. 2026-11-20T18:00:00Z)`)
  return moment.atMs
}

/** Returns the feeds in registry order, so that the order of the options does not affect the output. */
export function readFeeds(options: readonly string[] = []): readonly Feed[] {
  const feeds = options.map((option) => {
    const [, name, address = ''] = /^([\w-]+)=(.+)$/.exec(option) ?? []
    // The error message leaves out the URL, because it may contain a password.
    if (name === undefined || (address.includes('://') && !isHttpUrl(address)))
      throw usageFailure('--source takes NAME=FILE or NAME=https://…')
    return { source: named('source', sources, name), address }
  })
  if (new Set(feeds.map(({ source }) => source)).size < feeds.length)
    throw usageFailure('each --source may be given only once')
  return feeds.sort((a, b) => sources.indexOf(a.source) - sources.indexOf(b.source))
}

const termOptions = { party: 'party', commissionBasisPoints: 'commission', issuer: 'issuer' } as const

function readTerms({ commission, issuer, party }: ContentOptions): Terms {
  if (party !== undefined && !isId(party))
    throw usageFailure(`--party takes the id of a buyer or seller, not ${party}`)
  if (issuer !== undefined && (issuer.length > 200 || !isVisibleText(issuer)))
    throw usageFailure('--issuer takes one line of up to 200 characters')
  if (commission !== undefined && !/^(100|\d{1,2}(\.\d{1,2})?)$/.test(commission))
    throw usageFailure('--commission takes a percentage from 0 to 100, e.g. 12.5')
  return {
    party,
    issuer,
    commissionBasisPoints: commission === undefined ? undefined : Math.round(Number(commission) * 100),
  }
}

function readFonts(env: Io['env']): readonly string[] | undefined {
  const paths = (env['MARTILLO_PDF_FONTS'] ?? '')
    .split(',')
    .map((path) => path.trim())
    .filter(Boolean)
  const wrong = paths.find((path) => !isFontFile(path))
  if (wrong !== undefined) throw usageFailure(`MARTILLO_PDF_FONTS ${fontFileError}, and ${wrong} is not one`)
  return paths.length === 0 ? undefined : paths.map((path) => resolve(path))
}

/** Returns a plan for each requested report and format, with the terms and sources that apply to it. */
export function readPlans(
  names: readonly string[],
  options: ContentOptions,
  env: Io['env'],
): (period: NamedPeriod) => readonly Plan[] {
  const chosen = [...new Set(names)].map((name) => named('report', reports, name))
  const terms = readTerms(options)
  const feeds = readFeeds(options.source)
  for (const [term, option] of Object.entries(termOptions))
    if (
      options[option] !== undefined &&
      !chosen.some((report) => report.terms?.includes(term as keyof Terms))
    )
      throw usageFailure(`--${option} does not apply to ${namesOf(chosen)}`)
  for (const { source } of feeds)
    if (!chosen.some((report) => keyColumns(source, report)))
      throw usageFailure(`the source ${source.name} does not apply to ${namesOf(chosen)}`)
  const plans = chosen.flatMap((report) =>
    [...new Set(options.format.split(','))].map((name) => {
      const format = named('format', formats, name)
      if (format.isForStatements && (report.statement ?? report.listing) === undefined)
        throw usageFailure(
          `${name} applies only to statements (${namesOf(reports.filter(({ statement }) => statement))}) and to ${namesOf(reports.filter(({ listing }) => listing))}`,
        )
      if (report.terms?.includes('commissionBasisPoints') && options.commission === undefined)
        throw usageFailure(`${report.name} needs --commission, a percentage of the hammer price (0 for none)`)
      const own = Object.fromEntries((report.terms ?? []).map((term) => [term, terms[term]]))
      if (format.isForStatements) own['fonts'] = readFonts(env)
      return { report, format, terms: own, feeds: feeds.filter(({ source }) => keyColumns(source, report)) }
    }),
  )
  return (period) => plans.map((plan) => ({ ...plan, ...period }))
}
