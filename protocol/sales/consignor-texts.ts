/**
 * Keeps a lot with its consignor when a file or a program still has the text that the server has since rewritten. That code or
 * name may be somebody else's by now.
 *
 * Source: docs/internals/spec.md CONSIGN13.
 */

type Texts = Readonly<Record<string, string>>

interface StoredLot {
  readonly private?: Texts | undefined
  readonly formerConsignorTexts?: readonly string[] | undefined
}

/** The heading and the text of the private field that names the consignor. The heading can be in any case. */
export const findConsignorField = (fields: Texts = {}): [string, string] | undefined =>
  Object.entries(fields).find(([heading, text]) => /^consignor$/i.test(heading) && text.trim() !== '')

/** The consignor's text in `wanted`, if it is one that the server has replaced on this lot. */
export function findFormerText(wanted: Texts | undefined, stored: StoredLot): string | undefined {
  const text = findConsignorField(wanted)?.[1].trim()
  return stored.formerConsignorTexts?.find((former) => former === text)
}

/** Gives these fields another text for their consignor. */
export function replaceConsignorText(fields: Texts, text: string | undefined): Texts {
  const [heading] = findConsignorField(fields) ?? []
  return heading === undefined || text === undefined ? fields : { ...fields, [heading]: text }
}

/** Returns `wanted`, with the lot's current text in place of a former one. */
export function keepConsignor(wanted: Texts, stored: StoredLot): Texts {
  if (findFormerText(wanted, stored) === undefined) return wanted
  return replaceConsignorText(wanted, findConsignorField(stored.private)?.[1])
}
