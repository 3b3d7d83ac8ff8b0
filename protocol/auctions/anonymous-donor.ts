/** Decides whether a lot's donor may be named, for the import and for "Donated by". Source: docs/reference/spec.md LETTER5. */

const saysAnonymous = (text: string): boolean => /an[oó]n[iy]m/i.test(text.normalize('NFC'))

/** `fields` are headings with their values, such as `Anonymous: yes` or `Notes: wishes to stay anonymous`. */
export function asksForAnonymity(fields: readonly (readonly [string, string])[]): boolean {
  return fields.some(
    ([heading, value]) =>
      saysAnonymous(value) || (saysAnonymous(heading) && !/^(no?|false|0|)$/i.test(value.trim())),
  )
}
