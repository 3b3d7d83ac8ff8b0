/** Summarises a draft, and publishes it after a confirmation. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { detailsOf } from '../../../../protocol/auctions/lot-details.ts'
import { findSaleKind, findTraits, hasAuctioneer } from '../../../../protocol/sales/sale-kinds.ts'
import { apiOf } from '../../../core/api/index.ts'
import { type HouseHttp, isEnded } from '../../../core/index.ts'
import { chargesInWords } from '../../auction/bill-words.ts'
import { InputError } from '../../base/errors.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { Form } from '../../base/ui/form.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { momentInWords } from '../../base/words.ts'
import { type Catalogue, showsTrade } from '../../staff/catalogue.ts'
import { isConflict } from '../../staff/edits.ts'
import { nameCurrency } from '../../staff/parts.tsx'
import { formatZone } from '../../staff/typed-values.ts'
import { kindNames, saleLabels } from './sale-values.ts'

interface ScheduleProps {
  readonly catalogue: Catalogue
  readonly zone: string
}

export function Schedule({ catalogue: { sale, lots }, zone }: ScheduleProps): JSX.Element {
  const listed = lots.filter(({ view }) => view.status !== 'cancelled')
  // A lot that ended early keeps a closing time that no longer means anything.
  const running = listed.filter(({ view }) => !isEnded(view))
  const closes = (running.length > 0 ? running : listed).flatMap(({ view }) =>
    view.live ? [] : [view.closesAt],
  )
  const format = (atMs: number | undefined): string | undefined =>
    atMs === undefined ? undefined : momentInWords(atMs, zone)
  const times = hasAuctioneer(sale)
    ? [[t`Sale starts`, format(sale.opensAt)]]
    : [
        [t`Bidding opens`, format(sale.opensAt) ?? (sale.draft ? t`When you publish` : undefined)],
        [t`First lot closes`, format(closes.length > 0 ? Math.min(...closes) : sale.closesAt)],
        [t`Last lot closes`, format(new Set(closes).size > 1 ? Math.max(...closes) : undefined)],
      ]
  const facts = [
    [t`Kind of sale`, kindNames[findSaleKind(sale)]],
    [t`Lots`, String(listed.length)],
    ...times,
    [t`Time zone`, formatZone(zone)],
    [t`Currency`, nameCurrency(sale.currency)],
    [t`Premium, fee and tax`, showsTrade(sale) ? chargesInWords(sale.charges, sale.currency) : undefined],
  ]
  return (
    <dl class="sale-facts">
      {facts.map(
        ([name, text]) =>
          text !== undefined && (
            <div key={name}>
              <dt>{name}</dt>
              <dd>{text}</dd>
            </div>
          ),
      )}
    </dl>
  )
}

/** Everything in the organiser's own words that bidders will read. A copy may still name the previous sale's days. */
function SaleTexts({ sale }: Pick<Catalogue, 'sale'>): JSX.Element | null {
  const giving = useLive((http) => apiOf(http).showGiving({ id: sale.id }), [sale.id]).data
  const offerings = giving ? [...giving.appeals, ...giving.items] : []
  // A long dialog opens at its title, so the texts that most often change come first.
  const names = ['collection', 'place', 'description', 'videoUrl', 'conditions'] as const
  const texts = [
    ...names.map((name) => [saleLabels[name], sale[name]]),
    [t`Sections`, sale.sections?.map(({ title }) => title).join('\n')],
    [
      t`Giving`,
      offerings
        .map(({ description, title }) => (description ? `${title}: ${description}` : title))
        .join('\n'),
    ],
  ].filter(([, text]) => text)

  if (texts.length === 0) return null
  return (
    <section class="sale-texts">
      <h3>{t`Check the places and dates`}</h3>
      <dl class="sale-facts">
        {texts.map(([name, text]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd dir="auto">{text}</dd>
          </div>
        ))}
      </dl>
    </section>
  )
}

/** Without mail and push, a subscriber sees matches only on their own page. */
async function sendsMatchNotices(http: HouseHttp): Promise<boolean> {
  const methods = await http.signInMethods()
  return methods.email || (await http.pushKey()).publicKey !== undefined
}

export function PublishDialog({
  catalogue,
  zone,
  onClose,
}: ScheduleProps & { readonly onClose: () => void }): JSX.Element {
  const { http, say } = useApp()
  const { sale, lots } = catalogue
  const isPublishing = useSignal(false)
  const liveSale = useLive((http) => http.sale(sale.id), [sale.id]).data ?? sale
  const published = liveSale.draft ? 0 : lots.length - (liveSale.unpublishedLots ?? 0)
  const sendsNotices = useLive(sendsMatchNotices).data
  const tellsSubscribers = sendsNotices && !sale.practice && lots.length > 0
  const withoutPicture = lots.filter(({ terms }) => (detailsOf(terms.item).images ?? []).length === 0).length

  const lacksDate = hasAuctioneer(sale) && sale.draft && sale.opensAt === undefined

  async function publish(): Promise<void> {
    isPublishing.value = true
    try {
      let current = await apiOf(http).publishSale({
        id: sale.id,
        body: sale.draft ? { version: sale.version } : {},
      })
      while (current.unpublishedLots !== undefined) current = await apiOf(http).publishSale({ id: sale.id })
      say(t`The sale is published.`, 'good')
      onClose()
    } catch (error) {
      if (isConflict(error) && (await http.sale(sale.id)).version !== sale.version)
        throw new InputError(
          t`Someone else has just changed this sale. Close this window, check the sale, and publish again.`,
        )
      throw error
    } finally {
      isPublishing.value = false
    }
  }

  return (
    <Dialog title={t`Publish this sale?`} onClose={onClose}>
      <Schedule catalogue={catalogue} zone={zone} />
      {lacksDate && (
        <p class="office-warning">{t`This live sale has no date, so its page will say “Date to be announced”. To give it one, close this window and press “Edit details”.`}</p>
      )}
      {lots.length === 0 && <p class="office-warning">{t`There are no lots yet.`}</p>}
      {withoutPicture > 0 && <p class="office-warning">{t`Lots without a picture: ${withoutPicture}.`}</p>}
      {sale.conditions === undefined && (
        <p class="office-warning">{t`The sale has no conditions of sale.`}</p>
      )}
      {sale.collection === undefined && !findTraits(sale).hasVenue && (
        <p class="office-warning">{t`The sale does not say where to collect.`}</p>
      )}
      {sale.showsAdvanceBids && (
        <p class="office-warning">{t`Bids will be public from now on. A lot’s first bid locks its opening bid and increments, and its reserve can then only be lowered.`}</p>
      )}
      <Form submit={lacksDate ? t`Publish without a date` : t`Publish now`} onSubmit={publish}>
        <SaleTexts sale={sale} />
        <p aria-busy={sendsNotices === undefined}>
          {sale.practice
            ? t`Only people with its link will find this practice sale. It cannot become a draft again.`
            : t`Everyone will see the sale, and it cannot become a draft again. You can still add lots and correct them.`}
          {tellsSubscribers &&
            ` ${t`People who asked for alerts will be told of the lots that match their interests, so check the titles, tags and dates first.`}`}
        </p>
        {isPublishing.value && (
          <label>
            {t`Published lots: ${published} of ${lots.length}`}
            <progress max={lots.length} value={published} />
          </label>
        )}
      </Form>
    </Dialog>
  )
}
