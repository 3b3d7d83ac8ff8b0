/** The modules that define the client commands, so that a command loads only its own code. */
import type { Command } from 'commander'
import type { Io } from './io.ts'

export interface CommandModule {
  /** The commands that need this module. A command that no module names loads them all, which is only slower. */
  readonly names: readonly string[]
  load(): Promise<(program: Command, io: Io) => void>
}

/** In the order in which the help lists them. */
export const clientModules: readonly CommandModule[] = [
  { names: ['auction'], load: async () => (await import('./auction.ts')).registerAuctionVerbs },
  // accounts.ts adds a subcommand to `sale`, so each needs the other.
  {
    names: ['sale', 'lot', 'offer', 'accounts'],
    load: async () => (await import('./sale.ts')).registerSaleVerbs,
  },
  { names: ['invoice'], load: async () => (await import('./invoice.ts')).registerInvoiceVerbs },
  { names: ['sale', 'accounts'], load: async () => (await import('./accounts.ts')).registerAccountsVerbs },
  {
    names: ['bid', 'reveal-bid', 'buy-now', 'withdraw-bid'],
    load: async () => (await import('./bid.ts')).registerBidVerbs,
  },
  { names: ['bids'], load: async () => (await import('./bids.ts')).registerBidsVerb },
  { names: ['watch'], load: async () => (await import('./watch.ts')).registerWatchVerb },
  { names: ['stream'], load: async () => (await import('./stream.ts')).registerStreamVerb },
  { names: ['listen'], load: async () => (await import('./listen.ts')).registerListenVerb },
  { names: ['buyer', 'token', 'revoke'], load: async () => (await import('./buyer.ts')).registerBuyerVerbs },
  { names: ['people'], load: async () => (await import('./people.ts')).registerPeopleVerbs },
  { names: ['consignor'], load: async () => (await import('./consignor.ts')).registerConsignorVerbs },
  { names: ['sign-in'], load: async () => (await import('./sign-in-link.ts')).registerSignInVerb },
  { names: ['endpoint'], load: async () => (await import('./endpoint.ts')).registerEndpointVerbs },
  { names: ['market'], load: async () => (await import('./market.ts')).registerMarketVerbs },
  { names: ['order', 'book'], load: async () => (await import('./order.ts')).registerOrderVerbs },
  { names: ['exchange'], load: async () => (await import('./exchange.ts')).registerExchangeVerbs },
  { names: ['after-sale'], load: async () => (await import('./after-sale.ts')).registerAfterSaleVerbs },
  {
    names: ['ledger', 'receipt', 'audit'],
    load: async () => (await import('./ledger.ts')).registerLedgerVerbs,
  },
  { names: ['house'], load: async () => (await import('./operator.ts')).registerHouseVerbs },
  // `member recover` is a server-side command.
  { names: [], load: async () => (await import('./member.ts')).registerMemberVerbs },
  { names: ['reports'], load: async () => (await import('./reports.ts')).registerReportVerbs },
  { names: ['logs'], load: async () => (await import('./logs.ts')).registerLogsVerb },
  { names: ['rehearse'], load: async () => (await import('./rehearse.ts')).registerRehearseVerb },
  { names: ['record'], load: async () => (await import('./record.ts')).registerRecordVerb },
  { names: ['profile'], load: async () => (await import('./profile.ts')).registerProfileVerbs },
  { names: ['demo'], load: async () => (await import('./demo/index.ts')).registerDemoVerb },
  { names: [], load: async () => (await import('./completion.ts')).registerCompletionVerb },
]
