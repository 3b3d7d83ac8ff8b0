/**
 * The mark that tells a deployment that a restored copy has taken its place.
 *
 * It is an object in each prefix of the replaced deployment. Its name says everything, so a listing is enough to read it.
 * Source: docs/internals/spec.md BACKUP11.
 */
import { nameIdOf } from '../../lib/wire/cluster-id.ts'
import { isPrefix } from './layout.ts'
import type { ObjectStore } from './object-store.ts'
import { streamOf } from './streams.ts'

export interface Mark {
  readonly key: string
  /** The name id of the replacement. */
  readonly by: string
}

export const readMark = (name: string): string | undefined =>
  /^replaced-by-([\da-f]{32})-\w+$/.exec(name)?.[1]

const listOwnPrefixes = async (
  store: ObjectStore,
  clusterId: string,
  signal: AbortSignal,
): Promise<string[]> =>
  (await store.list('', signal)).filter((name) => isPrefix(name) && nameIdOf(name) === nameIdOf(clusterId))

export async function findMarks(store: ObjectStore, clusterId: string, signal: AbortSignal): Promise<Mark[]> {
  const marks: Mark[] = []
  for (const prefix of await listOwnPrefixes(store, clusterId, signal))
    for (const name of await store.list(prefix, signal)) {
      const by = readMark(name)
      if (by !== undefined) marks.push({ key: `${prefix}/${name}`, by })
    }
  return marks
}

/** Marks these deployments, and those that have replaced them in turn. `tag` tells this decision from earlier ones. */
export async function markReplaced(
  store: ObjectStore,
  { by, ids, tag }: { readonly by: string; readonly ids: readonly string[]; readonly tag: string },
  signal: AbortSignal,
): Promise<void> {
  const own = nameIdOf(by)
  const replaced = new Set(ids.map(nameIdOf))
  for (const id of replaced) {
    if (id === own) continue
    for (const mark of await findMarks(store, id, signal)) replaced.add(mark.by)
    for (const prefix of await listOwnPrefixes(store, id, signal))
      await store.put(`${prefix}/replaced-by-${own}-${tag}`, streamOf(Buffer.from('\n')), signal)
  }
}
