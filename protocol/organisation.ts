/** The organisation's settings: its name, its time zone, and the contact details that it requires of bidders. */
import { z } from 'zod'
import { line } from './fields.ts'

export const contactFields = ['email', 'phone', 'postalAddress'] as const
export type ContactField = (typeof contactFields)[number]

export const timeZoneError = 'must be an IANA time zone, such as Europe/Madrid'
const contactField = z.enum(contactFields, { error: `must be one of ${contactFields.join(', ')}` })

/** Fields of POST /house. */
export const organisationChanges = {
  organisationName: z
    .union([z.literal(''), line(120)], { error: 'must be one line of at most 120 characters' })
    .exactOptional()
    .describe('Shown to bidders and in e-mail. An empty string removes it'),
  timeZone: z
    .string({ error: timeZoneError })
    .max(64, { error: timeZoneError })
    .exactOptional()
    .describe('IANA time zone for times in e-mail. An empty string restores the default, UTC'),
  requiredContact: z
    .array(contactField, { error: `must be a list of ${contactFields.join(', ')}` })
    .exactOptional()
    .describe('Contact details that a bidder must give to register. Default: none'),
}

/** Fields of GET /house; each is absent until it is set. */
export const organisationSettings = {
  organisationName: z.string().exactOptional().describe('Shown to bidders and in e-mail'),
  timeZone: z.string().exactOptional().describe('IANA time zone for times in e-mail. Absent: UTC'),
  requiredContact: z
    .array(contactField)
    .readonly()
    .exactOptional()
    .describe('Contact details that a bidder must give to register'),
}
