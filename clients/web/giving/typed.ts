/** Reads the numbers in the forms for pledges. Each function throws `FieldError` for the field `name`. */
import { itemUnitsMax } from '../../../protocol/office/billing/giving-terms.ts'
import { t } from '../base/text.ts'
import { FieldError } from '../base/ui/form.tsx'
import { readAmountField } from '../staff/typed-values.ts'

export function readRequiredAmount(name: string, text: string, currency: string): number {
  const amount = readAmountField(name, text, currency)
  if (!amount) throw new FieldError(name, t`Enter an amount.`)
  return amount
}

export function readQuantity(name: string, text: string, least = 1): number {
  const quantity = /^\d+$/.test(text.trim()) ? Number(text) : -1
  if (quantity < least || quantity > itemUnitsMax)
    throw new FieldError(name, t`Enter a whole number from ${least} to ${itemUnitsMax}.`)
  return quantity
}

/** Several numbers are separated by spaces or commas. */
export function readPaddleNumbers(name: string, text: string): number[] {
  const words = text.split(/[\s,]+/).filter((word) => word !== '')
  if (words.length === 0 || !words.every((word) => /^0*[1-9]\d{0,8}$/.test(word)))
    throw new FieldError(name, t`Enter a paddle number, or several with spaces between them.`)
  return words.map(Number)
}
