/**
 * Promotes an image, by digest, from one environment to the next, and records each step.
 *
 *   certify dev IMAGE@sha256:… ─► promote dev uat ─► certify uat ─► promote uat prd
 *
 * Records are files next to the manifests, so any pipeline or person can write and read them. A later
 * environment gets only an image and manifests that the previous one has certified. Source: k8s/README.md,
 * "Promote an image".
 */
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { parseDocument } from 'yaml'
import { kustomizationOf } from './render.ts'

export const environments = ['dev', 'uat', 'prd'] as const
export type Environment = (typeof environments)[number]

/** A SHA-256 prefix for each file, by its path within the manifests folder. */
type Files = Readonly<Record<string, string>>

export interface PromotionRecord {
  /**
   * `certified` means that the image passed its tests here. The others record what the environment runs from
   * then on.
   */
  readonly act: 'certified' | 'promoted' | 'returned' | 'accepted'
  readonly environment: Environment
  /** The image's name, without tag or digest. */
  readonly image: string
  readonly digest: string
  readonly by: string
  /** RFC 3339. */
  readonly at: string
  readonly reason?: string
  /** For `certified`: the test run of this exact image. */
  readonly run?: { readonly url: string; readonly passed: number; readonly failed: number }
  readonly files: Files
}

/** The step is not allowed. The message says why, and what to do instead. */
export class PromotionError extends Error {}

export interface PromotionOptions {
  /** The folder that holds `base`, `components`, `overlays` and `records`. */
  readonly folder: string
  readonly by: string
  readonly now: () => Date
}

interface Image {
  readonly image: string
  readonly digest: string
}

/** The placeholder in an overlay before its first promotion. No registry has such an image. */
export const noDigest = `sha256:${'0'.repeat(64)}`

export class Promotion {
  readonly #options: PromotionOptions

  constructor(options: PromotionOptions) {
    this.#options = options
  }

  /** Returns all records, oldest first. */
  records(): readonly PromotionRecord[] {
    const folder = join(this.#options.folder, 'records')
    if (!existsSync(folder)) return []
    return readdirSync(folder)
      .filter((name) => name.endsWith('.json'))
      .map((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')) as PromotionRecord)
      .sort((a, b) => a.at.localeCompare(b.at))
  }

  /** Returns the image that an overlay names. Throws if it is named by a tag, because tags can move. */
  imageOf(environment: Environment): Image {
    const found = kustomizationOf(this.#overlay(environment)).images.find(({ name }) => name === 'martillo')
    if (found?.digest === undefined)
      throw new PromotionError(
        `${environment} names its image by a tag: only a digest is always the same image`,
      )
    return { image: found.newName ?? found.name, digest: found.digest }
  }

  /**
   * Records a passed test run. Give `image` (`NAME@sha256:…`) only for the first environment; the others use
   * their overlay's image.
   */
  certify(
    environment: Environment,
    run: NonNullable<PromotionRecord['run']>,
    image?: string,
  ): PromotionRecord {
    const { passed, failed, url } = run
    if (url === '' || !(passed >= 1) || failed !== 0)
      throw new PromotionError(
        `a certificate needs a run of the tests without a failure, not ${passed} passed, ${failed} failed`,
      )
    const isFirst = environment === environments[0]
    if (isFirst !== (image !== undefined))
      throw new PromotionError(
        isFirst ? 'name the image that was built: NAME@sha256:…' : `${environment} has an image: name none`,
      )
    const named = image === undefined ? this.imageOf(environment) : readImage(image)
    if (named.digest === noDigest) throw new PromotionError(`nothing was promoted to ${environment}`)
    return this.#write({ act: 'certified', environment, ...named, run, files: this.#shared() })
  }

  promote(from: Environment, to: Environment, reason?: string): PromotionRecord {
    const next = environments[environments.indexOf(from) + 1]
    if (next !== to) throw new PromotionError(`${from} goes to ${next ?? 'no other'}, not to ${to}`)
    const certificate = this.#last(from, ['certified'])
    if (certificate === undefined)
      throw new PromotionError(`nothing is certified in ${from}: certify it first`)
    const { image, digest, run, files } = certificate
    if (from !== environments[0] && this.imageOf(from).digest !== digest)
      throw new PromotionError(
        `${from} has ${this.imageOf(from).digest}, and certified was ${digest}: certify what it has`,
      )
    if (run === undefined || run.passed < 1 || run.failed > 0)
      throw new PromotionError(`the certificate of ${digest} has no run of the tests`)
    const changed = differences(files, this.#shared())
    if (changed.length > 0)
      throw new PromotionError(`not as they were certified in ${from}: ${changed.join(', ')}`)
    if (from !== environments[0] && !this.#promotions(from).some((record) => hasManifests(record, files)))
      throw new PromotionError(
        `these manifests were never promoted to ${from}: certify and promote them there first`,
      )

    const present = this.imageOf(to).digest
    // `back` records the manifests that it finds, so the last promotion can have other ones.
    const latest = [this.#last(to, ['promoted']), this.#last(to, ['promoted', 'returned'])]
    if (present === digest && latest.every((record) => record !== undefined && hasManifests(record, files)))
      throw new PromotionError(`${to} has ${digest} and these manifests already`)
    if (this.#bornAt(present) > this.#bornAt(digest))
      throw new PromotionError(
        `${to} is ahead: it has ${present}, which is newer; \`back ${to}\` returns to the one before`,
      )
    return this.#place('promoted', to, { image, digest }, reason)
  }

  /** Rolls back to the previously promoted image. Each further call goes back one more. */
  back(environment: Environment, reason: string): PromotionRecord {
    const present = this.imageOf(environment).digest
    const promoted = this.#promotions(environment)
    // An image is promoted again with each change of manifests, perhaps after a newer image was rolled back.
    const at = promoted.findIndex(({ digest }) => digest === present)
    const before = promoted.slice(0, Math.max(0, at)).at(-1)
    if (before === undefined) throw new PromotionError(`${environment} had no other image before`)
    return this.#place('returned', environment, before, reason)
  }

  /** Records a change to an overlay's own settings, which needs no promotion. */
  accept(environment: Environment, reason: string): PromotionRecord {
    const placed = this.#last(environment, ['promoted', 'returned', 'accepted'])
    const present = this.imageOf(environment)
    if (placed === undefined) throw new PromotionError(`nothing was promoted to ${environment}`)
    if (placed.digest !== present.digest)
      throw new PromotionError(
        `${environment} has another image than the record says: only \`promote\` and \`back\` change it`,
      )
    const changed = differences(placed.files, this.#filesOf(environment))
    const shared = changed.filter((path) => !path.startsWith('overlays/'))
    if (shared.length > 0)
      throw new PromotionError(`not the environment's own: ${shared.join(', ')}; certify and promote them`)
    return this.#write({
      act: 'accepted',
      environment,
      ...present,
      reason,
      files: this.#filesOf(environment),
    })
  }

  /** One line for each difference between overlays and records. */
  drifts(): readonly string[] {
    return environments.slice(1).flatMap((environment, at) => {
      const { digest } = this.imageOf(environment)
      const placed = this.#last(environment, ['promoted', 'returned', 'accepted'])
      if (placed === undefined)
        return digest === noDigest
          ? []
          : [`${environment}: ${digest} was never promoted: it was written by hand`]
      const before = environments[at] as Environment
      const isCertified = this.records().some(
        (record) => record.act === 'certified' && record.environment === before && record.digest === digest,
      )
      return [
        ...(placed.digest === digest
          ? []
          : [`${environment}: it has ${digest}, and the last record says ${placed.digest}`]),
        ...(isCertified ? [] : [`${environment}: ${digest} was never certified in ${before}`]),
        ...differences(placed.files, this.#filesOf(environment)).map(
          (path) => `${environment}: ${path} is not as it was recorded ${placed.at}`,
        ),
      ]
    })
  }

  #overlay(environment: Environment): string {
    return join(this.#options.folder, 'overlays', environment)
  }

  #last(environment: Environment, acts: readonly PromotionRecord['act'][]): PromotionRecord | undefined {
    return this.records().findLast(
      (record) => record.environment === environment && acts.includes(record.act),
    )
  }

  #promotions(environment: Environment): readonly PromotionRecord[] {
    return this.records().filter((record) => record.environment === environment && record.act === 'promoted')
  }

  /** When an image was first certified, or '' if never. */
  #bornAt(digest: string): string {
    return this.records().find((record) => record.act === 'certified' && record.digest === digest)?.at ?? ''
  }

  #place(act: 'promoted' | 'returned', environment: Environment, { image, digest }: Image, reason?: string) {
    const path = join(this.#overlay(environment), 'kustomization.yaml')
    // Keeps comments and order: a person reads this file too.
    const document = parseDocument(readFileSync(path, 'utf8'))
    const at = kustomizationOf(this.#overlay(environment)).images.findIndex(({ name }) => name === 'martillo')
    document.setIn(['images', at, 'newName'], image)
    document.setIn(['images', at, 'digest'], digest)
    writeFileSync(path, document.toString({ lineWidth: 0, flowCollectionPadding: false }))
    const files = this.#filesOf(environment)
    return this.#write({ act, environment, image, digest, ...(reason !== undefined && { reason }), files })
  }

  #write(record: Omit<PromotionRecord, 'by' | 'at'>): PromotionRecord {
    const { folder, by, now } = this.#options
    const whole = { ...record, by, at: now().toISOString() }
    mkdirSync(join(folder, 'records'), { recursive: true })
    const name = `${whole.at.replaceAll(':', '-')}-${whole.act}-${whole.environment}.json`
    writeFileSync(join(folder, 'records', name), `${JSON.stringify(whole, undefined, 2)}\n`, { flag: 'wx' })
    return whole
  }

  /** Hashes the files that all environments share. */
  #shared(): Files {
    return this.#hashes(['base', 'components'])
  }

  #filesOf(environment: Environment): Files {
    return this.#hashes(['base', 'components', `overlays/${environment}`])
  }

  #hashes(folders: readonly string[]): Files {
    const { folder } = this.#options
    const files = folders.flatMap((name) =>
      readdirSync(join(folder, name), { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map((entry) => join(entry.parentPath, entry.name)),
    )
    return Object.fromEntries(
      files.sort().map((path) => {
        const hash = createHash('sha256').update(readFileSync(path)).digest('hex')
        return [relative(folder, path), hash.slice(0, 16)]
      }),
    )
  }
}

function readImage(text: string): Image {
  const [, image, digest] = /^([^@\s]+)@(sha256:[0-9a-f]{64})$/.exec(text) ?? []
  if (image === undefined || digest === undefined)
    throw new PromotionError(`an image is named by its digest, NAME@sha256:…, not ${text}`)
  return { image, digest }
}

/** Whether a record has these shared files, whatever its overlay has. */
const hasManifests = ({ files }: PromotionRecord, shared: Files): boolean =>
  differences(files, shared).every((path) => path.startsWith('overlays/'))

/** Lists the paths that were added, removed or changed. */
function differences(before: Files, after: Files): readonly string[] {
  const paths = new Set([...Object.keys(before), ...Object.keys(after)])
  return [...paths].filter((path) => before[path] !== after[path]).sort()
}
