/**
 * The domains of this build, one line each.
 *
 * They are listed by code, which is the order in which rows are loaded. A domain must follow those whose rows it refers to.
 *
 * Invariant: a domain stays once its codes are released.
 * Source: docs/internals/design.md "Domains"; CONTRIBUTING.md.
 */

import type { Domain } from '../domain.ts'
import { access } from './access/index.ts'
import { commitments } from './auctions/commitments/index.ts'
import { bidCorrections } from './auctions/corrections/index.ts'
import { edits } from './auctions/edits/index.ts'
import { auctions } from './auctions/index.ts'
import { ranks } from './auctions/ranks/index.ts'
import { retention } from './auctions/retention/index.ts'
import { drafts } from './auctions/sales/drafts/index.ts'
import { evenings } from './auctions/sales/evening/index.ts'
import { sales } from './auctions/sales/index.ts'
import { liveSales } from './auctions/sales/live/index.ts'
import { wholeSales } from './auctions/sales/whole-sale/index.ts'
import { cards } from './billing/cards/index.ts'
import { consignors } from './billing/consignors/index.ts'
import { customers } from './billing/customers/index.ts'
import { giving } from './billing/giving/index.ts'
import { guests } from './billing/guests/index.ts'
import { billing } from './billing/index.ts'
import { invoices } from './billing/invoices/index.ts'
import { letters } from './billing/letters/index.ts'
import { resale } from './billing/resale/index.ts'
import { tax } from './billing/tax/index.ts'
import { buyers } from './buyers/index.ts'
import { copies } from './copies/index.ts'
import { exchange } from './exchange/index.ts'
import { house } from './house/index.ts'
import { identity } from './identity/index.ts'
import { incidents } from './incidents/index.ts'
import { intents } from './intents/index.ts'
import { ledger } from './ledger/index.ts'
import { links } from './links/index.ts'
import { marketplace } from './marketplace/index.ts'
import { owners } from './owners/index.ts'
import { traces } from './traces/index.ts'

export const domains: readonly Domain[] = [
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
  access,
  edits,
  billing,
  invoices,
  resale,
  consignors,
  cards,
  liveSales,
  giving,
  incidents,
  bidCorrections,
  wholeSales,
  identity,
  links,
  marketplace,
  guests,
  evenings,
  letters,
  copies,
  intents,
  customers,
  tax,
]
