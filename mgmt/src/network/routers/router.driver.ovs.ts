import * as ovs from '../../system/network/ovs.ts'
import { acceptsTcp, acceptsUdp, servesHttp } from '../../system/network/service-probes.ts'
import { gateOf } from './devices.rules.ts'
import type { RouterDriver } from './router.driver.ts'

export const createOvsRouters = (): RouterDriver => ({
  openGate: (routerId, seconds) =>
    ovs.addFlows(gateOf(routerId), [`hard_timeout=${Number.isFinite(seconds) ? seconds : 0},actions=normal`]),

  async closeGate(routerId) {
    const gate = gateOf(routerId)
    await ovs.deleteFlows(gate).catch(async error => {
      if ((await ovs.listBridges()).some(({ name }) => name === gate)) throw error
    })
  },

  probe(target, check) {
    if (check.type === 'http') return servesHttp(target, check.path)
    return check.type === 'tcp' ? acceptsTcp(target) : acceptsUdp(target)
  },
})
