import { expect, it } from 'vitest'
import { createOvsNetworks } from './network.driver.ovs.ts'

it('an uplink without a working switch is not a working network', async () => {
  await expect(createOvsNetworks({ uplinkBridge: 'lqx-nowhere' }).check()).rejects.toThrow(/ovs-vswitchd|dump-flows/)
})
