/**
 * Decides whether a lot matches an interest. Every word of the interest must be a whole word of the lot's title or tags, by
 * the rules of `search-words.ts`.
 *
 * Source: docs/internals/spec.md MATCH8.
 */
import { dropConnectives, listOtherForms, listWholeWords } from './search-words.ts'

export interface WordedLot {
  readonly title: string
  readonly tags: readonly string[]
}

/** The words of an interest, each in all its forms. */
export type InterestWords = readonly (readonly string[])[]

export const collectLotWords = ({ tags, title }: WordedLot): Set<string> =>
  new Set([title, ...tags].flatMap(listWholeWords))

export const parseInterest = (interest: string): InterestWords =>
  [...new Set(dropConnectives(listWholeWords(interest)))].map((word) => [word, ...listOtherForms(word)])

export const hasAllWords = (lotWords: ReadonlySet<string>, interest: InterestWords): boolean =>
  interest.every((forms) => forms.some((form) => lotWords.has(form)))

export const matchesInterest = (interest: string, lot: WordedLot): boolean =>
  hasAllWords(collectLotWords(lot), parseInterest(interest))
