/** Corrections that the user makes while reviewing a table. The file itself never changes. */
import type { Table } from './table.ts'

export interface RowFix {
  readonly isSkipped?: boolean
  /** New texts by column letter. */
  readonly cells?: Readonly<Record<string, string>>
}

/** By row number. */
export type Fixes = ReadonlyMap<number, RowFix>

export function addFixes(fixes: Fixes, more: Iterable<readonly [number, RowFix]>): Fixes {
  const all = new Map(fixes)
  for (const [row, fix] of more)
    all.set(row, { ...all.get(row), ...fix, cells: { ...all.get(row)?.cells, ...fix.cells } })
  return all
}

export const skipRows = (fixes: Fixes, rows: readonly number[]): Fixes =>
  addFixes(
    fixes,
    rows.map((row) => [row, { isSkipped: true }]),
  )

export function applyFixes<Fixed extends Table>(table: Fixed, fixes: Fixes): Fixed {
  const rows = table.rows.flatMap((row) => {
    const fix = fixes.get(row.number)
    if (fix === undefined) return row
    if (fix.isSkipped) return []
    const cells = [...row.cells]
    for (const { index, letter } of table.columns) {
      const text = fix.cells?.[letter]?.trim()
      if (text !== undefined) cells[index] = text === '' ? undefined : { text }
    }
    return { ...row, cells }
  })
  return { ...table, rows }
}
