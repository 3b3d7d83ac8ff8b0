import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { jsonOf } from '../../lib/runtime/log-search.ts'
import { publishFile, streamOf, unlessAbsent } from '../backup/streams.ts'
import { type ToldStore, toldSchema } from './alarm-mail.ts'

/** Remembers one machine's alarms in its data folder. A damaged file only repeats them. */
export async function openToldFile(dataDir: string): Promise<ToldStore> {
  const path = join(dataDir, 'alarms.json')
  const text = await readFile(path, 'utf8').catch(unlessAbsent)
  let told = toldSchema.safeParse(jsonOf(text ?? '{}')).data

  return {
    get value() {
      return told
    },
    read: async () => told,
    async change(edit) {
      // Memory comes first, so that the alarm for a full disk is not sent again and again.
      told = edit(told)
      await publishFile(path, streamOf(Buffer.from(JSON.stringify(told))), { replace: true })
    },
  }
}
