/** The statuses and stand-in buyers of results files. A word that is not certain has no meaning until the user gives it one. */
import { foldWords, isStandIn } from '../../../protocol/office/same-guest.ts'

export type Meaning = 'sold' | 'unsold' | 'person' | 'nobody'

const soldWords = /^((lot )?sold|won|paid|unpaid|vendid[oa]|adjudicad[oa])$/
const unsoldWords =
  /^(un ?sold|not sold|no sale|no bids?|pass(ed)?|withdrawn|bought in|cancell?ed|reserve not (met|reached)|no vendid[oa]|retirad[oa]|desiert[oa])$/

/** Reads a word that means the same under any heading. */
export function readStatusWord(text: string): Meaning | undefined {
  const word = text.includes('?') ? '' : foldWords(text)
  if (soldWords.test(word)) return 'sold'
  return unsoldWords.test(word) ? 'unsold' : undefined
}

/** Also reads yes and no, if the heading asks whether the lot was sold. */
export function readStatus(text: string, heading: string): Meaning | undefined {
  if (/^(is ?)?(sold|won|vendido)$/.test(foldWords(heading))) {
    if (/^(yes|y|true|1|x|s[ií])$/i.test(text)) return 'sold'
    if (/^(no|n|false|0)$/i.test(text)) return 'unsold'
  }
  return readStatusWord(text)
}

/** Words for where a bid came from, or for a missing name. */
const standInWord = new RegExp(
  `^(${[
    'on|in|at|the|to|by|from|a|an|of|off|site|onsite|offsite|floor|room|saleroom|hall|house|inhouse|live|person|local|venue|desk|book',
    'phone|telephone|absentee|commission|written|left|proxy|online|line|internet|web|website|remote|platform|other|another|competing|external',
    'bid|bids|bidder|buyer|winner|customer|client|user|paddle|number|no|not|n|na|none|null|nobody|name|available|applicable|registered',
    'unknown|anonymous|anon|private|hidden|withheld|deleted|cash|walk|walkin|test|pending|auction|auctioneer|clerk|reserve|vendor|seller|consignor|owner',
    'sold|unsold|pass|passed|withdrawn|sale|met|x+|\\d+|en|de|la|sala|presencial|telefono|anonimo|desconocido|postor|comprador|paleta|sin',
  ].join('|')})$`,
)

/**
 * Whether a buyer's name may be nobody's, as `on site` and `Bidder 12` are. `standsOut` says that the row lacks the contact
 * details that other buyers have; a single word or lower case is then enough.
 */
export function mayBeStandIn(name: string, standsOut: boolean): boolean {
  const words = foldWords(name).split(' ')
  if (isStandIn(name) || /\*{2}|^\P{L}*$/u.test(name) || words.every((word) => standInWord.test(word)))
    return true
  return standsOut && /[a-z]/i.test(name) && (words.length === 1 || name === name.toLowerCase())
}
