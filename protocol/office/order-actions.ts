/** What staff do to orders, singly or for one buyer. This file does not import zod, so pages can load it. */
import { orderMarks } from './order-marks.ts'

/** `release` lets a lot leave although money holds it, and `hold` keeps it back. */
export const orderActions = [...orderMarks, 'release', 'hold'] as const
export type OrderAction = (typeof orderActions)[number]

/** The orders that one request marks, and that one packing slip lists. Their ids must fit into an address. */
export const groupedOrdersMax = 100
