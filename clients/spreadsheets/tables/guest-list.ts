/**
 * Reads a guest list from an .xlsx or CSV file, for the office and the command line. Import this module on demand.
 *
 * Every filled row becomes a guest, a fault, or a notice that says why it was skipped.
 */
import type { Guest } from '../../../protocol/office/guests.ts'
import {
  checkGuest,
  isRepeatedRow,
  isStandIn,
  localPhoneDigits,
  nameKey,
  orderedNameKey,
  phoneDigits,
  seatFields,
} from '../../../protocol/office/same-guest.ts'
import {
  type GuestColumn,
  type GuestField,
  isGuestHeading,
  listsCompanions,
  mapGuestColumns,
  nameFields,
  noWord,
  yesWord,
} from './guest-columns.ts'
import { findPhoneFault, listRowPhones } from './guest-phones.ts'
import { type FileOptions, readTable } from './read-table.ts'
import {
  type Column,
  cellAt,
  type Notice,
  quote,
  type Row,
  showDate,
  type Table,
  TableError,
  type TableNoticeCode,
} from './table.ts'
import { type Holder, Tickets } from './tickets.ts'

/** As many as a sale has paddles. */
const guestsMax = 10_000

export interface GuestRow {
  /** The row number that a spreadsheet program shows. */
  readonly row: number
  readonly guest: Guest
}

type GuestNotice = Notice<
  | TableNoticeCode
  | 'column_unused'
  | 'value_unused'
  | 'phone_invalid'
  | 'texts_refused'
  | 'duplicate'
  | 'address_shared'
  | 'address_kept'
  | 'row_skipped'
  | 'name_repeated'
  | 'buyer_absent'
  | 'paddle_repeated'
>
type GuestFault = Notice<'value_invalid'>

export interface GuestList {
  /** Valid, normalised and without duplicates. Pass them to `importGuests`. */
  readonly guests: readonly GuestRow[]
  /** Rows that cannot be imported until they are corrected. */
  readonly faults: readonly GuestFault[]
  /** What was skipped or assumed. */
  readonly notices: readonly GuestNotice[]
}

/** Rejects with `TableError` if the file as a whole cannot be read. */
export const readGuestTable = (bytes: Uint8Array, options: FileOptions = {}): Promise<Table> =>
  readTable(bytes, { ...options, isHeading: isGuestHeading, rowsMax: guestsMax })

interface GuestOptions {
  readonly sharesAddresses?: boolean
  /** A phone number that cannot be read is a notice, and its guest is kept. Otherwise it is a fault. */
  readonly dropsBadPhones?: boolean
}

/** Throws `TableError` if there is no row, or no column of names. */
export function readGuests(
  table: Table,
  columns: readonly GuestColumn[] = mapGuestColumns(table),
  { dropsBadPhones = false, sharesAddresses = false }: GuestOptions = {},
): GuestList {
  const byField = new Map<GuestField, Column[]>()
  for (const column of columns.toSorted((a, b) => a.rank - b.rank))
    if (column.field !== undefined) byField.set(column.field, [...(byField.get(column.field) ?? []), column])
  if (!columns.some(({ field }) => field === 'email' || nameFields.includes(field))) {
    const found = columns.slice(0, 8).map(({ heading }) => quote(heading))
    const message = `no column is called "Name", or "First name" and "Last name": add a row of headings, or rename a column (row ${table.headerRow} has ${found.join(', ')})`
    throw new TableError('column_missing', message, { row: table.headerRow })
  }
  if (table.rows.length === 0)
    throw new TableError('empty', `there are no guests below the headings in row ${table.headerRow}`)
  const notices: GuestNotice[] = [...table.notices]
  for (const column of columns) {
    const { field, heading: value, letter } = column
    if (field !== undefined || table.rows.every((row) => cellAt(row, column).text === '')) continue
    const message = `column ${letter}${value === '' ? '' : ` (${value})`} is not imported`
    notices.push({ code: 'column_unused', message, column: letter, value })
  }
  const list = new Guests(notices, sharesAddresses)
  const spareIndexes = columns.flatMap(({ field, index }) =>
    field === 'paddle' || field === 'table' ? index : [],
  )
  const tickets = new Tickets(table.rows.map((row) => readName(new RowReader(row, byField, []))))
  const hasCompanions = listsCompanions(columns)
  const without = (row: Row, fields: readonly (GuestField | undefined)[]): Row => ({
    ...row,
    cells: row.cells.map((cell, at) =>
      columns.some(({ field, index }) => index === at && fields.includes(field)) ? undefined : cell,
    ),
  })
  /** Splits a row into one for the host, who keeps the paddle and the postal address, and one for the companion. */
  function* splitRows(): Generator<Row> {
    for (const row of table.rows) {
      const reader = new RowReader(row, byField, [])
      if (!hasCompanions || readName(reader) === '' || !tickets.isAbsent(readBuyer(reader).name)) yield row
      else
        yield* [
          without(row, [...nameFields, 'email', 'phone']),
          without(row, ['paddle', ...sourcesOf.postalAddress]),
        ]
    }
  }
  for (const row of splitRows()) {
    const reader = new RowReader(row, byField, notices, dropsBadPhones)
    const isSpare = row.cells.every((cell, index) => cell === undefined || spareIndexes.includes(index))
    const read = isSpare ? { name: row.cells.find(Boolean)?.text ?? '' } : readGuest(reader, tickets)
    if ('code' in read) list.faults.push(read)
    else if (isSpare || (read.email === undefined && notAGuest.test(read.name))) {
      const message = `row ${row.number} was skipped, because ${quote(read.name)} is not a guest's name`
      notices.push({ code: 'row_skipped', message, row: row.number, value: read.name })
    } else list.add(row.number, read)
  }
  for (const value of tickets.listAbsentBuyers())
    notices.push({
      code: 'buyer_absent',
      message: `${quote(value)} bought tickets for others, and is not imported`,
      value,
    })
  return { guests: list.rows, faults: list.faults, notices }
}

/** What people type for "none". Not applied to names, because Na is one. */
const placeholder = /^([-–—?.]+|n\/a|n\.a\.|none|null|unknown|tb[ad]|no (e-?mail|phone)|ninguno|no tiene)$/i

/** Notes are short, and refuse control characters. */
const isWorthNoting = (text: string): boolean =>
  phoneDigits(text).length >= localPhoneDigits && /^\P{C}{1,100}$/u.test(text)

/** Reads the fields of one row, and remembers where each came from. */
class RowReader {
  readonly #row: Row
  readonly #byField: ReadonlyMap<GuestField, readonly Column[]>
  readonly #notices: GuestNotice[]
  readonly #dropsBadPhones: boolean
  readonly #sources = new Map<GuestField, Column>()
  /** The first field that was read whose cell is a spreadsheet error, such as #REF!. */
  broken: GuestField | undefined
  /** The guest's only number, if a person could dial it but a remark keeps it from being imported. */
  unreadPhone = ''

  constructor(
    row: Row,
    byField: ReadonlyMap<GuestField, readonly Column[]>,
    notices: GuestNotice[],
    dropsBadPhones = false,
  ) {
    this.#dropsBadPhones = dropsBadPhones
    this.#row = row
    this.#byField = byField
    this.#notices = notices
  }

  /** The first filled column of a field. Different values in its other columns are reported. */
  read(field: GuestField): string {
    let value = ''
    for (const column of this.#byField.get(field) ?? []) {
      const { kind, text } = cellAt(this.#row, column)
      if (text === '' || text === value || (!/name/i.test(field) && placeholder.test(text))) continue
      if (value !== '') {
        this.noteUnused(column, text)
        continue
      }
      value = text
      this.#sources.set(field, column)
      if (kind === 'error' || /^#(REF!|N\/A|NAME\?|VALUE!|DIV\/0!|¡\w+!)$/.test(text)) this.broken ??= field
    }
    return value
  }

  /** The number that is likeliest to get texts. The others are reported. */
  readPhone(field: GuestField): string {
    const row = this.#row.number
    const phones = listRowPhones(
      this.#row,
      this.#byField.get(field) ?? [],
      this.#byField.get('phoneLabel') ?? [],
    ).filter(({ number }) => number !== '' && !placeholder.test(number))
    const chosen =
      phones.find(({ fault }) => fault === undefined) ?? (this.#dropsBadPhones ? undefined : phones[0])
    if (chosen !== undefined) this.#sources.set(field, chosen.column)
    else if (field === 'phone')
      this.unreadPhone = phones.find(({ number }) => isWorthNoting(number))?.number ?? ''

    for (const { column, fault, number: value } of phones.filter((one) => one !== chosen)) {
      const message = `row ${row}, column ${column.letter} (${column.heading}): ${quote(value)} is not imported, because it ${fault}`
      if (fault === undefined) this.noteUnused(column, value)
      else this.#notices.push({ code: 'phone_invalid', message, row, column: column.letter, value })
    }
    return chosen?.number ?? ''
  }

  /** Whether a column says that this number must get no texts, which is then reported. */
  refusesTexts(phone: string): boolean {
    const accepts = this.read('acceptsTexts')
    const refuses = this.read('refusesTexts')
    // An unclear answer, such as "e-mail only", is no consent.
    const isRefused =
      phone !== '' &&
      ((accepts !== '' && !yesWord.test(accepts)) || (refuses !== '' && !noWord.test(refuses)))
    const row = this.#row.number
    const message = `row ${row}: this guest wants no texts, so ${quote(phone)} is kept only in their notes`
    if (isRefused) this.#notices.push({ code: 'texts_refused', message, row, value: phone })
    return isRefused
  }

  /** Every filled column of notes, each after its heading if there are several. */
  readNotes(): string {
    const columns = (this.#byField.get('notes') ?? []).toSorted((a, b) => a.index - b.index)
    const notes = columns.flatMap((column) => {
      const text = showDate(cellAt(this.#row, column))
      if (text === '' || placeholder.test(text)) return []
      return columns.length === 1 ? text : join([column.heading, text], ': ')
    })
    return notes.join('; ')
  }

  noteUnused(column: Column, value: string): void {
    const row = this.#row.number
    const message = `row ${row}, column ${column.letter} (${column.heading}): ${quote(value)} is not imported, because a guest can have only one`
    this.#notices.push({ code: 'value_unused', message, row, column: column.letter, value })
  }

  /** Takes the first of several values in one cell, and reports the others. */
  keepFirst(field: GuestField, [first = '', ...others]: readonly string[]): string {
    const column = this.#sources.get(field)
    if (column !== undefined) for (const other of others) this.noteUnused(column, other)
    return first
  }

  /** A fault in the first of these fields that has a value, or else a column. */
  refuse(fields: readonly GuestField[], fault: string): GuestFault {
    const row = this.#row.number
    const [column] = [
      ...fields.flatMap((field) => this.#sources.get(field) ?? []),
      ...fields.flatMap((field) => this.#byField.get(field) ?? []),
    ]
    if (column === undefined) return { code: 'value_invalid', message: `row ${row}: ${fault}`, row }
    const value = cellAt(this.#row, column).text
    const message = `row ${row}, column ${column.letter} (${column.heading}): ${value === '' ? '' : `${quote(value)} `}${fault}`
    return { code: 'value_invalid', message, row, column: column.letter, value }
  }
}

const sourcesOf: Readonly<Record<keyof Guest, readonly GuestField[]>> = {
  name: ['name', 'firstName', 'lastName'],
  email: ['email', 'buyerEmail'],
  phone: ['phone', 'buyerPhone'],
  table: ['table'],
  party: ['party'],
  notes: ['notes'],
  namesake: [],
  sharesPaddle: [],
  sharesAddress: [],
  refusesTexts: [],
  postalAddress: ['street', 'street2', 'city', 'region', 'postcode', 'country'],
  paddle: ['paddle'],
}

const join = (parts: readonly string[], separator: string): string =>
  parts.filter((part) => part !== '').join(separator)

function readContact(reader: RowReader, emailField: GuestField, phoneField: GuestField): Holder {
  const { address, name } = parseMailbox(
    reader.keepFirst(emailField, splitAddresses(reader.read(emailField))),
  )
  return { name, email: address, phone: reader.readPhone(phoneField) }
}

function readBuyer(reader: RowReader): Holder {
  const given = reader.read('buyerFirstName') || reader.read('buyerName')
  const family = reader.read('buyerLastName')
  return {
    ...readContact(reader, 'buyerEmail', 'buyerPhone'),
    name: given.endsWith(` ${family}`) ? given : join([given, family], ' '),
  }
}

function readGuest(reader: RowReader, tickets: Tickets): Guest | GuestFault {
  const own = readContact(reader, 'email', 'phone')
  const buyer = readBuyer(reader)
  const { email, name, phone } = tickets.findHolder({ ...own, name: readName(reader) || own.name }, buyer)
  const seat = {
    table: reader.read('table').replace(/^(\d+)[.,]00?$/, '$1'),
    party: reader.read('party') || buyer.name,
    notes: reader.readNotes(),
  }
  const postalAddress = readPostalAddress(reader)
  const paddle = reader.read('paddle')
  if (reader.broken !== undefined)
    return reader.refuse(
      [reader.broken],
      'is a formula without a result: correct it in the spreadsheet and save again',
    )
  if (name === '') return reader.refuse(sourcesOf.name, 'the name is missing')
  const phoneFault = phone && findPhoneFault(phone)
  if (phoneFault) return reader.refuse(sourcesOf.phone, phoneFault)
  const refusesTexts = reader.refusesTexts(phone)
  const checked = checkGuest({
    name: name.replace(/\s+/g, ' '),
    email,
    ...seat,
    phone,
    notes: join([seat.notes, reader.unreadPhone, refusesTexts ? `No SMS: ${phone}` : ''], '; '),
    // Without a number in the record, no later invitation can text them.
    ...(refusesTexts && { phone: '', refusesTexts }),
    postalAddress,
    ...(paddle !== '' && { paddle: parsePaddle(paddle) }),
  })
  return checked.ok ? checked.guest : reader.refuse(sourcesOf[checked.field], checked.fault)
}

/** `NaN` unless it is a whole number. `1,204` can only be one number, but `1.000` may be one or a thousand. */
function parsePaddle(given: string): number {
  const text = given.normalize('NFKC').replace(/^#\s*/, '')
  if (/^\d{1,3}( \d{3}|[,.'](?!000)\d{3})$/.test(text)) return Number(text.replace(/\D/, ''))
  return /^\d+([.,]00?|(\.\d+)?E\+?\d+)?$/i.test(text) ? Number(text.replace(',', '.')) : Number.NaN
}

/** A sum below the list, or a rule between its parts. */
const notAGuest =
  /^((grand |sub)?total(s|es)?( (guests|invitados))?:? ?\d*|(table|mesa) \d+( (sub)?total)?:?|[-=_*`.]{2,})$/i

function readName(reader: RowReader): string {
  const whole = reader.read('name')
  const given = join([reader.read('firstName'), reader.read('middleName')], ' ')
  const family = join([reader.read('lastName'), reader.read('secondLastName')], ' ')
  const contains = (text: string, part: string): boolean =>
    part === '' ||
    nameKey(part)
      .split(' ')
      .every((word) => nameKey(text).split(' ').includes(word))
  // A column called "Name" can hold the whole name even beside one of last names.
  const parts = given.endsWith(` ${family}`) ? given : join([given, family], ' ')
  if (whole === '' || parts === '' || contains(whole, parts)) return whole || parts
  if (given === '' || family === '') return join([given, whole, family], ' ')
  if (!contains(parts, whole)) reader.keepFirst('name', ['', whole])
  return parts
}

function readPostalAddress(reader: RowReader): string {
  const [street, street2, city, region, postcode, country] = sourcesOf.postalAddress.map((field) =>
    reader.read(field),
  )
  const place = join([join([city ?? '', region ?? ''], ', '), postcode ?? ''], ' ')
  return join([street ?? '', street2 ?? '', place, country ?? ''], '\n')
}

/** Splits `a@example.com; b@example.com`, but not `"Smith, Ann" <a@example.com>`. */
function splitAddresses(text: string): readonly string[] {
  const parts = text
    .slice(0, 2_000)
    .split(/\s*[;,\n]\s*|\s+(?:\/|or|and|&|y|o)\s+/)
    .filter((part) => part !== '')
  return parts.length > 0 && parts.every((part) => part.includes('@')) ? parts : [text]
}

/** Understands what mail programs copy: `Ann Lee <ann@example.com>` and `mailto:ann@example.com?subject=Hello`. */
function parseMailbox(text: string): { name: string; address: string } {
  const [, name = '', address = text] = /^([^<>]*)<([^<>]*)>[;,]?$/.exec(text) ?? []
  return {
    name: name.includes('@') ? '' : name.trim().replace(/^["'](.*)["']$/, '$1'),
    address: address.trim().replace(/^mailto:\s*([^?]*).*$/i, (_, rest: string) => rest.replace('%40', '@')),
  }
}

/** Collects guests, merging the rows that describe one person. */
class Guests {
  readonly rows: GuestRow[] = []
  readonly faults: GuestFault[] = []
  readonly #notices: GuestNotice[]
  readonly #byName = new Map<string, GuestRow[]>()
  readonly #byEmail = new Map<string | undefined, GuestRow>()
  readonly #byPaddle = new Map<number | undefined, GuestRow>()
  readonly #sharesAddresses: boolean

  constructor(notices: GuestNotice[], sharesAddresses: boolean) {
    this.#notices = notices
    this.#sharesAddresses = sharesAddresses
  }

  add(row: number, given: Guest): void {
    const namesakes = this.#byName.get(orderedNameKey(given.name)) ?? []
    const same = namesakes.find(({ guest }) => isRepeatedRow(guest, given))
    const guest = { ...given }
    const holder = this.#byPaddle.get(given.paddle)
    if (holder !== undefined && same?.guest.paddle !== given.paddle) {
      const message = `row ${row}: paddle ${given.paddle} already belongs to ${quote(holder.guest.name)} in row ${holder.row}: the two are linked, and share a bill`
      this.#notices.push({ code: 'paddle_repeated', message, row, value: String(given.paddle) })
      guest.sharesPaddle = true
    }
    const owner = this.#byEmail.get(guest.email)
    if (owner !== undefined && same === undefined && this.#sharesAddresses && !isStandIn(guest.name)) {
      const message = `row ${row}: ${quote(guest.name)} shares ${guest.email} with row ${owner.row}: whoever reads it can sign in as either`
      this.#notices.push({ code: 'address_kept', message, row, value: guest.email ?? '' })
      guest.sharesAddress = true
      owner.guest.sharesAddress = true
    } else if (owner !== undefined && owner !== same && !same?.guest.sharesAddress) {
      const message = `row ${row}: ${quote(guest.name)} shares ${guest.email} with row ${owner.row}, and is imported without it`
      this.#notices.push({ code: 'address_shared', message, row, value: guest.email ?? '' })
      delete guest.email
    }
    const entry = same ?? { row, guest }
    if (same === undefined) {
      this.rows.push(entry)
      if (namesakes[0] !== undefined && guest.email === undefined && !isStandIn(guest.name)) {
        const message = `row ${row}: ${quote(guest.name)} is also the name in row ${namesakes[0].row}: both are imported, so skip one if they are the same person`
        this.#notices.push({ code: 'name_repeated', message, row, value: guest.name })
      }
      namesakes.push(entry)
      this.#byName.set(orderedNameKey(guest.name), namesakes)
    } else this.#merge(same, row, guest)
    const { email, paddle } = entry.guest
    if (email !== undefined) this.#byEmail.set(email, entry)
    if (paddle !== undefined) this.#byPaddle.set(paddle, entry)
  }

  /** The earlier row wins, and the later one fills its gaps. */
  #merge(earlier: GuestRow, row: number, later: Guest): void {
    Object.assign(earlier.guest, { ...later, ...earlier.guest })
    const unused = (['email', 'phone', 'postalAddress', 'paddle', ...seatFields] as const)
      .filter((field) => later[field] !== undefined && later[field] !== earlier.guest[field])
      .map((field) => quote(String(later[field])))
    const rest = unused.length === 0 ? '' : `, without ${unused.join(' and ')}`
    const message = `row ${row} repeats ${quote(earlier.guest.name)} from row ${earlier.row}, who is imported once${rest}`
    this.#notices.push({ code: 'duplicate', message, row, value: later.name })
  }
}
