/// <reference types="vite/types/importMeta.d.ts" />
/** Joins the Spanish tables of all feature folders into one file, which is loaded with the language. */

type Table = Readonly<Record<string, string>>

/** The tables by file name. */
export const tables = import.meta.glob<Table>('../*/spanish*.ts', { eager: true, import: 'spanish' })

export const spanish: Table = Object.assign({}, ...Object.values(tables))
