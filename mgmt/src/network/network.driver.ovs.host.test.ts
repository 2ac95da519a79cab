import { describe } from 'vitest'
import { networkContract } from './network.contract.ts'
import { createOvsNetworks } from './network.driver.ovs.ts'

describe('networks on Open vSwitch', () => {
  networkContract(async () => createOvsNetworks())
})
