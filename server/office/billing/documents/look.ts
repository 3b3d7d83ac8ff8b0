/** Reads the organisation's logo, colour and paper size, for PDFs and e-mail. */
import type { MailLook } from '../../../../lib/mail/layout.ts'
import type { Look } from '../../../../lib/pdf/index.ts'
import { type Cluster, reads } from '../../../../state-cluster/index.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import { type PicturePlaces, readPrintCopy } from '../../pictures/print-copies.ts'

export async function readLook(cluster: Cluster, places: PicturePlaces): Promise<Look & MailLook> {
  const { colour, logo, paperSize } = (await cluster.read(reads.house, { groupId: firstGroup(cluster) }))
    .settings
  return { colour, paperSize, logoAddress: logo, logo: await readPrintCopy(places, logo, 'logo') }
}
