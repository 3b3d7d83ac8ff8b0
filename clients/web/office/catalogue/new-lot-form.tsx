/** The form for one new lot after another. What most lots need fits a phone's screen, and the rest is folded. */
import { type Signal, useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { isLotNumber, nextLotNumber } from '../../../../protocol/sales/lots.ts'
import { findTraits } from '../../../../protocol/sales/sale-kinds.ts'
import { isCharity } from '../../base/organisation.ts'
import { sessionStore } from '../../base/storage.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { type Bound, FieldError, Form } from '../../base/ui/form.tsx'
import { needsLotTimes } from '../../staff/catalogue.ts'
import { type Edits, isEmpty, useEdits } from '../../staff/edits.ts'
import type { SaleOutline } from '../../staff/lot-outline.ts'
import { More } from '../../staff/parts.tsx'
import { suggestClosing } from '../../staff/typed-values.ts'
import { ClassChoice } from './class-fields.tsx'
import { ClosesWithField } from './closes-with.tsx'
import { ConsignorField, type Register } from './consignor-field.tsx'
import { ClosingField, FirstFields, FurtherFields, PrivateFields, SectionField } from './lot-fields.tsx'
import {
  createBlank,
  describeTakenNumber,
  findFreeNumber,
  formatLot,
  type NewLotValues,
  readClosing,
  readLotNumber,
  readNewLot,
} from './lot-values.ts'
import { CameraRow, PictureOrder, usePictures } from './picture-list.tsx'
import { describeOtherCurrency, needsAmounts } from './unsent/move-lot.ts'
import { keepPicture } from './unsent/pictures.ts'
import { useSender } from './unsent/sender.ts'
import { putEntry, type UnsentLot } from './unsent/store.ts'

interface NewLotProps {
  readonly outline: SaleOutline
  readonly zone: string
  /** The entry in which the device keeps this lot. */
  readonly id: string
  readonly resumed: UnsentLot | undefined
  readonly isSaved: boolean
  readonly register: Register
  /** The sale's other lots on this device. */
  readonly unsent: readonly UnsentLot[]
  readonly unsaved: Bound<boolean>
  readonly onSave: (entry: UnsentLot, isLast: boolean) => Promise<void>
}

/** The next lot starts with these. None of them is folded away, so none is copied unseen. */
function pickCarried(
  { closesAt, consignor, openingBid, section }: NewLotValues,
  lot: string,
): Partial<NewLotValues> {
  // Numbers continue from one's own last lot, so two people can each work through a range. 12A starts no range.
  return { closesAt, consignor, openingBid, section, ...(/\d$/.test(lot) && { lot }) }
}

function useLotEdits(props: NewLotProps, carried: Partial<NewLotValues>): Edits<NewLotValues> {
  const { isSaved, outline, resumed, unsaved, unsent, zone } = props
  const { session } = useApp()
  const taken = [...outline.numbers, ...unsent.map(({ lot }) => lot)].filter(isLotNumber)
  const from = (resumed?.isNumberTyped === false ? resumed.lot : carried.lot) ?? nextLotNumber(taken)
  const suggested = useRef('')
  if (!isSaved) suggested.current = findFreeNumber(from, taken)

  const starting = {
    ...formatLot(createBlank(outline.sale)),
    openingBid: '',
    closesAt: suggestClosing(session.serverNowMs(), zone),
    ...carried,
    lot: suggested.current,
  }
  if (!outline.sale.sections?.some(({ id }) => id === starting.section)) starting.section = ''

  const lot = resumed?.isNumberTyped ? resumed.lot : starting.lot
  const edits = useEdits(starting, unsaved, resumed && { ...resumed.values, images: resumed.images, lot })
  if (isSaved) unsaved.value = false
  return edits
}

/** Throws a `FieldError` for the first wrong field. */
function readRequest(
  { outline: { numbers, sale, withdrawn }, unsent, zone }: NewLotProps,
  values: NewLotValues,
  nowMs: number,
): Pick<UnsentLot, 'closesAt' | 'lot' | 'request' | 'title'> {
  const lot = readLotNumber(values.lot)
  const isTaken =
    (numbers.includes(lot) && !withdrawn.includes(lot)) ||
    unsent.some((one) => one.lot === lot && one.state === 'waiting')
  if (isTaken) throw new FieldError('lot', describeTakenNumber(lot))

  const request = readNewLot(sale, values)
  const hasOwnClose = needsLotTimes(sale) && !values.section
  const closesAt = hasOwnClose ? readClosing(values.closesAt, zone, sale.opensAt ?? 0, nowMs) : undefined
  return { lot, title: request.title, request, closesAt }
}

async function waitForPictures(preparing: Signal<number>): Promise<void> {
  let stop: (() => void) | undefined
  await new Promise<void>((resolve) => {
    stop = preparing.subscribe((count) => count === 0 && resolve())
  })
  stop?.()
}

export function NewLotForm(props: NewLotProps): JSX.Element {
  const { id, isSaved, onSave, outline, resumed } = props
  const { session } = useApp()
  const { ownerId } = useSender()
  const { currency, id: saleId } = outline.sale
  const carriedKey = `martillo.next-lot:${ownerId}:${saleId}`
  const edits = useLotEdits(props, JSON.parse(sessionStore.getItem(carriedKey) ?? '{}'))
  const preparing = useSignal(0)
  const fields = useRef<HTMLDivElement>(null)
  const isClosing = useRef(false)

  function buildDraft(): UnsentLot {
    const { images: _, ...values } = edits.values
    return {
      kind: 'lot',
      state: 'draft',
      id,
      ownerId,
      saleId,
      currency: resumed?.currency ?? currency,
      savedAt: resumed?.savedAt ?? Date.now(),
      lot: values.lot,
      isNumberTyped: 'lot' in edits.changes,
      title: values.title,
      images: edits.bind('images').value,
      values,
    }
  }

  useLayoutEffect(() => {
    if (!isSaved) void putEntry(id, isEmpty(edits.changes) ? undefined : buildDraft())
  }, [id, JSON.stringify(edits.changes), edits.values.lot])

  function focus(name: string): void {
    fields.current?.querySelector<HTMLElement>(`[name="${name}"]`)?.focus()
  }

  async function save(): Promise<void> {
    const isLast = isClosing.current
    isClosing.current = false
    const read = readRequest(props, edits.values, session.serverNowMs())
    await waitForPictures(preparing)

    const entry: UnsentLot = { ...buildDraft(), ...read, currency, state: 'waiting' }
    // The correction of an earlier lot does not change what the next one starts with.
    if (resumed === undefined || resumed.state === 'draft')
      sessionStore.setItem(carriedKey, JSON.stringify(pickCarried(edits.values, entry.lot)))
    const saving = onSave(entry, isLast)
    if (!isLast) {
      edits.clear()
      fields.current?.closest('dialog')?.scrollTo(0, 0)
      focus(entry.images.length > 0 ? 'images' : 'title')
    }
    await saving
  }

  const closeButton = (
    <button
      type="submit"
      class="button"
      onClick={() => {
        isClosing.current = true
      }}
    >{t`Save and close`}</button>
  )
  return (
    <Form submit={t`Save and next`} onSubmit={save} buttons={closeButton}>
      <div class="stack" ref={fields}>
        {resumed !== undefined && needsAmounts(resumed, outline.sale) && (
          <p class="office-warning">{describeOtherCurrency(resumed, currency)}</p>
        )}
        <Fields
          {...props}
          edits={edits}
          preparing={preparing}
          onPicture={() => edits.values.title === '' && focus('title')}
        />
      </div>
    </Form>
  )
}

interface FieldsProps extends NewLotProps {
  readonly edits: Edits<NewLotValues>
  readonly preparing: Bound<number>
  readonly onPicture: () => void
}

function Fields({ edits, onPicture, outline, preparing, register, unsent, zone }: FieldsProps): JSX.Element {
  const { consignors, sale, showsReserves } = outline
  const terms = createBlank(sale)
  const pictures = usePictures({ images: edits.bind('images'), uploads: preparing, keep: keepPicture })

  const used = [...consignors, ...unsent.map(({ values }) => values.consignor)]
  const foldsConsignor =
    isCharity() && !used.some(Boolean) && ('consignor' in edits.changes || edits.values.consignor === '')
  const consignor = (
    <ConsignorField
      value={edits.bind('consignor')}
      register={register}
      used={used}
      saleId={sale.id}
      currency={sale.currency}
    />
  )

  return (
    <>
      <CameraRow pictures={pictures} onChosen={onPicture} />
      <FirstFields terms={terms} edits={edits}>
        {!foldsConsignor && consignor}
      </FirstFields>
      {!isCharity() && <p class="hint">{t`Two people? One of you can start at lot 101.`}</p>}
      <SectionField sections={sale.sections} terms={terms} edits={edits} />
      {needsLotTimes(sale) && !edits.values.section && (
        <ClosingField value={edits.bind('closesAt')} zone={zone} />
      )}
      <More title={t`More details`}>
        {edits.values.images.length > 1 && <PictureOrder pictures={pictures} />}
        <FurtherFields terms={terms} edits={edits} showsReserve={showsReserves} />
        {findTraits(sale).closing === 'in_turn' && <ClosesWithField value={edits.bind('closingGroup')} />}
        <ClassChoice charges={sale.charges} value={edits.bind('chargeClass')} />
        <PrivateFields edits={edits} consignor={foldsConsignor && consignor} />
      </More>
    </>
  )
}
