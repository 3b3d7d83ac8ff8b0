/**
 * The record that identifies the cluster and node to which a data folder belongs.
 *
 * It is written in the same commit as the folder's first groups. A folder of another node or cluster, or in
 * an unknown format, is refused with StoreError `foreign_data` before anything is written. The incarnation is
 * a random id that never changes, and distinguishes folders that use the same node id.
 *
 * Source: docs/internals/spec.md IDENT1.
 */
import { randomBytes } from 'node:crypto'
import { corrupt, decodeBytes, encodeBytes, metaKey } from './layout.ts'
import { pack, unpack } from './pack.ts'
import { StoreError, type StoreReader, type StoreWrite } from './store.ts'

/** The version of the formats in layout.ts, checkpoint.ts, history.ts, journal-file.ts and this file. */
const formatVersion = 2

export interface StoreMeta {
  readonly clusterId: string
  /** Raft id of this node in every group, > 0. */
  readonly nodeId: number
  /** Number of groups, which is fixed when the cluster is created. */
  readonly groupCount: number
  /** A random id for this folder, chosen when it is created. */
  readonly incarnation: string
  /** True until a founding member knows that all other founders know it. It does not take part until then. */
  readonly isFounding: boolean
}

/** `draw` returns the given number of random bytes. */
export function newIncarnation(draw: (length: number) => Uint8Array = randomBytes): string {
  return Buffer.from(draw(8)).toString('hex')
}

export function writeOfMeta(meta: StoreMeta): StoreWrite {
  const { clusterId, nodeId, groupCount, incarnation, isFounding } = meta
  const fields = [formatVersion, clusterId, nodeId, groupCount, incarnation, isFounding]
  return { key: metaKey, value: encodeBytes(metaKey, pack(fields)) }
}

/**
 * Returns `undefined` for a new folder. Throws StoreError `foreign_data` for another format, or `corrupt`.
 */
export function readMeta(reader: StoreReader): StoreMeta | undefined {
  const value = reader.get(metaKey)
  if (value === undefined) return undefined
  const fields = unpack(decodeBytes(metaKey, value, 'description of the data folder'))
  if (!Array.isArray(fields)) throw corrupt('description of the data folder', 'it is not a list')
  const [version, clusterId, nodeId, groupCount, incarnation, isFounding] = fields as [
    number,
    string,
    number,
    number,
    string,
    boolean,
  ]
  if (version !== formatVersion) {
    const text = `the data folder has format ${version}, this version reads ${formatVersion}`
    throw new StoreError('foreign_data', `${text}: use the version that wrote it`)
  }
  return { clusterId, nodeId, groupCount, incarnation, isFounding }
}
