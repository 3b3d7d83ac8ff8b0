/** Lists the people whom the staff of sales may see (joining.ts), so that a search never has to pass over anybody else. */
import {
  added,
  type Codec,
  count,
  id,
  list,
  mark,
  message,
  optional,
  record,
} from '../../../../../lib/wire/codec.ts'
import type { GroupId, SubjectId } from '../../../../../protocol/ids.ts'
import { keys } from '../../../core/keys.ts'
import { readLimit, readOfGroup } from '../../../core/read.ts'
import { disclosureOf } from './joining.ts'
import { showsGuestsTo } from './sales.ts'

/** By id, each person once. */
export const joinedPeople = readOfGroup({
  code: 127,
  args: record('joined people', {
    groupId: count as Codec<GroupId>,
    /** Absent: the holders of paddles in all sales, as an operator sees them. */
    staffId: optional(id<SubjectId>()),
    /** Only the holders of this paddle number. */
    paddle: optional(count),
    after: optional(id<SubjectId>()),
    limit: readLimit,
    /** `staffId` is not one of the house's people. Needs the feature `own_sales`. */
    isOutsider: added(mark),
    /** `staffId`'s sales from before `own_sales` are the house's too. Needs that feature. */
    hasLeftEarlier: added(mark),
  }),
  answer: message('joined people', { ids: list(id<SubjectId>()) }),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => [keys.sales, keys.allPaddles],
  run({ state: { sales } }, { after = '', limit, paddle: number, staffId, ...standing }) {
    let ids: SubjectId[] = []
    /** Once the page is full, its last id: no later one can be part of it. */
    let last: SubjectId | undefined
    const trim = (): void => {
      ids = [...new Set(ids)].sort().slice(0, limit)
      if (ids.length === limit) last = ids.at(-1)
    }
    for (const sale of sales.after(undefined, sales.size)) {
      if (staffId !== undefined && !showsGuestsTo(sale, staffId, standing)) continue
      for (const paddle of number === undefined ? sale.paddles : [sale.paddleNumbered(number)]) {
        if (paddle === undefined || paddle.bidderId <= after || paddle.bidderId > (last ?? paddle.bidderId))
          continue
        if (staffId !== undefined && disclosureOf(paddle) !== 'contact') continue
        if (ids.push(paddle.bidderId) > 2 * limit) trim()
      }
    }
    trim()
    return { ids }
  },
})
