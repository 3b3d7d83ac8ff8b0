/** A sum stops at the largest amount, so that one absurd price cannot make a whole list fail. Source: docs/internals/spec.md GUEST5. */
import { clamp } from 'es-toolkit'
import { amountMax } from '../../../protocol/money.ts'

export const capSum = (sum: bigint): number => clamp(Number(sum), -amountMax, amountMax)

export const markCapped = (figures: object): { readonly capped?: true } =>
  Object.values(figures).some((one) => one === amountMax || one === -amountMax) ? { capped: true } : {}
