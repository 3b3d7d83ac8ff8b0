/** Keeps an axis from showing one label twice, as it would with ticks that are closer than its labels are exact. */

/** The distances between ticks on an axis of whole numbers: 1, 2, 5, 10, 20 and so on. */
export const wholeSteps: number[] = Array.from({ length: 16 }, (_, power) =>
  [1, 2, 5].map((digit) => digit * 10 ** power),
).flat()

export const blankRepeats = (labels: readonly string[]): string[] =>
  labels.map((label, at) => (label === labels[at - 1] ? '' : label))
