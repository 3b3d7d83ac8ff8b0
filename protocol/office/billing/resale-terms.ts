/** Constants of corrections and offers that the state machine and the server share. */

/** The purchases that one command of a merge or a tax exemption corrects. The server repeats it for the rest. */
export const purchasesPerStep = 100

/** How many offers can be made for one lot after it has ended. */
export const offersPerLotMax = 100

export const offerDurationMsDefault = 48 * 3_600_000
