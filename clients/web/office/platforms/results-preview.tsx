/** The second half of importing a platform's results: what each row would do, a choice for each conflict, the import, and its mail. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import { bodyBytesMax } from '../../../../protocol/limits.ts'
import { guestsPerImportMax } from '../../../../protocol/office/guests.ts'
import type {
  ResultOutcome,
  ResultsTally,
  UnsoldOutcome,
} from '../../../../protocol/office/platform-results.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { splitBatches } from '../../../core/batches.ts'
import type { HouseHttp } from '../../../core/index.ts'
import type { ResultRow, ResultsFile, UnsoldRow } from '../../../spreadsheets/platforms/results-file.ts'
import { money } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Form } from '../../base/ui/form.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { Name } from '../../staff/parts.tsx'
import { Table } from '../../staff/table.tsx'
import { Findings } from '../findings.tsx'

type JudgedRow = ResultRow & ResultOutcome

export interface Preview {
  readonly file: ResultsFile
  readonly options: Omit<HttpBodyOf<'importResults'>, 'results'>
  readonly rows: readonly JudgedRow[]
  readonly unsold: readonly (UnsoldRow & UnsoldOutcome)[]
}

async function sendResults(
  http: HouseHttp,
  saleId: string,
  rows: readonly ResultRow[],
  options: Preview['options'],
): Promise<JudgedRow[]> {
  const judged: JudgedRow[] = []
  let tally: ResultsTally | undefined
  while (judged.length < rows.length) {
    // In a preview, the tally of the earlier batches shares the request with the rows.
    const next = rows.slice(judged.length, judged.length + guestsPerImportMax)
    const [batch = []] = splitBatches(
      next,
      guestsPerImportMax,
      bodyBytesMax - JSON.stringify(tally ?? {}).length,
    )
    const sent = batch.map(({ row: _, ...result }) => result)
    const body = { ...options, results: sent, ...(tally && { tally }) }

    const response = await apiOf(http).importResults({ id: saleId, body })
    tally = response.tally
    judged.push(...batch.map((row, at) => ({ ...row, ...(response.results[at] as ResultOutcome) })))
  }
  return judged
}

/** Changes nothing. */
export async function compareResults(
  http: HouseHttp,
  saleId: string,
  file: ResultsFile,
  options: Preview['options'],
): Promise<Preview> {
  const rows = await sendResults(http, saleId, file.results, { ...options, dryRun: true })
  const unsold: Preview['unsold'][number][] = []
  for (const batch of splitBatches(file.unsold, guestsPerImportMax)) {
    const sent = batch.map(({ row: _, ...lot }) => lot)
    const compared = await apiOf(http).importResults({
      id: saleId,
      body: { results: [], unsold: sent, dryRun: true },
    })
    unsold.push(...batch.map((row, at) => ({ ...row, ...compared.unsold?.[at] })))
  }
  return { file, options, rows, unsold }
}

function describeOutcome(row: JudgedRow, currency: string): string {
  const { conflict, detail, differs = [], outcome, quantity = 1, title = '' } = row
  const conflicts = {
    sold: t`Sold here to paddle ${conflict?.paddle ?? ''} for ${money(conflict?.price ?? 0, currency)}`,
    bidding: t`The lot has bids here, and has not ended`,
    cancelled: t`A purchase of this lot was cancelled`,
    reserve: t`The price is below the reserve`,
    differs: '',
  }
  const outcomes = {
    sold: t`New`,
    repriced: t`The premium changes`,
    unchanged: t`Already here`,
    refused: t`Left out`,
    conflict: conflict && conflicts[conflict.kind],
  }
  const differences = {
    title: t`The file has another title: “${title}”`,
    quantity:
      quantity === 1
        ? t`This lot has several units. This price would be for all of them`
        : t`The file has a quantity of ${quantity}. This price would be for the whole lot`,
  }
  const said = [outcomes[outcome], detail].filter(Boolean).join(': ')
  return [said, ...differs.map((one) => differences[one])].filter(Boolean).join('. ')
}

const needsLook = ({ outcome }: JudgedRow): boolean => outcome === 'conflict' || outcome === 'refused'

/** Lot numbers repeat in every sale, so only titles show where a file belongs. */
function describeTitles({ rows, unsold }: Preview): string | undefined {
  const titled = [...rows, ...unsold].filter(({ title }) => title !== undefined)
  if (titled.length === 0) return t`The file has no titles, so check that it belongs to this sale.`
  const others = titled.filter(
    ({ differs, lotTitle }) => lotTitle === undefined || differs?.includes('title'),
  )
  return 2 * others.length >= titled.length
    ? t`This may be the file of another sale: ${others.length} of its ${titled.length} titles are not those of these lots.`
    : undefined
}

function Buyer({ buyer: { email, name, phone, postalAddress } }: ResultRow): JSX.Element {
  return (
    <div>
      <Name name={name} />
      {[email, phone, postalAddress?.replaceAll('\n', ', ')].map(
        (detail) =>
          detail && (
            <p key={detail} class="hint">
              {detail}
            </p>
          ),
      )}
    </div>
  )
}

export function ResultsPreview({
  preview,
  sale,
}: {
  readonly preview: Preview
  readonly sale: SaleBody
}): JSX.Element {
  const { http } = useApp()
  const { file, options, unsold } = preview
  const done = useSignal<readonly JudgedRow[] | undefined>(undefined)
  /** By lot, the version of each conflict in which the file wins. */
  const chosen = useSignal<Readonly<Record<string, string | undefined>>>({})
  const rows = done.value ?? preview.rows
  async function run(): Promise<void> {
    const results = file.results.map((row) => ({ ...row, overrides: chosen.value[row.lot] ?? '' }))
    done.value = await sendResults(http, sale.id, results, { ...options, holdsMail: true })
    chosen.value = {}
  }
  const count = (wanted: JudgedRow['outcome']): number =>
    rows.filter(({ outcome }) => outcome === wanted).length
  const soldHere = unsold.flatMap(({ lot, soldHere: here }) =>
    here
      ? t`Lot ${lot} is unsold in the file, but sold here to paddle ${here.paddle ?? ''} for ${money(here.price, sale.currency)}. If the file is right, cancel the purchase under Results.`
      : [],
  )
  const settled = Object.values(chosen.value).filter(Boolean).length
  const due = count('sold') + count('repriced') + settled
  const known = count('unchanged')
  const failed =
    rows.filter(needsLook).length - settled + file.faults.length + file.undecided.length + soldHere.length
  const canImport = !done.value && due > 0
  const held = new Set(rows.flatMap(({ isMailHeld, lot }) => (isMailHeld ? lot : [])))
  const titleWarning = describeTitles(preview)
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
        {unsold.length > 0 && ` ${t`Unsold in the file: ${unsold.length}.`}`}
        {file.undecided.length > 0 && ` ${t`Waiting for an answer above: ${file.undecided.length}.`}`}
        {file.unnamed.length > 0 && ` ${t`Without a named buyer: ${file.unnamed.length}.`}`}
      </p>
      {titleWarning && !done.value && <p class="office-warning">{titleWarning}</p>}
      <Findings title={t`Please check`} lines={soldHere} />
      <Table
        rows={[...rows.filter(needsLook), ...rows.filter((row) => !needsLook(row))]}
        keyOf={({ lot }) => lot}
        empty={t`Nothing here yet.`}
        columns={[
          [t`Lot`, ({ lot }) => lot],
          [t`Title`, ({ lotTitle, title }) => lotTitle ?? title],
          [t`Buyer`, Buyer],
          [t`Paddle`, ({ paddle }) => paddle],
          [t`Hammer price`, ({ hammerPrice }) => money(hammerPrice, sale.currency)],
          [t`Status`, (row) => describeOutcome(row, sale.currency)],
          !done.value && count('conflict') > 0 && [t`Use the file`, offerChoice],
        ]}
      />
      {canImport && (
        <Form submit={t`Import results`} onSubmit={run}>
          <p class="hint">{t`Rows with problems are left out. You can correct or cancel each purchase later, under Results.`}</p>
          <p class="hint">{t`New buyers are not told yet.`}</p>
        </Form>
      )}
      {!canImport && held.size > 0 && (
        <HeldMail saleId={sale.id} rows={file.results.filter(({ lot }) => held.has(lot))} />
      )}
    </>
  )
}

function HeldMail({
  rows,
  saleId,
}: {
  readonly rows: readonly ResultRow[]
  readonly saleId: string
}): JSX.Element {
  const { http } = useApp()
  const told = useSignal<number | undefined>(undefined)
  const methods = useLive((http) => http.signInMethods())
  async function send(): Promise<void> {
    const sent = await sendResults(http, saleId, rows, {})
    told.value = sent.filter((row) => !needsLook(row)).length
  }
  // Notices that arise while mail is off are never sent, so they stay held.
  if (methods.data?.email === false)
    return (
      <p role="status">{t`E-mail is not set up, so the buyers have not been told. Set it up, and then compare this file again.`}</p>
    )
  return told.value === undefined ? (
    <Form submit={t`Tell the buyers that they won`} onSubmit={send}>
      <p>{t`Lots whose buyers have not been told: ${rows.length}. A message cannot be taken back. To send it later, compare this file again.`}</p>
    </Form>
  ) : (
    <p role="status">{t`Buyers with an e-mail address are being told. Lots: ${told.value}.`}</p>
  )
}
