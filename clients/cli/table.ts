/** Aligns tables for the terminal. It is apart from text.ts because string-width is slow to load, and `martillo bid` prints no table. */
import widthOf from 'string-width'

export interface Column {
  readonly title: string
  readonly isRight?: boolean
}

/** Aligned columns with a heading; the last column is not padded. */
export function table(columns: readonly Column[], rows: readonly (readonly string[])[]): string {
  const widths = columns.map((column, at) =>
    Math.max(widthOf(column.title), ...rows.map((row) => widthOf(row[at] ?? ''))),
  )
  const line = (cells: readonly string[]): string =>
    cells
      .map((cell, at) => {
        const padding = ' '.repeat(Math.max(0, (widths[at] ?? 0) - widthOf(cell)))
        return columns[at]?.isRight === true ? padding + cell : cell + padding
      })
      .join('  ')
      .trimEnd()
  return [columns.map((column) => column.title), ...rows].map(line).join('\n')
}
