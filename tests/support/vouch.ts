/** Gives a seller with a plain token the powers of staff, as a house does for its own people. */
import type { HouseHttp } from '../../clients/core/index.ts'

export async function vouchFor(operator: HouseHttp, subject: string): Promise<void> {
  await operator.send('POST', '/marketplace/sellers', { subject, name: subject, vouched: true })
}
