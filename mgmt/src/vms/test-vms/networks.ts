import { idFromName } from '../../core/lib/id.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import type { NetworkPort } from '../../network/network.port.ts'
import { INTEGRATION_BRIDGE } from '../../network/overlay/overlay.rules.ts'
import type { IncomingDriver } from '../incoming/incoming.driver.ts'

export type TestNetworks = ReturnType<typeof createTestNetworks>

/** Stand-ins for the bridges of networks, with the same VLANs. Each exists while a test VM uses it. */
export function createTestNetworks(driver: IncomingDriver, networks: Pick<NetworkPort, 'attachment'>) {
  const inTurn = inTurns()
  let ports: { vmId: string; bridge: string }[] = []

  const removeUnused = () =>
    inTurn(async () => {
      for (const name of await driver.testBridges())
        if (!ports.some(({ bridge }) => bridge === name)) await driver.removeTestBridge(name)
    })

  return {
    removeUnused,
    async attach(key: string, vmId: string, networkId: string) {
      const real = await networks.attachment(networkId)
      // All overlay networks are on one bridge.
      const segment = real.bridge === INTEGRATION_BRIDGE ? networkId : real.bridge
      const bridge = `lqt${idFromName(`${key} ${segment}`).slice(-10)}`
      ports.push({ vmId, bridge })
      await inTurn(() => driver.addTestBridge(bridge))
      return { bridge, vlan: real.vlan ?? 0 }
    },
    async detach(vmId: string): Promise<void> {
      ports = ports.filter(port => port.vmId !== vmId)
      await removeUnused()
    },
  }
}
