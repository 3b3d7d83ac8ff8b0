/** Recognises the e-mail address, phone number or full name that staff type in place of an id. */
import { normaliseEmail } from './contact.ts'

export interface PersonDescription {
  readonly field: 'email' | 'phone' | 'name'
  readonly value: string
}

/** One word, or a number without a plus sign, describes nobody, because a site's user ids look like that. */
export function readDescription(text: string): PersonDescription | undefined {
  const address = normaliseEmail(text)
  if (address.ok) return { field: 'email', value: address.value }
  if (/^\+\d[\d ().-]+$/.test(text)) return { field: 'phone', value: text }
  return /\S\s+\S/.test(text) ? { field: 'name', value: text } : undefined
}
