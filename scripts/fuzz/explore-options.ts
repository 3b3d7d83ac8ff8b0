/** What the explorer's two commands share. */
import { InvalidArgumentError } from 'commander'

const parseAs =
  (shape: RegExp, kind: string) =>
  (text: string): number => {
    if (!shape.test(text)) throw new InvalidArgumentError(`It must be ${kind}.`)
    return Number(text)
  }

export const integer = parseAs(/^\d{1,9}$/, 'a whole number of up to nine digits')
export const decimal = parseAs(/^\d+(\.\d+)?$/, 'a number, such as 20 or 0.5')

/** Returns a function that says whether the time is up. */
export function startTimer(minutes: number): () => boolean {
  const endMs = performance.now() + minutes * 60_000
  return () => performance.now() >= endMs
}
