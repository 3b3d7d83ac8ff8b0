/** Matches the charge classes that a file names with those of the sale. */
import { type Charges, foldClassName } from '../../../protocol/sales/charges.ts'
import { quote } from '../tables/table.ts'
import { meansNone } from './cell-values.ts'
import type { FileLot } from './lots.ts'
import { cellProblem, type Problem } from './problems.ts'

/** These headings often mean something else, so they count only where a cell names one of the sale's classes. */
const vagueHeading = /^(class|clase|scheme|(vat|tax|iva)( (code|status|type|category))?)$/i

const fold = (name: string): string =>
  foldClassName(name.normalize('NFKC').replaceAll('’', "'").replace(/[–—]/g, '-'))

/** Gives each lot's class the sale's spelling. An empty name removes the class. */
export function matchClasses(
  lots: readonly FileLot[],
  charges: Charges | undefined,
): { lots: FileLot[]; errors: Problem[] } {
  const names = charges?.classes?.map(({ name }) => name) ?? []
  const find = (text: string): string | undefined => names.find((name) => fold(name) === fold(text))
  const listCells = (lot: FileLot): Record<string, unknown> => ({ ...lot.facts, ...lot.private })
  const [heading] = lots.flatMap((lot) =>
    Object.entries(listCells(lot)).flatMap(([name, text]) =>
      vagueHeading.test(name) && find(String(text)) ? name : [],
    ),
  )
  const errors: Problem[] = []
  const matched = lots.map((lot): FileLot => {
    const { chargeClass: text = heading && String(listCells(lot)[heading] ?? ''), ...rest } = lot
    if (text === undefined || charges === undefined || lot.isWithdrawn) return lot
    const chargeClass = find(text) ?? (text === '' || meansNone(text) ? '' : undefined)
    if (chargeClass !== undefined) return { ...lot, chargeClass }
    const remedy = names.length > 0 ? `use one of ${names.join(', ')}` : 'add it to the sale first'
    errors.push(
      cellProblem(
        'class_unknown',
        { row: lot.row },
        `the sale has no charge class ${quote(text)}: ${remedy}`,
        names.join(', '),
      ),
    )
    return rest
  })
  return { lots: matched, errors }
}
