/** The large packages of .ci/extras, which `npm ci` leaves out. `npm run tool -- extras` installs them. */
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { hasTool } from './processes.ts'

export const extrasFolder = join(import.meta.dirname, '../../.ci/extras/node_modules')

const duckDbPackage = `${extrasFolder}/@duckdb/node-api`

/** The part of DuckDB's interface that we use. Its own types are missing when the package is. */
interface DuckDbInstance {
  connect(): Promise<{
    runAndReadAll(sql: string): Promise<{ getRowsJson(): unknown[][] }>
    closeSync(): void
  }>
  closeSync(): void
}

export const hasDuckDb = (): boolean => hasTool('DuckDB', process.execPath, [duckDbPackage])

/** Runs a query in a new database in memory. Large integers and decimals are returned as text. */
export async function queryDuckDb(sql: string): Promise<unknown[][]> {
  const database: DuckDbInstance = await createRequire(import.meta.url)(duckDbPackage).DuckDBInstance.create()
  const connection = await database.connect()
  try {
    return (await connection.runAndReadAll(sql)).getRowsJson()
  } finally {
    connection.closeSync()
    database.closeSync()
  }
}
