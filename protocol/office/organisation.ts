/** The organisation's settings: its name, look, time zone and invoice details, and the contact details that it requires of bidders. */
import { z } from 'zod'
import { endpointLengthMax } from '../limits.ts'
import { contactFields as contactSchemas, linesOrNone } from '../values/contact-fields.ts'
import { currency, line } from '../values/fields.ts'

export const contactFields = ['email', 'phone', 'postalAddress'] as const
export type ContactField = (typeof contactFields)[number]

export const timeZoneError = 'must be an IANA time zone, such as Europe/Madrid'
const contactField = z.enum(contactFields, { error: `must be one of ${contactFields.join(', ')}` })

/** The settings that invoices and statements show. */
export const issuerFields = ['address', 'taxId', 'contactEmail', 'paymentInstructions'] as const

/** The settings that make the site the organisation's own. */
export const siteFields = ['logo', 'colour', 'currency'] as const

/** The settings for the paper and the wording of documents. */
export const stationeryFields = ['organisationKind', 'paperSize', 'receiptWording'] as const

const daysError = 'must be a whole number of days from 0 to 365'
const logoError = 'must be the address of an uploaded picture (/pictures/…), or an https address'
const colourError = 'must be a colour such as #1a5fb4'
const logoPattern =
  /^(?:|\/pictures(?:\/[\w-]+)+\.\w+|https:\/\/[a-zA-Z\d][a-zA-Z\d.-]*(?::\d{1,5})?(?:[/?][\w!$%&()*+,./:;=?@[\]~-]*)?)$/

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
    .describe('IANA time zone for e-mail, documents and accounts. An empty string restores the default, UTC'),
  requiredContact: z
    .array(contactField, { error: `must be a list of ${contactFields.join(', ')}` })
    .exactOptional()
    .describe('Contact details that a bidder must give to register. Default: none'),
  address: contactSchemas.postalAddress.describe('Postal address on invoices. An empty string removes it'),
  taxId: z
    .union([z.literal(''), line(64)], { error: 'must be one line of at most 64 characters' })
    .exactOptional()
    .describe('Tax or charity number on invoices. An empty string removes it'),
  contactEmail: contactSchemas.email.describe('E-mail address on invoices. An empty string removes it'),
  publicContact: linesOrNone(500)
    .exactOptional()
    .describe('Contact details that every public page shows. An empty string removes them'),
  paymentInstructions: linesOrNone(1_000)
    .exactOptional()
    .describe('How to pay an invoice, such as bank details. An empty string removes it'),
  organisationKind: z
    .enum(['', 'charity', 'saleroom'], { error: 'must be charity or saleroom' })
    .exactOptional()
    .describe(
      "A charity's receipts always say what was given in return, and a saleroom's office leaves out donors. An empty string removes it",
    ),
  paperSize: z
    .enum(['', 'a4', 'letter'], { error: 'must be a4 or letter' })
    .exactOptional()
    .describe('Paper size of PDFs. An empty string restores the default, which follows the time zone'),
  receiptWording: linesOrNone(1_000)
    .exactOptional()
    .describe('Tax wording on receipts and on letters to donors. An empty string removes it'),
  paymentDays: z
    .int({ error: daysError })
    .min(0, { error: daysError })
    .max(365, { error: daysError })
    .exactOptional()
    .describe('The days that buyers have to pay a new invoice. Default: 0'),
  logo: z
    .string({ error: logoError })
    .max(endpointLengthMax, { error: logoError })
    .regex(logoPattern, { error: logoError })
    .exactOptional()
    .describe('Address of the logo and icon of the pages. An empty string removes it'),
  colour: z
    .string({ error: colourError })
    .regex(/^(?:#[\da-fA-F]{6})?$/, { error: colourError })
    .exactOptional()
    .describe('Colour of the buttons and links, as `#rrggbb`. An empty string restores the default'),
  currency: z
    .union([z.literal(''), currency], { error: 'must be three capital letters (ISO 4217)' })
    .exactOptional()
    .describe(
      'Default currency of new sales and auctions. An empty string restores `MARTILLO_DEFAULT_CURRENCY`',
    ),
}

/** Fields of GET /house; each is absent until it is set. */
export const organisationSettings = {
  organisationName: z.string().exactOptional().describe('Shown to bidders and in e-mail'),
  timeZone: z
    .string()
    .exactOptional()
    .describe('IANA time zone for e-mail, documents and accounts. Absent: UTC'),
  requiredContact: z
    .array(contactField)
    .readonly()
    .exactOptional()
    .describe('Contact details that a bidder must give to register'),
  address: z.string().exactOptional().describe('Postal address on invoices'),
  taxId: z.string().exactOptional().describe('Tax or charity number on invoices'),
  contactEmail: z.string().exactOptional().describe('E-mail address on invoices'),
  publicContact: z.string().exactOptional().describe('Contact details on public pages'),
  paymentInstructions: z.string().exactOptional().describe('How to pay an invoice'),
  organisationKind: z.enum(['charity', 'saleroom']).exactOptional(),
  paperSize: z
    .enum(['a4', 'letter'])
    .exactOptional()
    .describe(
      'Paper size of PDFs. Absent: the usual size in the time zone of the sale, or else of the organisation',
    ),
  receiptWording: z.string().exactOptional().describe('Tax wording on receipts'),
  paymentDays: z.int().exactOptional().describe('The days that buyers have to pay a new invoice'),
  logo: z.string().exactOptional().describe('Address of the logo'),
  colour: z.string().exactOptional().describe('Colour of the buttons and links, as `#rrggbb`'),
  currency: z.string().exactOptional().describe('Default currency of new sales'),
}
