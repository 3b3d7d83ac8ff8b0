/** The engine's domains and reads. A domain follows those whose rows it refers to, because rows load in this order. */
import type { Domain } from '../core/domain.ts'
import { commitments } from './auctions/commitments/index.ts'
import { commitmentReads } from './auctions/commitments/reads.ts'
import { bidCorrections } from './auctions/corrections/index.ts'
import { edits } from './auctions/edits/index.ts'
import { auctions } from './auctions/index.ts'
import { ranks } from './auctions/ranks/index.ts'
import { rankReads } from './auctions/ranks/reads.ts'
import { auctionReads } from './auctions/reads.ts'
import { retention } from './auctions/retention/index.ts'
import { retentionReads } from './auctions/retention/reads.ts'
import { batchReads } from './auctions/sales/batch-reads.ts'
import { drafts } from './auctions/sales/drafts/index.ts'
import { draftReads } from './auctions/sales/drafts/reads.ts'
import { sales } from './auctions/sales/index.ts'
import { liveSales } from './auctions/sales/live/index.ts'
import { saleReads } from './auctions/sales/reads.ts'
import { wholeSales } from './auctions/sales/whole-sale/index.ts'
import { buyers } from './buyers/index.ts'
import { buyerReads } from './buyers/reads.ts'
import { exchange } from './exchange/index.ts'
import { exchangeReads } from './exchange/reads.ts'
import { house } from './house/index.ts'
import { houseReads } from './house/reads.ts'
import { incidents } from './incidents/index.ts'
import { incidentReads } from './incidents/reads.ts'
import { ledger } from './ledger/index.ts'
import { ledgerReads } from './ledger/reads.ts'
import { versionReads } from './ledger/version-reads.ts'
import { owners } from './owners/index.ts'
import { ownerReads } from './owners/reads.ts'
import { traces } from './traces/index.ts'

export const engineDomains: readonly Domain[] = [
  house,
  retention,
  buyers,
  owners,
  auctions,
  sales,
  commitments,
  exchange,
  ranks,
  traces,
  ledger,
  drafts,
  edits,
  liveSales,
  incidents,
  bidCorrections,
  wholeSales,
]

export const engineReads = {
  ...houseReads,
  ...retentionReads,
  ...buyerReads,
  ...ownerReads,
  ...auctionReads,
  ...rankReads,
  ...commitmentReads,
  ...saleReads,
  ...draftReads,
  ...batchReads,
  ...exchangeReads,
  ...ledgerReads,
  ...versionReads,
  ...incidentReads,
}
