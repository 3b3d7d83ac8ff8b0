/**
 * Remembers which pictures were deleted, so that a member that missed a deletion cannot bring the picture back.
 *
 *   0 ──deleted──► 1 ──uploaded again──► 2 ──deleted──► 3 …
 *
 * A picture's generation is odd while it is deleted, and the higher generation wins, so no clocks are compared. Only
 * pictures that were ever deleted have an entry.
 */

import { readFile, rename, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import pLimit from 'p-limit'
import { z } from 'zod'
import { jsonOf } from '../../lib/runtime/log-search.ts'
import { syncPath } from '../../lib/runtime/sync-path.ts'

export const generationsSchema = z.record(z.string(), z.int().nonnegative())
const stored = z.object({ hasCopied: z.boolean(), generations: generationsSchema })

export const isDeleted = (generation: number): boolean => generation % 2 === 1

export class PictureGenerations {
  /** Whether this member has ever copied all pictures of the others. */
  hasCopied: boolean
  readonly #path: string
  readonly #generations: Map<string, number>
  readonly #inTurn = pLimit(1)
  #isSaved = true

  /** `present` names the pictures in the folder. With a damaged file, the member copies the marks as a new one does. */
  static async open(dataDir: string, present: readonly string[]): Promise<PictureGenerations> {
    const path = join(dataDir, 'deleted-pictures.json')
    const text = await readFile(path, 'utf8').catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error
    })
    const known = stored.safeParse(jsonOf(text ?? '')).data ?? { hasCopied: false, generations: {} }
    const opened = new PictureGenerations(path, known)

    // A deletion is saved only after the file is gone. So this one was uploaded again, as to a single server.
    for (const name of present) if (isDeleted(opened.get(name))) opened.raise(name, opened.get(name) + 1)
    return opened
  }

  private constructor(path: string, { generations, hasCopied }: z.infer<typeof stored>) {
    this.#path = path
    this.#generations = new Map(Object.entries(generations))
    this.hasCopied = hasCopied
  }

  get(name: string): number {
    return this.#generations.get(name) ?? 0
  }

  list(): Record<string, number> {
    return Object.fromEntries(this.#generations)
  }

  /** Does nothing unless the generation is higher. Call `save` afterwards. */
  raise(name: string, generation: number): void {
    if (generation <= this.get(name)) return
    this.#generations.set(name, generation)
    this.#isSaved = false
  }

  async noteCopied(): Promise<void> {
    if (!this.hasCopied) this.#isSaved = false
    this.hasCopied = true
    await this.save()
  }

  /** Resolves when all changes so far are durable. */
  save(): Promise<void> {
    return this.#inTurn(async () => {
      if (this.#isSaved) return
      this.#isSaved = true
      try {
        const text = JSON.stringify({ hasCopied: this.hasCopied, generations: this.list() })
        await writeFile(`${this.#path}.new`, text, { mode: 0o600, flush: true })
        await rename(`${this.#path}.new`, this.#path)
        await syncPath(dirname(this.#path))
      } catch (error) {
        this.#isSaved = false
        throw error
      }
    })
  }
}
