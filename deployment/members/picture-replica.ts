/**
 * One member's copy of the pictures, and the calls with which the other members read and change it.
 *
 * Invariant: a change for an older generation than this member knows does nothing.
 * Source: docs/internals/spec.md MEMBERS12.
 */
import { randomUUID } from 'node:crypto'
import { readdir } from 'node:fs/promises'
import pLimit from 'p-limit'
import { z } from 'zod'
import { fileNamed, matchesName, type PictureFile, type PictureStore } from '../../server/index.ts'
import { CallError, decodeJson, encodeJson } from './calls.ts'
import type { Peers } from './majority.ts'
import { generationsSchema, isDeleted, PictureGenerations } from './picture-generations.ts'

/** A request is a line of JSON, followed by the picture if there is one. */
const requestSchema = z.object({ name: z.string(), generation: z.int().nonnegative().default(0) })
export const stateSchema = z.object({ generation: z.int().nonnegative(), isPresent: z.boolean() })
export const listingSchema = z.object({
  version: z.string(),
  present: z.array(z.string()),
  generations: generationsSchema,
})
export type Listing = z.infer<typeof listingSchema>

const nothing = new Uint8Array()

export function encodeRequest({ name }: PictureFile, generation = 0, bytes: Uint8Array = nothing): Buffer {
  return Buffer.concat([encodeJson({ name, generation }), Buffer.from('\n'), bytes])
}

function decodeRequest(body: Buffer) {
  const end = body.indexOf('\n')
  const { generation, name } = requestSchema.parse(decodeJson(body.subarray(0, end)))
  const file = fileNamed(name)
  if (file === undefined) throw new CallError('terms_invalid', 'no picture can have that name')
  return { file, generation, bytes: body.subarray(end + 1) }
}

export interface ReplicaPlaces {
  readonly dataDir: string
  /** The folder of `store`. */
  readonly folder: string
  readonly store: PictureStore
  /** Deletes what was made from a picture. It is called once the original is gone. */
  readonly removeCopies: (file: PictureFile) => Promise<void>
  readonly onDamaged?: (file: PictureFile) => void
}

export class PictureReplica {
  readonly generations: PictureGenerations
  readonly #places: ReplicaPlaces
  readonly #present: Set<string>
  readonly #damaged = new Set<string>()
  readonly #inTurn = pLimit(1)
  /** Changes with every change of the pictures, and with every start. */
  #version = randomUUID()

  static async open(places: ReplicaPlaces): Promise<PictureReplica> {
    const names = await readdir(places.folder).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error
      return []
    })
    const present = names.filter((name) => fileNamed(name) !== undefined)
    return new PictureReplica(places, present, await PictureGenerations.open(places.dataDir, present))
  }

  private constructor(places: ReplicaPlaces, present: readonly string[], generations: PictureGenerations) {
    this.#places = places
    this.#present = new Set(present)
    this.generations = generations
  }

  serve(member: Peers): void {
    member.handle('pictures.state', async (body) => encodeJson(this.describe(decodeRequest(body).file)))
    member.handle('pictures.get', async (body) => (await this.read(decodeRequest(body).file)) ?? nothing)
    member.handle('pictures.put', async (body) => {
      const { bytes, file, generation } = decodeRequest(body)
      return encodeJson(await this.keep(file, generation, bytes))
    })
    member.handle('pictures.remove', async (body) => {
      const { file, generation } = decodeRequest(body)
      await this.remove(file, generation)
      await this.generations.save()
      return nothing
    })
    member.handle('pictures.list', async (known) => {
      const version = this.#version
      if (known.toString() === version) return nothing
      return encodeJson({ version, present: [...this.#present], generations: this.generations.list() })
    })
  }

  describe({ name }: PictureFile): z.infer<typeof stateSchema> {
    return { generation: this.generations.get(name), isPresent: this.#present.has(name) }
  }

  async read(file: PictureFile): Promise<Uint8Array | undefined> {
    const bytes = await this.#places.store.get(file)
    if (bytes !== undefined && matchesName(file.name, bytes)) return bytes

    // The file was removed by hand or is damaged, so it must be copied again.
    if (bytes !== undefined && !this.#damaged.has(file.name)) {
      this.#damaged.add(file.name)
      this.#places.onDamaged?.(file)
    }
    this.#present.delete(file.name)
    return undefined
  }

  /** Resolves when the picture is durable here, or is known to have been deleted since. */
  async keep(file: PictureFile, generation: number, bytes: Uint8Array): Promise<'stored' | 'full'> {
    if (!matchesName(file.name, bytes)) throw new CallError('damaged', `${file.name} has other content`)

    const outcome = await this.#inTurn(async () => {
      if (generation < this.generations.get(file.name) && isDeleted(this.generations.get(file.name)))
        return 'stored'
      if (this.#damaged.delete(file.name)) await this.#places.store.remove(file)
      if ((await this.#places.store.put(file, bytes)) === 'full') return 'full'
      this.#present.add(file.name)
      this.raise(file, generation)
      return 'stored'
    })
    await this.generations.save()
    return outcome
  }

  /** Call `generations.save` afterwards. */
  async remove(file: PictureFile, generation: number): Promise<void> {
    const isGone = await this.#inTurn(async () => {
      if (generation < this.generations.get(file.name)) return false
      await this.#places.store.remove(file)
      this.#present.delete(file.name)
      this.raise(file, generation)
      return true
    })
    // This waits for a copy that is being scaled, which may itself wait for its turn in `keep`.
    if (isGone) await this.#places.removeCopies(file)
  }

  raise({ name }: PictureFile, generation: number): void {
    this.generations.raise(name, generation)
    this.#version = randomUUID()
  }
}
