/** The list of all chaos tests that `npm run chaos` can run. */
import { afterSale } from './after-sale.ts'
import { afterSaleDesk } from './after-sale-desk.ts'
import { afterSaleHouse } from './after-sale-house.ts'
import { books } from './books.ts'
import { clockSkew } from './clock-skew.ts'
import type { Drill } from './drill.ts'
import { dutch } from './dutch.ts'
import { grow } from './grow.ts'
import { lag } from './lag.ts'
import { lastSecond } from './last-second.ts'
import { leaderKill } from './leader-kill.ts'
import { notifications } from './notifications.ts'
import { firstOrder, providerHang } from './order-timing.ts'
import { outside } from './outside.ts'
import { partition } from './partition.ts'
import { sale } from './sale.ts'
import { sealed } from './sealed.ts'
import { stall } from './stall.ts'
import { state } from './state.ts'
import { upgradeDrill } from './upgrade.ts'
import { wholeDrills } from './with-monitors.ts'

export const drills: readonly Drill[] = [
  leaderKill,
  state,
  ...wholeDrills,
  partition,
  lastSecond,
  outside,
  notifications,
  afterSale,
  afterSaleDesk,
  afterSaleHouse,
  firstOrder,
  providerHang,
  sale,
  dutch,
  sealed,
  clockSkew,
  lag,
  stall,
  grow,
  upgradeDrill,
  books,
]
