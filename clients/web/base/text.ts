/**
 * Selects the page's language and translates its texts.
 *
 * English texts are in the code, as t`Lot ${number}`. Each other language has a catalogue keyed by the
 * English text, as `Lot {0}`. The catalogue loads before any module that imports this one runs, so `t` also
 * works at module level.
 *
 * User content is never translated. A text without a translation is shown in English, and fails
 * scripts/lint/page-texts.test.ts.
 */
import { localStore } from './storage.ts'
export const languages = ['en', 'es'] as const
export type Language = (typeof languages)[number]

const languageKey = 'martillo.language'

/** Returns the reader's stored choice, or else the first supported language that the browser prefers. */
function chosenLanguage(): Language {
  // Unit tests run without a DOM.
  if (typeof document === 'undefined') return 'en'
  const wanted = [
    new URLSearchParams(location.search).get(languageKey),
    localStore.getItem(languageKey),
    ...navigator.languages,
  ].map((tag) => tag?.slice(0, 2))
  return wanted.flatMap((tag) => languages.filter((known) => known === tag))[0] ?? 'en'
}

export const language = chosenLanguage()

/**
 * The locale for amounts and times. It is normally `undefined`, which selects the browser's locale with its
 * region. It is the page's language if the browser is set to a different supported language.
 */
export const locale: string | undefined =
  typeof document !== 'undefined' &&
  languages.some((known) => known !== language && navigator.language.startsWith(known))
    ? language
    : undefined

/** Stores the choice of language and switches the page to it. */
export function changeLanguage(next: Language): void {
  const url = new URL(location.href)
  // Without storage, the address carries the choice across the reload.
  if (localStore.setItem(languageKey, next)) url.searchParams.delete(languageKey)
  else url.searchParams.set(languageKey, next)
  history.replaceState(null, '', url)
  location.reload()
}

const catalogueTimeoutMs = 15_000

/** If the catalogue does not arrive, the page still works in English. */
function loadSpanish(): Promise<Readonly<Record<string, string>>> {
  return new Promise((resolve) => {
    setTimeout(() => resolve({}), catalogueTimeoutMs)
    import('./all-spanish.ts').then(
      ({ spanish }) => resolve(spanish),
      () => resolve({}),
    )
  })
}

/** Maps English texts to their translations. `{0}` stands for the first value. */
const catalogue = language === 'en' ? {} : await loadSpanish()

/** Translates a product text that is defined outside the web client. */
export function translated(english: string): string {
  return Object.hasOwn(catalogue, english) ? (catalogue[english] as string) : english
}

/** An amount, or a text that contains one. The mark exists only in the types, where `Question` checks it. */
export type MoneyText = string & { readonly hasAmount: true }
export type PlainText = string & { readonly hasAmount?: never }

/** The template tag that translates a text into the page's language. */
export function t<Values extends readonly (string | number)[]>(
  parts: TemplateStringsArray,
  ...values: Values
): true extends { [At in keyof Values]: Values[At] extends MoneyText ? true : false }[number]
  ? MoneyText
  : string
export function t(parts: TemplateStringsArray, ...values: readonly (string | number)[]): string {
  return fillPattern(findPattern(parts), values)
}

/** The translation of a template, with `{0}` for its first value. */
export const findPattern = (parts: TemplateStringsArray): string =>
  translated(parts.reduce((text, part, at) => `${text}{${at - 1}}${part}`))

export function fillPattern(pattern: string, values: readonly (string | number)[]): string {
  return pattern.replace(/\{(\d)\}(\.?)/g, (_, at, stop) => {
    const value = String(values[Number(at)])
    // A value may bring its own full stop, as a server's message or "p. m." does.
    return value.endsWith('.') ? value : value + stop
  })
}

const pluralRules = new Intl.PluralRules(language)

/** The text for a count, by the plural rules of the page's language. A form that is not given falls back to `other`. */
export function plural(
  count: number,
  forms: Partial<Record<Intl.LDMLPluralRule, string>> & { readonly other: string },
): string {
  return forms[pluralRules.select(count)] ?? forms.other
}
