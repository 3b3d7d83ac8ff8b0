/** The changes to a buyer's notices of matching auctions. Each function returns a new value, and changes no state. */
import { dropEmpty } from '../../engine/buyers/contact.ts'
import type { InterestNotices } from '../../engine/buyers/interests.ts'
import type { ChannelNotices } from '../../engine/buyers/notice-channels.ts'
import { joinChannels, keepTold, rememberedSalesMax, shiftChannel } from './channel-notices.ts'

type Channels = Pick<InterestNotices, 'mail' | 'push'>

const mapChannels = ({ mail, push }: Channels, change: (one: ChannelNotices) => ChannelNotices): Channels =>
  dropEmpty<Channels>({ mail: mail && change(mail), push: push && change(push) })

/** Gives up the notices that have yet to be queued. */
export function dropWaiting({ itemsSinceMs: _, ...notices }: InterestNotices): InterestNotices {
  return {
    ...notices,
    sales: notices.sales.map(({ saleId }) => ({ saleId })),
    ...mapChannels(notices, keepTold),
  }
}

export function shiftTimes(notices: InterestNotices, shift: (ms: number) => number): InterestNotices {
  const { isOn, itemsNotice, itemsSinceMs, sales } = notices
  const shiftAny = (ms: number | undefined): number | undefined => (ms === undefined ? ms : shift(ms))

  return dropEmpty<InterestNotices>({
    isOn,
    sales: sales.map((sale) =>
      sale.matchedAtMs === undefined ? sale : { ...sale, matchedAtMs: shift(sale.matchedAtMs) },
    ),
    itemsSinceMs: shiftAny(itemsSinceMs),
    itemsNotice:
      itemsNotice &&
      dropEmpty<typeof itemsNotice>({
        sinceMs: shift(itemsNotice.sinceMs),
        queuedAtMs: shift(itemsNotice.queuedAtMs),
        mailedAtMs: shiftAny(itemsNotice.mailedAtMs),
      }),
    ...mapChannels(notices, (channel) => shiftChannel(channel, shift)),
  })
}

/** For a merge of two records. A stop in either holds for the person, and so does a notice that either has had. */
export function joinNotices(
  one: InterestNotices | undefined,
  other: InterestNotices | undefined,
  atMs: number,
): InterestNotices | undefined {
  const channels = dropEmpty<Channels>({
    mail: joinChannels(one?.mail, other?.mail, atMs),
    push: joinChannels(one?.push, other?.push, atMs),
  })
  const either = one ?? other
  if (one === undefined || other === undefined) return either?.isOn ? { ...either, ...channels } : either

  const sales = [...one.sales, ...other.sales]
  const told = sales.filter(({ matchedAtMs }) => matchedAtMs === undefined)
  const bySale = new Map([...sales, ...told].map((sale) => [sale.saleId, sale]))
  const waitingMs = [one, other].flatMap(({ itemsSinceMs }) => itemsSinceMs ?? [])
  const isOtherLater = (other.itemsNotice?.queuedAtMs ?? 0) > (one.itemsNotice?.queuedAtMs ?? 0)

  const joined = dropEmpty<InterestNotices>({
    isOn: one.isOn && other.isOn,
    sales: [...bySale.values()].slice(-rememberedSalesMax),
    itemsSinceMs: waitingMs.length === 0 ? undefined : Math.min(...waitingMs),
    itemsNotice: (isOtherLater ? other : one).itemsNotice,
    ...channels,
  })
  return joined.isOn ? joined : dropWaiting(joined)
}
