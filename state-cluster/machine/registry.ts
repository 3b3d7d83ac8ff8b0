/**
 * The domains of this build, one line each.
 *
 * They are listed by code, which is the order in which rows are loaded. A domain must follow those whose rows it refers to.
 *
 * Invariant: a domain stays once its codes are released.
 * Source: docs/internals/design.md "Domains"; CONTRIBUTING.md.
 */

import type { Domain } from './core/domain.ts'
import { commitments } from './engine/auctions/commitments/index.ts'
import { bidCorrections } from './engine/auctions/corrections/index.ts'
import { edits } from './engine/auctions/edits/index.ts'
import { auctions } from './engine/auctions/index.ts'
import { ranks } from './engine/auctions/ranks/index.ts'
import { retention } from './engine/auctions/retention/index.ts'
import { drafts } from './engine/auctions/sales/drafts/index.ts'
import { sales } from './engine/auctions/sales/index.ts'
import { liveSales } from './engine/auctions/sales/live/index.ts'
import { wholeSales } from './engine/auctions/sales/whole-sale/index.ts'
import { buyers } from './engine/buyers/index.ts'
import { exchange } from './engine/exchange/index.ts'
import { house } from './engine/house/index.ts'
import { incidents } from './engine/incidents/index.ts'
import { ledger } from './engine/ledger/index.ts'
import { owners } from './engine/owners/index.ts'
import { traces } from './engine/traces/index.ts'
import { access } from './office/access/index.ts'
import { cards } from './office/billing/cards/index.ts'
import { consignors } from './office/billing/consignors/index.ts'
import { customers } from './office/billing/customers/index.ts'
import { giving } from './office/billing/giving/index.ts'
import { guests } from './office/billing/guests/index.ts'
import { billing } from './office/billing/index.ts'
import { invoices } from './office/billing/invoices/index.ts'
import { letters } from './office/billing/letters/index.ts'
import { resale } from './office/billing/resale/index.ts'
import { tax } from './office/billing/tax/index.ts'
import { copies } from './office/copies/index.ts'
import { evenings } from './office/evening/index.ts'
import { identity } from './office/identity/index.ts'
import { intents } from './office/intents/index.ts'
import { links } from './office/links/index.ts'
import { marketplace } from './office/marketplace/index.ts'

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
