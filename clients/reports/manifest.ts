/**
 * The manifest that is stored beside each report, and the checks of a report against it.
 *
 * A manifest has everything that is needed to produce the same bytes again.
 */
import { createHash } from 'node:crypto'
import { z } from 'zod'
import { nodePrimitives } from '../../lib/runtime/signatures.ts'
import { readPolicy, verifyCheckpoint } from '../../protocol/ledger/checkpoint.ts'
import { ProofError } from '../../protocol/ledger/primitives.ts'
import { count, instantMs } from '../../protocol/values/fields.ts'
import { isTimeZone } from '../../protocol/values/local-time.ts'
import { type Destination, partBytes } from './destinations/destination.ts'
import { parsed } from './files.ts'
import { snapshotSchema } from './source.ts'

export const headSchema = z.object({ group: count, timeline: count, position: count })
export type Head = z.infer<typeof headSchema>

const manifestSchema = z.object({
  report: z.string(),
  format: z.string(),
  from: instantMs,
  to: instantMs,
  /** The month or day was still running, and `to` is the moment at which it was cut. */
  soFar: z.literal(true).optional(),
  /** The zone of printed dates. Absent: UTC. */
  timeZone: z.string().refine(isTimeZone).optional(),
  terms: z
    .object({
      party: z.string(),
      commissionBasisPoints: count,
      issuer: z.string(),
      fonts: z.array(z.string()).readonly(),
    })
    .partial()
    .default({}),
  /** Without a snapshot, the source's columns are pending. */
  sources: z.array(z.object({ name: z.string(), snapshot: snapshotSchema.optional() })).default([]),
  warnings: z.array(z.string()).optional(),
  rows: count,
  bytes: count,
  sha256: z.string(),
  /** The SHA-256 of each 8 MiB part. */
  parts: z.array(z.string()).default([]),
  /** Each group's journal position when the report was read, and a signed checkpoint of its ledger. */
  journal: z.array(headSchema.extend({ checkpoint: z.string().optional() })).default([]),
})
export type Manifest = z.infer<typeof manifestSchema>

export type Digest = Pick<Manifest, 'bytes' | 'parts' | 'sha256'>

/** `undefined` if it is missing or malformed. */
export async function readManifest(destination: Destination): Promise<Manifest | undefined> {
  return parsed(manifestSchema, await destination.readManifest())
}

/** Reads the stored file; `undefined` if there is none. */
export async function digestOf(destination: Destination): Promise<Digest | undefined> {
  const chunks = await destination.read()
  if (chunks === undefined) return undefined
  const whole = createHash('sha256')
  const parts: string[] = []
  let part = createHash('sha256')
  let bytes = 0
  for await (const chunk of chunks) {
    whole.update(chunk)
    for (let at = 0; at < chunk.length;) {
      const piece = chunk.subarray(at, at + partBytes - (bytes % partBytes))
      part.update(piece)
      at += piece.length
      bytes += piece.length
      if (bytes % partBytes > 0) continue
      parts.push(part.digest('hex'))
      part = createHash('sha256')
    }
  }
  if (bytes === 0 || bytes % partBytes > 0) parts.push(part.digest('hex'))
  return { bytes, sha256: whole.digest('hex'), parts }
}

/** How the stored file differs from its manifest; `undefined` if it does not. */
export async function faultOf(destination: Destination, manifest: Manifest): Promise<string | undefined> {
  const found = await digestOf(destination)
  if (found === undefined) return 'the file is missing'
  if (found.bytes !== manifest.bytes) return `it has ${found.bytes} bytes instead of ${manifest.bytes}`
  if (found.sha256 === manifest.sha256) return undefined
  const index = manifest.parts.findIndex((sha256, at) => sha256 !== found.parts[at])
  return `its SHA-256 differs${index === -1 ? '' : `, first in part ${index + 1}`}`
}

/** Why the checkpoints are not signed by the trusted keys; `undefined` if they are. */
export async function checkpointFault({ journal }: Manifest, keys: string): Promise<string | undefined> {
  const notes = journal.flatMap(({ checkpoint }) => checkpoint ?? [])
  if (notes.length === 0 || notes.length < journal.length) return 'its manifest lacks a checkpoint'
  try {
    for (const note of notes)
      await verifyCheckpoint(nodePrimitives, readPolicy(nodePrimitives.sha256, keys), note)
    return undefined
  } catch (error) {
    if (error instanceof ProofError) return `its checkpoint is not proven: ${error.message}`
    throw error
  }
}
