/**
 * Follows a sold lot through the purchases that replace each other while its buyer stays the same.
 *
 * A correction, a merge and a link each void a purchase and record another. Shipments and releases belong to the whole
 * lineage, so no replacement has to copy them. Lineages are folded from events that earlier releases wrote too.
 * Source: docs/internals/spec.md AFTER33.
 */
import type { BookEvent } from '../../../core/domain.ts'
import type { DeliveryUndone, PurchaseHeld, ShipmentRecorded, ShipmentRepeated } from './events.ts'

type EventOf<Type> = Extract<BookEvent, { readonly type: Type }>

interface Lineage {
  /** Oldest first. Only the last purchase can be live. */
  readonly purchaseIds: string[]
  shipment: ShipmentRecorded | undefined
  isReleased: boolean
  /** This and the next two serve only the rules from before `lasting_holds`. How many disputes the book had seen at the latest release. */
  disputesAtRelease?: number
  isReleasedForShipping?: boolean
  staffHold?: PurchaseHeld | undefined
  /** Oldest first. */
  undoneDeliveries?: readonly DeliveryUndone[]
  /** Oldest first. */
  repeats?: readonly ShipmentRepeated[]
  /** The version of the address for which the lot was packed. */
  packedFor?: string
}

export class Lineages {
  /** Most purchases are never replaced, shipped or released, and have no entry. */
  private readonly byPurchase = new Map<string, Lineage>()
  private readonly findPurchase: (id: string) => EventOf<'purchase_recorded'>
  private lastVoid: EventOf<'purchase_voided'> | undefined = undefined
  /** Each dispute's place in the order of opening. One that is opened again counts as new. */
  private readonly disputes = new Map<string, { readonly place: number; readonly isOpen: boolean }>()
  private disputesSeen = 0

  constructor(findPurchase: (id: string) => EventOf<'purchase_recorded'>) {
    this.findPurchase = findPurchase
  }

  get(purchaseId: string): Readonly<Lineage> {
    return (
      this.byPurchase.get(purchaseId) ?? { purchaseIds: [purchaseId], shipment: undefined, isReleased: false }
    )
  }

  /** The purchase itself, unless another has taken its place. */
  findLatestId(purchaseId: string): string {
    return this.byPurchase.get(purchaseId)?.purchaseIds.at(-1) ?? purchaseId
  }

  findDelivery(purchaseId: string): ShipmentRecorded | undefined {
    const shipment = this.byPurchase.get(purchaseId)?.shipment
    return shipment?.status === 'delivered' ? shipment : undefined
  }

  get hasDisputes(): boolean {
    return this.disputesSeen > 0
  }

  /** Whether staff could know of the dispute when they last released the lot. */
  isReleasedAfter(purchaseId: string, disputeId: string): boolean {
    const { disputesAtRelease = 0 } = this.get(purchaseId)
    return (this.disputes.get(disputeId)?.place ?? 0) <= disputesAtRelease
  }

  /** The field `handover` of an invoice's line. */
  describe(purchaseId: string): 'released' | 'with_carrier' | 'delivered' | undefined {
    const { isReleased, shipment } = this.byPurchase.get(purchaseId) ?? {}
    if (shipment?.status === 'with_carrier' || shipment?.status === 'delivered') return shipment.status
    return isReleased ? 'released' : undefined
  }

  /** Whether the delivery provider has a request for the lot, and has not answered it. */
  isProviderAsked(purchaseId: string): boolean {
    const { status } = this.get(purchaseId).shipment ?? {}
    return status === 'with_carrier' || status === 'pick_up_asked'
  }

  listDisputeIds(): string[] {
    return [...this.disputes.keys()]
  }

  fold(event: BookEvent): void {
    if (event.type === 'purchase_voided') this.lastVoid = event
    else if (event.type === 'purchase_recorded' && this.keepsBuyer(event)) this.extend(event)
    else if (event.type === 'purchase_moved') this.extend(this.findPurchase(event.purchaseId))
    else if (event.type === 'shipment_recorded') this.open(event.purchaseId).shipment = event
    else if (event.type === 'purchase_released') this.release(event)
    else if (event.type === 'purchase_held')
      this.open(event.purchaseId).staffHold = event.isHeld ? event : undefined
    else if (event.type === 'return_recorded' && event.kind === 'dispute') this.noteDispute(event)
    else if (event.type === 'delivery_undone') this.undoDelivery(event)
    else if (event.type === 'packing_recorded') this.open(event.purchaseId).packedFor = event.addressVersion
    else if (event.type === 'shipment_repeated') this.repeat(event)
  }

  private release({ isForShipping, isReleased, purchaseId }: EventOf<'purchase_released'>): void {
    const lineage = this.open(purchaseId)
    lineage.isReleased = isReleased
    lineage.isReleasedForShipping = isForShipping === true
    lineage.disputesAtRelease = this.disputesSeen
  }

  private noteDispute({ id, status }: EventOf<'return_recorded'>): void {
    const known = this.disputes.get(id)
    const isOpen = status === 'open'
    const isNew = known === undefined || (isOpen && !known.isOpen)
    this.disputes.set(id, { place: isNew ? ++this.disputesSeen : known.place, isOpen })
  }

  private undoDelivery(event: DeliveryUndone): void {
    const lineage = this.open(event.purchaseId)
    lineage.shipment = undefined
    lineage.undoneDeliveries = [...(lineage.undoneDeliveries ?? []), event]
  }

  private repeat(event: ShipmentRepeated): void {
    const lineage = this.open(event.purchaseId)
    lineage.shipment = undefined
    lineage.repeats = [...(lineage.repeats ?? []), event]
  }

  /** An offer can also replace a purchase that was voided earlier. That is a new sale, even to the same buyer. */
  private keepsBuyer({ atMs, bidderId, reason, replaces }: EventOf<'purchase_recorded'>): boolean {
    const { lastVoid } = this
    if (replaces === undefined || lastVoid?.purchaseId !== replaces) return false
    const isOneAct = lastVoid.atMs === atMs && lastVoid.reason === reason
    return isOneAct && this.findPurchase(replaces).bidderId === bidderId
  }

  private extend({ id, replaces }: EventOf<'purchase_recorded'>): void {
    const lineage = this.open(replaces as string)
    lineage.purchaseIds.push(id)
    this.byPurchase.set(id, lineage)
    this.lastVoid = undefined
  }

  private open(purchaseId: string): Lineage {
    const lineage = this.get(purchaseId)
    this.byPurchase.set(purchaseId, lineage)
    return lineage
  }
}
