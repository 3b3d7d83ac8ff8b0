/** Lists, invites and removes the members of a cluster. The process that runs the server does the work. */

import type { Drill } from '../../../lib/runtime/drill.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { ClusterView } from '../../../protocol/operating/cluster-view.ts'
import type { InvitationBody, MembersBody } from '../../../protocol/operating/members.ts'
import { subjectOf } from '../auth/caller.ts'
import { jsonAnswer, problemAnswer } from '../http/answers.ts'
import { identityOf } from '../http/call-parts.ts'
import type { Handlers } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'

/** Its message tells the operator why nothing was changed. */
export class MemberRefusal extends Error {
  readonly code: 'not_found' | 'state_changed'
  readonly retryable = false

  constructor(message: string, code: MemberRefusal['code'] = 'state_changed') {
    super(message)
    this.code = code
  }
}

/** Changes reject with `MemberRefusal` or `ClusterError`. */
export interface MemberAdmin {
  list(): Promise<MembersBody>
  invite(by: SubjectId, ttlSeconds: number | undefined): Promise<InvitationBody>
  remove(name: string, by: SubjectId): Promise<MembersBody>
}

/** A member's processes fail together, so the view of a cluster of members has one margin, which is theirs. */
export function addMemberVerdicts(view: ClusterView, { canLose, members }: MembersBody): ClusterView {
  const isUnwell = view.status === 'healthy' && members.some(({ health }) => health !== 'well')
  return {
    ...view,
    status: isUnwell ? 'degraded' : view.status,
    spare: { nodes: canLose, servers: canLose, monitors: canLose },
    members: members.map(({ health, name, problems }) => ({ name, health, problems })),
  }
}

const noMembers: MembersBody = { isMember: false, canLose: 0, members: [] }

interface MemberContext {
  readonly members?: MemberAdmin | undefined
  readonly drill?: Pick<Drill, 'reason'> | undefined
}

export function memberHandlers({ drill, members }: MemberContext) {
  async function change(status: number, work: (admin: MemberAdmin) => Promise<object>): Promise<HttpAnswer> {
    if (members === undefined)
      return problemAnswer('state_changed', {
        detail: 'this server is not a member: restart it with `martillo start --member-address HOST:PORT`',
      })

    try {
      return jsonAnswer(status, await work(members))
    } catch (error) {
      if (error instanceof MemberRefusal) return problemAnswer(error.code, { detail: error.message })
      throw error
    }
  }

  return {
    async listMembers() {
      const listed = (await members?.list()) ?? noMembers
      // Healthy members take no bid either, once a restored copy has gone live.
      return jsonAnswer(
        200,
        drill?.reason === 'replaced' ? { ...listed, canLose: 0, isReplaced: true } : listed,
      )
    },
    inviteMember: (call, { ttlSeconds }) =>
      change(201, (admin) => admin.invite(subjectOf(identityOf(call)), ttlSeconds)),
    removeMember: (call) =>
      change(200, (admin) => admin.remove(call.params['id'] ?? '', subjectOf(identityOf(call)))),
  } satisfies Partial<Handlers>
}
