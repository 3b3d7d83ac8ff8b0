/**
 * The id of a cluster: its name, how it began, and its timeline.
 *
 *   <name's id>.born-<birth>   a cluster that was never restored or recovered: every beginning draws another birth
 *   <name's id>.<timeline>     one that was: every restore and every recovery draws another timeline
 *   <name's id>.born-?         said by a folder whose founders have not met; of restored ones  <name's id>.?
 *   <name's id>.?              said by a folder that is to learn it, of a node that joins
 *   <name's id>                of a house in one process, whose name is drawn
 *
 * Invariant: two clusters that began, were restored or were recovered apart from each other have different ids, also
 * under one name, so their processes refuse each other.
 * Source: docs/reference/spec.md TIMELINE4, IDENT6; docs/reference/glossary.md, "timeline".
 */

const mark = '.'
const unknown = '?'
const born = 'born-'

/** What follows from the name alone. */
export function nameIdOf(clusterId: string): string {
  const end = clusterId.indexOf(mark)
  return end < 0 ? clusterId : clusterId.slice(0, end)
}

/** `undefined`: of a cluster that has none, or where it is not known. */
export function timelineIn(clusterId: string): string | undefined {
  const timeline = clusterId.slice(nameIdOf(clusterId).length + mark.length)
  return timeline === '' || timeline === unknown || timeline.startsWith(born) ? undefined : timeline
}

/** Whether it was never restored or recovered since it began. */
export function isOfBirth(clusterId: string): boolean {
  return clusterId.startsWith(inTimeline(clusterId, born))
}

/** A cluster of this name that begins now, with a birth that is drawn. */
export function bornAs(clusterId: string, birth: string): string {
  return inTimeline(clusterId, born + birth)
}

/** A cluster of this name that begins when its founders have met. */
export function toBeBorn(clusterId: string): string {
  return bornAs(clusterId, unknown)
}

/** What founders have drawn together becomes their birth, or, where they were restored, their timeline. */
export function decided(clusterId: string, drawn: string): string {
  return clusterId === toBeBorn(clusterId) ? bornAs(clusterId, drawn) : inTimeline(clusterId, drawn)
}

export function inTimeline(clusterId: string, timeline: string): string {
  return nameIdOf(clusterId) + mark + timeline
}

/** The same name, and a timeline that is still to be learned. */
export function undecided(clusterId: string): string {
  return inTimeline(clusterId, unknown)
}

export function isDecided(clusterId: string): boolean {
  return !clusterId.endsWith(unknown)
}

/** Of one name, but two clusters: they began apart from each other, or are in two timelines. */
export function areNamesakes(a: string, b: string): boolean {
  return nameIdOf(a) === nameIdOf(b) && !isSameCluster(a, b)
}

/** Whether the two may be one cluster, as far as both know. */
export function isSameCluster(a: string, b: string): boolean {
  if (a === b) return true
  return nameIdOf(a) === nameIdOf(b) && !(isDecided(a) && isDecided(b))
}
