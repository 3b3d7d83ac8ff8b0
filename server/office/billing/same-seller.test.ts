import { expect, test } from 'vitest'
import { demoSellerId } from '../../../protocol/sales/demo.ts'
import type { Listing } from '../../../protocol/sales/seller-standing.ts'
import type { Cluster } from '../../../state-cluster/index.ts'
import { readSameSeller } from './same-seller.ts'

const invited = [
  { id: 'staff:olga', role: 'operator' },
  { id: 'staff:lena', role: 'seller' },
]
const cluster = { read: async () => invited } as unknown as Cluster

/** A listing without a second word is from before the feature `own_sales`. */
function toListing(text: string): Listing {
  const [sellerId, listedAs] = text.split(' ')
  return { sellerId, listedAs } as Listing
}

test.each([
  ['operator house', 'omar house', true],
  ['staff:lena house', 'omar house', true],
  ['operator', 'staff:olga', true],
  ['staff:olga', 'omar house', true],
  ['omar', 'omar house', true],
  [`${demoSellerId} house`, `${demoSellerId} house`, true],
  ['fred', 'operator house', false],
  ['fred', 'operator', false],
  [`${demoSellerId} house`, 'operator house', false],
])('CUSTOMER11: "%s" and "%s" have one seller: %s', async (first, second, isSame) => {
  const one = toListing(first)
  const other = toListing(second)
  expect((await readSameSeller(cluster, one))(other)).toBe(isSame)
  expect((await readSameSeller(cluster, other))(one)).toBe(isSame)
})
