/**
 * The steps after a file or photos were chosen.
 *
 *     read the file ─► map its columns ─► problems, preview and photos ─► review ─► import
 *
 * Nothing is sent while there is a problem. Any change to an earlier step discards the review.
 */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import {
  type CatalogueFile,
  readCatalogueFile,
  spareColumn,
} from '../../../spreadsheets/catalogue/catalogue-file.ts'
import { compareLots } from '../../../spreadsheets/catalogue/compare-lots.ts'
import type { Match, SaleLot } from '../../../spreadsheets/catalogue/lots.ts'
import { type MappedColumn, type Mapping, proposeMapping } from '../../../spreadsheets/catalogue/mapping.ts'
import { canStartFromValue } from '../../../spreadsheets/catalogue/mapping-checks.ts'
import { letterRepeats, withAnswers } from '../../../spreadsheets/catalogue/numbering.ts'
import { isDoubt, type Problem } from '../../../spreadsheets/catalogue/problems.ts'
import { type FileLots, findLikelyLots, readLots } from '../../../spreadsheets/catalogue/read-lots.ts'
import { readSaleLots } from '../../../spreadsheets/catalogue/sale-lots.ts'
import { addFixes, applyFixes, type Fixes } from '../../../spreadsheets/tables/fixes.ts'
import { TableError } from '../../../spreadsheets/tables/table.ts'
import { InputError } from '../../base/errors.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Loaded } from '../../base/ui/load.tsx'
import { useSnapshot } from '../../base/ui/use-snapshot.ts'
import { SelectField } from '../../staff/parts.tsx'
import { Findings, readTableBytes } from '../findings.tsx'
import { applyChoice, type SaleChoice } from './apply-choice.ts'
import { CharacterSetField } from './character-set.tsx'
import { useColumnChoices } from './column-list.tsx'
import { type AmountChoices, AmountOptions, Columns } from './columns.tsx'
import { GroupsAndUnits } from './groups-and-units.tsx'
import { LotPreview } from './lot-preview.tsx'
import { PhotoMatcher } from './photo-matcher.tsx'
import { PhotoMatches, withoutContent } from './photos.tsx'
import { type Answers, JoinQuestion, MatchQuestion, Questions } from './questions.tsx'
import { type ImportProps, Review } from './review.tsx'
import { RowFixes } from './row-fixes.tsx'
import { describeProblem } from './words.ts'

export interface StepsProps extends ImportProps {
  /** Absent: the photos are added to the lots that the sale has. */
  readonly file: File | undefined
}

type WithLots = StepsProps & { readonly existing: readonly SaleLot[] }

export function Steps(props: StepsProps): JSX.Element {
  const { http } = useApp()
  const { file, sale } = props
  // The review reads the lots again. Here they are reloaded only so that photos find a lot that was just added.
  const lots = useSnapshot(() => readSaleLots(http, sale.id), [file === undefined && sale.lots])
  return (
    <Loaded from={lots}>
      {(existing) =>
        file === undefined ? (
          <PhotosOnly {...props} existing={existing} />
        ) : (
          <FileSteps {...props} file={file} existing={existing} />
        )
      }
    </Loaded>
  )
}

function PhotosOnly(props: WithLots): JSX.Element {
  const read = useMemo((): FileLots => {
    const kept = props.existing.filter(({ status }) => status !== 'cancelled')
    const lots = kept.map(({ lot }) => ({ row: 0, lot, facts: {}, private: {} }))
    return { lots, errors: [], notices: [] }
  }, [props.existing])
  if (read.lots.length === 0) return <p>{t`The sale has no lots yet. Choose the catalogue file too.`}</p>
  return <Lots {...props} read={read} />
}

function FileSteps(props: WithLots & { readonly file: File }): JSX.Element {
  const sheet = useSignal('')
  const encoding = useSignal('')
  /** Kept from the first reading, so that the user can go back from a choice that cannot be read. */
  const first = useSignal<CatalogueFile | undefined>(undefined)
  const read = useSnapshot(async () => {
    const options = { sheet: sheet.value || undefined, encoding: encoding.value || undefined }
    const bytes = await readTableBytes(props.file)
    const table = await readCatalogueFile(bytes, { ...options, currency: props.sale.currency }).catch(
      (error: unknown) => {
        throw error instanceof TableError ? new InputError(describeProblem(error)) : error
      },
    )
    first.value ??= table
    return table
  }, [sheet.value, encoding.value])
  const { otherSheets = [], sheet: firstSheet = '' } = first.value ?? {}
  return (
    <>
      <fieldset class="import-step field-pair" disabled={props.isBusy.value}>
        <CharacterSetField value={encoding} file={props.file} read={read} />
        {otherSheets.length > 0 && (
          <SelectField
            label={t`Sheet`}
            name="import-sheet"
            hint={t`Only this sheet is imported.`}
            value={sheet}
            options={[['', firstSheet], ...otherSheets.map((name) => [name, name] as const)]}
          />
        )}
      </fieldset>
      {read.error === undefined ? (
        <Loaded from={read}>{(table) => <Mapped key={table.sheet} {...props} table={table} />}</Loaded>
      ) : (
        <p class="fault" role="alert">
          {read.error}
        </p>
      )}
    </>
  )
}

/** Opening bids that follow from values need a column, in which the user can correct them. */
function addOpeningColumn(
  columns: MappedColumn[],
  table: CatalogueFile,
  { valuePercent }: AmountChoices,
): MappedColumn[] {
  if (valuePercent === undefined || columns.some(({ target }) => target === 'opening')) return columns
  return [...columns, { ...spareColumn(table, t`Opening bid`), target: 'opening', samples: [] }]
}

function Mapped(props: WithLots & { readonly table: CatalogueFile }): JSX.Element {
  const { existing, sale, table } = props
  const choices = useColumnChoices<SaleChoice>('lots', table.columns)
  const amounts = useSignal<AmountChoices>({})
  const showsDonors = useSignal<boolean | undefined>(undefined)
  const fixes = useSignal<Fixes>(new Map())
  const joinsRows = useSignal(false)
  const answers: Answers = useSignal(new Map())
  const match = useSignal<Match | undefined>(undefined)
  const { columns, fixed, mapping, read } = useMemo(() => {
    const proposal = proposeMapping(applyFixes(table, fixes.value), {
      currency: sale.currency,
      sections: sale.sections,
      charges: sale.charges,
      existing,
    })
    const columns = proposal.columns.map((column) => applyChoice(column, choices.find(column), sale))
    const mapping = {
      ...proposal,
      ...amounts.value,
      sale,
      joinsRows: joinsRows.value,
      columns: addOpeningColumn(columns, table, amounts.value),
    }
    const fixed = applyFixes({ ...table, columns: mapping.columns }, fixes.value)
    const read = readLots(fixed, mapping)
    return {
      columns,
      fixed,
      mapping,
      read: { ...read, lots: withAnswers(read.lots, answers.value, match.value) },
    }
  }, [
    table,
    existing,
    sale.version,
    choices.version,
    amounts.value,
    fixes.value,
    joinsRows.value,
    answers.value,
    match.value,
  ])
  function addLetters(): void {
    fixes.value = addFixes(fixes.value, letterRepeats(fixed, read.errors))
  }
  const showFixes = (errors: readonly Problem[], notices: readonly Problem[]): JSX.Element => (
    <fieldset class="import-step stack" disabled={props.isBusy.value}>
      <MatchQuestion problems={errors} match={match} answers={answers} />
      <Questions problems={[...errors, ...notices]} answers={answers} existing={existing} />
      {(joinsRows.value || errors.some(({ mayJoin }) => mayJoin)) && <JoinQuestion isJoined={joinsRows} />}
      {table.json === undefined && (
        <RowFixes
          table={{ columns: mapping.columns, rows: table.rows }}
          fixes={fixes}
          findLots={(rows) => findLikelyLots(table, mapping, rows)}
          faults={errors.map((error) => ({ ...error, text: describeProblem(error) }))}
        >
          {errors.some(({ code }) => code === 'lot_repeated') && (
            <button
              type="button"
              class="button"
              onClick={addLetters}
            >{t`Add letters to repeated numbers`}</button>
          )}
        </RowFixes>
      )}
    </fieldset>
  )
  return (
    <>
      <fieldset class="import-step stack" disabled={props.isBusy.value}>
        <Columns
          columns={columns}
          onChoose={(column, choice) => choices.choose(column, { ...choice, saleId: sale.id })}
          showsDonors={showsDonors.value ?? sale.showsDonors === true}
          onShowDonors={(isShown) => {
            showsDonors.value = isShown
          }}
        />
        <AmountOptions
          chosen={amounts.value}
          read={read}
          offersValue={canStartFromValue(fixed, mapping)}
          onChange={(chosen) => {
            amounts.value = chosen
          }}
        />
      </fieldset>
      <Lots
        {...props}
        read={read}
        mapping={mapping}
        showsDonors={columns.some(({ target }) => target === 'donor') ? showsDonors.value : undefined}
        showFixes={showFixes}
        listsRows={table.json === undefined}
      />
    </>
  )
}

interface LotsProps extends WithLots {
  readonly read: FileLots
  readonly mapping?: Mapping
  readonly showsDonors?: boolean | undefined
  readonly showFixes?: (errors: readonly Problem[], notices: readonly Problem[]) => JSX.Element
  /** `showFixes` shows the errors of rows. */
  readonly listsRows?: boolean
}

const isSkip = ({ code }: Problem): boolean => code === 'row_skipped' || code === 'row_withdrawn'

function Lots(props: LotsProps): JSX.Element {
  const { chosenLots, existing, mapping, photos, read, sale } = props
  const { currency } = sale
  const compared = useSnapshot(async () => {
    const comparison = await compareLots(read.lots, {
      charges: sale.charges,
      currency,
      existing,
      photos: photos.map(withoutContent),
      chosenLots: chosenLots.value,
    })
    return { comparison, read, photos }
  }, [read, photos, chosenLots.value])
  return (
    <Loaded from={compared}>
      {({ comparison, ...shown }) => {
        const errors = [...shown.read.errors, ...comparison.errors]
        const notices = [...shown.read.notices, ...comparison.notices].filter(
          ({ code }) => code !== 'photo_unmatched' && code !== 'sheet_skipped',
        )
        const faults = errors.filter(({ code }) => code !== 'lots_moved')
        const general = faults.filter(({ row }) => row === undefined || !props.listsRows)
        const lots = comparison.lots.filter((lot) => mapping !== undefined || lot.photos.length > 0)
        return (
          <div class="import-step stack">
            <div role="alert" hidden={general.length === 0}>
              <Findings
                isError
                title={t`Nothing can be imported yet. Change the choices above, or correct the file and choose it again.`}
                lines={general.map(describeProblem)}
              />
            </div>
            {props.showFixes?.(errors, notices)}
            <Findings title={t`Skipped rows`} lines={notices.filter(isSkip).map(describeProblem)} />
            <Findings
              title={t`Please check`}
              lines={notices
                .filter((notice) => !isSkip(notice) && !isDoubt(notice) && !notice.answers)
                .map(describeProblem)}
            />
            {photos.length > 0 && (
              <fieldset class="import-step" disabled={props.isBusy.value}>
                <PhotoMatcher comparison={comparison} photos={photos} chosenLots={chosenLots} />
              </fieldset>
            )}
            <Findings
              isError
              title={t`Are these groups and units right?`}
              lines={notices.filter(isDoubt).map(describeProblem)}
            />
            {mapping && <GroupsAndUnits lots={lots} existing={existing} currency={currency} />}
            <LotPreview lots={lots} currency={currency} showsDonors={props.showsDonors ?? sale.showsDonors} />
            {photos.length > 0 && shown.read.errors.length === 0 && <PhotoMatches {...comparison} />}
            {faults.length > general.length && (
              <p class="fault">{t`To continue, correct or skip the rows with problems.`}</p>
            )}
            {errors.length === 0 && lots.length > 0 && (
              <Review
                {...props}
                lots={read.lots}
                addsLots={lots.some(({ outcome }) => outcome === 'added')}
              />
            )}
          </div>
        )
      }}
    </Loaded>
  )
}
