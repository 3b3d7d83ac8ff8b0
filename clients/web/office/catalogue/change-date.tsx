/** The button that moves a whole sale to a new date, shows what will move, and offers to tell the guests. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { announcementLengthMax } from '../../../../protocol/limits.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { hasAuctioneer } from '../../../../protocol/sales/sale-kinds.ts'
import { parseLocalTime, shiftLocalTime } from '../../../../protocol/values/local-time.ts'
import { apiOf } from '../../../core/api/index.ts'
import { isEnded } from '../../../core/index.ts'
import { promiseMail } from '../../base/mail-promise.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, Checkbox, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { momentInWords } from '../../base/words.ts'
import type { Catalogue } from '../../staff/catalogue.ts'
import { tGuests } from '../../staff/house-words.ts'
import { isRefusal } from '../../staff/lot-entry.tsx'
import { useMay } from '../../staff/permissions.tsx'
import { Figures } from '../../staff/settlement-parts.tsx'
import { formatTimeField, formatZone, readTimeField } from '../../staff/typed-values.ts'
import { useHasMail } from '../mail-sending.tsx'
import { Unreached } from '../unreached.tsx'
import { ReasonField, readReason } from './form-parts.tsx'
import { listSkipped, refuseEarlierClose, useSaleChange } from './whole-sale.ts'
import { type CatalogueDialogProps, type CatalogueProps, useCatalogueDialog } from './with-catalogue.tsx'

interface SaleTime {
  readonly label: string
  readonly atMs: number
  /** A close or the start of a live auction, as opposed to the opening of silent bidding. */
  readonly isMain: boolean
}

/** The times that a new date would move, earliest first. */
function listTimes({ lots, sale }: Catalogue, nowMs: number): SaleTime[] {
  type Part = Pick<SaleBody, 'closesAt' | 'mode' | 'opensAt'>
  function listOfPart({ closesAt, mode, opensAt }: Part, own: typeof lots, title?: string): SaleTime[] {
    const isOver =
      own.every(({ view }) => isEnded(view)) && own.some(({ view }) => view.status !== 'cancelled')
    const isLive = hasAuctioneer({ mode })
    const opening = title ? t`${title} starts` : isLive ? t`Sale starts` : t`Bidding opens`
    const times = [
      { label: opening, atMs: opensAt, isMain: isLive },
      { label: title ? t`${title} closes` : t`Bidding closes`, atMs: closesAt, isMain: true },
    ]
    const isPending = ({ atMs = 0, isMain }: (typeof times)[number]): boolean =>
      sale.draft === true || (!isOver && (atMs > nowMs || (isMain && own.length > 0)))
    return times.filter((time): time is SaleTime => time.atMs !== undefined && isPending(time))
  }
  const times = [
    ...listOfPart(sale, lots),
    ...(sale.sections ?? []).flatMap((section) =>
      listOfPart(
        section,
        lots.filter(({ view }) => view.section === section.id),
        section.title,
      ),
    ),
  ]
  // A draft's lot without an opening of its own runs from whenever it is published.
  const closes = lots.flatMap(({ terms, view }) =>
    view.live || isEnded(view) || (sale.draft && terms.opensAt === undefined) ? [] : [view.closesAt],
  )
  if (!times.some(({ isMain }) => isMain) && closes.length > 0)
    times.push({ label: t`First lot closes`, atMs: Math.min(...closes), isMain: true })
  return times.sort((a, b) => a.atMs - b.atMs)
}

/** Renders nothing if the sale has no time left to move. */
export function ChangeDateButton(props: CatalogueProps): JSX.Element | null {
  const { session } = useApp()
  const may = useMay()
  const open = useCatalogueDialog(props)
  const times = listTimes(props.catalogue, session.serverNowMs())
  if (!may('sale.edit') || times.length === 0) return null
  return <ActionButton label={t`Change the date`} onPress={() => open((seen) => <DateDialog {...seen} />)} />
}

function DateDialog(props: CatalogueDialogProps): JSX.Element {
  const { catalogue, onClose } = props
  const times = listTimes(catalogue, useApp().session.serverNowMs())
  const main = times.find(({ isMain }) => isMain) ?? times[0]
  return (
    <Dialog title={t`Change the date`} onClose={onClose}>
      {main === undefined ? (
        <p>{t`Bidding has ended.`}</p>
      ) : catalogue.sale.pausedAt === undefined ? (
        <DateForm {...props} times={times} main={main} />
      ) : (
        <p>{t`Resume the sale first. Otherwise the pause would be added to the new date.`}</p>
      )}
    </Dialog>
  )
}

function explain(error: unknown): never {
  if (isRefusal(error, 'reason_required')) readReason('', true)
  throw isRefusal(error, 'terms_locked') ? refuseEarlierClose('date') : error
}

interface FormProps extends CatalogueDialogProps {
  readonly times: readonly SaleTime[]
  /** The time that the form asks for. */
  readonly main: SaleTime
}

function DateForm({ catalogue: { lots, sale }, zone, times, main, retake, onClose }: FormProps): JSX.Element {
  const app = useApp()
  const change = useSaleChange(sale, retake)
  const typed = useSignal(formatTimeField(main.atMs, zone))
  const reason = useSignal('')
  const tells = useSignal(false)
  const hasMail = useHasMail()
  // The field has no seconds, so they stay as they are.
  const fromMs = main.atMs - (main.atMs % 60_000)
  const typedMs = parseLocalTime(typed.value, zone)?.atMs ?? fromMs
  const formatMoved = (atMs: number): string =>
    momentInWords(shiftLocalTime(atMs, { fromMs, toMs: typedMs }, zone), zone)
  const needsReason = typedMs < fromMs && lots.some(({ terms }) => terms.hasBids)
  const ownWords = useSignal<string | undefined>(undefined)
  const words = {
    get value(): string {
      return (
        ownWords.value ??
        t`The sale is now on ${momentInWords(typedMs, zone, 'day')}. Its page has the new times. All bids still count.`
      )
    },
    set value(text: string) {
      ownWords.value = text
    },
  }

  async function move(): Promise<void> {
    const to = readTimeField('date', typed.value, zone)
    if (to === null || to === fromMs) throw new FieldError('date', t`Choose a new date or time.`)
    if (to <= app.session.serverNowMs()) throw new FieldError('date', t`Choose a time in the future.`)
    const text = words.value.trim()
    if (tells.value && text === '') throw new FieldError('announcement', t`Write the announcement first.`)
    const body = { from: fromMs, to, ...readReason(reason.value, needsReason) }
    const result = await change('move', body).catch(explain)
    onClose()
    if (result.skippedCount > 0)
      app.say(t`The sale has its new date, but these lots keep their times: ${listSkipped(result)}.`, 'bad')
    else app.say(t`The sale has its new date.`, 'good')
    if (tells.value)
      await apiOf(app.http)
        .announceSale({ id: sale.id, body: { text, email: hasMail } })
        .catch(() => app.say(tGuests`The guests could not be told. Use “Announce” to try again.`, 'bad'))
  }

  return (
    <Form submit={t`Move the sale`} onSubmit={move}>
      <TextField
        label={main.label}
        name="date"
        type="datetime-local"
        value={typed}
        hint={t`All sections and lots move with it, by the clocks in ${formatZone(zone)}. Bids stay, and open lots stay open.`}
      />
      <Figures figures={times.map(({ atMs, label }) => [label, formatMoved(atMs)])} />
      {sale.collection !== undefined && (
        <p class="office-warning">{t`The pickup does not move. Check it under “Edit details”: ${sale.collection}`}</p>
      )}
      {!sale.draft && (
        <>
          <ReasonField reason={reason} isRequired={needsReason} />
          <Checkbox label={tGuests`Tell the guests`} checked={tells} />
          {tells.value && (
            <TextField
              label={t`Announcement`}
              name="announcement"
              value={words}
              maxLength={announcementLengthMax}
            />
          )}
          <p class="hint">
            {promiseMail(
              tGuests`This e-mails your words to every guest, and cannot be taken back. Guests who were invited or have signed in also get the new times, if these move by an hour or more.`,
              tGuests`E-mail is not set up, so only guests who open the sale in the next ten minutes see your words.`,
            )}
          </p>
          {hasMail && <Unreached saleId={sale.id} kind="ANNOUNCEMENT" />}
        </>
      )}
    </Form>
  )
}
