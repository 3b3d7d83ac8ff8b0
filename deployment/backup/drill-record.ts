/** `drill.json`, in which a data folder records whether it is the real deployment. */
import { readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { drillReasons } from '../../lib/runtime/drill.ts'
import { jsonOf } from '../../lib/runtime/log-search.ts'
import { publishFile, streamOf, unlessAbsent } from './streams.ts'

const recordName = 'drill.json'

const drillRecord = z.object({
  /** `restored`: it is not decided yet. `ended`: an operator ended drill mode. */
  state: z.enum(['restored', 'real', 'ended', ...drillReasons]),
  /** The continuous backup that the folder was restored from. */
  source: z.string().optional(),
  /** The deployments that this one replaces once it is real, until they are marked. */
  replaces: z.object({ ids: z.array(z.string()), tag: z.string() }).optional(),
  /** The marks that were found on this deployment. Unless the state is `replaced`, an operator has overruled them. */
  marks: z.array(z.object({ key: z.string(), by: z.string() })).optional(),
})
export type DrillRecord = z.infer<typeof drillRecord>

export async function writeDrillRecord(dataDir: string, record: DrillRecord): Promise<void> {
  const bytes = Buffer.from(`${JSON.stringify(record)}\n`)
  await publishFile(join(dataDir, recordName), streamOf(bytes), { replace: true })
}

/** All nodes of a restored cluster use the same tag, and so write the same mark. */
export const describeRestored = (sourceId: string, purpose: 'drill' | 'live'): DrillRecord => ({
  state: purpose === 'drill' ? 'requested' : 'restored',
  replaces: { ids: [sourceId], tag: 'restore' },
})

export async function readDrillRecord(dataDir: string): Promise<DrillRecord> {
  const text = await readFile(join(dataDir, recordName), 'utf8').catch(unlessAbsent)
  if (text === undefined) return { state: 'real' }
  return drillRecord.safeParse(jsonOf(text)).data ?? { state: 'source_unknown' }
}

/** Tells a data folder from its copies, as far as the file system does. */
export async function identifyFolder(dataDir: string): Promise<string> {
  return String((await stat(join(dataDir, 'state'), { bigint: true }).catch(unlessAbsent))?.ino)
}
