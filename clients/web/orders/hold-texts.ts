/** Tells staff why the books keep a lot back, and what they can do about it. */
import type { MoneyHold } from '../../../protocol/office/order-marks.ts'
import { t } from '../base/text.ts'

export const holdTexts = {
  written_off: t`The debt was written off. Record a payment, release the lot, or void the purchase.`,
  credited: t`The lot was credited in full. Release it, or void the purchase.`,
  lost: t`The lot is lost or broken. Mark the order as failed.`,
  unmatched: t`An unmatched payment may be for this lot. Settle it under payment problems.`,
  disputed: t`A payment of this buyer is disputed. Wait for the bank, or release the lot. If the dispute is lost, collect the debt.`,
  shipping: t`The shipping is not paid. Collect it, or release the lot.`,
  staff: t`On hold`,
  address: t`The address has changed since packing began. Check it with the buyer, and label the parcel again.`,
}

export const holdNames: Readonly<Record<MoneyHold, string>> = {
  unpaid: t`not paid`,
  written_off: t`written off`,
  credited: t`credited in full`,
  unmatched: t`unmatched payment`,
  disputed: t`disputed payment`,
  shipping: t`unpaid shipping`,
}
