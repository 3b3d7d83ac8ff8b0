/** Lists what an act on a person moves, restores and leaves. Source: docs/internals/spec.md GUEST12. */
import type { JSX } from 'preact'
import type { PreviewBody, PreviewItem } from '../../../protocol/office/billing/previews.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { methodWords } from '../invoices/words.ts'

interface PreviewProps {
  readonly preview: PreviewBody
  /** For a block: whether staff have chosen to remove this item too. */
  readonly isRemoved?: (item: PreviewItem) => boolean
}

export const isPledge = ({ kind }: PreviewItem): boolean => kind === 'donation' || kind === 'order'

/** The marks keep right-to-left text from reordering the words around it. */
const isolate = (text: string): string => `\u2068${text}\u2069`

export function nameInPreview({ people }: PreviewBody, id: string): string {
  return isolate(people.find(({ bidderId }) => bidderId === id)?.name ?? id)
}

function nameItem({ amount, kind, lot, method = 'cash', title: given }: PreviewItem): string {
  const title = given === undefined ? t`(none)` : isolate(given)
  const lotTitle = lot === undefined ? title : t`lot ${lot}: ${title}`
  return {
    bid: amount === undefined ? t`Bid on ${lotTitle}` : t`Leading bid on ${lotTitle}`,
    purchase: t`Won ${lotTitle}`,
    donation: t`Pledge: ${title}`,
    order: t`Order: ${title}`,
    charge: title,
    payment: t`Payment: ${methodWords[method]}`,
    deposit: t`Deposit`,
    card: t`Saved card`,
    name: t`Name: ${title}`,
    email: t`E-mail: ${title}`,
    phone: t`Phone: ${title}`,
    postalAddress: t`Postal address: ${title}`,
    table: t`Table: ${title}`,
  }[kind]
}

function describeItem(item: PreviewItem): string {
  const { amount, currency, effect, isCollected, isWaiting, newAmount, restoredTo } = item
  if (effect === 'restored')
    return `${nameItem(item)} → ${restoredTo === undefined ? t`(none)` : isolate(restoredTo)}`

  const amounts = [amount, newAmount].flatMap((one) =>
    one === undefined || currency === undefined ? [] : money(one, currency),
  )
  return [
    nameItem(item),
    amounts.join(' → '),
    isCollected && t`already collected`,
    isWaiting && t`waiting for approval`,
  ]
    .filter(Boolean)
    .join(' · ')
}

function chooseHeading({ isRemoved, preview }: PreviewProps, item: PreviewItem): string {
  if (isRemoved?.(item)) return t`Will be removed`
  if (item.effect === 'restored') return t`Will be restored`
  const name = nameInPreview(preview, item.bidderId)
  return item.toId === undefined
    ? t`Stays with ${name}`
    : t`Moves from ${name} to ${nameInPreview(preview, item.toId)}`
}

/** Shows what changes first, and then what stays. */
export function ActPreview(props: PreviewProps): JSX.Element {
  const { isRemoved, preview } = props
  const stays = (item: PreviewItem): boolean => item.effect === 'stays' && !isRemoved?.(item)
  const groups = new Map<string, PreviewItem[]>()
  for (const item of [...preview.items.filter((one) => !stays(one)), ...preview.items.filter(stays)]) {
    const heading = chooseHeading(props, item)
    groups.set(heading, [...(groups.get(heading) ?? []), item])
  }

  return (
    <div class="act-preview">
      {[...groups].map(([heading, items]) => (
        <div key={heading}>
          <strong>{heading}</strong>
          <ul>
            {items.map((item) => (
              <li key={`${item.kind} ${item.saleId} ${item.id}`}>{describeItem(item)}</li>
            ))}
          </ul>
        </div>
      ))}
      {preview.withheld > 0 && (
        <p class="hint">{t`Bids, pledges or payments that your job does not show: ${preview.withheld}. Ask a manager of the sale about them.`}</p>
      )}
    </div>
  )
}
