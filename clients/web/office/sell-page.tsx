/**
 * The page that creates one auction outside a sale: a form with a preview. Readers who may not sell see no form.
 *
 * Submitting twice creates one auction, because the idempotency key changes only with the content.
 */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { factsOfFormat } from '../../../protocol/auctions/formats.ts'
import type { LotImage } from '../../../protocol/auctions/lot-details.ts'
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import { titleLengthMax } from '../../../protocol/limits.ts'
import { LotCard } from '../auction/lot-card.tsx'
import { InputError } from '../base/errors.ts'
import { zoneName } from '../base/local-moment.ts'
import { typedAmount } from '../base/money-text.ts'
import { organisation } from '../base/organisation.ts'
import { hashOf } from '../base/route.ts'
import { t, translated } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Checkbox, FieldError, Form, TextField } from '../base/ui/form.tsx'
import { SelectField } from '../base/ui/select-field.tsx'
import { useTitle } from '../base/ui/use-title.ts'
import { type Edits, useCreateOnce, useEdits } from '../staff/edits.ts'
import { listCurrencies, PageHead } from '../staff/parts.tsx'
import { Section } from './catalogue/form-parts.tsx'
import { PictureList } from './catalogue/picture-list.tsx'
import { freshFields, readSellForm, type SellFields, type SellFormat, sellFormats } from './sell-form.ts'
import './sell-page.css'

const formatNames: Readonly<Record<SellFormat, string>> = {
  english: t`Rising bids`,
  reverse: t`Reverse auction`,
  sealed: t`Sealed bids`,
  vickrey: t`Sealed bids, second price`,
}

export function SellPage(): JSX.Element {
  useTitle(t`Sell`)
  return (
    <section class="page">
      <PageHead title={t`Sell something`} />
      <SellForm />
    </section>
  )
}

function SellForm(): JSX.Element {
  const app = useApp()
  const createOnce = useCreateOnce()
  const edits = useEdits<SellFields>({
    ...freshFields,
    currency: organisation.value?.currency ?? freshFields.currency,
  })
  const images = useSignal<readonly LotImage[]>([])
  const uploads = useSignal(0)
  const field = (name: 'title' | 'description' | 'tags') => ({ name, value: edits.bind(name) })

  async function create(): Promise<void> {
    const read = readSellForm(edits.values, app.session.serverNowMs())
    if (!read.ok) {
      const [name = '', message = ''] = Object.entries(read.faults)[0] ?? []
      throw new FieldError(name, message)
    }
    if (uploads.value > 0) throw new InputError(t`Uploading pictures: ${uploads.value} left.`)
    const item = {
      ...(read.terms.item as object | undefined),
      images: images.value,
    } as unknown as AuctionView['item']
    const terms = images.value.length === 0 ? read.terms : { ...read.terms, item }
    const { id, status } = await createOnce(terms, (key) => app.http.createAuction(terms, key))
    edits.clear()
    app.say(status === 'scheduled' ? t`The auction is scheduled.` : t`The auction is open.`, 'good')
    app.go(hashOf({ page: 'auction', id }))
  }

  return (
    <div class="sell">
      <div class="panel">
        <Form submit={t`Open the auction`} onSubmit={create} isLong>
          <TextField label={t`Title`} {...field('title')} maxLength={titleLengthMax} />
          <PictureList images={images} uploads={uploads} />
          <TextField label={t`Description`} {...field('description')} rows={4} optional />
          <TextField
            label={t`Tags`}
            {...field('tags')}
            optional
            hint={t`Separated by commas. Buyers find the lot by them, in searches and through their interests.`}
          />
          <AmountFields edits={edits} />
          <TimeFields edits={edits} />
        </Form>
      </div>
      <aside class="preview" inert>
        <p class="hint">{t`Preview`}</p>
        <LotCard lot={buildPreview(edits.values, images.value)} isDraft />
      </aside>
    </div>
  )
}

function AmountFields({ edits }: { readonly edits: Edits<SellFields> }): JSX.Element {
  const { buyNow, currency, format } = edits.values
  const amount = (name: 'openingBid' | 'reserve' | 'buyNow') => ({
    name,
    value: edits.bind(name),
    inputMode: 'decimal' as const,
  })
  const rule = translated(factsOfFormat(format).words)
  return (
    <Section title={t`Amounts`}>
      <SelectField
        label={t`Format`}
        name="format"
        value={edits.bind('format')}
        options={sellFormats.map((name) => [name, formatNames[name]])}
        hint={`${rule.charAt(0).toUpperCase()}${rule.slice(1)}.`}
      />
      {format === 'reverse' && (
        <SelectField
          label={t`Suppliers see`}
          name="visibility"
          value={edits.bind('visibility')}
          options={[
            ['price', t`the current price`],
            ['rank', t`only their own rank`],
          ]}
        />
      )}
      <div class="field-pair">
        <TextField label={t`Opening bid`} {...amount('openingBid')} />
        <SelectField
          label={t`Currency`}
          name="currency"
          value={edits.bind('currency')}
          options={listCurrencies(currency)}
        />
      </div>
      <div class="field-pair">
        <TextField
          label={t`Reserve`}
          {...amount('reserve')}
          optional
          hint={t`Hidden from bidders. The item is not sold unless this price is reached.`}
        />
        {(format === 'english' || buyNow !== '') && (
          <TextField
            label={t`Buy now`}
            {...amount('buyNow')}
            optional
            hint={t`Offered until the first bid, or until the reserve is met.`}
          />
        )}
      </div>
    </Section>
  )
}

function TimeFields({ edits }: { readonly edits: Edits<SellFields> }): JSX.Element {
  const count = (name: 'duration' | 'softCloseWindow' | 'softCloseExtension') => ({
    name,
    value: edits.bind(name),
    inputMode: 'numeric' as const,
  })
  const mayExtend = !factsOfFormat(edits.values.format).isSealed
  return (
    <Section title={t`Time`}>
      <div class="field-pair">
        <TextField label={t`Runs for`} {...count('duration')} />
        <SelectField
          label={t`Duration unit`}
          name="durationUnit"
          value={edits.bind('durationUnit')}
          options={Object.entries({ minutes: t`minutes`, hours: t`hours`, days: t`days` })}
        />
      </div>
      <TextField
        label={t`Opens`}
        name="opensAt"
        type="datetime-local"
        value={edits.bind('opensAt')}
        optional
        hint={t`Leave empty to open immediately. Time zone: ${zoneName()}.`}
      />
      {mayExtend && (
        <Checkbox
          label={t`Soft close: a late bid extends the auction so that others can respond`}
          checked={edits.bind('hasSoftClose')}
        />
      )}
      {mayExtend && edits.values.hasSoftClose && (
        <div class="field-pair">
          <TextField label={t`A bid is late in the last (minutes)`} {...count('softCloseWindow')} />
          <TextField label={t`Time to respond (minutes)`} {...count('softCloseExtension')} />
        </div>
      )}
    </Section>
  )
}

/** The auction as its card would show it, with placeholders for empty fields. */
function buildPreview(fields: SellFields, images: readonly LotImage[]): AuctionView {
  const typed = typedAmount(fields.openingBid, fields.currency)
  const openingBid = typed.ok ? typed.amount : 0
  return {
    id: 'preview' as AuctionId,
    title: fields.title.trim() || t`Your title`,
    tags: [],
    item: { images } as unknown as AuctionView['item'],
    format: fields.format,
    currency: fields.currency,
    status: 'open',
    openingBid,
    price: null,
    askingBid: openingBid,
    bidCount: 0,
    highBidder: null,
    reserve: fields.reserve.trim() === '' ? 'none' : 'not_met',
    buyNow: null,
    opensAt: 0,
    closesAt: 0,
    extensions: 0,
    seq: 0,
    epoch: 0,
    owner: '',
    sellerId: '' as SubjectId,
  }
}
