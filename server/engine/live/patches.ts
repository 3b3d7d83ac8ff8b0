/**
 * Describes a response by how it differs from one that the client has, so that a long list costs the rows that changed.
 *
 * A body is cut between the items of its outermost lists. Only the hashes of those pieces are kept, and they outlast the
 * socket, so a client that reconnects gets a patch too. Source: docs/reference/websocket.md, "Live reads"; spec FRESH12.
 */
import { hash } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import type { ReadResponse } from '../ws/read-frames.ts'

/** A shorter body is always sent whole. */
const patchedLengthMin = 512
/** A client that has missed more changes of one read gets the whole body. */
const versionsPerRead = 8
/** Over all reads. A piece takes about 50 bytes. */
const piecesKept = 300_000
/** What a version takes besides its pieces, in the same unit. */
const piecesPerVersion = 20
/** A piece of at most this length stands for itself. A longer one is known by 72 bits of its hash. */
const digestLength = 11

interface Pieces {
  readonly version: string
  readonly digests: readonly string[]
  /** Where each piece starts, followed by the length of the body. */
  readonly offsets: readonly number[]
}

/** New text, or a range of the earlier body. */
type Step = string | [from: number, to: number]

/** Returns the position of the quote that ends the string which starts at `at`. */
function skipString(json: string, at: number): number {
  let end = at + 1
  while (end < json.length && json[end] !== '"') end += json[end] === '\\' ? 2 : 1
  return end
}

/** Cuts after the opening bracket of each outermost list, and before each of its commas and its closing bracket. */
function findCuts(json: string): number[] {
  const cuts = [0]
  // Counts from the outermost list, and is 0 outside one.
  let depth = 0

  for (let at = 0; at < json.length; at++) {
    const sign = json[at]
    if (sign === '"') at = skipString(json, at)
    else if (depth === 0) {
      if (sign !== '[') continue
      depth = 1
      cuts.push(at + 1)
    } else if (sign === '[' || sign === '{') depth += 1
    else {
      if (depth === 1 && (sign === ',' || sign === ']')) cuts.push(at)
      if (sign === ']' || sign === '}') depth -= 1
    }
  }
  return [...cuts, json.length]
}

/** A hash is one character longer than any piece that stands for itself, so the two never collide. */
const digest = (piece: string): string =>
  piece.length <= digestLength ? piece : hash('sha256', piece, 'base64url').slice(0, digestLength + 1)

function cutBody({ body, version }: ReadResponse): Pieces {
  const offsets = findCuts(body)
  const digests = offsets.slice(1).map((to, at) => digest(body.slice(offsets[at], to)))
  return { version, digests, offsets }
}

function listSteps(before: Pieces, after: Pieces, body: string): Step[] {
  const places = new Map(before.digests.map((one, at) => [one, at]))
  const steps: Step[] = []
  let expected = 0

  for (const [at, wanted] of after.digests.entries()) {
    const last = steps.at(-1)
    // Among equal pieces, the one that continues the range is preferred.
    const place = before.digests[expected] === wanted ? expected : places.get(wanted)
    if (place === undefined) {
      const text = body.slice(after.offsets[at], after.offsets[at + 1])
      if (typeof last === 'string') steps[steps.length - 1] = last + text
      else steps.push(text)
      continue
    }

    const [from, to] = before.offsets.slice(place, place + 2) as [number, number]
    if (Array.isArray(last) && last[1] === from) last[1] = to
    else steps.push([from, to])
    expected = place + 1
  }
  return steps
}

export class Patches {
  /** By read, so that no caller learns anything about a body that was computed for another. The newest version is last. */
  readonly #sent = new LRUCache<string, readonly Pieces[]>({
    maxSize: piecesKept,
    sizeCalculation: (versions) =>
      versions.reduce((sum, { digests }) => sum + digests.length + piecesPerVersion, 0),
  })

  /**
   * Call for each response that a client gets or confirms. Returns the patch from `knownVersion` as JSON text, if that version
   * is another one that is still remembered, and the patch is shorter than the body.
   */
  advance(readKey: string, knownVersion: string | undefined, response: ReadResponse): string | undefined {
    const { body, version } = response
    if (body.length < patchedLengthMin) return undefined

    const key = hash('sha256', readKey, 'base64url')
    const versions = this.#sent.get(key) ?? []
    const after = versions.find((one) => one.version === version) ?? cutBody(response)
    const others = versions.filter((one) => one !== after)
    this.#sent.set(key, [...others, after].slice(-versionsPerRead))

    const before = others.find((one) => one.version === knownVersion)
    if (before === undefined) return undefined
    const patch = JSON.stringify(listSteps(before, after, body))
    return patch.length < body.length ? patch : undefined
  }
}
