/**
 * The contact details in a buyer's record, and how a command changes them.
 *
 * Servers normalise the values (protocol/values/contact.ts). The state machine checks only their lengths and compares addresses
 * exactly, so its results do not depend on a runtime's Unicode tables.
 * Source: docs/internals/spec.md BUYER8.
 */
import { added, count, mark, optional, record, text, type ValueOf, word } from '../../../../lib/wire/codec.ts'
import {
  emailLengthMax,
  phoneLengthMax,
  postalAddressLengthMax,
} from '../../../../protocol/values/contact.ts'

export const languageCodec = word({ en: 1, es: 2 })
export const emailStatusCodec = word({ unverified: 1, vouched: 2, verified: 3 })

export const contactCodec = record('contact', {
  email: optional(text()),
  /** Present exactly when `email` is. */
  emailStatus: optional(emailStatusCodec),
  /** Orders the records that have the same address: a later claim has a higher number. */
  claim: optional(count),
  phone: optional(text()),
  postalAddress: optional(text()),
  language: optional(languageCodec),
  mailOptOut: optional(mark),
  /** The unverified address may be a stranger's, and signs nobody in (ways-in.ts). */
  isDoubted: added(mark),
})
export type Contact = ValueOf<typeof contactCodec>

/** Details of a removed buyer that are kept only to collect an unpaid purchase. */
export const retainedCodec = record('retained details', {
  name: text(),
  email: optional(text()),
  phone: optional(text()),
  postalAddress: optional(text()),
})
export type RetainedDetails = ValueOf<typeof retainedCodec>

/** Fields of a command. An absent field stays as it is, and an empty text clears it. */
export const contactChange = {
  /** Normalised by `normaliseEmail`. */
  email: added(text()),
  phone: added(text()),
  postalAddress: added(text()),
  language: added(languageCodec),
}
export type ContactChange = Pick<Contact, keyof typeof contactChange>

export function hasContactChange({ email, language, phone, postalAddress }: ContactChange): boolean {
  return (email ?? phone ?? postalAddress ?? language) !== undefined
}

export function isValidContact({ email = '', phone = '', postalAddress = '' }: ContactChange): boolean {
  return (
    email.length <= emailLengthMax &&
    phone.length <= phoneLengthMax &&
    postalAddress.length <= postalAddressLengthMax
  )
}

/** Leaves out undefined and empty fields, so that equal records have equal rows. */
export function dropEmpty<T extends object>(fields: { readonly [Name in keyof T]: T[Name] | undefined }): T {
  const kept: Record<string, unknown> = {}
  for (const name in fields) {
    const value = fields[name]
    if (value !== undefined && value !== '') kept[name] = value
  }
  return kept as T
}

/** Every replica must fold alike, so this uses no Unicode property, which could differ between versions of Node. */
export function foldWords(given: string): string[] {
  const plain = given.normalize('NFKD').replace(/[\u0300-\u036f]|[\u00ad\u200b-\u200f\ufeff]/g, '')
  const words = plain.toLowerCase().split(/[\s!-/:-@[-`{-~\u2010-\u201f]+/)
  return words.some((word) => word !== '') ? words.filter((word) => word !== '') : [plain.trim()]
}

/** Equal for `José García` and `GARCIA, Jose`. */
export const nameKey = (name: string): string => foldWords(name).sort().join(' ')
