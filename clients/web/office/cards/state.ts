/** What all office pages know about cards. */
import { createContext } from 'preact'
import { useContext } from 'preact/hooks'

/** Whether the server takes card payments through Stripe. */
export const CardsOn = createContext(false)

export const useAreCardsOn = (): boolean => useContext(CardsOn)
