import { expect, it } from 'vitest'
import type { HostNetwork } from '../../../network/host-networks/host-network.schema.ts'
import { isOnlyMonitorOutside } from './network.rules.ts'

const [MANAGED, IN_SAN] = ['192.0.2.1', '10.20.0.1']
const networks = [{ name: 'san', hosts: [{ hostId: 'alpha', address: IN_SAN }] }] as HostNetwork[]

it.each([
  [[MANAGED], 'san', true],
  [[IN_SAN], null, true],
  [[IN_SAN], 'other', true],
  [[IN_SAN], 'san', false],
  [[MANAGED], null, false],
  [[MANAGED, '192.0.2.2', '192.0.2.3'], 'san', false],
  [[], 'san', false],
])('with the monitors %j and the network %s, an only monitor has to move: %s', (monitors, wanted, hasToMove) => {
  expect(isOnlyMonitorOutside(networks, wanted, monitors)).toBe(hasToMove)
})
