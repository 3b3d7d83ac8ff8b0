import { isEqual } from 'es-toolkit'
import type { AuctionView } from '../../../state-cluster/engine.ts'

type Field = keyof AuctionView

/** Views from a replica in this process share their nested values, so those are rarely compared in depth. */
export function isSameView(one: AuctionView, other: AuctionView, ignored?: ReadonlySet<Field>): boolean {
  if (one === other) return true

  const agrees = (name: Field): boolean =>
    one[name] === other[name] || ignored?.has(name) || isEqual(one[name], other[name])
  return (Object.keys(one) as Field[]).every(agrees) && (Object.keys(other) as Field[]).every(agrees)
}
