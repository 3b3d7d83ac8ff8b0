/** Bugs that a story can switch on in the built server, to show that a law catches them. `stories/bug-stories.ts` has the stories. */

/** Runs `code` at the start of a function, whose name the bundler may have numbered. */
const atStartOf = (name, firstParameter, code) => [
  new RegExp(`\\b${name}(?:\\$\\d+)?(?: = )?\\(${firstParameter}.*\\) (?:=> )?\\{\\n`, 'g'),
  `$& if (IS_ON) { ${code} }\n`,
]

const dropMail = (kind) => atStartOf('findNews', 'source', `if (notice.kind === '${kind}') return`)

/** Each bug's place in the build, and its replacement. */
export const injectedBugs = {
  receiptHasWrongAmount: atStartOf('acknowledge', '\\{ cluster', "amount = '$$1.00'"),
  movedMoneyLosesMethod: [/const funds = (?=viewFunds\()/, '$& IS_ON ? [] : '],
  dueDateIsForgotten: atStartOf('inheritDueDate', 'book', 'return'),
  previewNamesWrongPurchase: atStartOf('describeCharge', 'book', "charge = { ...charge, id: 'another' }"),
  creditedCountsAsPaid: [/this\.isWaived \? (?="credited")/, "$& IS_ON ? 'paid' : "],
  regainedLeadIsNotMailed: dropMail('STANDING_CHANGED'),
  winIsReworded: [/`Winning bid: /, "IS_ON ? 'Hammer price: ' + amount : $&"],
  topBidIsTheMaximum: [
    /isSecret: terms\.hidesReserve/,
    '...(IS_ON && highBidder && { price: highBidder.maxBid }), $&',
  ],
  practiceCallsWebhooks: [/(?<== published\.entry;\s+if \()isPractice\(auctionId\)/, '$& && !IS_ON'],
  linkIsNotMailed: dropMail('PADDLE_SHARED'),
  signOutDoesNothing: atStartOf('endSessions', 'cluster', 'return'),
  setOffStopsHalfway: atStartOf('send', 'cluster, command', 'if (command.leg === 1) return true'),
  keysAreNotReported: atStartOf('touch', 'touched', 'return'),
  booksHoldNothingBack: atStartOf('listMoneyHolds', 'lot', 'return []'),
  disputeHoldsNothing: atStartOf('listBookDisputes', 'book', 'return []'),
  everySellerIsTrusted: atStartOf('standingAllows', 'standing', 'return true'),
}
