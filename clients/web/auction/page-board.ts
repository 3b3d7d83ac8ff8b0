import { type Board, openBoard } from '../../core/index.ts'
import type { LotApp } from '../base/app.ts'
import { shareRunningBids } from './running-bids.ts'

const boards = new WeakSet<Board>()

/** Returns the session's board. From its first use on, it also brings the reader's running bids. */
export function openPageBoard(app: LotApp): Board {
  const board = openBoard(app.session)
  if (!boards.has(board) && app.identity?.roles.includes('bidder'))
    board.followOwn(shareRunningBids(app).value.store.takeFromBoard)
  boards.add(board)
  return board
}
