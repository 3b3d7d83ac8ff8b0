/** Finds the amounts and clocks in a text, as `money-text.ts` and `countdown.ts` write them in any locale. */

const number = /\d(?:[\d.,'’\u00a0\u202f]{0,24}\d)?/.source
/** `Intl` joins a currency's letters to the number with a no-break space, which sets them apart from a word. */
const unitBefore = /(?:[A-Z]{0,3}\p{Sc}\u00a0?|[\p{L}/.]{1,4}\u00a0)/u.source
const unitAfter = /\u00a0[\p{L}\p{Sc}]{1,4}/u.source
const clock = /\d\d?(?::\d\d)+|\d[\d.]{0,2} (?:h|min|s)\b(?: \d\d? (?:min|s)\b)?/.source

const figure = new RegExp(`(${clock}|${unitBefore}${number}|${number}${unitAfter})`, 'u')

/** Returns words and figures in turn, so the figures have the odd indexes. */
export const splitAtFigures = (text: string): readonly string[] => text.split(figure)
