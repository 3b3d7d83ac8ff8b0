/** HTTP handlers for signing in to the right record, and for finding and merging duplicates. */

import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import { isId, type SubjectId } from '../../../../protocol/ids.ts'
import type { PeopleMergedBody } from '../../../../protocol/office/identity.ts'
import { reads } from '../../../../state-cluster/index.ts'
import { subjectOf } from '../../../engine/auth/caller.ts'
import { jsonAnswer, problemAnswer } from '../../../engine/http/answers.ts'
import { identityOf } from '../../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import type { AccountWarnings } from '../../directory/account-warnings.ts'
import { Directory } from '../../directory/directory.ts'
import { resolvePerson } from '../../directory/resolved-person.ts'
import { checkCode, chooseAccount } from './account-choice.ts'
import { listDuplicates } from './duplicates.ts'
import { acceptInvitation, previewInvitation } from './invitations.ts'
import { bothInUse, findMergeFault, planMerge, previewMerge } from './merge-plan.ts'
import { Merger, type MergerContext } from './merger.ts'
import { type TextCodeContext, TextCodes } from './text-codes.ts'

export function identityHandlers(
  parts: MergerContext & Omit<TextCodeContext, 'merger'> & { readonly warnings: AccountWarnings },
) {
  const { clock, cluster, config, emailSignIn, logger, texts, tokens } = parts
  const context = { clock, cluster, emailSignIn, texts, tokens, merger: new Merger(parts) }
  const textCodes = new TextCodes({ ...context, config, logger })
  return {
    async finishEmailSignIn(call, body) {
      const result = await checkCode(context, call, body, true)
      if ('status' in result) return result
      const { account, ...rest } = result
      return jsonAnswer(200, account === undefined ? rest.staff : { ...account, ...rest })
    },
    async checkEmailCode(call, body) {
      const result = await checkCode(context, call, body, false)
      return 'status' in result ? result : jsonAnswer(200, result)
    },
    startTextSignIn: (call, body) => textCodes.start(call, body),
    checkTextCode: (call, body) => textCodes.check(call, body),
    chooseAccount: (call, body) => chooseAccount(context, call, body),
    previewInvitation: (call, body) => previewInvitation(context, call, body),
    acceptInvitation: (call, body) => acceptInvitation(context, call, body),
    listDuplicates: async (call, _, sale) =>
      jsonAnswer(200, await listDuplicates(new Directory(call.cluster, identityOf(call), sale))),
    mergePeople: (call, body) => mergePeople(context.merger, parts.warnings, call, body),
  } satisfies Partial<Handlers>
}

const changedAnswer = (): HttpAnswer =>
  problemAnswer('state_changed', { detail: 'one of the records has changed: look at the preview again' })

async function mergePeople(
  merger: Merger,
  warnings: AccountWarnings,
  call: Call,
  { dryRun = false, duplicateId, version }: HttpBodyOf<'mergePeople'>,
): Promise<HttpAnswer> {
  const { cluster } = call
  const [kept, duplicate] = await Promise.all(
    [call.params['id'] as SubjectId, duplicateId].map((buyerId) =>
      isId(buyerId) ? cluster.read(reads.person, { buyerId }) : undefined,
    ),
  )
  if (kept === undefined || duplicate === undefined)
    return problemAnswer('not_found', { detail: 'there is no such person' })
  // A repeated merge finishes any sale that refused before.
  const isRepeat = kept.id === duplicate.id
  if (isRepeat && (await resolvePerson(cluster, kept.id)).mergedIds.length === 0)
    return problemAnswer('terms_invalid', { detail: 'choose two different records' })
  const fault = isRepeat ? undefined : await findMergeFault(cluster, kept, duplicate)
  if (fault !== undefined) return problemAnswer('terms_invalid', { detail: fault })
  const plan = isRepeat
    ? { fromId: kept.id, intoId: kept.id, prefersFrom: false }
    : await planMerge(cluster, kept.id, duplicate.id)
  if (plan === undefined) return problemAnswer('terms_invalid', { detail: bothInUse })
  const preview = await previewMerge(cluster, kept, duplicate)
  if (dryRun) return jsonAnswer(200, { ...preview, dryRun, id: plan.intoId } satisfies PeopleMergedBody)
  if (!isRepeat && (version ?? preview.version) !== preview.version) return changedAnswer()

  const { problems, refusal } = await warnings.merge([kept, duplicate], (warns) =>
    merger.merge(plan, subjectOf(identityOf(call)), warns),
  )
  if (refusal === 'limit_exceeded')
    return problemAnswer(refusal, { detail: 'too many records were merged into this person already' })
  const person = await cluster.read(reads.person, { buyerId: plan.intoId })
  if (refusal !== undefined || person === undefined) return changedAnswer()
  const sales = preview.sales.map((sale) => {
    const problem = problems[sale.saleId]
    return { ...sale, ...(problem && { problem }) }
  })
  return jsonAnswer(200, {
    ...preview,
    sales,
    dryRun,
    id: person.id,
    name: person.name,
  } satisfies PeopleMergedBody)
}
