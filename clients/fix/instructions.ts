/**
 * Finds order instructions that the exchange would not honour.
 *
 * This is an allowlist: a field is accepted only if requests.ts acts on it, if it merely describes the order, or if its value asks
 * for what the exchange does anyway. Source: docs/guides/fix.md, "Order instructions"; spec FIX2.
 */
import type { BookBody } from '../../protocol/exchange/exchange-answers.ts'
import { headerTags, instrumentTags, partyTags, tagSet, trailerTags } from './dictionary.ts'
import type { FixMessage } from './message.ts'
import { tag } from './tags.ts'

export const postOnlyInstruction = '6'
const allOrNone = 'G'
const fillOrKill = '4'

const actedOn = '11 38 40-41 44 54-55 59 99 126'
/** Account, HandlInst, Text, references, dates, capacity and compliance. None changes how an order trades. */
const descriptive = '1 21 37 58 60 75 229 354-355 376-377 526 528-529 581-583 586 660'
const accepted = tagSet(actedOn, descriptive, partyTags, instrumentTags)

const names: Readonly<Record<number, string>> = {
  15: 'Currency',
  18: 'ExecInst',
  100: 'ExDestination',
  110: 'MinQty',
  111: 'MaxFloor',
  152: 'CashOrderQty',
  168: 'EffectiveTime',
  210: 'MaxShow',
  211: 'PegOffsetValue',
  386: 'NoTradingSessions',
  388: 'DiscretionInst',
  432: 'ExpireDate',
}

/** Returns the reject text for the first unsupported instruction of a new order or replacement, if it has one. */
export function findUnsupported(message: FixMessage, book: BookBody): string | undefined {
  for (const [name, value] of message.fields) {
    if (accepted.has(name) || headerTags.has(name) || trailerTags.has(name)) continue
    if (isHonoured(name, value, message, book)) continue
    const field = names[name] === undefined ? `Tag ${name}` : `${names[name]} (${name})`
    return `${field} with the value ${value} is not supported`
  }
  return undefined
}

function isHonoured(name: number, value: string, message: FixMessage, book: BookBody): boolean {
  const quantity = Number(message.get(tag.orderQty))
  const isFillOrKill = message.get(tag.timeInForce) === fillOrKill
  switch (name) {
    case tag.execInst:
      return value
        .split(' ')
        .every((one) => one === postOnlyInstruction || (one === allOrNone && isFillOrKill))
    case 110: // MinQty
      return Number(value) <= (isFillOrKill ? quantity : 1)
    case 111: // MaxFloor
    case 210: // MaxShow
      return Number(value) >= quantity
    case 15: // Currency
    case 120: // SettlCurrency
      return value === book.quote
    case 100: // ExDestination
      return book.id.toLowerCase().startsWith(`${value.toLowerCase()}:`)
    case 63: // SettlType: regular or cash
    case 854: // QtyType: units or contracts
      return value === '0' || value === '1'
    case 423: // PriceType: per unit
      return value === '2'
    case 544: // CashMargin: cash
      return value === '1'
    case 114: // LocateReqd
    case 121: // ForexReq
      return value === 'N'
    case 81: // ProcessCode: regular
    case 775: // BookingType: regular
    case 78: // NoAllocs
    case 232: // NoStipulations
    case 386: // NoTradingSessions
    case 711: // NoUnderlyings
      return value === '0'
    default:
      return false
  }
}
