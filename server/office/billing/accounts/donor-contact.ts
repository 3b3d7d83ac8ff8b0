/** Finds a donor's contact details in a lot's private fields, which keep the headings of the organiser's spreadsheet. */
import { deburr } from 'es-toolkit'

type DonorContact = Partial<Record<'email' | 'phone' | 'postalAddress', string>>

const kinds: readonly (readonly [keyof DonorContact, RegExp])[] = [
  ['email', /e-?mail|correo/],
  ['phone', /phone|mobile|cell|\btel\b|telefono|movil|celular/],
  ['postalAddress', /address|direccion/],
]

/** On a lot with a donor, a heading that names nobody else is about the donor. */
const ownHeading =
  /donor|donante|^(contact|e-?mail|(tele)?phone|mobile|cell|(mailing )?address|correo|telefono|direccion)(?!.*(seller|consign|buyer|winner|solicit|volunteer))/

/** Sorts a cell such as `Pat, pat@example.org, 555-0100` by what its parts look like. */
function splitContact(text: string): DonorContact {
  const mailbox = /[^\s,;<>()/]{1,64}@[^\s,;<>()/]+/g
  const number = /(?<![\d-])(?!\d{5}[- ])[+(]?\d(?:[ ().-]{0,2}\d){6,14}/g
  const rest = text.replace(mailbox, '')
  const place = rest.replace(number, '').replace(/^[\s,;/]+|[\s,;/]+$/g, '')
  return {
    email: text.match(mailbox)?.join(', ') ?? '',
    phone: rest.match(number)?.join(', ') ?? '',
    postalAddress: /\d.*\p{L}{2}|\p{L} \p{L}+,? \d/u.test(place) ? place : '',
  }
}

/** Several fields of one kind, such as two address lines, are joined with commas. */
export function findDonorContact(fields: Iterable<readonly [string, string]>): DonorContact {
  const contact: DonorContact = {}
  for (const [heading, value] of fields) {
    const words = deburr(heading).toLowerCase()
    if (value === '' || !ownHeading.test(words)) continue
    const [named, other] = kinds.filter(([, pattern]) =>
      pattern.test(words.replace(/(?<=mail) address|direccion de (?=correo)/, '')),
    )
    const isMixed = named === undefined ? words.includes('contact') : other !== undefined
    const found: DonorContact = isMixed ? splitContact(value) : named ? { [named[0]]: value } : {}
    for (const [kind] of kinds)
      if (found[kind]) contact[kind] = [contact[kind], found[kind]].filter(Boolean).join(', ')
  }
  return contact
}
