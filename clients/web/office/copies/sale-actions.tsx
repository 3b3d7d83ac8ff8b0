/** The buttons that copy, rehearse and hide a sale, and delete a rehearsal. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { titleLengthMax } from '../../../../protocol/limits.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { findTraits, hasAuctioneer } from '../../../../protocol/sales/sale-kinds.ts'
import { apiOf } from '../../../core/api/index.ts'
import { isSaleroom } from '../../base/organisation.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, Checkbox, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import type { Catalogue } from '../../staff/catalogue.ts'
import { useCreateOnce } from '../../staff/edits.ts'
import { tGuests } from '../../staff/house-words.ts'
import { SelectField } from '../../staff/parts.tsx'
import { useMay } from '../../staff/permissions.tsx'
import { readTimeField } from '../../staff/typed-values.ts'
import { hasEnded } from '../catalogue/lot-fields.tsx'
import { useDatedTexts } from './dated-texts.tsx'
import { reportSkipped, useLotChanges } from './lot-changes.tsx'

interface ActionsProps {
  readonly catalogue: Catalogue
  readonly zone: string
}

export function SaleCopyActions({ catalogue: { sale, lots }, zone }: ActionsProps): JSX.Element | null {
  const app = useApp()
  const may = useMay()
  const opened = useSignal<'copy' | 'practice' | undefined>(undefined)
  if (!may('sale.edit')) return null
  const open = (name: typeof opened.value) => async (): Promise<void> => {
    opened.value = name
  }
  const isOver = !sale.draft && lots.every(({ terms }) => hasEnded(terms))
  async function toggleHidden(): Promise<void> {
    const { hidden } = await apiOf(app.http).hideSale({ id: sale.id, body: { hidden: !sale.hidden } })
    app.say(
      hidden
        ? t`The sale is hidden from the public lists. Its links and invoices still work.`
        : t`The sale is in the public lists again.`,
      'good',
    )
  }
  async function deletePractice(): Promise<void> {
    if (!(await app.ask(t`Delete this practice sale? The real sale stays as it is.`, t`Delete`))) return
    await apiOf(app.http).removeSale({ id: sale.id })
    app.go(hashOf({ page: 'office' }))
  }
  return (
    <>
      {may('sales.create') && <ActionButton label={t`Copy this sale`} onPress={open('copy')} />}
      {may('sales.create') && !sale.practice && (
        <ActionButton label={t`Rehearse`} onPress={open('practice')} />
      )}
      {!sale.practice && (isOver || sale.hidden) && (
        <ActionButton
          label={sale.hidden ? t`List this sale again` : t`Hide this sale`}
          onPress={toggleHidden}
        />
      )}
      {sale.practice && !sale.draft && may('sale.remove') && (
        <ActionButton
          class="button button-danger"
          label={t`Delete this practice sale`}
          onPress={deletePractice}
        />
      )}
      {opened.value && (
        <Dialog title={opened.value === 'copy' ? t`Copy this sale` : t`Rehearse`} onClose={open(undefined)}>
          <CopyForm sale={sale} zone={zone} practice={opened.value === 'practice'} />
        </Dialog>
      )}
    </>
  )
}

function CopyForm({
  sale,
  zone,
  practice,
}: {
  readonly sale: SaleBody
  readonly zone: string
  readonly practice: boolean
}): JSX.Element {
  const app = useApp()
  const sendOnce = useCreateOnce()
  const title = useSignal(practice ? t`Practice: ${sale.title}`.slice(0, titleLengthMax) : '')
  const lots = useSignal<'none' | 'unsold' | 'all'>(practice ? 'all' : 'none')
  const time = useSignal('')
  const mayAdmit = useMay()('paddles.admit')
  const guests = useSignal(practice && mayAdmit)
  const changes = useLotChanges()
  const texts = useDatedTexts(sale)
  const isLive = hasAuctioneer(sale)
  async function copy(): Promise<void> {
    if (title.value.trim() === '') throw new FieldError('title', t`Enter a title.`)
    const atMs = readTimeField('time', time.value, zone)
    if (atMs !== null && atMs <= app.session.serverNowMs())
      throw new FieldError('time', t`Choose a time that has not passed.`)
    const request = {
      title: title.value.trim(),
      lots: lots.value,
      guests: guests.value,
      practice,
      ...(lots.value !== 'none' && changes.read()),
      ...(atMs !== null && { [findTraits(sale).mainTime]: atMs }),
      ...(!practice && { replace: texts.read() }),
    }
    const copied = await sendOnce(request, (key) =>
      apiOf(app.http).copySale({ id: sale.id, body: request, idempotencyKey: key }),
    )
    reportSkipped(app, copied)
    app.go(hashOf({ page: 'manage', id: copied.id }))
  }
  const copyWords = isSaleroom()
    ? t`The copy is a draft with the same settings and staff.`
    : t`The copy is a draft with the same settings, staff and appeals.`
  return (
    <Form submit={practice ? t`Create the practice sale` : t`Create the copy`} onSubmit={copy}>
      <p>
        {practice
          ? tGuests`A practice sale has the same lots without their reserves, and copies of the guests. Only people with its link find it. It mails only staff, takes no cards, and counts in no accounts. Publish it to begin.`
          : copyWords}
      </p>
      <TextField label={t`Title`} name="title" value={title} maxLength={titleLengthMax} />
      <TextField
        label={isLive ? t`Sale starts` : t`First lot closes`}
        name="time"
        type="datetime-local"
        value={time}
        optional
        hint={practice && !isLive ? t`Leave it empty to close in an hour.` : t`All other times move with it.`}
      />
      {!practice && texts.collectionFields}
      {!practice && (
        <SelectField
          label={t`Lots to take along`}
          name="lots"
          value={lots}
          options={[
            ['none', t`None`],
            ['unsold', t`Unsold lots`],
            ['all', t`All lots`],
          ]}
        />
      )}
      {!practice && lots.value !== 'none' && (
        <>
          {sale.practice ? (
            <p class="office-warning">{t`A practice sale has no reserves, so the copied lots will have none. To keep them, copy the real sale instead.`}</p>
          ) : (
            <p class="hint">{t`Unsold lots move, so this sale can no longer sell them. Any open offer of one is withdrawn. Deleting the draft brings them back.`}</p>
          )}
          {changes.fields}
        </>
      )}
      {mayAdmit && <Checkbox label={t`Keep approved bidders and their paddle numbers`} checked={guests} />}
      {!practice && texts.keptFields}
    </Form>
  )
}
