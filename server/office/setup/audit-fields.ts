/** Measures a change to mail, texts, cards or the backup for its audit event. A secret is only named. */
import { omit } from 'es-toolkit'
import { compareSettings } from '../../../protocol/ledger/setting-changes.ts'
import type { SetupPart, SetupStatus } from '../../../protocol/office/setup.ts'
import type { Meter } from '../../engine/access/meters.ts'
import { readSetup, type SetupContext } from './setup-routes.ts'

const secretFields = ['authToken', 'key', 'password', 'secretAccessKey']

const listSettings = (status: SetupStatus, part: SetupPart): object => ({
  ...omit(status[part], ['fixed', 'fixedFields', 'on']),
  [part]: status[part].on,
})

export const meterSetup =
  (context: SetupContext): Meter =>
  async ({ request }, body) => {
    // A test can take many seconds, in which a colleague may change another part.
    const part = (body['part'] ?? request.path.split('/').at(-1)) as SetupPart
    const before = listSettings(await readSetup(context), part)

    return async (response) => {
      const { amounts, fields } = compareSettings(before, listSettings(response as SetupStatus, part))
      const secrets = secretFields.filter((name) => body[name] !== undefined)
      return [{ fields: [...fields, ...secrets], amounts }]
    }
  }
