import { busContract } from './bus-contract.ts'
import { directBus } from './direct.ts'

busContract('direct', async () => directBus(['payments', 'delivery']))
