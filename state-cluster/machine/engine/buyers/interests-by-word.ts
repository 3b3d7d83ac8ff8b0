/**
 * Finds the distinct interests of all subscribers that a lot matches, at a cost that follows the lot's words.
 *
 * Only reads use this index, for the reason that auctions/by-word.ts gives. Source: docs/internals/spec.md MATCH8.
 */
import {
  collectLotWords,
  hasAllWords,
  type InterestWords,
  parseInterest,
  type WordedLot,
} from '../../../../protocol/auctions/interest-words.ts'

interface FiledInterest {
  readonly interest: string
  readonly words: InterestWords
  /** The forms of the one word under which it is filed. */
  readonly keys: readonly string[]
}

export class InterestsByWord {
  private readonly byInterest = new Map<string, FiledInterest>()
  private readonly byWord = new Map<string, Set<FiledInterest>>()

  /** Any of its words would find an interest. The least used one keeps the lists short. */
  add(interest: string): void {
    const words = parseInterest(interest)
    const countUses = ([word = '']: readonly string[]): number => this.byWord.get(word)?.size ?? 0
    const [keys = []] = words.toSorted((one, other) => countUses(one) - countUses(other))

    const filed = { interest, words, keys }
    this.byInterest.set(interest, filed)
    for (const key of keys) this.byWord.getOrInsertComputed(key, () => new Set()).add(filed)
  }

  remove(interest: string): void {
    const filed = this.byInterest.get(interest)
    if (filed === undefined) return

    this.byInterest.delete(interest)
    for (const key of filed.keys) {
      const others = this.byWord.get(key)
      others?.delete(filed)
      if (others?.size === 0) this.byWord.delete(key)
    }
  }

  /** The interests that match any of the lots, sorted. */
  listMatching(lots: readonly WordedLot[]): string[] {
    const found = new Set<string>()
    for (const lotWords of lots.map(collectLotWords))
      for (const word of lotWords)
        for (const { interest, words } of this.byWord.get(word) ?? [])
          if (!found.has(interest) && hasAllWords(lotWords, words)) found.add(interest)
    return [...found].sort()
  }
}
