/** Puts the guest list reader's notices and errors into the page's language. */
import type { GuestField } from '../../../spreadsheets/tables/guest-columns.ts'
import type { GuestList } from '../../../spreadsheets/tables/guest-list.ts'
import type { TableError } from '../../../spreadsheets/tables/table.ts'
import { t } from '../../base/text.ts'
import { formatFinding, tableSummaries } from '../findings.tsx'

type Finding = GuestList['faults'][number] | GuestList['notices'][number] | TableError

const summaries: Readonly<Record<Finding['code'], string>> = {
  ...tableSummaries,
  address_kept: t`Two bidders share this e-mail address. Whoever reads it can sign in as either.`,
  address_shared: t`An earlier bidder has this e-mail address, so this one is imported without it.`,
  buyer_absent: t`This person bought tickets for others, and is not imported.`,
  name_repeated: t`An earlier row has this name. Both are imported, so skip one if they are the same person.`,
  column_missing: t`No column is called Name. Add a row of headings, or rename a column.`,
  column_unused: t`This column is not imported.`,
  duplicate: t`This repeats an earlier bidder, who is imported once.`,
  empty: t`The file has no bidders.`,
  paddle_repeated: t`An earlier bidder has this paddle number, so the two are linked and share a bill.`,
  phone_invalid: t`This is no phone number, so the bidder is imported without it.`,
  texts_refused: t`This bidder wants no texts, so the number is kept only in their notes.`,
  row_skipped: t`This row is not a bidder and is skipped.`,
  value_invalid: t`This value is missing or not valid.`,
  value_unused: t`This value is not imported, because a bidder can have only one.`,
}

export const describeFinding = (finding: Finding): string => formatFinding(finding, summaries[finding.code])

export const fieldNames: Readonly<Record<GuestField | 'postalAddress', string>> = {
  name: t`Name`,
  firstName: t`First name`,
  middleName: t`Middle name`,
  lastName: t`Last name`,
  secondLastName: t`Second last name`,
  email: t`E-mail`,
  phone: t`Phone`,
  phoneLabel: t`Type of phone`,
  acceptsTexts: t`Accepts texts`,
  refusesTexts: t`Refuses texts`,
  postalAddress: t`Postal address`,
  street: t`Postal address`,
  street2: t`Address, second line`,
  city: t`City`,
  region: t`State or province`,
  postcode: t`Postal code`,
  country: t`Country`,
  paddle: t`Paddle`,
  table: t`Table`,
  party: t`Party`,
  notes: t`Notes`,
  buyerName: t`Ticket buyer: ${t`Name`}`,
  buyerFirstName: t`Ticket buyer: ${t`First name`}`,
  buyerLastName: t`Ticket buyer: ${t`Last name`}`,
  buyerEmail: t`Ticket buyer: ${t`E-mail`}`,
  buyerPhone: t`Ticket buyer: ${t`Phone`}`,
}
