/** Recognises the headings of a guest list, in English and Spanish. */
import { foldWords } from '../../../protocol/same-guest.ts'
import type { Column } from './table.ts'

/** Headings are compared without case, accents, spaces or punctuation. Where a list has several, the earlier one here wins. */
const headings = {
  firstName: 'first name, first, given name, forename, fname, nombre de pila, primer nombre',
  middleName: 'middle name, middle, middle initial, additional name, segundo nombre',
  lastName:
    'last name, last, surname, family name, lname, apellidos, apellido, primer apellido, apellido paterno, apellido 1',
  secondLastName: 'segundo apellido, apellido materno, apellido 2',
  name:
    'full name, nombre completo, nombre y apellidos, nombre y apellido, apellidos y nombre, apellido y nombre, ' +
    'first and last name, name, names, display name, nombre, nombres, guest, guests, attendee, invitado, invitada, ' +
    'invitados, asistente, bidder, buyer, postor, pujador, comprador',
  email:
    'email, email address, email 1 value, primary email, email 1, mail, correo electronico, correo, ' +
    'direccion de correo electronico, direccion de correo, direccion de email, correo e, personal email, home email, ' +
    'work email, email 2, email 2 address',
  phone:
    'mobile, mobile phone, cell, cell phone, movil, telefono movil, celular, telefono celular, phone, telephone, tel, ' +
    'phone 1 value, primary phone, phone 1, contact number, telefono, tlf, tfno, whatsapp, home phone, work phone, ' +
    'business phone, telefono fijo, phone 2',
  street:
    'address, postal address, mailing address, street address, address 1, address line 1, street, street 1, home address, ' +
    'home street, billing address, direccion, direccion postal, direccion 1, domicilio, calle',
  street2: 'address 2, address line 2, street 2, apartment, apt, suite, direccion 2, piso, colonia',
  city: 'city, town, town city, city town, home city, ciudad, localidad, poblacion, municipio',
  region: 'state, province, state province, county, region, home state, provincia, comunidad autonoma',
  postcode: 'zip, zip code, postcode, postal code, zip postal code, home postal code, codigo postal, cp',
  country: 'country, country region, pais',
  paddle: 'paddle, bidder number, bid number, buyer number, paleta, numero de postor, numero de pujador',
} as const

export type GuestField = keyof typeof headings

export interface GuestColumn extends Column {
  /** Absent: the column is not imported. */
  readonly field?: GuestField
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

function recognise(heading: string): { field: GuestField; rank: number } | undefined {
  if (heading.length > 80) return undefined
  const whole = keyOf(heading)
  const key = keyOf(heading.replace(/\((optional|required|opcional|obligatorio)\)/i, ''))
  const bare = key.replace(/^(guest|attendee|bidder|buyer|contact|your)s?|(invitado|asistente|contacto)$/, '')
  const found = known.get(whole) ?? known.get(key) ?? known.get(bare)
  if (found !== undefined) return found
  const numbered = known.get(bare.replace(/^number|number$/, ''))
  return numbered?.field === 'phone' || numbered?.field === 'paddle' ? numbered : undefined
}

export const isGuestHeading = (heading: string): boolean => recognise(heading) !== undefined

/** The columns with their fields, and for each field its columns in order of preference. */
export function mapGuestColumns(columns: readonly Column[]): {
  columns: readonly GuestColumn[]
  byField: ReadonlyMap<GuestField, readonly Column[]>
} {
  const found = columns.map((column) => ({ column, ...recognise(column.heading) }))
  const has = (wanted: GuestField): boolean => found.some(({ field }) => field === wanted)
  // Beside a column of last names, "Name" and "Nombre" hold first names.
  const first = found.find(({ column }) => /^(names?|nombres?)$/.test(keyOf(column.heading)))
  if (first !== undefined && has('lastName') && !has('firstName')) first.field = 'firstName'
  const byField = new Map<GuestField, Column[]>()
  for (const { column, field } of found.toSorted((a, b) => (a.rank ?? 0) - (b.rank ?? 0)))
    if (field !== undefined) byField.set(field, [...(byField.get(field) ?? []), column])
  return { columns: found.map(({ column, field }) => ({ ...column, ...(field && { field }) })), byField }
}
