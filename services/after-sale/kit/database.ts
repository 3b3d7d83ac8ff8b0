/**
 * A connection to one PostgreSQL database that reconnects whenever it is lost.
 *
 * Units of work run one at a time, each in its own transaction. With `isSole`, this process is the only
 * writer, and with `isShared` it is one of several. The advisory lock is held on the connection that writes, so a
 * process cannot lose the lock and keep writing.
 * Source: PostgreSQL documentation, "Advisory Locks".
 */
import { randomBytes } from 'node:crypto'
import pg from 'pg'
import { DatabaseVersionError, type Migration, migrate } from './migrations.ts'
import type { Session } from './session.ts'

/** The database cannot be used at present, so the work can be retried. Errors in a statement are thrown unchanged. */
export class DatabaseError extends Error {
  readonly code: 'database_away' | 'database_in_use' | 'database_pooled'
  readonly retryable = true
  constructor(code: DatabaseError['code'], message: string, cause?: unknown) {
    super(message, { cause })
    this.name = 'DatabaseError'
    this.code = code
  }
}

export interface DatabaseOptions {
  readonly url: string
  /** Takes an advisory lock, so that only one process writes at a time. */
  readonly isSole?: boolean
  /** Takes the same lock in shared mode, which excludes only a sole writer. */
  readonly isShared?: boolean
  /** Receives the payloads of the channels that a `listen` statement has named. */
  readonly onNotification?: (payload: string) => void
  readonly migrations?: readonly Migration[]
  /** The time limit of a statement, except in a migration. Default: a minute. */
  readonly statementMs?: number
}

const connectMs = 5_000
/**
 * The server enforces this, because it would otherwise go on with a statement whose client has left, and commit it.
 * Source: PostgreSQL documentation, "Client Connection Defaults", `statement_timeout`.
 */
const statementMsDefault = 60_000
/** A server that has not reported its own timeout this much later has hung, so the connection is dropped. */
const hungMs = 5_000
/** A migration's statements have no limit in the server. This one only frees a client whose server has hung. */
const migrationMs = 24 * 3_600_000
/** Work waits this long for a migration, and then fails while the migration goes on. So a start never waits for one. */
const migrationWaitMs = 10_000
const endingTriesMax = 20
/** SQLSTATE `query_canceled`. The statement is undone, and the connection is still good. */
const cancelled = '57014'
/** The key of the writer's advisory lock. Advisory locks are per database, so all services use one key. */
export const writerLock = 4_711
/** The maximum number of statements that may queue up while the server hangs. */
const waitingMax = 1_000
/**
 * The keepalives free the lock of a writer whose machine vanished. The writer finds rows by key only, and the statistics of a
 * fast-growing table would make the planner scan it.
 */
const writerSettings = `set tcp_keepalives_idle = 10; set tcp_keepalives_interval = 5; set tcp_keepalives_count = 3;
  set tcp_user_timeout = 25000; set enable_seqscan = off; set enable_hashjoin = off; set enable_mergejoin = off; set jit = off;
  set default_transaction_isolation = 'read committed'`

/** Parses int8 (OID 20) and numeric (OID 1700, the type of a sum of int8) as numbers. */
const types: pg.CustomTypesConfig = {
  getTypeParser: ((oid: number, format?: 'text' | 'binary') =>
    oid === 20 || oid === 1700 ? Number : pg.types.getTypeParser(oid, format ?? 'text')) as never,
}

export const isUniqueViolation = (error: unknown): boolean =>
  error instanceof pg.DatabaseError && error.code === '23505'

const isCancelled = (error: unknown): boolean => error instanceof pg.DatabaseError && error.code === cancelled

export class Database {
  readonly #options: DatabaseOptions
  /** Tells this object's sessions from all others in the server. */
  readonly #name = `martillo ${randomBytes(6).toString('hex')}`
  #client: pg.Client | undefined
  #connecting: Promise<pg.Client> | undefined
  #migrating: pg.Client | undefined
  /** When the oldest work began that has neither ended nor been followed by a success. */
  #busySinceMs: number | undefined
  #last: Promise<unknown> = Promise.resolve()
  #isClosed = false
  #waiting = 0

  constructor(options: DatabaseOptions) {
    this.#options = options
  }

  get isConnected(): boolean {
    return this.#client !== undefined
  }

  /** How long work has been waiting for the server, across statements that timed out. */
  get stalledMs(): number {
    return this.#waiting > 0 && this.#busySinceMs !== undefined ? performance.now() - this.#busySinceMs : 0
  }

  get isMigrating(): boolean {
    return this.#migrating !== undefined
  }

  /**
   * Runs `work` in one transaction, after all earlier work. Rejects with DatabaseError or the error from
   * `work`.
   */
  async transaction<Value>(work: (session: Session) => Promise<Value>): Promise<Value> {
    return await this.#next(async (session) => {
      await session.rows('begin')
      try {
        const value = await work(session)
        await session.rows('commit')
        return value
      } catch (error) {
        // A lost connection needs no rollback.
        if (this.#client !== undefined) await session.rows('rollback')
        throw error
      }
    })
  }

  async rows<Row>(text: string, values?: readonly unknown[]): Promise<readonly Row[]> {
    return await this.#next((session) => session.rows<Row>(text, values))
  }

  /** Runs an insert and skips rows whose key exists. Resolves with false if there were any. */
  async insertOnce(text: string, values: readonly unknown[]): Promise<boolean> {
    try {
      // Duplicates are rare, and `on conflict` searches the index twice for every row.
      await this.rows(text, values)
      return true
    } catch (error) {
      if (!isUniqueViolation(error)) throw error
      await this.rows(`${text} on conflict do nothing`, values)
      return false
    }
  }

  /** Closes the connection after the queued work has finished. A migration is undone, and begins again at the next start. */
  async close(): Promise<void> {
    this.#isClosed = true
    if (this.#migrating !== undefined) this.#drop(this.#migrating)
    await this.#last
    await this.#connecting?.catch(() => undefined)
    await this.#client?.end()
    this.#client = undefined
  }

  #next<Value>(work: (session: Session) => Promise<Value>): Promise<Value> {
    if (this.#waiting >= waitingMax)
      return Promise.reject(new DatabaseError('database_away', `${shown(this.#options.url)} is overloaded`))
    this.#waiting++
    const done = this.#last.then(() => this.#run(work))
    this.#last = done.catch(() => undefined).then(() => this.#waiting--)
    return done
  }

  async #run<Value>(work: (session: Session) => Promise<Value>): Promise<Value> {
    const session = await this.#session()
    this.#busySinceMs ??= performance.now()
    try {
      const value = await work(session)
      this.#busySinceMs = undefined
      return value
    } catch (error) {
      if (!isCancelled((error as Error | undefined)?.cause)) this.#busySinceMs = undefined
      throw error
    }
  }

  async #session(): Promise<Session> {
    if (this.#isClosed) throw new DatabaseError('database_away', 'the connection is closed')
    const client = this.#client ?? (await this.#awaitConnection())
    return this.#on(client)
  }

  async #awaitConnection(): Promise<pg.Client> {
    this.#connecting ??= this.#connect().finally(() => {
      this.#connecting = undefined
    })

    let timer: NodeJS.Timeout | undefined
    const tooLong = new Promise<never>((_, reject) => {
      const message = `${shown(this.#options.url)} is being migrated, which can take a long time for large tables`
      const check = (): void => {
        if (this.isMigrating) reject(new DatabaseError('database_away', message))
      }
      timer = setInterval(check, Math.min(migrationWaitMs, this.#statementMs))
    })
    return await Promise.race([this.#connecting, tooLong]).finally(() => clearInterval(timer))
  }

  get #statementMs(): number {
    return this.#options.statementMs ?? statementMsDefault
  }

  #on(client: pg.Client): Session {
    return { id: client, rows: (text, values) => this.#rows(client, text, values) }
  }

  async #rows<Row>(
    client: pg.Client,
    text: string,
    values: readonly unknown[] = [],
    timeoutMs?: number,
  ): Promise<readonly Row[]> {
    try {
      const query = { text, values: [...values], query_timeout: timeoutMs }
      const { rows } = await client.query(query)
      return rows as Row[]
    } catch (error) {
      if (isOfStatement(error)) throw error
      if (!isCancelled(error)) this.#drop(client)
      throw new DatabaseError(
        'database_away',
        `the database is not responding: ${(error as Error).message}`,
        error,
      )
    }
  }

  #drop(client: pg.Client): void {
    if (this.#client === client) this.#client = undefined
    client.end().catch(() => undefined)
  }

  async #connect(): Promise<pg.Client> {
    const { isShared = false, isSole = false, migrations, onNotification, url } = this.#options
    const client = createClient(url, this.#statementMs + hungMs, this.#name)
    client.on('error', () => this.#drop(client))
    client.on('notification', ({ payload = '' }) => onNotification?.(payload))
    try {
      await client.connect()
      const session = this.#on(client)
      // A setting on a shared session would reach the pool's other programs, so only the client's time limit applies there.
      const isPooled = await isSessionShared(client, url)
      if (!isPooled) await limitStatements(session, this.#statementMs)
      if (isSole || isShared) {
        if (isPooled) throw refusePooler(url)
        await endEarlierSessions(session, url, this.#name)
        await lock(session, url, isShared)
      }
      if (migrations !== undefined)
        await migrate({ ...session, runLong: (statements) => this.#runLong(client, statements) }, migrations)
      if (isSole || isShared) await session.rows(writerSettings)
    } catch (error) {
      this.#drop(client)
      const isKnown = error instanceof DatabaseError || error instanceof DatabaseVersionError
      if (isKnown || isOfStatement(error)) throw error
      throw new DatabaseError(
        'database_away',
        `${shown(url)} cannot be reached: ${explainConnectError(error as Error)}`,
        error,
      )
    }
    this.#client = client
    return client
  }

  /** Call it within a transaction. */
  async #runLong(client: pg.Client, statements: string): Promise<void> {
    await this.#rows(client, 'set local statement_timeout = 0')
    if (this.#isClosed) throw new DatabaseError('database_away', 'the connection is closed')

    this.#migrating = client
    await this.#rows(client, statements, [], migrationMs).finally(() => {
      this.#migrating = undefined
    })
  }
}

/** These are statements and not parameters of the login, because PgBouncer refuses those that it does not know. */
async function limitStatements(session: Session, statementMs: number): Promise<void> {
  await session.rows(`set statement_timeout = ${statementMs}`)
  // With this, the statement of a process that has exited ends too. It needs PostgreSQL 14, on a system other than Windows.
  await session.rows('set client_connection_check_interval = 1000').catch((error: unknown) => {
    if (!isOfStatement(error)) throw error
  })
}

/** The server may not have noticed that we dropped a connection. Its session would keep the lock, and could still commit. */
async function endEarlierSessions(session: Session, url: string, name: string): Promise<void> {
  const end = `select pg_terminate_backend(pid) from pg_stat_activity
    where application_name = $1 and usename = current_user and pid <> pg_backend_pid()`
  for (let tries = 0; tries < endingTriesMax; tries++) {
    if ((await session.rows(end, [name])).length === 0) return
    await session.rows('select pg_sleep(0.05)')
  }
  throw new DatabaseError('database_away', `${shown(url)} has not yet ended this process's previous session`)
}

function createClient(url: string, queryTimeoutMs: number, name = 'martillo'): pg.Client {
  return new pg.Client({
    connectionString: url,
    connectionTimeoutMillis: connectMs,
    query_timeout: queryTimeoutMs,
    keepAlive: true,
    keepAliveInitialDelayMillis: 10_000,
    application_name: name,
    types,
  })
}

/** Unlike psql, we verify the server's certificate even with `sslmode=require`, which surprises operators. */
function explainConnectError({ code = '', message }: NodeJS.ErrnoException): string {
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return `its TLS certificate is for another host (${message}). Use a host name from the certificate in the database URL.`
  if (/SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)/.test(code))
    return `its TLS certificate is not trusted (${message}). Martillo verifies certificates even with sslmode=require. Add sslrootcert=/path/to/ca.pem, the file of the certificate authority, to the database URL.`
  return message
}

async function readBackendPid(client: pg.Client): Promise<number | undefined> {
  return (await client.query<{ pid: number }>('select pg_backend_pid() as pid')).rows[0]?.pid
}

/** A pooler in transaction mode lends our server session to other clients, and keeps it open after we exit. */
async function isSessionShared(client: pg.Client, url: string): Promise<boolean> {
  const own = await readBackendPid(client)
  // A pooler invents the process id that it sends at login.
  if (own === (client as { processID?: number }).processID) return false
  const other = createClient(url, connectMs).on('error', () => undefined)
  try {
    // A pool that rotates its sessions gives us another one. A pool that reuses the latest gives ours to the other client.
    const hasRotated = own !== (await readBackendPid(client))
    // In session mode, the pool may have no session left for the other client.
    const others = await other
      .connect()
      .then(() => readBackendPid(other))
      .catch(() => undefined)
    return hasRotated || others === own || own !== (await readBackendPid(client))
  } finally {
    other.end().catch(() => undefined)
  }
}

/** The writer's lock belongs to a server session, so on a shared one it would exclude nobody, or everybody. */
function refusePooler(url: string): DatabaseError {
  return new DatabaseError(
    'database_pooled',
    `${shown(url)} is behind a connection pooler in transaction or statement mode, where Martillo cannot hold its lock. Connect directly to PostgreSQL, or set pool_mode=session for this database in PgBouncer.`,
  )
}

async function lock(session: Session, url: string, isShared: boolean): Promise<void> {
  const take = isShared ? 'pg_try_advisory_lock_shared' : 'pg_try_advisory_lock'
  const [row] = await session.rows<{ readonly has: boolean }>(`select ${take}($1) as has`, [writerLock])
  if (row?.has !== true)
    throw new DatabaseError(
      'database_in_use',
      `${shown(url)} is in use by another Martillo process: stop that process first`,
    )
}

/**
 * Whether the statement caused the error. These SQLSTATE classes point to the server instead: 08 connection,
 * 53 resources (such as a full disk), 57 operator intervention, 58 and XX system errors, 40 deadlock, and
 * 25006 a server that became read-only.
 */
function isOfStatement(error: unknown): boolean {
  return error instanceof pg.DatabaseError && !/^(08|25006|40|53|57|58|XX)/.test(error.code ?? '')
}

/** Describes the database for messages, without the password. */
function shown(url: string): string {
  const { host, pathname } = new URL(url)
  return `the database ${host}${pathname}`
}
