/** Escapes text for CSV. Sources: RFC 4180; https://owasp.org/www-community/attacks/CSV_Injection. */

/** Whether a spreadsheet would compute the text, whatever apostrophes and spaces come first. */
export const isFormula = (text: string): boolean => /^'*\s*'*[=+\-@]/.test(text)

/** Quotes a field if it needs quotes, and puts an apostrophe before a formula. */
export function csvField(text: string): string {
  const safe = isFormula(text) ? `'${text}` : text
  return /[",;\t\r\n]|^\s|\s$/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe
}
