/** The buttons that extend, pause, close and reopen a whole sale, or one of its sections. */
import { useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import { hasAuctioneer } from '../../../../protocol/sales/sale-kinds.ts'
import { isEnded } from '../../../core/index.ts'
import { findSection } from '../../auction/sale-words.ts'
import { InputError } from '../../base/errors.ts'
import { promiseMail } from '../../base/mail-promise.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { momentInWords } from '../../base/words.ts'
import { nameSection } from '../../evening/section-list.tsx'
import { type Catalogue, narrowCatalogue } from '../../staff/catalogue.ts'
import { tGuests } from '../../staff/house-words.ts'
import { Menu } from '../../staff/menu.tsx'
import { Permitted } from '../../staff/permissions.tsx'
import { CloseLotsButton } from './close-lots.tsx'
import { ReasonField, readReason } from './form-parts.tsx'
import { changeSale, listSkipped, useSaleChange } from './whole-sale.ts'
import { type CatalogueDialogProps, useCatalogueDialog } from './with-catalogue.tsx'

interface TimeProps {
  readonly catalogue: Catalogue
  readonly zone: string
  readonly section?: string
  readonly onlyExtends?: boolean
  /** The main action, which takes the place of "Extend". */
  readonly children?: ComponentChildren
  /** More entries for the menu. */
  readonly more?: ComponentChildren
}

type DialogProps = CatalogueDialogProps & { readonly section: string | undefined }

export function TimeControls(props: TimeProps): JSX.Element | false {
  const app = useApp()
  const { section } = props
  const catalogue = narrowCatalogue(props.catalogue, section)
  const { lots, sale } = catalogue
  const open = useCatalogueDialog(props)
  const timed = lots.map(({ view }) => view).filter(({ live }) => !live)
  const isPaused = sale.pausedAt !== undefined
  const isLive = hasAuctioneer(findSection(sale, section) ?? sale)
  const closeLabel = sale.sections && !section ? t`Close everything` : isLive ? undefined : t`Close now`
  const openExtend = () => open((seen) => <ExtendDialog {...seen} section={section} />)
  const openReopen = () => open((seen) => <ReopenDialog {...seen} section={section} />)
  const send = (action: 'pause' | 'resume') => () => changeSale(app, sale, action)
  const extend = timed.some((view) => !isEnded(view)) && (
    <ActionButton label={section ? t`Extend` : t`Extend everything`} onPress={openExtend} />
  )
  if (props.onlyExtends) return extend

  const closing = (
    <>
      {lots.some(({ view }) => !isEnded(view)) && (
        <CloseLotsButton saleId={sale.id} section={section} label={closeLabel} />
      )}
      {!isPaused && timed.some(({ status }) => status === 'sold' || status === 'passed') && (
        <Permitted to="bids.enter">
          <ActionButton label={t`Undo the close`} onPress={openReopen} />
        </Permitted>
      )}
    </>
  )
  const mayResume = isPaused && !section
  const hasOtherMainAction = mayResume || Boolean(props.children)
  return (
    <div class="actions">
      {mayResume && <ActionButton label={t`Resume`} onPress={send('resume')} />}
      {props.children}
      {!hasOtherMainAction && extend}
      {!isPaused && !section && lots.some(({ view }) => view.status === 'open') && (
        <ActionButton label={t`Pause`} onPress={send('pause')} />
      )}
      <Menu about={section ? nameSection(sale, section) : t`Bidding`}>
        {hasOtherMainAction && extend}
        {closing}
        {props.more}
      </Menu>
    </div>
  )
}

/** Returns milliseconds, or 0 for anything but a number of minutes. */
const parseMinutes = (text: string): number => (/^\d{1,5}$/.test(text.trim()) ? 60_000 * Number(text) : 0)

function readMinutes(name: string, text: string): number {
  if (parseMinutes(text) === 0) throw new FieldError(name, t`Enter a whole number of minutes.`)
  return parseMinutes(text)
}

function ExtendDialog({ catalogue, section, zone, retake, onClose }: DialogProps): JSX.Element {
  const app = useApp()
  const { lots, sale } = narrowCatalogue(catalogue, section)
  const change = useSaleChange(sale, retake)
  const minutes = useSignal('10')
  const closes = lots.flatMap(({ view }) => (view.live || isEnded(view) ? [] : [view.closesAt]))
  async function extend(): Promise<void> {
    const byMs = readMinutes('minutes', minutes.value)
    const { changed } = await change('extend', { byMs, ...(section && { section }) })
    if (changed === 0) throw new InputError(t`The lots have just closed. Use “Undo the close”.`)
    app.say(t`Lots extended: ${changed}.`, 'good')
    onClose()
  }
  return (
    <Dialog title={section ? nameSection(sale, section) : t`Extend everything`} onClose={onClose}>
      <Form submit={t`Extend the lots`} onSubmit={extend}>
        <TextField label={t`Minutes to add`} name="minutes" value={minutes} inputMode="numeric" />
        {closes.length > 0 && (
          <p>{t`Lots to extend: ${closes.length}. The first will close: ${momentInWords(Math.min(...closes) + parseMinutes(minutes.value), zone)}.`}</p>
        )}
        <p class="hint">{t`Bidders see the new time immediately. To take an extension back, use “Change the date” soon.`}</p>
      </Form>
    </Dialog>
  )
}

function ReopenDialog({ catalogue: { sale }, section, retake, onClose }: DialogProps): JSX.Element {
  const app = useApp()
  const change = useSaleChange(sale, retake)
  const minutes = useSignal('10')
  const within = useSignal('30')
  const reason = useSignal('')
  const outcome = useSignal('')
  async function reopen(): Promise<void> {
    const result = await change('reopen', {
      ...(section && { section }),
      endedWithinMs: readMinutes('within', within.value),
      forMs: readMinutes('minutes', minutes.value),
      reason: readReason(reason.value, true).reason ?? '',
    })
    const reopened = t`Lots reopened: ${result.changed}.`
    if (result.skippedCount > 0)
      outcome.value = `${reopened} ${t`These lots stay closed: ${listSkipped(result)}.`}`
    else if (result.changed === 0) throw new FieldError('within', t`No lot closed in that time.`)
    else {
      app.say(reopened, 'good')
      onClose()
    }
  }
  return (
    <Dialog title={t`Undo the close`} onClose={onClose}>
      {outcome.value ? (
        <p class="office-warning" role="status">
          {outcome.value}
        </p>
      ) : (
        <Form submit={t`Reopen the lots`} onSubmit={reopen}>
          <p>
            {t`The lots open again with their bids, and unpaid invoices for them are cancelled.`}{' '}
            {t`A lot stays closed if it was paid for, collected, corrected or cancelled since.`}{' '}
            {promiseMail(t`Bidders who get e-mail alerts are told.`)}{' '}
            {tGuests`To tell every guest, use “Announce”.`}
          </p>
          <TextField
            label={t`Lots that closed in the last (minutes)`}
            name="within"
            value={within}
            inputMode="numeric"
          />
          <TextField
            label={t`Minutes of bidding`}
            name="minutes"
            value={minutes}
            inputMode="numeric"
            hint={t`A lot that was due to close later keeps that time.`}
          />
          <ReasonField reason={reason} isRequired />
        </Form>
      )}
      <p class="hint">{t`A lot stays closed if it is paid for, was bought outright, is sealed or Dutch, or would put its leader over their limit.`}</p>
    </Dialog>
  )
}
