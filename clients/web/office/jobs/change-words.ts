/** The words for the amounts and settings that an audit event records. */
import { removedSuffix } from '../../../../protocol/ledger/setting-changes.ts'
import type { HistoryEntry } from '../../../../protocol/office/sale-staff.ts'
import { t } from '../../base/text.ts'
import { momentInWords } from '../../base/words.ts'
import { formatSigned } from '../../invoices/words.ts'
import { formatDuration, nameField } from '../../proofs/entry-words.ts'
import { saleLabels } from '../catalogue/sale-values.ts'
import { formatPercent } from '../settlement/consignors-page.tsx'

export type AmountChange = NonNullable<HistoryEntry['amounts']>[number]

/** Sums of money, and rates. */
const amountWords: Readonly<Record<string, string>> = {
  amount: t`Amount`,
  other: t`Amount`,
  balance: t`Balance`,
  paid: t`Paid`,
  refunded: t`Refunded`,
  credited: t`Credited`,
  invoiced: t`Invoiced in this sale`,
  charged: t`Paid by card in this sale`,
  price: t`Price`,
  item: t`Price`,
  total: t`Total`,
  discount: t`Discount`,
  shipping: t`Shipping`,
  donation: t`Donation`,
  deposit: t`Deposit`,
  limit: t`Limit`,
  commission: t`Commission`,
  commissionRate: t`Commission`,
  commissionMinimum: t`Minimum commission`,
  commissionFrom: t`Start of tier`,
  premiumFrom: t`Start of tier`,
  premiumRate: t`Buyer’s premium`,
  taxRate: t`Tax`,
  fee: t`Fees`,
  expenseTotal: t`Expenses`,
  paidOut: t`Paid out`,
  owed: t`Owed`,
  owedTotal: t`Owed by these buyers in all`,
  commissionTaxRate: t`Tax on commission`,
  classTaxRate: t`Class tax on the hammer price`,
  classPremiumTaxRate: t`Class tax on the premium`,
  classCommissionTaxRate: t`Class tax on commission`,
  openingBid: t`Opening bid`,
  buyNow: t`Buy-now price`,
  lotFee: t`Fee per lot`,
  estimateLow: t`Low estimate`,
  estimateHigh: t`High estimate`,
  goal: t`Goal`,
  plausibleAmount: t`Pledges wait for staff above`,
  depositLeast: t`Deposit`,
  cardFeeRate: t`Card fee`,
  cardFeeFixed: t`Card fee for each payment`,
  platformFeeRate: t`Platform fee`,
  platformFeeFrom: t`Start of tier`,
  platformFeeMinimum: t`Minimum for each sold lot`,
}

/** Counts, times and durations. */
const numberWords: Readonly<Record<string, string>> = {
  paymentDays: t`Days until an invoice is due`,
  outageThresholdMs: t`Outage threshold`,
  outageExtensionMinMs: t`Extension after an outage`,
  recoveryMs: t`Recovery time`,
  archiveAfterMs: t`Archive ended lots after`,
  historyForMs: t`Keep history for`,
  opensAtMs: saleLabels.opensAt,
  closesAtMs: saleLabels.closesAt,
  closesEveryMs: t`Time between lots`,
  softCloseWindowMs: t`Late bids`,
  softCloseExtensionMs: t`Extension`,
  selfPaddlesFrom: t`First paddle for self-registration`,
  depositMultiple: t`Limit as a multiple of the deposit`,
  port: t`Port`,
  dailyQuota: t`Daily limit of messages`,
  perDay: t`Texts per day`,
  perNumber: t`Alerts per number and day`,
  perSecond: t`Segments per second`,
}

/** An event records these as 1 or 0. */
const switchWords: Readonly<Record<string, string>> = {
  allowsLowerMaximum: saleLabels.allowsLowerMaximum,
  consignorsMayBid: saleLabels.consignorsMayBid,
  extendsAlone: saleLabels.extendsAlone,
  needsApproval: saleLabels.needsApproval,
  refusesImplausibleBids: saleLabels.refusesImplausibleBids,
  requiresCard: saleLabels.requiresCard,
  showsAdvanceBids: saleLabels.showsAdvanceBids,
  showsCollection: t`Show everybody where to collect`,
  showsDonors: t`Show who gave the lots`,
  donations: t`Ask for donations on the sale’s page`,
  open: t`Shown to bidders`,
  vouched: t`Vouched for`,
  mail: t`E-mail`,
  texts: t`Text messages`,
  cards: t`Card payments`,
  backup: t`Backup`,
  webhook: t`Stripe’s webhook`,
}

/** An event only names these. */
const textWords: Readonly<Record<string, string>> = {
  ...saleLabels,
  address: t`Address on invoices`,
  colour: t`Colour`,
  contactEmail: t`Contact for buyers`,
  logo: t`Logo`,
  organisationKind: t`Kind of organisation`,
  organisationName: t`Organisation name`,
  paperSize: t`Paper size`,
  paymentInstructions: t`How to pay`,
  publicContact: t`Public contact details`,
  receiptWording: t`Tax wording on receipts`,
  requiredContact: t`Required contact details`,
  taxId: t`Tax or charity number`,
  name: t`Name`,
  email: t`E-mail`,
  phone: t`Phone`,
  postalAddress: t`Postal address`,
  levels: t`Levels`,
  lot: t`Lot number`,
  item: t`Details`,
  images: t`Pictures`,
  estimate: t`Estimate`,
  provenance: t`Provenance`,
  tags: t`Tags`,
  private: t`Private fields`,
  host: t`Mail server`,
  from: t`Sender’s address`,
  user: t`User name`,
  password: t`Password`,
  authToken: t`Auth token`,
  key: t`Secret key`,
}

/** A name may end with the number of its tier, charge class or paddle, and then with a mark that the setting was removed. */
function parseName(name: string) {
  const isRemoved = name.endsWith(removedSuffix)
  const [kind = '', tier] = (isRemoved ? name.slice(0, -removedSuffix.length) : name).split(/(\d+)/)
  return { isRemoved, kind, tier }
}

export const isMoneyChange = ({ name }: AmountChange): boolean => parseName(name).kind in amountWords

function formatValue(kind: string, value: number, currency: string): string {
  if (kind in switchWords) return value === 0 ? t`No` : t`Yes`
  if (kind.endsWith('Rate')) return formatPercent(value)
  if (kind in amountWords) return formatSigned(value, currency)
  if (kind.endsWith('AtMs')) return momentInWords(value)
  return kind.endsWith('Ms') ? formatDuration(value) : String(value)
}

export function describeAmount({ after, before, name }: AmountChange, currency: string): string {
  const { isRemoved, kind, tier } = parseName(name)
  const words = amountWords[kind] ?? numberWords[kind] ?? switchWords[kind] ?? nameField(kind)
  const label = kind === 'owed' && tier ? t`Owed by paddle ${tier}` : `${words}${tier ? ` (${tier})` : ''}`

  const show = (value: number | undefined): string =>
    value === undefined ? t`not set` : formatValue(kind, value, currency)
  return `${label}: ${show(before)} → ${show(isRemoved ? undefined : after)}`
}

/** These fields of a request are no settings. */
const requestFields = ['reason', 'version']

/** Names the changed fields that no amount describes. */
export function describeFields(fields: readonly string[], amounts: readonly AmountChange[]): string[] {
  const hasAmount = (field: string): boolean => amounts.some(({ name }) => name.startsWith(field))
  return fields
    .filter((field) => !hasAmount(field) && !requestFields.includes(field))
    .map((field) => t`${textWords[field] ?? nameField(field)}: changed`)
}
