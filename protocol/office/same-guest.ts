/** Checks a guest's details, and decides whether two sets of details describe one person. Servers and clients agree on both. */

import { nameLengthMax, paddleNumberMax } from '../limits.ts'
import { normaliseEmail, normalisePhone, normalisePostalAddress } from '../values/contact.ts'
import { visibleTextFault } from '../values/visible-text.ts'
import type { Guest } from './guests.ts'

/** `fault` continues a sentence that begins with the field's name. */
type CheckedGuest =
  | { readonly ok: true; readonly guest: Guest }
  | { readonly ok: false; readonly field: keyof Guest; readonly fault: string }

export const seatFields = ['table', 'party', 'notes'] as const

const normaliseText =
  (lengthMax: number) =>
  (text: string): ReturnType<typeof normalisePhone> => {
    const value = text.trim().replace(/\s+/g, ' ')
    const fault =
      value.length > lengthMax ? `must have at most ${lengthMax} characters` : visibleTextFault(value)
    return fault === undefined ? { ok: true, value } : { ok: false, fault }
  }

const normalisers = [
  ['email', normaliseEmail],
  ['phone', normalisePhone],
  ['postalAddress', normalisePostalAddress],
  ['table', normaliseText(100)],
  ['party', normaliseText(200)],
  ['notes', normaliseText(1_000)],
] as const

/** Normalises the details, and leaves out blank ones. */
export function checkGuest(given: Guest): CheckedGuest {
  const name = given.name.trim().replace(/[^\S\n\r]+/g, ' ')
  if (name === '' || name.length > nameLengthMax)
    return { ok: false, field: 'name', fault: `must be text of 1 to ${nameLengthMax} characters` }
  const hidden = visibleTextFault(name)
  if (hidden !== undefined)
    return { ok: false, field: 'name', fault: `must be text that can be read, but it ${hidden}` }
  const guest: Guest = { name, ...(given.refusesTexts && { refusesTexts: true }) }
  for (const [field, normalise] of normalisers) {
    const text = given[field] ?? ''
    if (text.trim() === '') continue
    const result = normalise(text)
    if (!result.ok) return { ok: false, field, fault: result.fault }
    guest[field] = result.value
  }
  const { paddle } = given
  if (paddle === undefined) return { ok: true, guest }
  return Number.isInteger(paddle) && paddle >= 1 && paddle <= paddleNumberMax
    ? { ok: true, guest: { ...guest, paddle } }
    : { ok: false, field: 'paddle', fault: `must be a whole number from 1 to ${paddleNumberMax}` }
}

/** Lower-case words without accents or punctuation. The marks of other scripts stay, because they change the word. */
export const foldWords = (text: string): string =>
  text
    .normalize('NFKD')
    .replace(/[\u0300-\u036F]|\p{Default_Ignorable_Code_Point}/gu, '')
    .toLowerCase()
    .replace(/[^\p{L}\p{M}\p{N}]+/gu, ' ')
    .trim()

/** Equal for `José García` and `GARCIA, Jose`, but not for `José María` and `María José`. */
export function orderedNameKey(name: string): string {
  const [family = '', given = '', ...suffixes] = name.split(',')
  return (
    foldWords(/^\s*(jr|sr|i{2,3}|md|phd)\.?\s*$/i.test(given) ? name : `${given} ${family} ${suffixes}`) ||
    name
  )
}

/** Whether a name stands for someone who is not known yet, as `Guest of Hill` does. */
export const isStandIn = (name: string): boolean =>
  /\+ ?1/.test(name) ||
  /^(guest|invitad[oa]|acompanante|tb[acd]|unknown|spouse|partner)\b|\b(plus one|s guest|guest \d+)\b|^(?!.*and guest$).* guest$/.test(
    foldWords(name),
  )

/** Whether two names have a word in common, as a name and its correction do. */
export const sharesWord = (one: string, other: string): boolean =>
  foldWords(one)
    .split(' ')
    .some((word) => foldWords(other).split(' ').includes(word))

/** Ignores the order of the words, so it only suggests that two names are the same. */
export const nameKey = (name: string): string => foldWords(name).split(' ').sort().join(' ') || name

export const phoneDigits = (phone: string): string => phone.replace(/\P{Nd}/gu, '').replace(/^0+/, '')

/** Fewer digits than these are not enough to recognise a number without its prefix. */
export const localPhoneDigits = 7

/** Ignores punctuation, and a country or area code that only one of the numbers has. */
export function isSamePhone(one: string, other: string): boolean {
  const [short = '', long = ''] = [phoneDigits(one), phoneDigits(other)].sort((a, b) => a.length - b.length)
  return short === long || (short.length >= localPhoneDigits && long.endsWith(short))
}

/** Whether two rows of one list with the same name are one person. That takes a shared paddle, address or phone number. */
export function isRepeatedRow(one: Guest, other: Guest): boolean {
  if (one.paddle !== undefined && other.paddle !== undefined)
    return one.paddle === other.paddle && !isStandIn(one.name)
  const isShared =
    one.email !== undefined && other.email !== undefined
      ? one.email === other.email
      : one.phone !== undefined && other.phone !== undefined && isSamePhone(one.phone, other.phone)
  return isShared && !isStandIn(one.name)
}

/** Whether a guest can be a known person of the same name: they share an address or a paddle, or nothing tells them apart. */
export function areNamesakesOnePerson(one: Guest, other: Guest): boolean {
  const compare = <Value>(
    a: Value | undefined,
    b: Value | undefined,
    isSame = (x: Value, y: Value) => x === y,
  ) => (a === undefined || b === undefined ? undefined : isSame(a, b))
  const email = compare(one.email, other.email)
  const paddle = compare(one.paddle, other.paddle)
  if (email === true || paddle === true) return true
  if (email === false) return false
  const postalAddress = compare(
    one.postalAddress,
    other.postalAddress,
    (a, b) => foldWords(a) === foldWords(b),
  )
  return compare(one.phone, other.phone, isSamePhone) ?? (paddle !== false && postalAddress !== false)
}
