/** The second half of importing a platform's results: what each row would do, a choice for each conflict, and the import. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { guestsPerImportMax } from '../../../../protocol/guests.ts'
import type { HttpBodyOf } from '../../../../protocol/http-bodies.ts'
import type { ResultOutcome, ResultsImportedBody } from '../../../../protocol/platform-results.ts'
import type { SaleBody } from '../../../../protocol/sale-answers.ts'
import { splitBatches } from '../../../core/batches.ts'
import type { HouseHttp } from '../../../core/index.ts'
import type { ResultRow, ResultsFile } from '../../../core/platforms/results-file.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Form } from '../../base/ui/form.tsx'
import { Name } from '../parts.tsx'
import { Table } from '../table.tsx'

type JudgedRow = ResultRow & ResultOutcome

export interface Preview {
  readonly file: ResultsFile
  readonly options: Omit<HttpBodyOf<'importResults'>, 'results'>
  readonly rows: readonly JudgedRow[]
}

export async function sendResults(
  http: HouseHttp,
  saleId: string,
  rows: readonly ResultRow[],
  options: Preview['options'],
): Promise<JudgedRow[]> {
  const judged: JudgedRow[] = []
  for (const batch of splitBatches(rows, guestsPerImportMax)) {
    const body = { ...options, results: batch.map(({ row: _, ...result }) => result) }
    const { results } = await http.send<ResultsImportedBody>('POST', `/sales/${saleId}/results/import`, body)
    judged.push(...batch.map((row, at) => ({ ...row, ...(results[at] as ResultOutcome) })))
  }
  return judged
}

function describeOutcome({ conflict, detail, outcome }: JudgedRow, currency: string): string {
  const conflicts = {
    sold: t`Sold here to paddle ${conflict?.paddle ?? ''} for ${money(conflict?.price ?? 0, currency)}`,
    bidding: t`The lot has bids here, and has not ended`,
    cancelled: t`A purchase of this lot was cancelled`,
    reserve: t`The price is below the reserve`,
  }
  const outcomes = {
    sold: t`New`,
    repriced: t`The premium changes`,
    unchanged: t`Already here`,
    refused: t`Left out`,
    conflict: conflict && conflicts[conflict.kind],
  }
  return [outcomes[outcome], detail].filter(Boolean).join(': ')
}

const needsLook = ({ outcome }: JudgedRow): boolean => outcome === 'conflict' || outcome === 'refused'

export function ResultsPreview({
  preview,
  sale,
}: {
  readonly preview: Preview
  readonly sale: SaleBody
}): JSX.Element {
  const { http } = useApp()
  const { file, options } = preview
  const done = useSignal<readonly JudgedRow[] | undefined>(undefined)
  /** By lot, the version of each conflict in which the file wins. */
  const chosen = useSignal<Readonly<Record<string, string | undefined>>>({})
  const rows = done.value ?? preview.rows
  async function run(): Promise<void> {
    const results = file.results.map((row) => ({ ...row, overrides: chosen.value[row.lot] ?? '' }))
    done.value = await sendResults(http, sale.id, results, options)
    chosen.value = {}
  }
  const count = (wanted: JudgedRow['outcome']): number =>
    rows.filter(({ outcome }) => outcome === wanted).length
  const settled = Object.values(chosen.value).filter(Boolean).length
  const [due, known] = [count('sold') + count('repriced') + settled, count('unchanged')]
  const failed = count('refused') + count('conflict') - settled + file.faults.length
  const offerChoice = ({ conflict, lot }: JudgedRow): JSX.Element | undefined =>
    conflict && (
      <input
        type="checkbox"
        aria-label={t`Use the file for lot ${lot}`}
        onChange={({ currentTarget }) => {
          chosen.value = { ...chosen.value, [lot]: currentTarget.checked ? conflict.version : undefined }
        }}
      />
    )
  return (
    <>
      <p role="status">
        <strong>
          {done.value
            ? t`Imported: ${due}. Already here: ${known}. With problems: ${failed}.`
            : t`To import: ${due}. Already here: ${known}. With problems: ${failed}.`}
        </strong>
        {file.unsold > 0 && ` ${t`Unsold in the file: ${file.unsold}.`}`}
      </p>
      <Table
        rows={[...rows.filter(needsLook), ...rows.filter((row) => !needsLook(row))]}
        keyOf={({ lot }) => lot}
        empty={t`Nothing here yet.`}
        columns={[
          [t`Lot`, ({ lot }) => lot],
          [t`Buyer`, ({ buyer }) => <Name name={buyer.name} />],
          [t`Paddle`, ({ paddle }) => paddle],
          [t`Hammer price`, ({ hammerPrice }) => money(hammerPrice, sale.currency)],
          [t`Status`, (row) => describeOutcome(row, sale.currency)],
          !done.value && count('conflict') > 0 && [t`Use the file`, offerChoice],
        ]}
      />
      {!done.value && due > 0 && (
        <Form submit={t`Import results`} onSubmit={run}>
          <p class="hint">{t`Rows with problems are left out. You can correct or cancel each purchase later, under Results.`}</p>
        </Form>
      )}
    </>
  )
}
