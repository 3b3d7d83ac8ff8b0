/** Lists all reports, formats and sources, for the command line, the schedule and `verify`. */

import { acts } from './contents/acts.ts'
import { afterSale } from './contents/after-sale.ts'
import { audit } from './contents/audit.ts'
import { bids } from './contents/bids.ts'
import { buyers } from './contents/buyers.ts'
import { deposits } from './contents/deposits.ts'
import { orders } from './contents/orders.ts'
import { sales } from './contents/sales.ts'
import { sealedBids } from './contents/sealed-bids.ts'
import { sellers } from './contents/sellers.ts'
import { trades } from './contents/trades.ts'
import * as allFormats from './formats/all.ts'
import type { Report, ReportFormat } from './report.ts'
import type { Source } from './source.ts'
import * as allSources from './sources/all.ts'

export const reports: readonly Report[] = [
  sales,
  bids,
  sealedBids,
  buyers,
  sellers,
  deposits,
  afterSale,
  orders,
  trades,
  acts,
  audit,
]
export const formats: readonly ReportFormat[] = Object.values(allFormats)
export const sources: readonly Source[] = Object.values(allSources)
