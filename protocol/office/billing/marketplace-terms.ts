/** The constants of a marketplace that the state machine shares with servers. */
import type { SubjectId } from '../../ids.ts'

/** In the register of consignors: the entry that holds the platform fee, and the owner of the sellers' entries. */
export const platformId = '@platform' as SubjectId

/** Webhooks of a marketplace's site. */
export const siteWebhooksMax = 8
