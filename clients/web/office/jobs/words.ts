/** The words for jobs, and for the acts and amounts of a sale's history. */
import type { SaleJob } from '../../../../protocol/permissions.ts'
import type { HistoryEntry } from '../../../../protocol/sale-staff.ts'
import { t } from '../../base/text.ts'
import { formatSigned } from '../../invoices/words.ts'
import { formatPercent } from '../settlement/consignors-page.tsx'

export const jobWords: Readonly<Record<SaleJob, string>> = {
  manager: t`Manager`,
  clerk: t`Clerk`,
  cashier: t`Cashier`,
  door: t`Door`,
}

export const describeJobs = (jobs: readonly string[]): string =>
  jobs.map((job) => jobWords[job as SaleJob]).join(', ') || t`No job`

const actWords: Readonly<Record<string, string>> = {
  create_sale: t`Created the sale`,
  create_draft: t`Created the sale`,
  edit_sale: t`Edited the sale`,
  edit_draft: t`Edited the sale`,
  publish_sale: t`Published the sale`,
  remove_sale: t`Removed the sale`,
  pause_sale: t`Paused the sale`,
  resume_sale: t`Resumed the sale`,
  extend_sale: t`Extended the sale`,
  close_sale: t`Closed the sale`,
  reopen_sale: t`Reopened the sale`,
  set_sale_staff: t`Changed jobs`,
  create_auction: t`Added a lot`,
  add_draft_lot: t`Added a lot`,
  edit_auction: t`Edited a lot`,
  edit_draft_lot: t`Edited a lot`,
  delete_draft_lot: t`Deleted a lot`,
  open_lot: t`Opened a lot`,
  close_auction: t`Closed a lot`,
  cancel_auction: t`Withdrew a lot`,
  pause_auction: t`Paused a lot`,
  resume_auction: t`Resumed a lot`,
  extend_auction: t`Extended a lot`,
  reopen_lot: t`Reopened a lot`,
  restart_lot: t`Restarted a lot`,
  relist_auction: t`Relisted a lot`,
  hammer_lot: t`Sold a lot`,
  pass_lot: t`Passed a lot`,
  sell_below_reserve: t`Sold below the reserve`,
  enter_paper_result: t`Entered a result from paper`,
  place_floor_bid: t`Took a bid in the room`,
  place_room_bid: t`Took a bid in the room`,
  set_asking_bid: t`Set the asking bid`,
  retract_bid: t`Took back a bid`,
  remove_bids: t`Removed bids`,
  remove_sale_bids: t`Removed bids`,
  enter_written_bid: t`Entered a written bid`,
  execute_written_bid: t`Placed a written bid`,
  withdraw_written_bid: t`Withdrew a written bid`,
  announce: t`Made an announcement`,
  add_person: t`Added a guest`,
  check_in: t`Checked a guest in`,
  undo_check_in: t`Undid a check-in`,
  approve_pledge: t`Approved a pledge`,
  import_people: t`Imported guests`,
  invite_buyer: t`Sent an invitation`,
  add_sign_in_link: t`Created a sign-in link`,
  admit_bidder: t`Gave or changed a paddle`,
  link_paddles: t`Linked two people`,
  unlink_paddle: t`Undid a link`,
  regroup_bids: t`Repriced a lot after a link`,
  merge_paddles: t`Merged paddles`,
  record_deposit: t`Recorded a deposit`,
  set_tax_exempt: t`Changed a tax exemption`,
  correct_purchase: t`Corrected a purchase`,
  correct_value: t`Corrected a lot’s value`,
  void_purchase: t`Voided a purchase`,
  offer_lot: t`Made an offer`,
  withdraw_offer: t`Withdrew an offer`,
  set_giving: t`Changed the giving settings`,
  add_appeal: t`Saved an appeal`,
  replace_appeal: t`Saved an appeal`,
  remove_appeal: t`Removed an appeal`,
  add_sale_item: t`Saved a fixed-price item`,
  replace_sale_item: t`Saved a fixed-price item`,
  remove_sale_item: t`Removed a fixed-price item`,
  donate: t`Entered a pledge`,
  order_item: t`Entered a pledge`,
  cancel_donation: t`Cancelled a pledge`,
  cancel_item_order: t`Cancelled a pledge`,
  add_invoice_line: t`Added a line to a bill`,
  remove_invoice_line: t`Removed a line from a bill`,
  issue_invoices: t`Issued invoices`,
  issue_auction_invoices: t`Issued invoices`,
  reissue_invoice: t`Reissued an invoice`,
  send_invoice: t`Sent an invoice`,
  issue_credit_note: t`Issued a credit note`,
  record_payment: t`Recorded a payment`,
  pay_account: t`Recorded a payment`,
  undo_payment: t`Undid a payment`,
  move_payment: t`Moved a payment`,
  record_refund: t`Recorded a refund`,
  charge_invoice: t`Requested a card charge`,
  charge_invoices: t`Requested charges to all saved cards`,
  resolve_payment_problem: t`Resolved a payment problem`,
  record_collection: t`Changed what is collected`,
  change_consignor: t`Changed a consignor`,
  add_expense: t`Added an expense`,
  remove_expense: t`Removed an expense`,
  record_payout: t`Recorded a payout`,
  undo_payout: t`Undid a payout`,
  settle_sale: t`Settled the sale`,
  send_statement: t`Sent a statement`,
  export_sale_accounts: t`Downloaded the accounts`,
  export_sale_workbook: t`Downloaded winners and donors`,
  get_paper: t`Downloaded a document to print`,
  get_pick_up_list: t`Downloaded a document to print`,
  note_amounts: t`Changed amounts`,
}

/** An act without words of its own is shown by its name. */
export const describeAct = (act: string): string =>
  actWords[act] ?? act.charAt(0).toUpperCase() + act.slice(1).replaceAll('_', ' ')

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
}

/** A name may end with the number of its tier. */
export function describeAmount(
  { after, before, name }: NonNullable<HistoryEntry['amounts']>[number],
  currency: string,
): string {
  const [kind = '', tier] = name.split(/(\d+)/)
  const format = (value: number): string =>
    kind.endsWith('Rate') ? formatPercent(value) : formatSigned(value, currency)
  const label = `${amountWords[kind] ?? kind}${tier ? ` (${tier})` : ''}`
  return `${label}: ${before === undefined ? '' : `${format(before)} → `}${format(after)}`
}
