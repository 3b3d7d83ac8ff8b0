/**
 * The language of the page, and its texts.
 *
 * English is in the code, as t`Lot ${number}`; other languages are catalogues by that text, as `Lot {0}`. A catalogue is there
 * before any module that says something runs, so a text may stand anywhere.
 *
 * Invariant: what people wrote themselves is never looked up. A text without a translation is shown in English, and fails a
 * test (text.test.ts).
 */
export const languages = ['en', 'es'] as const
export type Language = (typeof languages)[number]

const languageKey = 'martillo.language'

function storedLanguage(): string | null {
  try {
    return localStorage.getItem(languageKey)
  } catch {
    // In somebody else's page the browser may forbid it.
    return null
  }
}

/** The language that the reader chose, or else the first that the browser asks for and the page has. */
function chosenLanguage(): Language {
  // Tests of what needs no page.
  if (typeof document === 'undefined') return 'en'
  const wanted = [storedLanguage(), ...navigator.languages].map((tag) => tag?.slice(0, 2))
  return wanted.flatMap((tag) => languages.filter((known) => known === tag))[0] ?? 'en'
}

export const language = chosenLanguage()

/**
 * For amounts and times. `undefined`: the reader's own, which has a region too; it is another one only where the reader has
 * chosen the other language of the page.
 */
export const locale: string | undefined =
  typeof document !== 'undefined' &&
  languages.some((known) => known !== language && navigator.language.startsWith(known))
    ? language
    : undefined

/** Shows the page in another language, from now on. */
export function changeLanguage(next: Language): void {
  localStorage.setItem(languageKey, next)
  location.reload()
}

/** English text to that of the language; `{0}` is the first value in it. */
const catalogue: Readonly<Record<string, string>> =
  language === 'en'
    ? {}
    : await import('./all-spanish.ts').then(
        ({ spanish }) => spanish,
        // Without its catalogue the page is in English, and works.
        () => ({}),
      )

/** A text of the project that is not written here, in the language of the page. */
export function translated(english: string): string {
  return Object.hasOwn(catalogue, english) ? (catalogue[english] as string) : english
}

/** A text in the language of the page. */
export function t(parts: TemplateStringsArray, ...values: readonly (string | number)[]): string {
  const key = parts.reduce((text, part, at) => `${text}{${at - 1}}${part}`)
  return translated(key).replace(/\{(\d)\}/g, (_, at) => String(values[Number(at)]))
}

const pluralRules = new Intl.PluralRules(language)

/** The text for a count, by the plural rules of the page's language. A form that is not given falls back to `other`. */
export function plural(
  count: number,
  forms: Partial<Record<Intl.LDMLPluralRule, string>> & { readonly other: string },
): string {
  return forms[pluralRules.select(count)] ?? forms.other
}
