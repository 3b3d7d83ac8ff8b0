/**
 * The auction machine with bounds so low that a run reaches them.
 *
 * Invariant: nothing but the bounds differs from production. Source: remembered.ts has them.
 */
import { restoring } from '../../state-cluster/machine/index.ts'
import { auctionMachine, type Machine } from '../../state-cluster/replica/applied-state.ts'
import { simLimits } from './remembered.ts'

export const lowMachine: Machine = { ...auctionMachine, restoring: (rows) => restoring(rows, simLimits) }
