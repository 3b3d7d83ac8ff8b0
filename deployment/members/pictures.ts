/**
 * Keeps uploaded pictures on every member, outside the log.
 *
 * An upload or a deletion first learns the picture's generation from a majority, and is acknowledged once a majority
 * has it. Each member also copies what it lacks from the others: at its start, every few seconds, and on a read.
 * Source: docs/internals/spec.md MEMBERS12.
 */
import { join } from 'node:path'
import pLimit from 'p-limit'
import type { Clock } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import { NoteLimit } from '../../lib/runtime/note-limit.ts'
import type { StartService } from '../../lib/runtime/services.ts'
import {
  fileNamed,
  matchesName,
  openScaledCopies,
  openStore,
  type PictureFile,
  type PictureStore,
  type PictureStores,
  type ServerConfig,
} from '../../server/index.ts'
import { deadlines, loadDeadlineMs } from '../process/settings.ts'
import { CallError, decodeJson } from './calls.ts'
import { loopService } from './link.ts'
import { askMembers, lackMajority, listOthersUp, type Peers } from './majority.ts'
import type { CallOptions } from './member.ts'
import { isDeleted } from './picture-generations.ts'
import { encodeRequest, type Listing, listingSchema, PictureReplica, stateSchema } from './picture-replica.ts'
import type { RunningMember } from './running-member.ts'

const compareEveryMs = 5_000
/** A picture may be several megabytes, and the line between two members slow. */
const transfer = { timeoutMs: 60_000 }
/** A start waits this long for a member's list of deletions. */
const startWaitMs = 3_000
/** Pictures that a member fetches from the others concurrently, for readers and for catching up each. */
const fetchesAtOnce = 4

interface SharedParts {
  readonly member: Peers
  readonly replica: PictureReplica
  readonly clock: Clock
  readonly logger: Logger
}

export class SharedPictures implements PictureStore {
  readonly #parts: SharedParts
  readonly #notes: NoteLimit
  readonly #forReaders = pLimit(fetchesAtOnce)
  /** The version of each member's list that this member has caught up with. */
  readonly #caughtUp = new Map<string, string>()

  constructor(parts: SharedParts) {
    this.#parts = parts
    this.#notes = new NoteLimit({ clock: parts.clock, everyMs: 600_000, kindsMax: 16 })
  }

  async put(file: PictureFile, bytes: Uint8Array): Promise<'stored' | 'full'> {
    const { member, replica } = this.#parts
    const { isMajority, latest } = await this.#survey(file)
    if (!isMajority) throw lackMajority('store a picture')

    const generation = isDeleted(latest) ? latest + 1 : latest
    if ((await replica.keep(file, generation, bytes)) === 'full') return 'full'

    const request = encodeRequest(file, generation, bytes)
    let isAnyFull = false
    const stored = await askMembers(member, async (name) => {
      if (name === member.name) return
      if (decodeJson(await member.call(name, 'pictures.put', request, transfer)) === 'stored') return
      isAnyFull = true
      throw new CallError('full', `${name} has no space for pictures`)
    })
    if (stored.isMajority) return 'stored'
    if (isAnyFull) return 'full'
    throw lackMajority('store a picture')
  }

  async get(file: PictureFile): Promise<Uint8Array | undefined> {
    const { replica } = this.#parts
    // An earlier reader may have fetched the picture while this one waited.
    const fetchOnce = async () => (await replica.read(file)) ?? (await this.#fetch(file))
    return (await replica.read(file)) ?? (await this.#forReaders(fetchOnce))
  }

  async remove(file: PictureFile): Promise<void> {
    const { clock, member } = this.#parts
    const { isMajority, latest } = await this.#survey(file)
    if (!isMajority) throw lackMajority('delete a picture')

    const request = encodeRequest(file, isDeleted(latest) ? latest : latest + 1)
    const removed = await askMembers(member, (name) => member.call(name, 'pictures.remove', request), clock)
    if (!removed.isMajority) throw lackMajority('delete a picture')
  }

  /**
   * Applies the deletions of the members that are up. Only a new member also copies their pictures before it serves,
   * because it counts as a spare from then on. Never rejects.
   */
  async prepare(): Promise<void> {
    const { member, replica } = this.#parts
    if (!replica.generations.hasCopied) return await this.catchUp()

    await Promise.allSettled(
      listOthersUp(member).map(async ({ name }) => {
        const listing = await this.#readListing(name, { timeoutMs: startWaitMs })
        if (listing !== undefined) await this.#applyGenerations(listing)
      }),
    )
  }

  /** Takes over the deletions and the pictures of every member that is up. Never rejects. */
  async catchUp(options: CallOptions = {}): Promise<void> {
    const { member, replica } = this.#parts
    const others = listOthersUp(member)
    const listings = await Promise.all(
      others.map(({ name }) => this.#readListing(name, options).catch(() => undefined)),
    )

    try {
      // All deletions come first, so that nothing is copied from a member that has missed one.
      for (const listing of listings) if (listing !== undefined) await this.#applyGenerations(listing)
      for (const [at, { name }] of others.entries()) {
        const listing = listings[at]
        if (listing === undefined) continue
        await this.#copyFrom(name, listing, options).catch((error: unknown) => {
          if (options.signal?.aborted !== true) this.#warn(name, error)
        })
      }
      if (this.#caughtUp.size > 0 || member.list().length === 1) await replica.generations.noteCopied()
    } catch (error) {
      this.#warn(member.name, error)
    }
  }

  async #survey(file: PictureFile) {
    const { member, replica } = this.#parts
    const { isMajority, results } = await askMembers(member, async (name) =>
      name === member.name
        ? replica.describe(file)
        : stateSchema.parse(decodeJson(await member.call(name, 'pictures.state', encodeRequest(file)))),
    )
    const generations = [...results.values()].map(({ generation }) => generation)
    return { isMajority, results, latest: Math.max(replica.describe(file).generation, ...generations) }
  }

  async #fetch(file: PictureFile): Promise<Uint8Array | undefined> {
    const { member, replica } = this.#parts
    const { isMajority, latest, results } = await this.#survey(file)
    if (isDeleted(latest)) return undefined

    // A picture from before the cluster grew may be only on a member that responded after the majority.
    const holders = [...results].flatMap(([name, { isPresent }]) => (isPresent ? [name] : []))
    const unheard = listOthersUp(member).flatMap(({ name }) => (results.has(name) ? [] : [name]))
    for (const name of [...holders, ...unheard]) {
      const bytes = await this.#download(name, file).catch(() => undefined)
      if (bytes === undefined) continue
      await replica.keep(file, latest, bytes).catch((error: unknown) => this.#warn(member.name, error))
      return bytes
    }

    if (isMajority && holders.length === 0) return undefined
    throw lackMajority('find a picture')
  }

  /** Resolves with `undefined` if the member lacks the picture, or its file is damaged. */
  async #download(from: string, file: PictureFile, options?: CallOptions): Promise<Uint8Array | undefined> {
    const bytes = await this.#parts.member.call(from, 'pictures.get', encodeRequest(file), {
      ...transfer,
      ...options,
    })
    if (matchesName(file.name, bytes)) return bytes
    if (bytes.length > 0) this.#warn(from, new Error(`its file ${file.name} is damaged`))
    return undefined
  }

  /** Resolves with `undefined` if nothing has changed since this member caught up. */
  async #readListing(from: string, options: CallOptions): Promise<Listing | undefined> {
    const known = Buffer.from(this.#caughtUp.get(from) ?? '')
    const body = await this.#parts.member.call(from, 'pictures.list', known, options)
    return body.length === 0 ? undefined : listingSchema.parse(decodeJson(body))
  }

  async #applyGenerations({ generations }: Listing): Promise<void> {
    const { replica } = this.#parts
    for (const [name, generation] of Object.entries(generations)) {
      const file = fileNamed(name)
      if (file === undefined || generation <= replica.generations.get(name)) continue
      if (isDeleted(generation)) await replica.remove(file, generation)
      else replica.raise(file, generation)
    }
    await replica.generations.save()
  }

  async #copyFrom(
    from: string,
    { generations, present, version }: Listing,
    options: CallOptions,
  ): Promise<void> {
    const { replica } = this.#parts
    const isLacking = (file: PictureFile): boolean => {
      const { generation, isPresent } = replica.describe(file)
      return !isPresent && !isDeleted(generation)
    }

    let failure: unknown
    const copy = async (file: PictureFile): Promise<void> => {
      if (failure !== undefined || !isLacking(file)) return
      const bytes = await this.#download(from, file, options)
      if (bytes !== undefined && (await replica.keep(file, generations[file.name] ?? 0, bytes)) === 'full')
        throw new Error('no space for pictures: free disk space, or raise MARTILLO_PICTURES_FOLDER_BYTES_MAX')
    }
    const lacking = present.flatMap((name) => fileNamed(name) ?? []).filter(isLacking)
    await pLimit(fetchesAtOnce).map(lacking, (file) =>
      copy(file).catch((error: unknown) => {
        failure ??= error
      }),
    )

    if (failure !== undefined) throw failure
    this.#caughtUp.set(from, version)
  }

  #warn(member: string, error: unknown): void {
    if (this.#notes.pass(member) !== undefined)
      this.#parts.logger.warn('pictures_not_copied', { member, error })
  }
}

/** Resolves with `undefined` if the pictures are in a bucket, which all members share already. */
export async function startPictures(
  start: StartService,
  member: RunningMember,
  config: ServerConfig & { readonly pictures: string },
): Promise<PictureStores | undefined> {
  const { dataDir, pictures: folder } = config
  if (folder.startsWith('s3://')) return undefined
  const { logger, timing } = member.parts
  const { clock } = timing

  const store = await openStore(folder, config)
  const removeCopies = (file: PictureFile): Promise<void> => copies.remove(file)
  const onDamaged = ({ name }: PictureFile): void =>
    logger.warn('member_file_damaged', {
      path: join(folder, name),
      effect: 'it is fetched from the other members. If none has it, upload the picture again',
    })
  const replica = await PictureReplica.open({ dataDir, folder, store, removeCopies, onDamaged })
  const originals = new SharedPictures({ member, replica, clock, logger })
  const copies = await openScaledCopies(folder, originals, { clock, config, logger })
  replica.serve(member)

  await start({
    ...deadlines,
    name: 'pictures',
    startDeadlineMs: loadDeadlineMs,
    start: () => originals.prepare(),
    stop: async () => undefined,
  })
  await start(
    loopService('copying pictures', member.parts, compareEveryMs, (signal) => originals.catchUp({ signal })),
  )
  return { originals, copies }
}
