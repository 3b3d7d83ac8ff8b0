/** Asks the server what an import would do, lists that, and carries it out on confirmation. */

import { type Signal, useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useEffect, useMemo, useRef } from 'preact/hooks'
import { asksForAnonymity, findDonorCredit } from '../../../../protocol/auctions/anonymous-donor.ts'
import { reasonLengthMax } from '../../../../protocol/limits.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import type { PlannedLot } from '../../../spreadsheets/catalogue/compare-lots.ts'
import {
  allowEmptiedBooks,
  type ImportPlan,
  listBookedLots,
  listUploads,
  type Progress,
  planImport,
  runImport,
} from '../../../spreadsheets/catalogue/import-lots.ts'
import type { FileLot } from '../../../spreadsheets/catalogue/lots.ts'
import { isPublished, type MappedColumn, type Mapping } from '../../../spreadsheets/catalogue/mapping.ts'
import type { ChosenLots } from '../../../spreadsheets/catalogue/photos.ts'
import { readSaleLots } from '../../../spreadsheets/catalogue/sale-lots.ts'
import { voidsBids } from '../../../spreadsheets/catalogue/voided-bids.ts'
import { InputError, messageOf } from '../../base/errors.ts'
import { promiseMail } from '../../base/mail-promise.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { needsLotTimes } from '../../staff/catalogue.ts'
import { Name } from '../../staff/parts.tsx'
import { Table } from '../../staff/table.tsx'
import { confirmVoiding } from '../catalogue/hidden-bids.ts'
import { Findings } from '../findings.tsx'
import { uploadPicture } from '../picture-upload.ts'
import { nameColumn } from './column-list.tsx'
import { readTimes, TimeFields, useTimes } from './times.tsx'
import { describeDifference, describePrivateValue, describeProblem, describeRefusal } from './words.ts'

export interface ImportProps {
  readonly sale: SaleBody
  readonly photos: readonly File[]
  readonly chosenLots: Signal<ChosenLots>
  /** Set while requests are being sent. */
  readonly isBusy: Signal<boolean>
  readonly onFinished: (result: readonly string[]) => void
}

interface ReviewProps extends ImportProps {
  readonly lots: readonly FileLot[]
  readonly mapping?: Mapping
  readonly addsLots: boolean
  /** The user's choice for the sale's "Donated by". Absent: it stays as it is. */
  readonly showsDonors?: boolean | undefined
}

interface Reviewed {
  readonly plan: ImportPlan<File>
  readonly needsReason: boolean
  /** Identifies the choices that the plan was made for. */
  readonly inputs: object
}

const outcomeNames = {
  refused: t`Cannot change`,
  changed: t`Changed`,
  added: t`New`,
  unchanged: t`Unchanged`,
}

const count = (lots: readonly PlannedLot[], wanted: PlannedLot['outcome']): number =>
  lots.filter(({ outcome }) => outcome === wanted).length

const isAnonymityRefused = ({ outcome, stored, terms }: PlannedLot): boolean =>
  outcome === 'refused' &&
  asksForAnonymity(Object.entries(terms.private ?? {})) &&
  findDonorCredit(Object.entries(stored?.private ?? {})) !== undefined

function describeResult(done: readonly PlannedLot[], failures: ReadonlyMap<File, unknown>): string[] {
  return [
    t`Import finished. Added: ${count(done, 'added')}. Changed: ${count(done, 'changed')}. Unchanged: ${count(done, 'unchanged')}.`,
    ...done
      .filter(({ outcome }) => outcome === 'refused')
      .map((lot) => t`Lot ${lot.lot} was left out: ${describeRefusal(lot)}`),
    ...[...failures].map(([{ name }, error]) => t`Picture ${name} was left out: ${messageOf(error)}`),
    ...(failures.size > 0 ? [t`Choose those pictures again to add them.`] : []),
  ]
}

/** Tracks work that the user can stop. It also stops, after the current request, when the page is left. */
function useProgress(isBusy: Signal<boolean>, total: number) {
  const progress = useSignal<Progress | undefined>(undefined)
  const stop = useRef({ isWanted: false }).current
  function requestStop(): void {
    stop.isWanted = true
  }
  useEffect(() => requestStop, [])

  function onProgress(next: Progress): void {
    if (stop.isWanted) throw new InputError(t`Stopped.`)
    progress.value = next
  }

  async function whileBusy<Result>(work: () => Promise<Result>): Promise<Result> {
    stop.isWanted = false
    isBusy.value = true
    progress.value = { step: 'check', done: 0, total }
    try {
      return await work()
    } finally {
      isBusy.value = false
      progress.value = undefined
    }
  }

  return { progress, stop, requestStop, onProgress, whileBusy }
}

export function Review(props: ReviewProps): JSX.Element {
  const app = useApp()
  const { http } = app
  const { addsLots, isBusy, lots, photos, sale } = props
  const chosenLots = props.chosenLots.value
  const showsDonors = props.showsDonors ?? sale.showsDonors === true
  const switchesDonors = showsDonors !== (sale.showsDonors === true)
  const times = useTimes(sale)
  const hasTimes = needsLotTimes(sale)
  const inputs = useMemo(
    () => ({}),
    [lots, photos, chosenLots, ...Object.values(times).map(({ value }) => value)],
  )
  const reviewed = useSignal<Reviewed | undefined>(undefined)
  const current = reviewed.value?.inputs === inputs ? reviewed.value : undefined
  const { progress, stop, requestStop, onProgress, whileBusy } = useProgress(isBusy, lots.length)
  const reason = useSignal('')
  /** A repeated run does not upload these again. */
  const uploaded = useRef(new WeakMap<File, Awaited<ReturnType<typeof uploadPicture>>>()).current

  async function review(): Promise<void> {
    const defaults = hasTimes ? readTimes(times) : undefined
    const options = { existing: await readSaleLots(http, sale.id), photos, chosenLots, defaults, onProgress }
    const plain = await planImport(http, sale, lots, options)
    const needsReason = plain.lots.some(({ code }) => code === 'reason_required')
    // The user gives the reason after seeing the changes, so a stand-in shows what a reason would allow.
    const plan = needsReason ? await planImport(http, sale, lots, { ...options, reason: 'Dry run' }) : plain
    reviewed.value = { plan: allowEmptiedBooks(plan), inputs, needsReason }
  }

  async function upload(file: File) {
    const image = uploaded.get(file) ?? (await uploadPicture(http, file))
    uploaded.set(file, image)
    return image
  }

  /** Donors are hidden before new names arrive, and shown only after the file's marks of anonymity have. */
  async function importLots(
    plan: ImportPlan<File>,
    onPhotoFailed: (file: File, error: unknown) => void,
  ): Promise<readonly PlannedLot[]> {
    const switchDonors = () => apiOf(http).editSale({ id: sale.id, body: { showsDonors } })
    if (switchesDonors && !showsDonors) await switchDonors()
    const done = await runImport(http, plan, { upload, onPhotoFailed, onProgress })
    if (switchesDonors && showsDonors) {
      const exposed = done.find(isAnonymityRefused)
      if (exposed === undefined) await switchDonors()
      else app.say(t`Donors stay hidden, because lot ${exposed.lot} could not be marked as anonymous.`, 'bad')
    }
    return done
  }

  async function run({ needsReason, plan }: Reviewed): Promise<void> {
    const { reason: _placeholder, ...request } = plan.request
    const text = reason.value.trim()
    if (needsReason && text === '') throw new FieldError('import-reason', t`Enter a reason.`)

    const booked = listBookedLots(plan)
    const mayVoid = booked.length > 0 || plan.lots.some((lot) => voidsBids(lot, sale))
    if (mayVoid && !(await confirmVoiding(app, booked))) return

    const confirmed = { ...plan, request: { ...request, ...(needsReason && { reason: text }) } }
    try {
      const failures = new Map<File, unknown>()
      const done = await importLots(confirmed, (file, error) => failures.set(file, error))
      props.onFinished(describeResult(done, failures))
    } catch (error) {
      reviewed.value = undefined
      const message = `${messageOf(error)} ${t`The import is not complete. Run it again to add the rest; nothing is added twice.`}`
      // The user may have left the page.
      if (stop.isWanted) app.say(message, 'bad')
      throw new InputError(message)
    }
  }

  const canRun =
    current?.plan.errors.length === 0 &&
    (switchesDonors || count(current.plan.lots, 'added') + count(current.plan.lots, 'changed') > 0)
  return (
    <Form
      submit={canRun ? t`Import` : t`Review changes`}
      onSubmit={() => whileBusy(() => (canRun ? run(current) : review()))}
      buttons={isBusy.value && <button type="button" class="button" onClick={requestStop}>{t`Stop`}</button>}
    >
      {hasTimes && addsLots && (
        <fieldset class="import-step stack" disabled={isBusy.value}>
          <TimeFields times={times} />
        </fieldset>
      )}
      {current !== undefined && (
        <Changes plan={current.plan} mapping={props.mapping} showsDonors={showsDonors} />
      )}
      {canRun && current.needsReason && (
        <TextField
          label={t`Reason for the correction`}
          name="import-reason"
          hint={`${t`Some of these lots have bids. The reason is shown on each corrected lot.`} ${promiseMail(t`Bidders who get e-mail alerts are told.`)}`}
          value={reason}
          maxLength={reasonLengthMax}
        />
      )}
      {progress.value !== undefined && <ProgressBar {...progress.value} />}
    </Form>
  )
}

function ProgressBar({ done, step, total }: Progress): JSX.Element {
  const text = {
    check: t`Checking lots: ${done} of ${total}`,
    photos: t`Uploading pictures: ${done} of ${total}`,
    lots: t`Importing lots: ${done} of ${total}`,
  }[step]
  return (
    <label class="hint">
      {text}
      <progress max={total} value={done} />
    </label>
  )
}

const listExposures = (mapping: Mapping | undefined): string[] =>
  (mapping?.columns ?? [])
    .filter(isPublished)
    .flatMap((column) => (column.found ? `${nameColumn(column)}: ${describePrivateValue(column.found)}` : []))

function Changes({
  plan,
  mapping,
  showsDonors,
}: {
  readonly plan: ImportPlan<File>
  readonly mapping: Mapping | undefined
  readonly showsDonors: boolean
}): JSX.Element {
  const { absent, errors, lots, notices, sale } = plan
  const summary = useRef<HTMLParagraphElement>(null)
  useEffect(() => summary.current?.focus(), [plan])
  const rows = useMemo(() => {
    const listed = lots.filter(({ photos }) => mapping !== undefined || photos.length > 0)
    return Object.keys(outcomeNames).flatMap((name) => listed.filter(({ outcome }) => outcome === name))
  }, [plan])
  const [refused, uploads] = useMemo(() => [count(lots, 'refused'), listUploads(plan).size], [plan])
  const list = (keep: (column: MappedColumn) => boolean): string =>
    (mapping?.columns ?? []).filter(keep).map(nameColumn).join(', ')
  const isShown = (column: MappedColumn): boolean =>
    column.target === 'donor' ? showsDonors : isPublished(column)
  const unmatched = notices.filter(({ code }) => code === 'photo_unmatched').length
  const shown = list(isShown)
  const hidden = list((column) => !isShown(column) && column.target !== 'skip')
  const skipped = list(({ target }) => target === 'skip')
  const remarks = [
    refused > 0 && t`Lots that cannot change, and stay as they are: ${refused}.`,
    uploads > 0 && t`Pictures to upload: ${uploads}.`,
    unmatched > 0 && t`Pictures without a lot, which are left out: ${unmatched}.`,
    mapping &&
      absent.length > 0 &&
      t`Lots that are not in this file, and stay as they are: ${absent.length}.`,
    shown && t`Bidders see: ${shown}.`,
    hidden && t`Only staff see: ${hidden}.`,
    skipped && t`Not imported: ${skipped}.`,
    sale.draft
      ? t`The sale is a draft, so bidders see nothing until you publish it.`
      : t`The sale is published, so bidders see the changes immediately.`,
  ].filter(Boolean)
  if (errors.length > 0)
    return (
      <div role="alert">
        <Findings
          isError
          title={t`Nothing can be imported yet. Change the choices above, or correct the file and choose it again.`}
          lines={errors.map(describeProblem)}
        />
      </div>
    )
  return (
    <section class="stack" aria-label={t`Changes`}>
      <h3>{t`Changes`}</h3>
      <div>
        <p class="import-summary" tabIndex={-1} ref={summary}>
          {t`To add: ${count(rows, 'added')}. To change: ${count(rows, 'changed')}. Unchanged: ${count(rows, 'unchanged')}.`}
        </p>
        {remarks.map((line) => (
          <p key={line}>{line}</p>
        ))}
      </div>
      <Findings isError title={t`Bidders may see private details`} lines={listExposures(mapping)} />
      <details open={rows.length <= 10 || count(rows, 'changed') + refused > 0}>
        <summary>{t`List of lots`}</summary>
        <Table
          rows={rows}
          keyOf={({ lot }) => lot}
          empty=""
          columns={[
            [t`Lot`, ({ lot }) => lot],
            [t`Title`, ({ terms }) => <Name name={terms.title} />],
            [t`Status`, ({ outcome }) => outcomeNames[outcome]],
            rows.some(({ stored, outcome }) => stored !== undefined && outcome !== 'unchanged') && [
              t`What differs`,
              (lot) =>
                lot.differences.length > 0 && (
                  <div class="import-differences office-reason">
                    {lot.differences.map((one) => (
                      <p key={one.field}>{describeDifference(one, lot, sale)}</p>
                    ))}
                    {lot.outcome === 'refused' && <p class="fault">{describeRefusal(lot)}</p>}
                  </div>
                ),
            ],
          ]}
        />
      </details>
    </section>
  )
}
