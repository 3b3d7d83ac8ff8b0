/** Reads a chosen file, and shows what the table readers find in it in the page's language. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { type Place, tableBytesMax } from '../../spreadsheets/tables/table.ts'
import { InputError } from '../base/errors.ts'
import { language, t } from '../base/text.ts'

/** One byte over the limit is enough for the reader to refuse the file. */
export async function readTableBytes(file: File): Promise<Uint8Array> {
  const bytes = await file
    .slice(0, tableBytesMax + 1)
    .arrayBuffer()
    .catch(() => {
      throw new InputError(t`The file has changed. Choose it again.`)
    })
  return new Uint8Array(bytes)
}

/** The findings that every kind of table can have, by code. */
export const tableSummaries = {
  damaged: t`The file is damaged. Open it in your spreadsheet program and save it again.`,
  encoding: t`Save the file as UTF-8 and try again.`,
  encoding_guessed: t`The file is not in UTF-8. Check the accents in the names.`,
  header_repeated: t`This row repeats the headings and is skipped.`,
  heading_missing: t`This column has no heading.`,
  heading_repeated: t`Two columns have the same heading.`,
  links_skipped: t`Links in the workbook are left out. Only their text is read.`,
  pictures_skipped: t`Pictures inside the workbook are left out.`,
  rows_hidden: t`The sheet has hidden rows. Check the list below.`,
  sheet_not_found: t`The file has no such sheet.`,
  sheet_skipped: t`This sheet also has data, but was not read.`,
  title_skipped: t`The rows above the headings are skipped.`,
  too_large: t`The file is too large. Split it.`,
  unsupported_format: t`Save the file as .xlsx or CSV and try again.`,
} as const

type Finding = { readonly message: string } & (
  | (Place & { readonly heading?: string })
  | { readonly place: Place }
)

/** The reader's own message has the most detail, but it is only in English. Other languages get the place and `summary`. */
export function formatFinding(finding: Finding, summary: string): string {
  if (language === 'en') return `${finding.message.charAt(0).toUpperCase()}${finding.message.slice(1)}.`
  const { row, column, value } = 'place' in finding ? finding.place : finding
  const name = [column, 'heading' in finding && finding.heading && `(${finding.heading})`].filter(Boolean)
  const place = [
    row && `${t`Row`} ${row}`,
    name.length > 0 && t`column ${name.join(' ')}`,
    value && t`“${value.length > 60 ? `${value.slice(0, 59)}…` : value}”`,
  ]
  return [place.filter(Boolean).join(', '), summary].filter(Boolean).join(': ')
}

const linesShown = 200

interface FindingsProps {
  readonly title: string
  readonly lines: readonly string[]
  /** Errors are always unfolded. */
  readonly isError?: boolean
}

export function Findings({ title, lines, isError = false }: FindingsProps): JSX.Element | null {
  const count = useSignal(isError ? 10 : linesShown)
  if (lines.length === 0) return null
  function showMore(): void {
    count.value += linesShown
  }
  return (
    <details class="office-warning" data-error={isError} open={isError || lines.length <= 10}>
      <summary>{`${title} (${lines.length})`}</summary>
      <ul>
        {lines.slice(0, count.value).map((line, at) => (
          <li key={at}>{line}</li>
        ))}
      </ul>
      {lines.length > count.value && (
        <button type="button" class="button button-quiet" onClick={showMore}>{t`Show more`}</button>
      )}
    </details>
  )
}
