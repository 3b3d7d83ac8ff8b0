/** Decides whether an e-mail address, a phone number or a full name describes a person. */

import { orderedNameKey } from '../../../protocol/office/same-guest.ts'
import type { PersonDescription } from '../../../protocol/values/person-description.ts'
import type { Contact } from '../directory/contacts.ts'

const keepDigits = (phone: string): string => phone.replace(/\D/g, '')

export function fits(
  { field, value }: PersonDescription,
  { email, name = '', phone = '' }: Contact,
): boolean {
  if (field === 'email') return email === value
  if (field === 'phone') return keepDigits(phone) === keepDigits(value)
  return orderedNameKey(name) === orderedNameKey(value)
}
