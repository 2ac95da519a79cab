import type { Portal } from '../iscsi/iscsi.rules.ts'
import { type NvmeDriver, notResponding, rejected } from './nvme.driver.ts'
import { type Controller, keyOf } from './nvme.plan.ts'
import { IO_PORT } from './nvme.rules.ts'

const NQN = 'nqn.2026-12.com.example:flash'
const PORTALS = ['192.0.2.10', '192.0.2.11'].map(address => ({ address, port: IO_PORT }))

function reach(portal: Portal): void {
  if (portal.port !== IO_PORT) throw notResponding(portal)
}

/** A storage system with one subsystem, which responds at any address, but only on port 4420. */
export function createSimNvmeDriver(): NvmeDriver {
  let connected: (Controller & { hostId: string })[] = []
  return {
    async discover(_hostId, portal) {
      reach(portal)
      return PORTALS.map(each => ({ nqn: NQN, portal: each }))
    },
    controllers: async hostId => connected.filter(each => each.hostId === hostId),
    async connect(hostId, path) {
      reach(path)
      if (path.nqn !== NQN) throw rejected(path)
      connected.push({ ...path, hostId, name: keyOf(path), isLive: true, namespaces: ['/dev/nvme4n1'] })
    },
    async disconnect(hostId, name) {
      connected = connected.filter(each => each.hostId !== hostId || each.name !== name)
    },
  }
}
