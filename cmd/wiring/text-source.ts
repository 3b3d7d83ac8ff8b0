/** Lets the notifier's text channel use the replicated state. */
import { readPages } from '../../lib/runtime/read-pages.ts'
import type { GroupId, SubjectId } from '../../protocol/ids.ts'
import type { TextSource } from '../../services/notifier/index.ts'
import { type Cluster, featureNameOf, reads } from '../../state-cluster/index.ts'

export function createTextSource(cluster: Cluster): TextSource {
  return {
    // A separate notifier loads the server's code only when it first needs it.
    openLedger: async () => (await import('../../server/index.ts')).createTextLedger(cluster),
    async listOpenTexts() {
      const pages = await readPages((after?: SubjectId) =>
        cluster.read(reads.openTexts, after ? { after } : {}),
      )
      return pages.flatMap(({ texts }) => texts)
    },
    readHistory: (buyerId) => cluster.read(reads.textHistory, { buyerId }),
    async noteHistory(buyerId, history, sent) {
      const groupId = cluster.groups[0] as GroupId
      const { features } = await cluster.read(reads.house, { groupId })
      const tracked = features.map(featureNameOf).includes('right_phone') && { sent }
      await cluster.propose(groupId, { type: 'note_texted', buyerId, history, ...tracked })
    },
    listWins: (bookId, buyerId) => cluster.read(reads.announcedWins, { bookId, buyerId }),
  }
}
