import { join } from 'node:path'
import { type ControlledServer, startRedfishServer } from '../../../mgmt/src/testing/redfish-server.ts'
import { startIpmiServer } from '../../lib/ipmi-server.ts'
import { type Container, SHARED } from './container.ts'

/** The test, as hosts reach it. */
const HERE = '10.0.2.2'
export const BMC_LOGIN = { user: 'fence', password: 'Cut-the-p0wer' }

/** A BMC that powers a container off and on, with Redfish and IPMI. */
export async function startBmc(host: Container) {
  const commands: ('on' | 'off')[] = []
  /** The power is on until the last process has ended. */
  let isEnding = false
  const server: ControlledServer = {
    uuid: host.uuid,
    powerState: () => (isEnding ? 'PoweringOff' : host.hasPower ? 'On' : 'Off'),
    setPower(power) {
      commands.push(power)
      if (isEnding || host.hasPower === (power === 'on')) return
      if (power === 'on') return host.powerOn()
      isEnding = true
      void host.off().then(() => {
        isEnding = false
      })
    },
  }
  const port = 6200 + Number(host.address.split('.')[3])
  const redfish = await startRedfishServer({ servers: [server], ...BMC_LOGIN })
  const ipmi = await startIpmiServer({ directory: join(SHARED, '..', 'bmcs', host.name), port, server, ...BMC_LOGIN })
  return {
    commands,
    /** For `PUT /cluster/members/{id}/bmc`. */
    redfish: {
      protocol: 'redfish',
      address: `${HERE}:${redfish.port}`,
      fingerprint: redfish.fingerprint,
      ...BMC_LOGIN,
    },
    ipmi: { protocol: 'ipmi', address: `${HERE}:${port}`, ...BMC_LOGIN },
    [Symbol.dispose]() {
      redfish[Symbol.dispose]()
      ipmi[Symbol.dispose]()
    },
  }
}
export type LabBmc = Awaited<ReturnType<typeof startBmc>>
