import { join } from 'node:path'
import * as files from '../../../system/files/files.ts'
import { enableAsPort } from '../../../system/network/ip.ts'
import * as ovs from '../../../system/network/ovs.ts'
import { readPorts } from '../../../system/network/ovs-ports.ts'
import { newKeys, parseHandshakes } from '../../../system/network/wireguard.ts'
import * as systemctl from '../../../system/systemd/systemctl.ts'
import { INTEGRATION_BRIDGE } from '../../overlay/overlay.rules.ts'
import { isVpnPort, vpnPortOf } from '../devices.rules.ts'
import type { VpnDriver } from './vpn.driver.ts'
import { renderEnvironment, renderTunnel } from './vpn.render.ts'

/** Longer than systemd waits for the unit. */
const START_MS = 120_000
const unitOf = (name: string) => `limiquantix-vpn@${name}.service`

/** Each endpoint is a unit with its own network namespace, which outlives a restart of the service. */
export function createWireguardVpns(runDir: string): VpnDriver {
  const root = join(runDir, 'vpn')
  /** The configuration of each endpoint that is completely set up. */
  const applied = new Map<string, string>()
  let isSwept = false

  const stop = async (name: string) => {
    applied.delete(name)
    await ovs.unplugPort(name)
    await systemctl.stopUnit(unitOf(name))
  }

  const configure = async (name: string, environment: string, tunnel: string) => {
    const [unit, environmentFile] = [unitOf(name), join(root, name, 'environment')]
    applied.delete(name)
    const canReload = systemctl.instanceRuns(unit) && (await files.readText(environmentFile)) === environment
    if (!canReload) await stop(name)
    await files.makeDirectory(join(root, name), 0o700)
    await files.replaceFile(environmentFile, environment)
    await files.replaceFile(join(root, name, 'wireguard.conf'), tunnel, 0o600)
    await (canReload ? systemctl.reloadUnit(unit) : systemctl.startUnit(unit, START_MS))
    await ovs.transact([
      ['--may-exist', 'add-port', INTEGRATION_BRIDGE, name],
      ['set', 'Interface', name, `external-ids:iface-id=${name}`],
    ])
    await enableAsPort(name)
    applied.set(name, environment + tunnel)
  }

  return {
    newKeys,

    async run({ config }) {
      const [name, environment, tunnel] = [vpnPortOf(config.routerId), renderEnvironment(config), renderTunnel(config)]
      if (applied.get(name) !== environment + tunnel || !systemctl.instanceRuns(unitOf(name)))
        await configure(name, environment, tunnel)
      return parseHandshakes((await files.readText(`/run/limiquantix-vpn/${name}/handshakes`)) ?? '')
    },

    async keepOnly(routerIds) {
      // The switch keeps its ports through a reboot.
      const plugged = isSwept ? [] : (await readPorts()).map(({ name }) => name).filter(isVpnPort)
      const wanted = routerIds.map(vpnPortOf)
      for (const name of new Set([...plugged, ...(await files.listNames(root))])) {
        if (wanted.includes(name)) continue
        await stop(name)
        await files.removeTree(join(root, name))
      }
      isSwept = true
    },
  }
}
