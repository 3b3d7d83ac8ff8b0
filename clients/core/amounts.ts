/** Amounts as people write them. The parser is in the protocol, because the state machine uses it too. */
export * from '../../protocol/values/amounts.ts'
