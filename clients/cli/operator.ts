/**
 * `martillo house …`: shows and changes deployment-wide settings and features.
 *
 * The output is the server's state after the change. If state groups disagree, it names them and prints the
 * command that brings them back in line.
 */
import type { Command } from 'commander'
import { recoveryMsDefault } from '../../protocol/auctions/recovery.ts'
import type { HouseBody, HouseSettings } from '../../protocol/http/http-answers.ts'
import { forEver } from '../../protocol/http/http-bodies.ts'
import { defaultIncrements, type IncrementBand, type IncrementTable } from '../../protocol/money.ts'
import {
  type ContactField,
  contactFields,
  issuerFields,
  siteFields,
  stationeryFields,
} from '../../protocol/office/organisation.ts'
import { apiOf } from '../core/api/index.ts'
import { amountText } from '../core/index.ts'
import { registerBackupStatus } from './backup-status.ts'
import { collect } from './buyer.ts'
import { usageFailure } from './failure.ts'
import { type Io, note, printJson, printLine } from './io.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { facts, plain } from './text.ts'
import { readDuration, readIncrements, readMoment } from './values.ts'

interface ConfigureOptions extends TargetOptions {
  readonly outageMinimum?: string
  readonly outageThreshold?: string
  readonly recoveryTime?: string
  readonly archiveAfter?: string
  readonly historyFor?: string
  readonly increments?: readonly string[]
  readonly organisation?: string
  readonly timeZone?: string
  readonly address?: string
  readonly taxId?: string
  readonly contactEmail?: string
  readonly publicContact?: string
  readonly paymentInstructions?: string
  readonly organisationKind?: string
  readonly paperSize?: string
  readonly receiptWording?: string
  readonly logo?: string
  readonly colour?: string
  readonly currency?: string
  readonly requireContact?: string
  readonly upgrade?: true
}

interface ShiftOptions extends TargetOptions {
  readonly to: string
}

export function registerHouseVerbs(program: Command, io: Io): void {
  const verb = program.command('house').description('show or change deployment-wide settings')
  withTargetOptions(verb.command('show').description('show the settings and which features are enabled'))
    .addHelpText('after', '\nExample:\n  $ martillo house show --json')
    .action(async (options: TargetOptions) => {
      const target = new Target(options, io)
      const token = await target.requireManagingToken()
      print(target, await apiOf(target.http(token)).showHouse(), io)
    })
  withTargetOptions(
    verb
      .command('increments <currency>')
      .description('show the default bid increments for new auctions in a currency'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo house increments JPY')
    .action((currency: string, options: TargetOptions) =>
      showIncrements(new Target(options, io), readCurrency(currency), io),
    )
  registerConfigure(verb, io)
  registerBackupStatus(verb, io)
  withTargetOptions(
    verb
      .command('shift-clock')
      .description(
        'correct the cluster clock that opens and closes auctions, when it is far from the real time',
      )
      .requiredOption('--to <moment>', "now (this machine's clock), or a date such as 2026-12-01T18:00:00Z"),
  )
    .addHelpText(
      'after',
      [
        '',
        'A shift of ten minutes or more ahead counts as an interruption: closes that have passed move by',
        'whole days, and later sales keep their times. That needs a recovery time above 0;',
        'otherwise pause such sales first.',
        'Other open auctions keep their announced close or their remaining time, whichever ends later.',
        'Scheduled auctions keep their opening time. Correct the system clock of',
        'every node first. A cluster of several nodes corrects itself unless its clock is off by minutes or more.',
        '',
        'Example:',
        '  $ martillo house shift-clock --to now',
      ].join('\n'),
    )
    .action((options: ShiftOptions) => shiftClock(new Target(options, io), options.to, io))
}

function registerConfigure(verb: Command, io: Io): void {
  withTargetOptions(
    verb
      .command('configure')
      .description('change settings; omitted settings are unchanged')
      .option(
        '--outage-minimum <duration>',
        'minimum extension for an auction affected by an outage, e.g. 5s',
      )
      .option(
        '--outage-threshold <duration>',
        'how long a server must be unresponsive to count as an outage, e.g. 2s',
      )
      .option(
        '--recovery-time <duration>',
        'no lot closes for this long after a server with clients fails, e.g. 30s; 0 for hard deadlines',
      )
      .option(
        '--archive-after <duration>',
        'move an auction from memory to disk this long after it ends, e.g. 30d',
      )
      .option(
        '--history-for <duration>',
        `delete an auction's history this long after it ends, e.g. 400d, or ${forEver}; sale results and audit events are kept`,
      )
      .option(
        '--increments <currency=table>',
        'default bid increments for new auctions, e.g. JPY=0:100,10000:500 or JPY=default; repeatable',
        collect,
      )
      .option('--organisation <name>', 'name shown to bidders and in e-mail; "" removes it')
      .option('--organisation-kind <kind>', 'charity or saleroom; "" removes it')
      .option('--paper-size <size>', 'paper size of PDFs: a4 or letter')
      .option('--receipt-wording <text>', 'tax wording on receipts; "" removes it')
      .option('--logo <address>', 'logo of the pages: an https address or /pictures/…; "" removes it')
      .option('--colour <colour>', 'colour of the pages, e.g. "#1a5fb4"; "" restores the default')
      .option('--currency <code>', 'default currency of new sales, e.g. EUR; "" restores the default')
      .option('--time-zone <zone>', 'time zone for e-mail and documents, e.g. Europe/Madrid; "" restores UTC')
      .option('--address <text>', 'postal address on invoices; "" removes it')
      .option('--tax-id <text>', 'tax or charity number on invoices; "" removes it')
      .option('--contact-email <address>', 'e-mail address on invoices; "" removes it')
      .option('--public-contact <text>', 'contact details on every public page; "" removes them')
      .option('--payment-instructions <text>', 'how to pay an invoice, e.g. bank details; "" removes it')
      .option(
        '--require-contact <fields>',
        `details that a bidder must give to register: any of ${contactFields.join(',')}, or none`,
      )
      .option('--upgrade', 'permanently enable all features of this version'),
  )
    .addHelpText(
      'after',
      [
        '',
        'All processes must run the new version before --upgrade; otherwise it is refused and lists the outdated ones.',
        'You cannot go back to an older version afterwards.',
        '',
        'Example:',
        '  $ martillo house configure --outage-minimum 10s',
      ].join('\n'),
    )
    .action((options: ConfigureOptions) => configure(new Target(options, io), options, io))
}

async function showIncrements(target: Target, currency: string, io: Io): Promise<void> {
  const token = await target.requireManagingToken()
  const { settings } = await apiOf(target.http(token)).showHouse()
  const own = settings.increments?.[currency]
  const increments = own ?? defaultIncrements(currency)
  const isOwn = own !== undefined
  if (target.isJson) printJson(io, { currency, isOwn, increments })
  else printLine(io, facts([[isOwn ? 'own' : 'default', tableText(increments, currency)]]))
}

function readCurrency(text: string): string {
  if (/^[A-Z]{3}$/.test(text)) return text
  throw usageFailure(`not a currency: ${text} (use a three-letter ISO 4217 code, e.g. JPY)`)
}

async function shiftClock(target: Target, moment: string, io: Io): Promise<void> {
  const nowMs = Date.now()
  const to = moment === 'now' ? nowMs : readMoment(moment, moment.startsWith('+') ? nowMs : 0)
  const token = await target.requireManagingToken()
  print(target, await apiOf(target.http(token)).shiftClock({ body: { to } }), io)
  if (!target.isJson) printLine(io, `\nThe auction clock was set to ${new Date(to).toISOString()}.`)
}

async function configure(target: Target, options: ConfigureOptions, io: Io): Promise<void> {
  const { archiveAfter, historyFor, outageMinimum, outageThreshold, increments, upgrade } = options
  const { organisation, recoveryTime, timeZone, requireContact } = options
  const wanted = {
    ...(organisation === undefined ? {} : { organisationName: organisation }),
    ...(timeZone === undefined ? {} : { timeZone }),
    ...Object.fromEntries(
      [...issuerFields, ...siteFields, ...stationeryFields, 'publicContact' as const].flatMap((field) =>
        field in options ? [[field, options[field]]] : [],
      ),
    ),
    ...(requireContact === undefined ? {} : { requiredContact: readContactFields(requireContact) }),
    ...(outageMinimum === undefined ? {} : { outageExtensionMinMs: readDuration(outageMinimum) }),
    ...(outageThreshold === undefined ? {} : { outageThresholdMs: readDuration(outageThreshold) }),
    ...(recoveryTime === undefined
      ? {}
      : { recoveryMs: /^0(ms|s)?$/.test(recoveryTime) ? 0 : readDuration(recoveryTime) }),
    ...(archiveAfter === undefined ? {} : { archiveAfterMs: readDuration(archiveAfter) }),
    ...(historyFor === undefined
      ? {}
      : { historyForMs: historyFor === forEver ? forEver : readDuration(historyFor) }),
    ...(increments === undefined ? {} : { increments: Object.fromEntries(increments.map(readHouseTable)) }),
    ...(upgrade === undefined ? {} : { features: 'all' as const }),
  }
  if (Object.keys(wanted).length === 0)
    throw usageFailure('nothing to change (see martillo house configure --help)')
  const token = await target.requireManagingToken()
  print(target, await apiOf(target.http(token)).configureHouse({ body: wanted }), io)
}

function readContactFields(text: string): ContactField[] {
  if (text === 'none' || text === '') return []
  return text.split(',').map((name) => {
    const field = contactFields.find((known) => known === name.trim())
    if (field !== undefined) return field
    throw usageFailure(`not a contact detail: ${name} (use ${contactFields.join(', ')} or none)`)
  })
}

/** `JPY=0:100,10000:500`, or `JPY=default`. */
function readHouseTable(text: string): [string, IncrementBand[] | null] {
  const [, currency, table] = /^([A-Z]{3})=(.+)$/.exec(text) ?? []
  if (currency === undefined || table === undefined)
    throw usageFailure(`invalid increments: ${text} (write them as JPY=0:100,10000:500)`)
  return [currency, table === 'default' ? null : readIncrements(table, currency)]
}

function print(target: Target, body: HouseBody, io: Io): void {
  if (body.groups !== undefined)
    note(
      io,
      'martillo: the state groups have different settings; run martillo house configure again with all the settings you want',
    )
  if (target.isJson) {
    printJson(io, body)
    return
  }
  printLine(
    io,
    facts([
      ...settingFacts(body.settings),
      ['features on', names(body.features)],
      ['features off', names(body.featuresOff)],
    ]),
  )
  for (const { group, settings, features } of body.groups ?? [])
    printLine(io, `\ngroup ${group}\n${facts([...settingFacts(settings), ['features on', names(features)]])}`)
}

function settingFacts(settings: HouseSettings) {
  const { archiveAfterMs, historyForMs, outageExtensionMinMs, outageThresholdMs, increments = {} } = settings
  const { recoveryMs = recoveryMsDefault } = settings
  const tables = Object.entries(increments).map(([currency, table]) => {
    return [`increments ${currency}`, tableText(table, currency)] as const
  })
  const { organisationName, timeZone, requiredContact } = settings
  const issuer = [
    ['address', settings.address],
    ['tax id', settings.taxId],
    ['contact e-mail', settings.contactEmail],
    ['public contact', settings.publicContact],
    ['how to pay', settings.paymentInstructions],
    ...[...siteFields, ...stationeryFields].map((field) => [field, settings[field]] as const),
  ] as const
  return [
    ...(organisationName === undefined ? [] : [['organisation', plain(organisationName)] as const]),
    ...issuer.flatMap(([label, text]) =>
      text ? [[label, plain(text.replaceAll('\n', ', '))] as const] : [],
    ),
    ...(timeZone === undefined ? [] : [['time zone', plain(timeZone)] as const]),
    ...(requiredContact === undefined ? [] : [['required contact', names(requiredContact)] as const]),
    ['outage minimum', exact(outageExtensionMinMs)] as const,
    ['outage threshold', exact(outageThresholdMs)] as const,
    ['recovery time', recoveryMs === 0 ? 'none: deadlines are hard' : exact(recoveryMs)] as const,
    ['archive after', exact(archiveAfterMs)] as const,
    ['history for', historyForMs === forEver ? forEver : exact(historyForMs)] as const,
    ...tables,
  ]
}

/** Formats an increment table in the syntax of `--increments`. */
function tableText(table: IncrementTable, currency: string): string {
  const text = (amount: number): string => amountText(amount, currency)
  return table
    .map(({ from, step, stepBasisPoints }) =>
      stepBasisPoints === undefined
        ? `${text(from)}:${text(step)}`
        : `${text(from)}:${stepBasisPoints / 100}%${step > 1 ? `/${text(step)}` : ''}`,
    )
    .join(',')
}

/** Formats a duration without rounding, in the syntax that options accept. */
function exact(ms: number): string {
  if (ms > 0 && ms % 86_400_000 === 0) return `${ms / 86_400_000}d`
  return ms % 1_000 === 0 ? `${ms / 1_000}s` : `${ms}ms`
}

const names = (features: readonly string[]): string =>
  features.length === 0 ? 'none' : features.map(plain).join(', ')
