/// <reference types="vite/types/importMeta.d.ts" />
/** Joins the Spanish tables of all feature folders into one file, which is loaded with the language. */

type Table = Readonly<Record<string, string>>

/** The tables by file name. With a type argument, Vitest would not recognise the glob, and would cache its result. */
export const tables: Readonly<Record<string, Table>> = import.meta.glob('../*/spanish*.ts', {
  eager: true,
  import: 'spanish',
})

export const spanish: Table = Object.assign({}, ...Object.values(tables))
