/** Finds the phone numbers in what people type, paste or export. Guest lists, forms and the API all read numbers here. */

/** The likeliest to get a text comes first. */
const kinds = ['mobile', 'unknown', 'landline', 'fax'] as const
export type PhoneKind = (typeof kinds)[number]

export interface LabelledPhone {
  /** As it was written, without its label. It may be no valid number. */
  readonly number: string
  readonly kind: PhoneKind
}

const labels: readonly (readonly [PhoneKind, RegExp])[] = [
  ['fax', /\bfax\b/i],
  ['mobile', /\b(mobile|mob|cell(ular|phone)?|iphone|m[oó]vil|cel(ular)?|sms|whatsapp)\b|^[mc]$/i],
  ['landline', /\b(home|work|office|business|landline|fijo|casa|trabajo|oficina)\b|^[hw]$/i],
  ['unknown', /\b(tel|(tele)?phone|tel[eé]fono|main|other)\b/i],
]

export const readPhoneLabel = (label: string): PhoneKind | undefined =>
  labels.find(([, words]) => words.test(label))?.[0]

const labelBefore = /^\(?(\p{L}+(?: \p{L}+)?)\)?[.:]*(?: -)? */u
const labelAfter = /(?: -)? ?\(?(\p{L}+(?: \p{L}+)?)\.?\)?$/u
/** Google's export joins the numbers of one label with three colons. */
const separator = /[;,\n/|]|:::| (?:or|o) /
/** A slash or a comma can also be part of one number, so each part must be long enough to stand alone. */
const wholeDigits = 7
/** Longer text is no list of numbers, and is not searched. */
const searchedLength = 200

function takeLabel(text: string): LabelledPhone {
  for (const shape of [labelBefore, labelAfter]) {
    const kind = readPhoneLabel(shape.exec(text)?.[1] ?? '')
    if (kind !== undefined) return { number: text.replace(shape, '') || text, kind }
  }
  return { number: text, kind: 'unknown' }
}

/** Returns at least one entry. It drops invisible marks, which address books put around a copied number. */
export function listPhones(written: string): LabelledPhone[] {
  const text = written
    .replace(/\p{Default_Ignorable_Code_Point}/gu, '')
    .normalize('NFKC')
    .trim()
    .replace(/^'/, '')
  if (text.length > searchedLength) return [{ number: text, kind: 'unknown' }]

  const parts = text.split(separator).map((part) => part.trim())
  const areWhole = parts.every((part) => part.replace(/\P{Nd}/gu, '').length >= wholeDigits)
  return (areWhole ? parts : [text]).map(takeLabel)
}

/** For a stable sort that puts mobile numbers first. */
export const preferMobile = (one: LabelledPhone, other: LabelledPhone): number =>
  kinds.indexOf(one.kind) - kinds.indexOf(other.kind)
