/** `martillo people list | add | import | invite`: the people whom the staff of a sale know. */
import type { Command } from 'commander'
import { isId, type SaleId } from '../../protocol/ids.ts'
import { paddleNumberMax, pageLimitMax } from '../../protocol/limits.ts'
import type { PersonBody } from '../../protocol/office/guests.ts'
import { apiOf } from '../core/api/index.ts'
import { type HouseHttp, ProblemError } from '../core/index.ts'
import { type ImportedGuest, importGuests } from '../spreadsheets/tables/import-guests.ts'
import { collect } from './buyer.ts'
import { CliFailure, exitCodes, usageFailure } from './failure.ts'
import type { GuestFileOptions } from './guest-file.ts'
import { type Io, note, printJson, printLine } from './io.ts'
import { ProgressLine } from './progress-line.ts'
import { withFixOptions } from './row-fixes.ts'
import { table } from './table.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { clip, facts, plain } from './text.ts'
import { readInteger, readSaleId } from './values.ts'

interface SaleOptions extends TargetOptions {
  readonly sale?: string
}

interface AddOptions extends SaleOptions {
  readonly name: string
  readonly email?: string
  readonly phone?: string
  readonly postalAddress?: string
  readonly paddle?: string
  readonly allowDuplicate?: true
}

interface ImportOptions extends SaleOptions, GuestFileOptions {
  readonly dryRun?: true
  readonly invite?: true
  readonly update?: true
}

interface InviteOptions extends SaleOptions {
  readonly all?: true
}

const importHelp = `
The file is an .xlsx workbook or CSV with a row of headings, in English or Spanish: Name (or First name
and Last name), Email, Phone or Mobile, Address, City, State, Zip, Country, Paddle, Table, Party and Notes.
Other columns are left out unless you map them. If a row is invalid, nothing is imported. Importing
again adds nobody twice, and changes stored details only with --update.

Example:
  $ martillo people import guests.xlsx --sale SALE --dry-run`

export function registerPeopleVerbs(program: Command, io: Io): void {
  const people = program
    .command('people')
    .description('find, add, import and invite the people in your sales')
  withTargetOptions(
    people
      .command('list [search...]')
      .description('list people, or search by name, e-mail address, phone or paddle number')
      .option('--sale <id>', 'only people with a paddle in this sale'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo people list garcia --sale SALE')
    .action((words: readonly string[], options: SaleOptions) => listPeople(words.join(' '), options, io))
  withTargetOptions(
    people
      .command('add')
      .description('add a walk-in, with a paddle if a sale is given')
      .requiredOption('--name <name>', 'full name')
      .option('--email <address>', 'e-mail address; you vouch that it is theirs')
      .option('--phone <number>', 'phone number')
      .option('--postal-address <text>', 'postal address')
      .option('--sale <id>', 'sale in which the person gets a paddle; required for sellers')
      .option('--paddle <number>', 'number printed on the paddle (default: the next free one)')
      .option('--allow-duplicate', 'add the person even if someone has the same name, address or phone'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo people add --name "Ada Lee" --sale SALE --paddle 101')
    .action((options: AddOptions) => addPerson(options, io))
  withTargetOptions(
    withFixOptions(people.command('import <file>'))
      .description('import a guest list from a workbook or a CSV file')
      .option('--sale <id>', 'sale in which the guests get paddles; required for sellers')
      .option('--dry-run', 'show what would happen, and change nothing')
      .option(
        '--column <heading=field>',
        'say what a column is, by its heading or letter: a field such as email, or skip; repeatable',
        collect,
      )
      .option('--update', 'add and correct the details of known guests; a verified address stays')
      .option('--invite', 'e-mail an invitation to each guest whom this run adds')
      .option('--sheet <name>', 'sheet of the workbook (default: the one that looks like a guest list)')
      .option('--encoding <name>', 'encoding of a CSV file (default: detected)'),
  )
    .addHelpText('after', importHelp)
    .action((file: string, options: ImportOptions) => importPeople(file, options, io))
  withTargetOptions(
    people
      .command('invite [ids...]')
      .description('e-mail an invitation to some people, or to everyone in a sale')
      .option('--sale <id>', 'sale to invite them to')
      .option('--all', 'everyone in the sale who has an e-mail address and is not declined or blocked'),
  )
    .addHelpText('after', '\nExample:\n  $ martillo people invite --sale SALE --all')
    .action((ids: readonly string[], options: InviteOptions) => invitePeople(ids, options, io))
}

interface Scope {
  readonly saleId?: SaleId
}

async function connect(
  options: SaleOptions,
  io: Io,
): Promise<{ http: HouseHttp; isJson: boolean; scope: Scope }> {
  const scope = options.sale === undefined ? {} : { saleId: readSaleId(options.sale) }
  const target = new Target(options, io)
  return { http: target.http(await target.requireManagingToken()), isJson: target.isJson, scope }
}

async function readPeople(
  http: HouseHttp,
  query: Scope & { readonly q?: string },
): Promise<readonly PersonBody[]> {
  const people: PersonBody[] = []
  let after: string | undefined
  do {
    const page = await apiOf(http).listPeople({
      query: { ...query, limit: pageLimitMax, ...(after !== undefined && { after }) },
    })
    people.push(...page.people)
    after = page.next
  } while (after !== undefined)
  return people
}

const cell = (value: string | number | undefined, length = 40): string =>
  clip(plain(String(value ?? '-')), length)
const titled = (...titles: readonly string[]): { title: string }[] => titles.map((title) => ({ title }))

function formatPeople(people: readonly PersonBody[]): string {
  return table(
    titled('ID', 'PADDLE', 'NAME', 'E-MAIL', 'PHONE', 'STATUS'),
    people.map(({ blocked, email, id, name, paddle, paddleStatus, phone }) => [
      id,
      cell(paddle),
      cell(name),
      cell(email, 60),
      cell(phone),
      cell(blocked ? 'blocked' : paddleStatus),
    ]),
  )
}

async function listPeople(q: string, options: SaleOptions, io: Io): Promise<void> {
  const { http, isJson, scope } = await connect(options, io)
  const people = await readPeople(http, { ...scope, q })
  if (isJson) for (const person of people) printJson(io, person)
  else if (people.length === 0) printLine(io, q === '' ? 'nobody has registered yet' : 'nobody matches')
  else
    printLine(
      io,
      formatPeople(scope.saleId ? people : people.toSorted((a, b) => a.name.localeCompare(b.name))),
    )
}

async function addPerson(options: AddOptions, io: Io): Promise<void> {
  const { allowDuplicate = false, email = '', name, paddle, phone = '', postalAddress = '' } = options
  if (paddle !== undefined && options.sale === undefined) throw usageFailure('--paddle needs --sale')
  const number = paddle === undefined ? {} : { paddle: readInteger('--paddle', paddle, 1, paddleNumberMax) }
  const { http, isJson, scope } = await connect(options, io)
  let person: PersonBody
  try {
    person = await apiOf(http).addPerson({
      body: { name, email, phone, postalAddress, allowDuplicate, ...number, ...scope },
    })
  } catch (error) {
    const duplicates = error instanceof ProblemError ? error.problem.duplicates : undefined
    if (duplicates === undefined) throw error
    const known = duplicates.map((one) => `${plain(one.name)} (${one.id}, same ${one.matches.join(' and ')})`)
    const message = `refused: this may be ${known.join(' or ')}; if it is someone else, add --allow-duplicate`
    throw new CliFailure(exitCodes.refused, message, { code: 'likely_duplicate' })
  }
  if (isJson) return printJson(io, person)
  const lines = {
    person: person.id,
    name: person.name,
    'e-mail': person.email,
    phone: person.phone,
    paddle: person.paddle,
  }
  printLine(
    io,
    facts(
      Object.entries(lines).flatMap(([label, value]) =>
        value === undefined ? [] : [[label, plain(String(value))] as const],
      ),
    ),
  )
}

async function importPeople(file: string, options: ImportOptions, io: Io): Promise<void> {
  const dryRun = options.dryRun === true
  const { update } = options
  const { readGuestFile } = await import('./guest-file.ts')
  const guests = await readGuestFile(file, options, io)
  const { http, isJson, scope } = await connect(options, io)
  if (options.invite) await requireMail(http)
  const progress = new ProgressLine(io)
  const onProgress = (done: number, total: number): void =>
    progress.show(() => `${done} of ${total} guests`, done / total)
  const results = await importGuests(apiOf(http), guests, { ...scope, dryRun, onProgress, update }).finally(
    () => progress.end(),
  )
  if (isJson) for (const { guest, ...result } of results) printJson(io, { ...guest, ...result, dryRun })
  else printLine(io, formatImport(results, dryRun))
  if (!update && results.some(({ changes }) => changes !== undefined))
    note(io, 'To save the details that differ, add --update.')
  if (options.invite) {
    const invited = results.filter(
      ({ guest, outcome }) => guest.email !== undefined && (outcome === 'added' || outcome === 'joined'),
    )
    if (dryRun) note(io, `invitations that would be sent: ${invited.length}`)
    else
      await sendInvitations(
        http,
        invited.map(({ guest, id = '' }) => ({ id, name: guest.name })),
        scope,
        isJson,
        io,
      )
  }
  const refused = results.filter(({ outcome }) => outcome === 'refused').map(({ row }) => row)
  if (refused.length > 0)
    throw new CliFailure(
      exitCodes.refused,
      `refused: ${refused.length === 1 ? 'row' : 'rows'} ${clip(refused.join(', '), 200)} (correct the file and import it again; nobody is added twice)`,
    )
}

function formatImport(results: readonly ImportedGuest[], dryRun: boolean): string {
  const count = (wanted: ImportedGuest['outcome']): number =>
    results.filter(({ outcome }) => outcome === wanted).length
  const rows = results.map(({ changes = [], detail, guest, outcome, paddle, row }) => [
    String(row),
    cell(paddle),
    cell(guest.name),
    cell(guest.email, 60),
    cell(guest.phone),
    plain(
      [
        detail === undefined ? outcome : `${outcome}: ${detail}`,
        ...changes.map(({ after, before = 'none', field }) => `${field} ${before} → ${after}`),
      ].join('; '),
    ),
  ])
  const totals = `${count('added')} added, ${count('joined')} known and given a paddle, ${count('unchanged')} unchanged, ${count('refused')} refused${count('updated') === 0 ? '' : `, ${count('updated')} updated`}`
  return `${table(titled('ROW', 'PADDLE', 'NAME', 'E-MAIL', 'PHONE', 'RESULT'), rows)}\n${dryRun ? 'dry run, nothing was changed: ' : ''}${totals}`
}

async function requireMail(http: HouseHttp): Promise<void> {
  if ((await http.signInMethods()).email === true) return
  throw new CliFailure(
    exitCodes.refused,
    'refused: the server cannot send e-mail (the operator sets MARTILLO_SMTP_URL and MARTILLO_MAIL_FROM)',
  )
}

async function invitePeople(ids: readonly string[], options: InviteOptions, io: Io): Promise<void> {
  if ((ids.length === 0) === (options.all === undefined))
    throw usageFailure('specify the ids of people, or --all')
  if (options.all && options.sale === undefined) throw usageFailure('--all needs --sale')
  for (const id of ids) if (!isId(id)) throw usageFailure(`not the id of a person: ${id}`)
  const { http, isJson, scope } = await connect(options, io)
  await requireMail(http)
  const people = options.all
    ? (await readPeople(http, scope)).filter(
        ({ blocked, email, paddleStatus }) => email !== undefined && !blocked && paddleStatus !== 'refused',
      )
    : [...new Set(ids)].map((id) => ({ id, name: id }))
  await sendInvitations(http, people, scope, isJson, io)
}

/** One person's refusal, such as an unsubscription, does not stop the others. */
async function sendInvitations(
  http: HouseHttp,
  people: readonly { readonly id: string; readonly name: string }[],
  scope: Scope,
  isJson: boolean,
  io: Io,
): Promise<void> {
  const progress = new ProgressLine(io)
  let queued = 0
  for (const [at, { id, name }] of people.entries()) {
    progress.show(() => `${at} of ${people.length} invitations`, at / people.length)
    try {
      await apiOf(http).inviteBuyer({ id, body: scope })
      queued += 1
      if (isJson) printJson(io, { id, queued: true })
    } catch (error) {
      progress.end()
      if (!(error instanceof ProblemError) || !['terms_invalid', 'not_found'].includes(error.problem.code))
        throw error
      const detail = error.problem.detail ?? error.problem.title
      if (isJson) printJson(io, { id, queued: false, detail })
      else note(io, `${plain(name)} was not invited: ${detail}`)
    }
  }
  progress.end()
  if (!isJson) printLine(io, `invitations queued: ${queued}`)
  if (queued === 0 && people.length > 0)
    throw new CliFailure(exitCodes.refused, 'refused: nobody was invited')
}
