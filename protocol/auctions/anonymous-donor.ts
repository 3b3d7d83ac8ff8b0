/** Decides whether a lot's donor may be named, for the import and for "Donated by". Source: docs/internals/spec.md LETTER5. */

const saysAnonymous = (text: string): boolean => /an[oó]n[iy]m/i.test(text.normalize('NFC'))

/** `fields` are headings with their values, such as `Anonymous: yes` or `Notes: wishes to stay anonymous`. */
export function asksForAnonymity(fields: readonly (readonly [string, string])[]): boolean {
  return fields.some(
    ([heading, value]) =>
      saysAnonymous(value) || (saysAnonymous(heading) && !/^(no?|false|0|)$/i.test(value.trim())),
  )
}

/** Spreadsheets often have an address or a phone number in the donor's cell. The name ends before it. */
export const cutContactDetails = (cell: string): string =>
  (cell.trim().split(/\n|[^\s,;<(]{1,64}@|[+(]?\d(?:[ ().-]{0,2}\d){6}|[,;] *\d/)[0] ?? '').replace(
    /[\s,;:<(/-]+$/,
    '',
  )

/** The name after "Donated by", from a lot's private fields. Returns `undefined` if there is none that may be shown. */
export function findDonorCredit(fields: readonly (readonly [string, string])[]): string | undefined {
  if (asksForAnonymity(fields)) return undefined
  return cutContactDetails(new Map(fields).get('donor') ?? '') || undefined
}
