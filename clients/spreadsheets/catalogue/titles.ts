/** Makes a title from a description. */

/** A list of lots shows about this much of a title. */
const derivedLengthMax = 100
/** A full stop after these does not end a sentence. */
const abbreviation =
  /(^|[\s(.])(\p{L}|ca|no|nos|nr|st|mr|mrs|ms|dr|sr|sra|jr|co|ltd|inc|bros|vols?|ed|pp|fig|approx|attr|in|ft|oz|lbs?|cm|mm|ct|cent|capt|col|gen|lt|rev|prof|mt|vs)$/iu

/** The first line or sentence of a long text, or else as many whole words as fit. */
export function deriveTitle(description: string): string {
  const flatten = (text: string): string => text.replace(/\s+/g, ' ').trim()
  // A title is plain text, but a description may have HTML or Markdown.
  const plain = description
    .replace(/<br ?\/?>|<\/p>/gi, '\n')
    .replace(/<\/?[a-z][^<>]{0,200}>|\*\*|^#+ /gi, '')
  const start = plain.trimStart().slice(0, derivedLengthMax + 1)
  for (const { 0: mark, index } of start.matchAll(/\n|[.!?;](?=\s)|。/g)) {
    const first = flatten(start.slice(0, index))
    const isEnd = mark !== '.' || !abbreviation.test(first)
    if (isEnd && (first.includes(' ') || first.length >= 10)) return first
  }
  return `${flatten(start).replace(/[\s,;:(–-]+\S{0,30}$|[\uD800-\uDBFF]$/, '')}…`
}
