/** Lets the notifier's text channel use the replicated state. */
import { readPages } from '../../lib/runtime/read-pages.ts'
import type { GroupId, SubjectId } from '../../protocol/ids.ts'
import type { TextSource } from '../../services/notifier/index.ts'
import { type Cluster, reads } from '../../state-cluster/index.ts'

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
      await cluster.propose(cluster.groups[0] as GroupId, { type: 'note_texted', buyerId, history, sent })
    },
    listWins: (bookId, buyerId) => cluster.read(reads.announcedWins, { bookId, buyerId }),
  }
}
