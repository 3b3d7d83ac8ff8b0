/** HTTP handlers that list and abandon work across sales that cannot finish. Source: docs/internals/spec.md INTENT3. */
import type { UnfinishedWorkBody } from '../../protocol/operating/incidents.ts'
import { ClusterError, compact, reads } from '../../state-cluster/index.ts'
import { subjectOf } from '../engine/auth/caller.ts'
import { expireAfter } from '../engine/dependencies.ts'
import { jsonAnswer, problemAnswer } from '../engine/http/answers.ts'
import { identityOf } from '../engine/http/call-parts.ts'
import type { Call, Handlers } from '../engine/http/route.ts'
import { runOperation, type TopicSet } from '../engine/topics/topic-set.ts'
import type { HttpAnswer } from '../engine/transport/socket.ts'
import { readRecipients } from './billing/invoice-reader.ts'
import type { Intents, WorkSubject } from './intents.ts'

/** Younger work is not listed, because it is most likely still running. */
const listedAfterMs = 5_000

async function readTitle({ cluster }: Call, subject: WorkSubject): Promise<string | undefined> {
  if ('saleId' in subject) return (await cluster.read(reads.sale, subject))?.terms.title
  return (await readRecipients(cluster, [subject.personId])).get(subject.personId)?.name
}

export function unfinishedWorkHandlers({ intents }: { readonly intents: Intents }) {
  async function listUnfinishedWork(call: Call): Promise<HttpAnswer> {
    // Open work joins the list as it grows older.
    const open = await call.cluster.read(reads.openIntents, {})
    if (open.length > 0) expireAfter(call, 1_000)

    const work = []
    for (const { id, kind, startedAtMs, subject } of await intents.listUnfinished(listedAfterMs)) {
      const title = subject && (await readTitle(call, subject))
      work.push({ id, kind, startedAt: startedAtMs, ...subject, ...compact({ title }) })
    }
    return jsonAnswer(200, { work } satisfies UnfinishedWorkBody)
  }

  async function abandonWork(call: Call): Promise<HttpAnswer> {
    try {
      if (!(await intents.abandon(call.params['id'] ?? '', subjectOf(identityOf(call)))))
        return problemAnswer('not_found', { detail: 'there is no such work' })
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      return problemAnswer('outcome_unknown', {
        detail:
          'it could not be taken back yet, and stays listed until it is: resume or close any incident, then try again',
      })
    }
    return listUnfinishedWork(call)
  }

  return { listUnfinishedWork, abandonWork } satisfies Partial<Handlers>
}

export const unfinishedWorkTopics = {
  sources: {
    unfinished: { isPrivate: true, read: (reading) => runOperation('listUnfinishedWork', reading) },
  },
} satisfies TopicSet
