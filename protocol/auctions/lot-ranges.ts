/** Writes lists of lot numbers briefly, as `1..24,24A,B1..9`. The order is kept. */
import { isLotNumber, splitLotNumber } from '../sales/lots.ts'

/** Lots in one request for cards. */
export const cardsMax = 24

export function writeLotRanges(numbers: readonly string[]): string {
  const ranges: string[] = []
  for (let at = 0; at < numbers.length;) {
    const first = numbers[at++] as string
    const { prefix, serial } = splitLotNumber(first)
    let last = serial
    for (; numbers[at] === `${prefix}${last + 1}`; at++) last++
    ranges.push(last === serial ? first : `${first}..${last}`)
  }
  return ranges.join()
}

/** Returns `undefined` if the text is malformed or names more than `max` lots. */
export function readLotRanges(text: string, max: number): string[] | undefined {
  const numbers: string[] = []
  for (const range of text === '' ? [] : text.split(',')) {
    const [, first = '', end] = /^([^.]+)(?:\.\.(\d{1,6}))?$/.exec(range) ?? []
    const { prefix, serial } = splitLotNumber(first)
    const last = Number(end ?? serial)
    if (!isLotNumber(first) || last < serial || numbers.length + last - serial >= max) return undefined
    numbers.push(first)
    for (let next = serial + 1; next <= last; next++) numbers.push(`${prefix}${next}`)
  }
  return numbers
}
