/**
 * Cluster ids. An id combines a hash of the cluster's name with a random instance id ("birth") or timeline.
 *
 *   <name id>.born-<birth>   a cluster that was never restored or recovered; each new one gets a random birth
 *   <name id>.<timeline>     a restored or recovered cluster; each restore or recovery gets a random timeline
 *   <name id>.born-?         a new cluster whose founders have not met yet
 *   <name id>.?              a restored cluster whose members have not met yet, or a node that is joining
 *   <name id>                a single-process deployment, whose name id is random
 *
 * Clusters that were created, restored or recovered separately have different ids even under the same name,
 * so their processes refuse each other.
 *
 * Source: docs/internals/spec.md TIMELINE4, IDENT6; docs/reference/glossary.md, "timeline".
 */

const mark = '.'
const unknown = '?'
const born = 'born-'

/** The part of the id that is derived from the name. */
export function nameIdOf(clusterId: string): string {
  const end = clusterId.indexOf(mark)
  return end < 0 ? clusterId : clusterId.slice(0, end)
}

/** Returns `undefined` if the cluster has no timeline or it is not known yet. */
export function timelineIn(clusterId: string): string | undefined {
  const timeline = clusterId.slice(nameIdOf(clusterId).length + mark.length)
  return timeline === '' || timeline === unknown || timeline.startsWith(born) ? undefined : timeline
}

/** Whether the cluster has never been restored or recovered. */
export function isOfBirth(clusterId: string): boolean {
  return clusterId.startsWith(inTimeline(clusterId, born))
}

/** The id of a new cluster with this name and instance id (`birth`). */
export function bornAs(clusterId: string, birth: string): string {
  return inTimeline(clusterId, born + birth)
}

/** The provisional id of a new cluster whose founders have not met yet. */
export function toBeBorn(clusterId: string): string {
  return bornAs(clusterId, unknown)
}

/** Completes a provisional id with the founders' shared random value, which becomes its instance id or its timeline. */
export function decided(clusterId: string, drawn: string): string {
  return clusterId === toBeBorn(clusterId) ? bornAs(clusterId, drawn) : inTimeline(clusterId, drawn)
}

export function inTimeline(clusterId: string, timeline: string): string {
  return nameIdOf(clusterId) + mark + timeline
}

/** A provisional id with the same name and an unknown suffix. */
export function undecided(clusterId: string): string {
  return inTimeline(clusterId, unknown)
}

export function isDecided(clusterId: string): boolean {
  return !clusterId.endsWith(unknown)
}

/** Whether two ids have the same name but belong to different clusters. */
export function areNamesakes(a: string, b: string): boolean {
  return nameIdOf(a) === nameIdOf(b) && !isSameCluster(a, b)
}

/** Whether two ids may belong to the same cluster. A provisional id matches any id with the same name. */
export function isSameCluster(a: string, b: string): boolean {
  if (a === b) return true
  return nameIdOf(a) === nameIdOf(b) && !(isDecided(a) && isDecided(b))
}
