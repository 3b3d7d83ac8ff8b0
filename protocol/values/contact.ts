/**
 * Checks and normalises e-mail addresses, phone numbers and postal addresses, the same way in server, browser and CLI.
 *
 * A `fault` continues a sentence that begins with the field's name. It never repeats the input, so it is safe to log.
 * contact-fields.ts has the same checks as schemas. Source: RFC 5321 (lengths), RFC 6531, E.164.
 */

import { lastOf } from './built-ins.ts'
import { listPhones, preferMobile } from './phones.ts'
import { visibleTextFault, withoutLayout } from './visible-text.ts'

/** Every supported runtime has `URL`, but this module is compiled without Node or DOM types. */
declare const URL: new (url: string) => { readonly hostname: string }

export const emailLengthMax = 254
export const phoneLengthMax = 48
export const postalAddressLengthMax = 500
const localPartLength = 64

export type Normalised =
  { readonly ok: true; readonly value: string } | { readonly ok: false; readonly fault: string }

const accept = (value: string): Normalised => ({ ok: true, value })
const refuse = (fault: string): Normalised => ({ ok: false, fault })

const lineBreak = /[\n\r\v\f\u0085\u2028\u2029]/
const localWord = /^[\p{L}\p{M}\p{N}!#$%&'*+/=?^_`{|}~-]+$/u
const domainCharacters = /^[\p{L}\p{M}\p{N}\p{Join_Control}.\u3002\uFF0E-]+$/u
const domainLabel = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/

/**
 * The one spelling of an address that is stored, compared and mailed to: trimmed, in lower case, and with an
 * international domain in its ASCII form. Dots and `+tags` stay, because only the mail provider knows what they mean.
 */
export function normaliseEmail(input: string): Normalised {
  const text = withoutLayout(input).trim().replace('\uFF20', '@')
  if (lineBreak.test(text)) return refuse('must not contain a line break')
  if (/\s/.test(text)) return refuse('must be one address without spaces, such as name@example.com')
  const [before = '', after = '', ...more] = text.split('@')
  if (before === '' || after === '' || more.length > 0)
    return refuse('must be one e-mail address, such as name@example.com')
  const local = before.toLowerCase().normalize('NFC').replaceAll('\u2019', "'")
  // Some mail software decodes "=?...?=" inside an address, and would deliver to a different one.
  const isPlain = !local.includes('=?') && !/\p{Default_Ignorable_Code_Point}/u.test(local)
  if (!isPlain || !local.split('.').every((word) => localWord.test(word)))
    return refuse('has a character or a dot before the @ that an e-mail address cannot have there')
  const domain = encodeDomain(after)
  if (domain === undefined) return refuse('must have a domain after the @, such as example.com')
  const value = `${local}@${domain}`
  if (local.length > localPartLength || value.length > emailLengthMax)
    return refuse(
      `must have at most ${emailLengthMax} characters, and at most ${localPartLength} before the @`,
    )
  return accept(value)
}

function encodeDomain(domain: string): string | undefined {
  if (!domainCharacters.test(domain)) return undefined
  try {
    const labels = new URL(`http://${domain}`).hostname.split('.')
    const isName = labels.length > 1 && /^[a-z]/.test(lastOf(labels) ?? '')
    return isName && labels.every((label) => domainLabel.test(label)) ? labels.join('.') : undefined
  } catch {
    return undefined
  }
}

const phoneShape =
  /^\(?\+?[\p{Nd} ()./\u00B7-]+(?:,? ?(?:x|ext\.?|extension|extensi\u00F3n|#):? ?\p{Nd}{1,6})?$/iu

/** Keeps the number as it was written, because people read it. Only spaces and dashes are unified. Of several, it takes one that is labelled as mobile. */
export function normalisePhone(input: string): Normalised {
  const [best, ...others] = listPhones(input).sort(preferMobile)
  const text =
    best && (others.length === 0 || best.kind === 'mobile')
      ? best.number
      : withoutLayout(input).normalize('NFKC').trim()
  if (lineBreak.test(text)) return refuse('must not contain a line break')
  const value = text.replace(/\s+/g, ' ').replace(/[\p{Pd}\u2212\u30FC]/gu, '-')
  if (value.length > phoneLengthMax) return refuse(`must have at most ${phoneLengthMax} characters`)
  const digits = value.match(/\p{Nd}/gu)?.length ?? 0
  if (!phoneShape.test(value) || digits < 5 || digits > 24)
    return refuse('must be one phone number of at least 5 digits, such as +1 202 555 0143')
  return accept(value)
}

/** Free text in any script. Lines are trimmed and joined by `\n`, and empty lines are dropped. */
export function normalisePostalAddress(input: string): Normalised {
  return normaliseLines(input, postalAddressLengthMax)
}

/** Trims each line and drops empty lines. */
export function normaliseLines(input: string, lengthMax: number): Normalised {
  const lines = input
    .split(lineBreak)
    .map((line) => line.replaceAll('\t', ' ').trim())
    .filter((line) => line !== '')
  const value = lines.join('\n')
  if (value === '' || value.length > lengthMax) return refuse(`must be text of 1 to ${lengthMax} characters`)
  const fault = lines.map(visibleTextFault).find((one) => one !== undefined)
  return fault === undefined ? accept(value) : refuse(`must be text that can be read, but it ${fault}`)
}

/** Tells one postal address of a person from the next, without its text. */
export const nameAddressVersion = (ownerId: string, changes = 0): string => `${ownerId}/${changes}`
