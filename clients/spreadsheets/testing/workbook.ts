/** Builds .xlsx files from XML fragments, so that tests can write exactly what spreadsheet programs write. */
import { strToU8, zipSync } from 'fflate'

interface Parts {
  /** The `<si>` elements. */
  readonly strings?: string
  /** Number formats, as built-in ids or as patterns. A cell's `s="1"` is the first. */
  readonly formats?: readonly (number | string)[]
  readonly workbook?: string
}

export const textRow = (number: number, ...texts: readonly string[]): string =>
  `<row r="${number}">${texts.map((text) => `<c t="inlineStr"><is><t>${text}</t></is></c>`).join('')}</row>`

/** `sheets` has the XML of each sheet's rows, by its name. */
export function buildWorkbook(
  sheets: Readonly<Record<string, string>>,
  { formats = [], strings = '', workbook = '' }: Parts = {},
): Uint8Array {
  const entries = Object.entries(sheets)
  const patterns = formats.map((one, at) =>
    typeof one === 'string' ? `<numFmt numFmtId="${164 + at}" formatCode="${one}"/>` : '',
  )
  const styles = formats.map((one, at) => `<xf numFmtId="${typeof one === 'string' ? 164 + at : one}"/>`)
  const files = {
    'xl/workbook.xml': `<workbook>${workbook}<sheets>${entries.map(([name], at) => `<sheet name="${name}" r:id="r${at}"/>`).join('')}</sheets></workbook>`,
    'xl/_rels/workbook.xml.rels': `<Relationships>${entries.map((_, at) => `<Relationship Id="r${at}" Target="worksheets/s${at}.xml"/>`).join('')}</Relationships>`,
    'xl/sharedStrings.xml': `<sst>${strings}</sst>`,
    'xl/styles.xml': `<styleSheet><numFmts>${patterns.join('')}</numFmts><cellXfs><xf/>${styles.join('')}</cellXfs></styleSheet>`,
    ...Object.fromEntries(
      entries.map(([, rows], at) => [`xl/worksheets/s${at}.xml`, `<worksheet>${rows}</worksheet>`]),
    ),
  }
  return zipSync(Object.fromEntries(Object.entries(files).map(([path, xml]) => [path, strToU8(xml)])), {
    level: 1,
  })
}
