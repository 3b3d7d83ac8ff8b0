/** Lets an operator vouch for a seller, or stop vouching, and names the sellers who may be waiting for that. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SellersBody } from '../../../../protocol/office/billing/marketplace.ts'
import { apiOf } from '../../../core/api/index.ts'
import type { App } from '../../base/app.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton, Form, TextField } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { momentInWords } from '../../base/words.ts'
import { Link, Name, Panel } from '../../staff/parts.tsx'
import { Table } from '../../staff/table.tsx'

type Seller = SellersBody['sellers'][number] & { readonly isEarlier?: true }
type Review = NonNullable<SellersBody['review']>

const useReview = () => useLive((http) => apiOf(http).listSellers({ query: { review: 'true' } }))

async function vouch(app: App, subject: string, name: string): Promise<boolean> {
  const question = t`Vouch for ${name}? They and their staff can then add people, bid for them and enter results, and so could find a hidden maximum. Without a platform fee, they also handle money and saved cards.`
  if (!(await app.ask(question, t`Vouch`))) return false
  await apiOf(app.http).saveSeller({ body: { subject, name, vouched: true } })
  return true
}

async function stopVouching(app: App, { id: subject, name }: Seller): Promise<void> {
  // A sale may have begun since the page last read.
  const { review } = await apiOf(app.http).listSellers({ query: { review: 'true' } })
  const running = review?.liveSales.find(({ sellerId }) => sellerId === subject)

  const effect = t`Stop vouching for ${name}? They and their staff can no longer add or check in guests, enter floor bids or enter results. Guests who signed in with a link from the door of their sales are signed out.`
  const warning = running && t`Their live sale “${running.title}” is in progress.`
  if (await app.ask(warning ? `${warning} ${effect}` : effect, t`Stop vouching`))
    await apiOf(app.http).saveSeller({ body: { subject, name, vouched: false } })
}

function describeStanding({ isEarlier, vouched }: Seller, { trustedUntil }: Partial<Review>): string {
  if (vouched) return t`Vouched for`
  if (!isEarlier) return t`Independent`
  return trustedUntil === undefined
    ? t`Independent. Counted as staff before the upgrade`
    : t`Independent. Existing sales keep the powers of staff until ${momentInWords(trustedUntil, undefined)}`
}

function SellerTable({ review, sellers }: SellersBody): JSX.Element {
  const app = useApp()
  const rows: readonly Seller[] = [...(review?.unlisted ?? []), ...sellers]
  const toggle = (seller: Seller) => async (): Promise<void> => {
    await (seller.vouched ? stopVouching(app, seller) : vouch(app, seller.id, seller.name))
  }

  return (
    <Table
      rows={rows}
      keyOf={({ id }) => id}
      empty={t`Sellers who are neither operators nor invited staff appear here with their first listing.`}
      columns={[
        [t`Seller`, ({ id, name }) => <Name name={name === id ? id : `${name} (${id})`} />, 'title'],
        [t`Status`, (seller) => describeStanding(seller, review ?? {}), 'note'],
        [
          t`Actions`,
          (seller) => (
            <ActionButton
              class="button button-small"
              label={seller.vouched ? t`Stop vouching` : t`Vouch for this seller`}
              about={seller.name}
              onPress={toggle(seller)}
            />
          ),
          'acts',
        ],
      ]}
    />
  )
}

export function Vouching(): JSX.Element {
  const app = useApp()
  const list = useReview()
  const subject = useSignal('')

  async function vouchById(): Promise<void> {
    const id = subject.value.trim()
    const name = list.data?.sellers.find((seller) => seller.id === id)?.name ?? id
    if (await vouch(app, id, name)) subject.value = ''
  }

  return (
    <Panel title={t`Sellers`}>
      <p class="hint">{t`An independent seller lists lots and sells them to online bidders. Vouch for your own people, and for a saleroom that takes floor bids.`}</p>
      <p class="hint">{t`To add an independent seller, create a sign-in link for them under Administration, or let your site issue their token. A “Seller” whom you invite under Staff sells for the house, and bears no fee.`}</p>
      <div class="actions">
        <Link to={{ page: 'house' }} label={t`Administration`} />
      </div>
      <Loaded from={list}>{(body) => <SellerTable {...body} />}</Loaded>
      <Form submit={t`Vouch`} onSubmit={vouchById}>
        <TextField
          label={t`Id of a seller who has not listed yet`}
          name="subject"
          value={subject}
          hint={t`The id is in the error message that they get.`}
          required
        />
      </Form>
    </Panel>
  )
}

/** Names the sellers whose sales are about to lose the powers of staff. */
export function EarlierSellersNotice(): JSX.Element | null {
  const { trustedUntil, unlisted = [] } = useReview().data?.review ?? {}
  const names = unlisted.filter(({ isEarlier }) => isEarlier).map(({ name }) => name)
  if (trustedUntil === undefined || names.length === 0) return null

  const shown = names.slice(0, 5).join(', ') + (names.length > 5 ? '…' : '')
  return (
    <div class="office-warning" role="status">
      <p>{t`These sellers no longer count as staff: ${shown}. Their existing sales keep their powers until ${momentInWords(trustedUntil, undefined)}. Vouch for those who are your own people.`}</p>
      <div class="actions">
        <Link to={{ page: 'office', section: 'marketplace' }} label={t`Sellers`} />
      </div>
    </div>
  )
}
