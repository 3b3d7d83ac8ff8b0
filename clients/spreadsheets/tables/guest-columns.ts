/** Recognises the headings of a guest list, in English and Spanish. */
import { foldWords } from '../../../protocol/office/same-guest.ts'
import { type Column, cellAt, pickSamples, type Table } from './table.ts'

/** Headings are compared without case, accents, spaces or punctuation. Where a list has several, the earlier one here wins. */
const headings = {
  firstName: 'first name, first, given name, forename, fname, nombre de pila, primer nombre',
  middleName: 'middle name, middle, middle initial, additional name, segundo nombre',
  lastName:
    'last name, last, surname, family name, lname, apellidos, apellido, primer apellido, apellido paterno, apellido 1',
  secondLastName: 'segundo apellido, apellido materno, apellido 2',
  name:
    'full name, nombre completo, nombre y apellidos, nombre y apellido, apellidos y nombre, apellido y nombre, ' +
    'first and last name, name, names, display name, nombre, nombres, guest, guests, attendee, ticket holder, participant, invitado, invitada, ' +
    'invitados, asistente, bidder, buyer, postor, pujador, comprador, parent, parents, parent guardian, guardian',
  email:
    'email, email address, email 1 value, primary email, email 1, mail, correo electronico, correo, ' +
    'direccion de correo electronico, direccion de correo, direccion de email, correo e, personal email, home email, ' +
    'work email, email 2, email 2 address',
  phone:
    'mobile, mobile phone, cell, cell phone, movil, telefono movil, celular, telefono celular, phone, telephone, tel, ' +
    'phone 1 value, primary phone, phone 1, contact number, telefono, tlf, tfno, whatsapp, home phone, work phone, ' +
    'business phone, telefono fijo, phone 2',
  /** Says what kind of number the nearest column of phones holds. */
  phoneLabel: 'phone type, phone label, tipo de telefono',
  acceptsTexts: 'sms opt in, text opt in, sms consent, text consent, ok to text, acepta sms',
  refusesTexts: 'do not text, do not sms, no texts, no sms, sms opt out, text opt out',
  street:
    'address, postal address, mailing address, street address, address 1, address line 1, street, street 1, home address, ' +
    'home street, billing address, direccion, direccion postal, direccion 1, domicilio, calle',
  street2: 'address 2, address line 2, street 2, apartment, apt, suite, direccion 2, piso, colonia',
  city: 'city, town, town city, city town, home city, ciudad, localidad, poblacion, municipio',
  region: 'state, province, state province, county, region, home state, provincia, comunidad autonoma',
  postcode: 'zip, zip code, postcode, postal code, zip postal code, home postal code, codigo postal, cp',
  country: 'country, country region, pais',
  paddle: 'paddle, bidder number, bid number, buyer number, paleta, numero de postor, numero de pujador',
  table: 'table, table name, table assignment, assigned table, seating, mesa',
  party:
    'party, party name, group, group name, household, household name, guest of, host, table host, sponsor, grupo',
  notes:
    'notes, note, comments, comment, remarks, special requests, meal, meal choice, dietary restrictions, dietary requirements, allergies, notas, observaciones, comentarios',
} as const

/** The details of whoever bought a ticket. They are the guest's only if the guest is that person. */
const buyerFields = {
  name: 'buyerName',
  firstName: 'buyerFirstName',
  lastName: 'buyerLastName',
  email: 'buyerEmail',
  phone: 'buyerPhone',
} as const

export type GuestField = keyof typeof headings | (typeof buyerFields)[keyof typeof buyerFields]

export const guestFields = [...Object.keys(headings), ...Object.values(buyerFields)] as readonly GuestField[]

export const nameFields: readonly (GuestField | undefined)[] = ['name', 'firstName', 'lastName']

export interface GuestColumn extends Column {
  /** Absent: the column is not imported. */
  readonly field?: GuestField | undefined
  /** Of several columns with one field, the lowest is preferred. */
  readonly rank: number
  readonly samples: readonly string[]
}

/** `Bidder #`, `Bidder No.` and `Bidder number` are one heading, and so are `N.º de paleta` and `Número paleta`. */
const keyOf = (heading: string): string =>
  foldWords(heading.replaceAll('#', ' number ').replace(/\bn\.?\s?[º°]/gi, ' number '))
    .replace(/\b(no|nr|num|nro|numero)\b/g, 'number')
    .replace(/\b(de|del)\b| /g, '')

const known = new Map(
  Object.entries(headings).flatMap(([field, list]) =>
    list.split(', ').map((heading, rank) => [keyOf(heading), { field: field as GuestField, rank }] as const),
  ),
)

const buyerWords = /^(ticket)?(buyer|purchaser|purchasedby|orderedby|order|booker|billing|payer)|comprador$/
const attendeeWords =
  /^(guest|attendee|ticketholder|ticket(?=first|last|email)|participant)|(invitado|asistente)$/
const otherWords =
  /^(bidder|contact|your|donor|constituent|supporter|member|parents?((or)?(guardian|carer))?|guardian|carer)|(contacto|padre(o?madre)?(o?tutor)?|madre|tutor)$/

function recognise(heading: string): { field: GuestField; rank: number } | undefined {
  if (heading.length > 200) return undefined
  const key = keyOf(
    heading.replace(/['’]s\b|\((optional|required|opcional|obligatorio|(if|as|for|so) [^()]*)\)/gi, ''),
  )
  const bare = key.replace(buyerWords, '').replace(attendeeWords, '').replace(otherWords, '')
  const plain = bare.replace(/^(primary|preferred|main)|(primary|preferred|main|principal)$/, '')
  const found =
    known.get(key) ??
    known.get(bare) ??
    known.get(plain) ??
    (bare === key ? undefined : known.get(bare.replace(/^s/, '')))
  if (found !== undefined) return found
  if (/^(ticketbuyer|purchaser|purchasedby|orderedby)$/.test(key)) return known.get('buyer')
  if (/^(bid|bidder|paddle)(no|nr|num)$/.test(key)) return known.get('paddle')
  const numbered = known.get(plain.replace(/^number|(number|no|num)$/, ''))
  if (numbered && ['phone', 'paddle', 'table'].includes(numbered.field)) return numbered
  return recognisePhone(plain)
}

const phoneWord = /(tele)?phone|telefono|tel|mobile|cell(ular)?|movil|celular|sms/g
const phoneQualifier =
  /home|work|office|business|landline|day(time)?|evening|personal|other|alt(ernat(iv)?e)?|secondary|fijo|casa|trabajo|number|value|\d/g

/** Takes these words in any order, as in `Phone (Mobile)`. Any other word may mean somebody else, as in `Emergency phone`. */
function recognisePhone(key: string): ReturnType<typeof recognise> {
  const rest = key.replace(phoneWord, '')
  if (rest === key) return undefined
  const unknown = rest.replace(phoneQualifier, '')
  if (unknown === '') return { field: 'phone', rank: 50 }
  return unknown === 'type' || unknown === 'label' ? { field: 'phoneLabel', rank: 0 } : undefined
}

/** For a column of answers. A form asks in its own words, such as "May we text you?". */
function recogniseTextChoice(heading: string): ReturnType<typeof recognise> {
  const words = foldWords(heading)
  if (!/\b(sms|texts?|texting)\b/.test(words) || /\b(sent|delivered|enviado)\b/.test(words)) return undefined
  const isRefusal = /^no\b|\b(not|don ?t|opt(ed)? ?out|unsubscribed?)\b/.test(words)
  return { field: isRefusal ? 'refusesTexts' : 'acceptsTexts', rank: 0 }
}

export const yesWord =
  /^(y|yes|true|x|1|s[ií]|✓|ok|checked|opt(ed)?.in|subscribed|(i )?agreed?|acepto)([,.! ].*)?$/i
export const noWord = /^(n|no|false|0|unchecked|declined|opt(ed)?.out|unsubscribed)([,.! ].*)?$/i

export const isGuestHeading = (heading: string): boolean => recognise(heading) !== undefined

/** Values overrule a heading: `Guests` can be a count, `Bidder` a paddle, and `Mail` a tick. */
export function judgeGuestColumn(heading: string, values: readonly string[]): ReturnType<typeof recognise> {
  const isMostly = (shape: RegExp): boolean =>
    2 * values.filter((text) => shape.test(text)).length > values.length
  const found = recognise(heading)
  const hasAnswers = isMostly(new RegExp(`${yesWord.source}|${noWord.source}`, 'i'))
  const choice = hasAnswers && recogniseTextChoice(heading)
  if (choice) return choice
  if (found?.field !== 'notes' && isMostly(/^(yes|no|true|false|sí)$/i)) return undefined
  if (found?.field === 'name' && isMostly(/^#?\d+$/))
    return /^(bidder|buyer|postor|pujador)$/.test(keyOf(heading)) ? known.get('paddle') : undefined
  const isVague = /^(|contact(o|info|details)?|address|direccion|username)$/.test(keyOf(heading))
  return isVague && isMostly(/^[^\s@]+@\S+$/) ? { field: 'email', rank: 50 } : found
}

/** Proposes a field for each column. */
export function mapGuestColumns({ columns, rows }: Table): GuestColumn[] {
  const found = columns.map((column): GuestColumn => {
    const values = rows.map((row) => cellAt(row, column).text).filter((text) => text !== '')
    const { field, rank = 0 } = judgeGuestColumn(column.heading, values) ?? {}
    return { ...column, field, rank: column.isHidden ? rank + 100 : rank, samples: pickSamples(values) }
  })
  return markFirstNames(separateBuyer(found))
}

/** Beside a column of last names, "Name" and "Nombre" hold first names. */
export function markFirstNames<Mapped extends Column & { readonly field?: string | undefined }>(
  columns: readonly Mapped[],
): Mapped[] {
  const has = (wanted: GuestField): boolean => columns.some(({ field }) => field === wanted)
  const first = columns.find(
    ({ field, heading }) => field === 'name' && /^(names?|nombres?)$/.test(keyOf(heading)),
  )
  return columns.map((column) =>
    column === first && has('lastName') && !has('firstName') ? { ...column, field: 'firstName' } : column,
  )
}

/** A ticketing export describes two people in each row, and may mark the columns of only one of them. */
function separateBuyer(columns: GuestColumn[]): GuestColumn[] {
  const findRole = ({ heading }: Column): string =>
    buyerWords.test(keyOf(heading)) ? 'buyer' : attendeeWords.test(keyOf(heading)) ? 'attendee' : ''
  const has = (role: string, ...fields: readonly (GuestField | undefined)[]): boolean =>
    columns.some((column) => findRole(column) === role && fields.includes(column.field))
  const [namesBuyer, namesAttendee, namesOther] = ['buyer', 'attendee', ''].map((role) =>
    has(role, 'name', 'firstName'),
  )
  const hasBuyerContact = has('buyer', 'email', 'phone')
  const sampleNames = (role: string): readonly string[] =>
    columns.find((column) => findRole(column) === role && ['name', 'firstName'].includes(column.field ?? ''))
      ?.samples ?? []
  // "Guest name" can be the full form of "First name" and "Last name".
  const isFullForm =
    has('', 'firstName') &&
    has('attendee', 'name') &&
    sampleNames('attendee').every((name) => sampleNames('').some((first) => name.includes(first)))
  const namesBoth = namesAttendee ? namesBuyer || (namesOther && !isFullForm) : namesBuyer && namesOther
  if (!namesBoth) {
    // Without the buyer's name, nothing says which guest the buyer's address belongs to.
    const isUnowned = (column: GuestColumn): boolean =>
      findRole(column) === 'buyer' &&
      ['email', 'phone'].includes(column.field ?? '') &&
      !namesBuyer &&
      (namesAttendee || has('', column.field))
    return columns.map((column) => (isUnowned(column) ? { ...column, field: undefined } : column))
  }
  return columns.map((column) => {
    const { field } = column
    if (
      field === undefined ||
      ['paddle', 'table', 'party', 'notes', 'acceptsTexts', 'refusesTexts'].includes(field)
    )
      return column
    const role = findRole(column)
    const isImplied = role === '' && namesAttendee && field in buyerFields && !hasBuyerContact
    return role === 'buyer' || isImplied
      ? { ...column, field: buyerFields[field as keyof typeof buyerFields] }
      : column
  })
}

/** Whether each row names a person and their companion, as `Name, Guest name` does. Both attend. */
export const listsCompanions = (columns: readonly GuestColumn[]): boolean =>
  columns.every(({ field, heading }) =>
    nameFields.includes(field) ? /guest|invitad/i.test(heading) : !buyerWords.test(keyOf(heading)),
  )
