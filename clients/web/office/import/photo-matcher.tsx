/** Matches photos to lots by eye, if their names say nothing: it shows one photo, and a tap on a lot moves to the next. */
import { type Signal, useSignal } from '@preact/signals'
import { partition } from 'es-toolkit'
import type { JSX } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import { foldWords } from '../../../../protocol/office/same-guest.ts'
import type { Comparison, PlannedLot } from '../../../spreadsheets/catalogue/compare-lots.ts'
import { readItem } from '../../../spreadsheets/catalogue/lots.ts'
import type { ChosenLots } from '../../../spreadsheets/catalogue/photos.ts'
import { t } from '../../base/text.ts'
import { LocalPhoto, type NamedPhoto } from './photos.tsx'

/** The search finds the others. */
const lotsListedMax = 200

interface MatcherProps {
  readonly comparison: Comparison<NamedPhoto>
  readonly photos: readonly File[]
  readonly chosenLots: Signal<ChosenLots>
}

const nameLot = ({ lot, terms }: PlannedLot): string => `${lot}. ${terms.title}`

/** A lot's number finds that lot alone. */
function findLots(lots: readonly PlannedLot[], search: string): readonly PlannedLot[] {
  const wanted = foldWords(search)
  if (wanted === '') return lots
  const numbered = lots.filter(({ lot }) => foldWords(lot) === wanted)
  if (numbered.length > 0) return numbered
  return lots.filter((lot) => wanted.split(' ').every((word) => foldWords(nameLot(lot)).includes(word)))
}

export function PhotoMatcher({ comparison, photos, chosenLots }: MatcherProps): JSX.Element | null {
  /** The photo that the user went back to. Otherwise, the first without a choice is shown. */
  const revisited = useSignal<File | undefined>(undefined)
  const lastLot = useSignal('')
  const status = useRef<HTMLParagraphElement>(null)
  const chosen = chosenLots.value

  const unmatched = new Set(
    comparison.notices.filter(({ code }) => code === 'photo_unmatched').map(({ value }) => value),
  )
  const files = photos.filter(({ name }) => unmatched.has(name) || chosen.has(name))
  const lots = comparison.lots.filter(
    ({ act, stored }) => act !== 'withdraw' && stored?.status !== 'cancelled',
  )
  const isNeeded = files.length > 0 && lots.length > 0
  const isOnlyStep = isNeeded && lots.every(({ row }) => row === 0)
  // On a phone, the question would otherwise appear below the screen. A spreadsheet has earlier steps to check first.
  useEffect(() => {
    if (isOnlyStep) status.current?.closest('section')?.scrollIntoView({ block: 'nearest' })
  }, [isOnlyStep])
  if (!isNeeded) return null

  const byNumber = new Map(lots.map((lot) => [lot.lot, lot]))
  const findLot = ({ name }: File): PlannedLot | undefined => byNumber.get(chosen.get(name) ?? '')
  const isLeftOut = ({ name }: File): boolean => chosen.get(name) === ''
  const current =
    files.find((file) => file === revisited.value) ?? files.find((file) => !findLot(file) && !isLeftOut(file))
  const previous = byNumber.get(lastLot.value)

  function choose(lot: string): void {
    if (current === undefined) return
    chosenLots.value = new Map(chosen).set(current.name, lot)
    revisited.value = undefined
    if (lot !== '') lastLot.value = lot
    // The pressed button is about to move, and would take the focus with it.
    if (document.activeElement instanceof HTMLButtonElement) status.current?.focus({ preventScroll: true })
  }

  function describe(file: File): string {
    const lot = findLot(file)
    if (lot !== undefined) return nameLot(lot)
    return isLeftOut(file) ? t`Not used` : t`No lot yet`
  }

  return (
    <section class="stack photo-matcher" aria-label={t`Match pictures to lots`}>
      <div>
        <h3>{current ? t`Which lot is in this picture?` : t`Match pictures to lots`}</h3>
        <p class="hint" role="status" tabIndex={-1} ref={status}>
          {t`Matched: ${files.filter(findLot).length} of ${files.length}.`}{' '}
          {!current && t`Press a picture to change its lot, or review the changes below.`}
        </p>
      </div>
      {current && (
        <div class="photo-matcher-question">
          <LocalPhoto key={current.name} file={current} width={640} />
          <LotChoice lots={lots} onChoose={choose} />
          <div class="actions">
            <button type="button" class="button" onClick={() => choose('')}>{t`Leave it out`}</button>
            {previous && (
              <button
                type="button"
                class="button"
                onClick={() => choose(previous.lot)}
              >{t`Lot ${previous.lot} again`}</button>
            )}
          </div>
        </div>
      )}
      <PhotoStrip files={files} current={current} describe={describe} revisited={revisited} />
    </section>
  )
}

interface LotChoiceProps {
  readonly lots: readonly PlannedLot[]
  readonly onChoose: (lot: string) => void
}

/** Lots without a picture come first, so each choice is quicker than the one before. */
function LotChoice({ lots, onChoose }: LotChoiceProps): JSX.Element {
  const search = useSignal('')
  const list = useRef<HTMLUListElement>(null)
  const hasPicture = ({ terms }: PlannedLot): boolean => readItem(terms.item)['images'] !== undefined
  const found = partition(findLots(lots, search.value), (lot) => !hasPicture(lot)).flat()

  function choose({ lot }: PlannedLot): void {
    onChoose(lot)
    search.value = ''
    list.current?.scrollTo(0, 0)
  }

  return (
    <div class="photo-matcher-lots">
      <input
        type="search"
        aria-label={t`Number or title of the lot`}
        placeholder={t`Number or title of the lot`}
        autocomplete="off"
        value={search.value}
        onInput={(event) => {
          search.value = event.currentTarget.value
        }}
        onKeyDown={({ isComposing, key }) => {
          if (key === 'Enter' && !isComposing && found.length === 1) choose(found[0] as PlannedLot)
        }}
      />
      <ul ref={list}>
        {found.slice(0, lotsListedMax).map((lot) => (
          <li key={lot.lot}>
            <button type="button" onClick={() => choose(lot)}>
              <bdi>{nameLot(lot)}</bdi> {hasPicture(lot) && <span class="hint">{t`Has a picture`}</span>}
            </button>
          </li>
        ))}
        {found.length === 0 && <li class="hint">{t`No lot has this number or title.`}</li>}
        {found.length > lotsListedMax && (
          <li class="hint">{t`Type a number or a title to find the other lots.`}</li>
        )}
      </ul>
    </div>
  )
}

interface StripProps {
  readonly files: readonly File[]
  readonly current: File | undefined
  readonly describe: (file: File) => string
  readonly revisited: Signal<File | undefined>
}

/** Shows each photo with its lot. The last choice stays in view, so that a slip is seen and corrected immediately. */
function PhotoStrip({ files, current, describe, revisited }: StripProps): JSX.Element {
  const strip = useRef<HTMLUListElement>(null)
  useEffect(() => {
    const shown = strip.current?.querySelector<HTMLElement>('[aria-current="true"]')
    // `scrollIntoView` would move the page too.
    if (shown) strip.current?.scrollTo(shown.offsetLeft - strip.current.clientWidth / 2, 0)
  }, [current])
  useEffect(() => {
    if (revisited.value) strip.current?.parentElement?.scrollIntoView({ block: 'nearest' })
  }, [revisited.value])

  return (
    <ul class="photo-matcher-strip" data-done={current === undefined} ref={strip}>
      {files.map((file) => (
        <li key={file.name}>
          <button
            type="button"
            aria-current={file === current}
            onClick={() => {
              revisited.value = file
            }}
          >
            <LocalPhoto file={file} width={160} />
            <bdi>{describe(file)}</bdi>
          </button>
        </li>
      ))}
    </ul>
  )
}
