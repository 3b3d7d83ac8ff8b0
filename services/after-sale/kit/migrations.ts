/**
 * Brings the tables of a database to what this build needs, in a way that lets the previous release start on them again.
 *
 * Invariant: a migration that was applied never changes; each is applied once, in order, in one transaction. A database with a
 * newer version number is refused, and nothing is written to it. Additions that this build does not know are ignored.
 * Source: docs/internals/spec.md AFTER9, COMPAT4.
 */
import type { Session } from './session.ts'

/**
 * Statements, separated by semicolons. The first is version 1. The previous release refuses a higher version, so
 * scripts/release/go-back.test.ts allows no new one.
 */
type NumberedMigration = string

/**
 * New tables, columns and indexes that the previous release can ignore. They leave the version number alone.
 * That release may write again in between, so rows can lack the new data at any time.
 * Any other change must wait for a numbered feature, and so belongs in the code behind that feature.
 */
interface Addition {
  /** Recorded in the table `additions`, so it never changes. */
  readonly name: string
  readonly statements: readonly string[]
}

export type Migration = NumberedMigration | Addition

export class DatabaseVersionError extends Error {
  readonly code = 'database_newer'
  readonly retryable = false
  constructor(found: number, known: number) {
    super(
      `the database has version ${found}, this build knows ${known}: run the Martillo release that last wrote it, or a newer one`,
    )
    this.name = 'DatabaseVersionError'
  }
}

export const migrationLock = 4_712

/** None of these can make a statement of the previous release fail. A foreign key could, by refusing a deletion. */
const additiveStatements = [
  /^create table \w+ \((?!.*\breferences\b)[^;]*$/is,
  /^create index [^;]*$/is,
  /^alter table \w+ add column \w+ [\w[\]]+(( not null)? default [^\s,;]+)?$/i,
]

export interface MigrationSession extends Pick<Session, 'rows'> {
  /** Runs statements that may take hours on a large table, such as building an index. */
  runLong(statements: string): Promise<void>
}

/** Throws DatabaseVersionError. After any error the caller must close the connection, which ends the transaction. */
export async function migrate(session: MigrationSession, migrations: readonly Migration[]): Promise<void> {
  const numbered = migrations.filter((migration) => typeof migration === 'string')
  const additions = migrations.filter((migration) => typeof migration !== 'string')
  for (const addition of additions) checkAdditive(addition)

  // Behind a pooler, a session-level lock could stay on a connection that another client gets.
  await session.rows('begin isolation level read committed')
  await session.rows('select pg_advisory_xact_lock($1)', [migrationLock])
  await applyNumbered(session, numbered)
  await applyAdditions(session, additions)
  await session.rows('commit')
}

function checkAdditive({ name, statements }: Addition): void {
  const isAdditive = (statement: string): boolean =>
    additiveStatements.some((pattern) => pattern.test(statement.trim()))
  const other = statements.find((statement) => !isAdditive(statement))
  if (other !== undefined)
    throw new Error(`the migration ${name} could keep the previous release from working: ${other}`)
}

async function applyNumbered(
  session: MigrationSession,
  migrations: readonly NumberedMigration[],
): Promise<void> {
  await session.rows('create table if not exists version (number int not null)')
  const [row] = await session.rows<{ readonly number: number }>('select number from version')
  const found = row?.number ?? 0
  if (found > migrations.length) throw new DatabaseVersionError(found, migrations.length)
  if (found === migrations.length) return
  const steps = migrations.slice(found).join(';\n')
  await session.runLong(`${steps};\ndelete from version;\ninsert into version values (${migrations.length})`)
}

async function applyAdditions(session: MigrationSession, additions: readonly Addition[]): Promise<void> {
  if (additions.length === 0) return
  await session.rows('create table if not exists additions (name text primary key)')

  for (const { name, statements } of additions) {
    const record = 'insert into additions values ($1) on conflict do nothing returning name'
    const isNew = (await session.rows(record, [name])).length > 0
    if (isNew) await session.runLong(statements.join(';\n'))
  }
}
