/** Decides whether two titles name one item. */
import { foldWords } from './same-guest.ts'

function listPairs(key: string): Set<string> {
  return new Set(Array.from({ length: key.length - 1 }, (_, at) => key.slice(at, at + 2)))
}

/** Whether one folded text contains the other, or they share most of their letter pairs, as they do after a typo is corrected. */
export function isSimilar(a: string, b: string): boolean {
  if (a.includes(b) || b.includes(a)) return true
  const first = listPairs(a)
  const second = listPairs(b)
  return 2 * [...first].filter((pair) => second.has(pair)).length >= 0.6 * (first.size + second.size)
}

const fillerWord = /^(a|an|the|of|and|with|in|for|by|lot|lote|el|la|los|las|un|una|de|del|y|con|en)$/

const listWords = (title: string): string[] =>
  foldWords(title.replace(/&#?\w+;/g, ' '))
    .split(' ')
    .filter((word) => word !== '' && !fillerWord.test(word))

function isSameWord(a: string, b: string): boolean {
  if (a === b || /^\d+$/.test(a) || /^\d+$/.test(b) || Math.min(a.length, b.length) < 3) return a === b
  return a.startsWith(b) || b.startsWith(a) || (Math.abs(a.length - b.length) <= 1 && isSimilar(a, b))
}

/**
 * Allows for a title that was shortened, extended, reordered or mistyped. It compares words, because
 * "A pair of silver salts" shares most of its letters with "A pair of silver spoons".
 */
export function isSameTitle(one: string, other: string): boolean {
  const [short = [], long = []] = [listWords(one), listWords(other)].sort((a, b) => a.length - b.length)
  if (short.join('') === long.join('')) return true
  const shared = short.filter((word) => long.some((candidate) => isSameWord(word, candidate)))
  return shared.length > 0.75 * short.length
}
