/**
 * Stores the tokens of the command line's own bidders, readable only by their owner (0600).
 *
 * A user has one bidder for each server and name, in their configuration folder, so that they never bid against themselves
 * from another working directory. A token in the data folder comes first, because earlier releases stored it there.
 * Source: docs/internals/spec.md CLI5.
 */
import { chmodSync, existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { usageFailure } from './failure.ts'
import { keepFolder } from './folder-keep.ts'
import type { Io } from './io.ts'

export interface BidderPlace {
  readonly url: string
  readonly dataDir: string
  /** Whether the user named the data folder. */
  readonly isDataDirGiven: boolean
}

const loopbackNames = new Set(['localhost', '[::1]'])

export class BidderTokens {
  readonly #locateUserFile: (url: string) => string
  readonly #userFile: string
  readonly #dataFile: string
  readonly #isServersFolder: boolean
  /** A named folder that is not a server's keeps a bidder of its own, so that a script can act as several bidders. */
  readonly #isSeparate: boolean

  constructor({ dataDir, isDataDirGiven, url }: BidderPlace, name: string | undefined, io: Io) {
    const file = nameFile(name)
    this.#locateUserFile = (server) => join(keepFolder(undefined, io), 'bidders', nameServer(server), file)
    this.#userFile = this.#locateUserFile(url)
    this.#dataFile = join(dataDir, file)
    this.#isServersFolder = existsSync(join(dataDir, 'operator.token'))
    this.#isSeparate = isDataDirGiven && !this.#isServersFolder
  }

  /** Returns the first stored token that the server accepts. The one in the data folder may be for another server. */
  async find(isAccepted: (token: string) => Promise<boolean>): Promise<string | undefined> {
    const inData = readToken(this.#dataFile)
    if (inData !== undefined && (await isAccepted(inData))) {
      if (!this.#isSeparate) await this.#adopt(inData, isAccepted)
      return inData
    }

    const ofUser = this.#isSeparate ? undefined : readToken(this.#userFile)
    return ofUser !== undefined && (await isAccepted(ofUser)) ? ofUser : undefined
  }

  /** Stores a new bidder's token, and returns where. Throws a failure if it can be stored nowhere. */
  save(token: string): string {
    const files = this.#isSeparate ? [this.#dataFile] : [this.#userFile]
    // Scripts on the server's machine read the token from its folder.
    if (this.#isServersFolder) files.push(this.#dataFile)

    const failures = files.map((file) => writeToken(file, token))
    const saved = files.find((_, at) => failures[at] === undefined)
    if (saved !== undefined) return saved
    throw usageFailure(
      `cannot save a token in ${files[0]}: ${failures[0]} (use --token, or --data with a writable folder)`,
    )
  }

  /** Keeps the user one bidder on a cluster's other servers. Pass only addresses that the token's own server has named. */
  share(token: string, otherUrls: readonly string[]): void {
    if (this.#isSeparate) return
    for (const file of otherUrls.map(this.#locateUserFile))
      if (readToken(file) === undefined) writeToken(file, token)
  }

  /** Copies a token to the user's configuration folder, unless a valid one is there already. */
  async #adopt(token: string, isAccepted: (token: string) => Promise<boolean>): Promise<void> {
    const ofUser = readToken(this.#userFile)
    if (ofUser === token || (ofUser !== undefined && (await isAccepted(ofUser)))) return
    writeToken(this.#userFile, token)
  }
}

function nameFile(name: string | undefined): string {
  if (name === undefined) return 'bidder.token'
  if (!/^[A-Za-z0-9._-]{1,64}$/.test(name))
    throw usageFailure(`not a name: ${name} (1 to 64 letters, digits, . _ -)`)
  return `bidder-${name}.token`
}

/** Returns a file name for a server's address. */
export function nameServer(address: string): string {
  const url = new URL(address)
  if (loopbackNames.has(url.hostname)) url.hostname = '127.0.0.1'
  return encodeURIComponent(url.href.replace(/\/$/, ''))
}

export function readToken(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8').trim() || undefined
  } catch {
    return undefined
  }
}

/** Returns the reason for a failure, or `undefined`. */
function writeToken(path: string, token: string): string | undefined {
  try {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
    writeFileSync(`${path}.new`, `${token}\n`, { mode: 0o600 })
    chmodSync(`${path}.new`, 0o600)
    renameSync(`${path}.new`, path)
    return undefined
  } catch (cause) {
    return cause instanceof Error ? cause.message : String(cause)
  }
}
