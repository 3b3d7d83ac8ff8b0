/**
 * The part of the FIX 4.4 data dictionary that is needed to validate the messages this gateway accepts.
 *
 * Tags are written as lists of numbers and ranges. Source: FIX 4.4 specification, volumes 1 to 4 and 6.
 */
import { readTimestamp } from './message.ts'
import { type } from './tags.ts'

/** Expands lists such as `1 11-13` into a set of tags. */
export function tagSet(...lists: readonly string[]): ReadonlySet<number> {
  const ranges = lists.join(' ').match(/\S+/g) ?? []
  return new Set(
    ranges.flatMap((range) => {
      const [first = 0, last = first] = range.split('-').map(Number)
      return Array.from({ length: last - first + 1 }, (_, index) => first + index)
    }),
  )
}

export const standardTags = tagSet(
  '1-19 21-23 25-45 48-50 52-75 77-85 87-91 93-100 102-104 106-108 110-124 126-165 167-172 188-203 206-218',
  '220-260 262-313 315-318 320-369 371-438 441-448 451-464 466-652 654-684 686-808 810-830 832-956',
)
export const standardTypes = /^([0-9A-HJ-NP-TV-Za-z]|A[A-Z]|B[A-H])$/
export const headerTags = tagSet(
  '8-9 34-35 43 49-50 52 56-57 90-91 97 115-116 122 128-129 142-145 212-213 347 369 627-630',
)
export const trailerTags = tagSet('10 89 93')

export const partyTags = '447-448 452-453 523 802-803'
export const instrumentTags = `22 48 55 65 106-107 167 200-202 206-207 223-228 231 239-240 255 348-351 454-456 460-461
  470-472 541 543 667 691 762 864-868 873-876 947`
const underlying =
  '241-247 256 305-313 315-318 362-365 435-436 457-459 462-463 542 592-595 763 810 877-879 882-889 941'
const leg = '248-254 257 556 596-624 739-740 764 942 955-956'
const text = '58 354-355'
const order = [
  ...[partyTags, instrumentTags, underlying, text],
  '1 11-13 15 18 21 23 37-38 40-41 44 54 59-60 63-64 66 70 75 77-81 99-100 110-111 114 117 120-121 126 140 152 168',
  '192-193 203 210-211 218 220-222 229 232-236 336 376-377 386 388-389 423 427 432 467-469 479-481 494 497 513 516',
  '524-526 528-529 538-539 544-545 581-583 586 589-591 625 635 640 660-663 696-699 701 711 736 761 775 788 790',
  '804-805 835-838 840-844 846-849 854 898 913-919',
]

interface Layout {
  readonly allowed: ReadonlySet<number>
  readonly required: ReadonlySet<number>
}

const layout = (required: string, ...optional: readonly string[]): Layout => ({
  allowed: tagSet(required, ...optional),
  required: tagSet(required),
})

/**
 * Message bodies by MsgType. Two things are more lenient than the standard, because working clients rely on them: fields that the
 * gateway does not need (such as TransactTime) are optional, and any request about an order may repeat the order's fields.
 */
export const layouts: ReadonlyMap<string, Layout> = new Map([
  [type.heartbeat, layout('', '112')],
  [type.testRequest, layout('112')],
  [type.resendRequest, layout('7 16')],
  [type.reject, layout('45', '371-373', text)],
  [type.sequenceReset, layout('36', '123')],
  [type.logout, layout('', text)],
  [type.logon, layout('', '95-96 98 108 141 372 383-385 464 553-554 789')],
  [type.newOrder, layout('11 54-55', ...order)],
  [type.cancelRequest, layout('11 41', ...order)],
  [type.replaceRequest, layout('11 41', ...order)],
  [type.statusRequest, layout('11', ...order)],
  [type.massCancelRequest, layout('530', ...order)],
  [type.massStatusRequest, layout('', '584-585', ...order)],
  [
    type.marketDataRequest,
    layout(
      '262-263',
      '146 264-267 269 286 336 386 546-547 555 625 711 812 815',
      instrumentTags,
      underlying,
      leg,
    ),
  ],
])

/** The members of each repeating group, by the tag that holds its count. Each entry starts with the first member. */
export const groups: ReadonlyMap<number, ReadonlySet<number>> = new Map([
  [78, tagSet('79-80 467 539 661 736')],
  [146, tagSet('55', instrumentTags, '555 711')],
  [232, tagSet('233-234')],
  [267, tagSet('269')],
  [384, tagSet('372 385')],
  [386, tagSet('336 625')],
  [453, tagSet('448 447 452 802')],
  [454, tagSet('455-456')],
  [457, tagSet('458-459')],
  [539, tagSet('524-525 538 804')],
  [555, tagSet('600', leg)],
  [604, tagSet('605-606')],
  [627, tagSet('628-630')],
  [711, tagSet('311', underlying)],
  [802, tagSet('523 803')],
  [804, tagSet('545 805')],
  [864, tagSet('865-868')],
  [887, tagSet('888-889')],
])

type Check = (value: string) => boolean

const matches =
  (pattern: RegExp): Check =>
  (value) =>
    pattern.test(value)
const forTags = (tags: string, check: Check): readonly (readonly [number, Check])[] =>
  [...tagSet(tags)].map((one) => [one, check])

/** The syntax of each field that is not free text. */
export const formats: ReadonlyMap<number, Check> = new Map([
  ...forTags(
    `7 16 34 36 45 90 93 95 212 348 350 354 362 364 369 383 618 621 630 789 ${[...groups.keys()].join(' ')}`,
    matches(/^\d{1,15}$/),
  ),
  ...forTags(
    `98 108 201 203 226 244 251 264-265 315 371 373 423 427 452 460 462 538 581-582 585 607 660-661 663 698 775 788 803 805
    812 815 835-838 840-844 846-847 854 865 875 919`,
    matches(/^-?\d+$/),
  ),
  ...forTags(
    `12 38 44 80 99 110-111 140 152 192 202 210-211 218 223 227-228 231 236 245-246 252-253 316 389 435-436 469 516 612
    614-615 623 640 662 697 810 849 867 879 882-886 898`,
    matches(/^-?(\d+(\.\d*)?|\.\d+)$/),
  ),
  ...forTags('43 97 114 121 123 141 266 377 464 547', matches(/^[YN]$/)),
  ...forTags(
    '13 21 40 54 59 77 81 206 263 269 317 385 388 447 468 480-481 497 525 528 530 544 589-591 613 624',
    matches(/^.$/),
  ),
  ...forTags(
    '64 75 193 224-225 229 240-242 247-249 254 432 541-542 611 696 701 739 866 873-874 915-917 956',
    matches(/^\d{8}$/),
  ),
  ...forTags('52 60 122 126 168 586 629', (value) => readTimestamp(value) !== undefined),
])

const securityTypes =
  `? ABS AMENDED AN BA BN BOX BRADY BRIDGE BUYSELL CB CD CL CMBS CMO COFO COFP CORP CP CPP CS DEFLTED DINP DN
  DUAL EUCD EUCORP EUCP EUSOV FAC FADN FOR FORWARD FUT GO IET LOFC LQN MATURED MBS MF MIO MLEG MPO MPP MPT MT MTN NONE ONITE OPT
  PEF PFAND PN PS PZFJ RAN REPLACD REPO RETIRED REV RVLV RVLVTRM SECLOAN SECPLEDGE SPCLA SPCLO SPCLT STN STRUCT SUPRA SWING TAN
  TAXA TBA TBILL TBOND TCAL TD TECP TERM TINT TIPS TNOTE TPRN TRAN UST USTB VRDN WAR WITHDRN XCN XLINKD YANK YCD`.split(
    /\s+/,
  )

/** The values that the standard defines for enumerated fields. The gateway supports only some of them: see instructions.ts. */
export const enumerations: ReadonlyMap<number, Check> = new Map([
  [18, matches(/^[0-9A-SU-Za-e]( [0-9A-SU-Za-e])*$/)],
  [21, matches(/^[1-3]$/)],
  [40, matches(/^[1-9A-MP]$/)],
  [54, matches(/^[1-9A-G]$/)],
  [59, matches(/^[0-7]$/)],
  [63, matches(/^\d$/)],
  [77, matches(/^[CFOR]$/)],
  [167, (value) => securityTypes.includes(value)],
  [528, matches(/^[AGIPRW]$/)],
  [530, matches(/^[1-7]$/)],
])
